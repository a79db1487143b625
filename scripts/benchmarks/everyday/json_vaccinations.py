"""Check JSON vaccination records against the schedule, and write reminders as JSON."""

import json
import sys
from typing import Any

SCHEDULE = {"polio": [2, 4, 11], "measles": [11, 15], "rotavirus": [2, 3], "meningitis": [12]}

Record = dict[str, Any]


def child_text(n: int) -> str:
    months = 2 + n * 7 % 30
    doses = [
        f'{{"vaccine": "{vaccine}", "month": {age + n % 3}}}'
        for vaccine, ages in SCHEDULE.items()
        for age in ages
        if age + n % 3 <= months and (n + age * len(vaccine)) % 13 != 0
    ]
    phone = "null" if n % 4 == 0 else f'"555-{1000 + n}"'
    declined = '"rotavirus"' if n % 9 == 0 else ""
    person = f'"name": "child {n}", "months": {months}, "phone": {phone}'
    return f'{{{person}, "declined": [{declined}], "doses": [{", ".join(doses)}]}}'


def next_due(child: Record, vaccine: str, ages: list[int]) -> Record | None:
    given = [dose["month"] for dose in child["doses"] if dose["vaccine"] == vaccine]
    if len(given) >= len(ages):
        return None
    earliest = max(ages[len(given)], max(given, default=0) + 1)
    if earliest > child["months"] or vaccine in child["declined"]:
        return None
    return {"vaccine": vaccine, "dose": len(given) + 1, "overdue": child["months"] - earliest}


def reminder(child: Record) -> Record | None:
    due = [d for vaccine, ages in SCHEDULE.items() if (d := next_due(child, vaccine, ages))]
    if not due:
        return None
    return {
        "child": child["name"],
        "by": child["phone"] or "letter",
        "due": sorted(due, key=lambda d: -d["overdue"]),
    }


def run(size: int) -> str:
    children = json.loads("[" + ",\n".join(map(child_text, range(size))) + "]")
    reminders = [r for child in children if (r := reminder(child))]
    return json.dumps(reminders, separators=(",", ":"), sort_keys=True)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
