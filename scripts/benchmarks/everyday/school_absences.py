"""Compute attendance, absence spells and warning letters from a school register in CSV."""

import csv
import io
import sys
from collections import defaultdict
from dataclasses import dataclass
from itertools import groupby

SURNAMES = ["Okafor", "Lindqvist", "Brown", "Haddad", "Novak", "Tanaka", "O'Neill"]
FIRST_NAMES = ["Ada", "Ben", "Cleo", "Dev", "Emil"]
DAYS = 30


@dataclass
class Record:
    pupil: str
    form: str
    absent: int
    unexcused: int
    late: int
    spells: int


def to_csv(rows: list[list[str]]) -> str:
    output = io.StringIO()
    csv.writer(output, lineterminator="\n").writerows(rows)
    return output.getvalue()


def mark(pupil: int, day: int) -> str:
    match (pupil * 131 + day // 2 * (pupil % 17 + 3) + day * day % 3) % (11 + pupil % 29):
        case 0 | 1:
            return "ill"
        case 2:
            return "absent"
        case 5:
            return "late"
        case _:
            return "present"


def register(size: int) -> str:
    rows = [["pupil", "form", *(f"day {day}" for day in range(1, DAYS + 1))]]
    for n in range(size):
        name = f"{SURNAMES[n % 7]}, {FIRST_NAMES[n % 5]} ({n})"
        rows.append([name, f"{7 + n % 4}{'abc'[n % 3]}"] + [mark(n, day) for day in range(DAYS)])
    return to_csv(rows)


def record(row: list[str]) -> Record:
    pupil, form, *marks = row
    away = [mark in ("ill", "absent") for mark in marks]
    spells = sum(gone for gone, _ in groupby(away))
    return Record(pupil, form, sum(away), marks.count("absent"), marks.count("late"), spells)


def score(r: Record) -> int:
    """Many short absences weigh more than a long one."""
    return r.spells * r.spells * r.absent


def summary(form: str, records: list[Record]) -> list[str]:
    possible = len(records) * DAYS
    attended = possible - sum(r.absent for r in records)
    letters = sum(r.unexcused >= 3 or r.late >= 4 for r in records)
    worst = max(records, key=score)
    return [form, f"{attended * 100 // possible}%", str(letters), worst.pupil, str(score(worst))]


def run(size: int) -> str:
    _, *table = csv.reader(io.StringIO(register(size)))
    forms = defaultdict(list)
    for r in map(record, table):
        forms[r.form].append(r)
    rows = [summary(form, forms[form]) for form in sorted(forms)]
    return to_csv([["form", "attendance", "letters", "most away", "score"], *rows])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
