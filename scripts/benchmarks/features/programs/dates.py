"""Parse, shift, inspect and format timestamps."""

from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

BERLIN = ZoneInfo("Europe/Berlin")


def run(n: int) -> str:
    total = 0
    for i in range(n):
        start = datetime.fromisoformat(f"2026-0{i % 9 + 1}-1{i % 10}T08:30:00Z")
        due = start + timedelta(hours=i % 500)
        total += (
            due.isoweekday()
            + due.month
            + len(due.isoformat(timespec="milliseconds").replace("+00:00", "Z"))
        )
        total += len(due.astimezone(BERLIN).strftime("%Y-%m-%d %H:%M"))
    return str(total)
