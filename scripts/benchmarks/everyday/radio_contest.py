"""Cross-check the logs of an amateur radio contest, and score only confirmed contacts."""

import re
import sys
from collections import defaultdict
from dataclasses import dataclass

PREFIXES = ["DL", "G", "F", "OH", "EA", "JA", "VK"]
BANDS = [80, 40, 20, 15]
ENTRY = re.compile(r"^QSO: (\d+)m (\d\d):(\d\d) (\w+) de (\w+)$")


@dataclass
class Contact:
    band: int
    minute: int
    other: str
    own: str


def call_sign(n: int) -> str:
    return f"{PREFIXES[n % 7]}{n % 10}X{chr(65 + n % 26)}"


def log_line(band: int, minute: int, other: str, own: str) -> str:
    return f"QSO: {band}m {minute // 60:02}:{minute % 60:02} {other} de {own}"


def both_sides(n: int) -> list[str]:
    caller = call_sign(n % 37)
    called = call_sign((n % 37 + 1 + n * 11 % 31) % 37)
    band = BANDS[n // 3 % 4]
    minute = n * 7 % 1400
    if n % 13 == 0:
        answer = f"SOAPBOX: lost {caller} in the noise"
    else:
        answer = log_line(band, minute + n * n % 7, caller, called)
    return [log_line(band, minute, called, caller), answer]


def read_contact(line: str) -> Contact | None:
    found = ENTRY.match(line)
    if not found:
        return None
    band, hours, minutes, other, own = found.groups()
    return Contact(int(band), int(hours) * 60 + int(minutes), other, own)


def confirmed(contact: Contact, logs: dict[str, list[Contact]]) -> bool:
    return any(
        reply.other == contact.own
        and reply.band == contact.band
        and abs(reply.minute - contact.minute) <= 3
        for reply in logs.get(contact.other, [])
    )


def score(contacts: list[Contact]) -> int:
    """A station counts once on each band; the prefixes that were reached multiply the score."""
    worked = {(c.other, c.band) for c in contacts}
    reached = {c.other[:2] for c in contacts}
    return len(worked) * len(reached)


def run(size: int) -> str:
    text = "\n".join(line for n in range(size) for line in both_sides(n))
    logs = defaultdict(list)
    for line in text.splitlines():
        if contact := read_contact(line):
            logs[contact.own].append(contact)
    lines = []
    for station in sorted(logs):
        claimed = logs[station]
        good = [contact for contact in claimed if confirmed(contact, logs)]
        lines.append(f"{station}: {len(good)} of {len(claimed)} confirmed, {score(good)} points")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
