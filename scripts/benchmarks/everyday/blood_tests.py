"""Compare a CSV of blood tests with the normal ranges and each patient's previous result."""

import csv
import io
import sys
from dataclasses import dataclass

RANGES_TABLE = (
    "test;low;high;unit\nglucose;3.9;7.8;mmol/l\npotassium;3.5;5.1;mmol/l\n"
    "leucocytes;4.0;10.0;G/l\nurea;2.5;7.1;mmol/l"
)
TESTS = ["glucose", "potassium", "leucocytes", "urea"]


@dataclass
class Normal:
    low: float
    high: float
    unit: str


def sample_line(n: int) -> str:
    tenths = 32 + n * n // 3 % 29 + n % 13 // 12 * 50
    value = "clotted" if n % 31 == 7 else f"{tenths // 10},{tenths % 10}"
    return f"P{100 + n * 7 % 53};{1 + n // 40};{TESTS[n // 2 % 4]};{value}"


def read_ranges(text: str) -> dict[str, Normal]:
    return {
        row["test"]: Normal(float(row["low"]), float(row["high"]), row["unit"])
        for row in csv.DictReader(io.StringIO(text), delimiter=";")
    }


def remarks(value: float, previous: float | None, normal: Normal) -> list[str]:
    notes = []
    if value < normal.low:
        notes.append("low")
    elif value > normal.high:
        notes.append("high")
    if previous is not None and abs(value - previous) > previous / 2:
        notes.append(f"was {previous:.1f}")
    return notes


def run(size: int) -> str:
    ranges = read_ranges(RANGES_TABLE)
    text = "patient;day;test;value\n" + "\n".join(sample_line(n) for n in range(size))
    reader = csv.reader(io.StringIO(text), delimiter=";")
    next(reader)
    latest: dict[tuple[str, str], float] = {}
    findings = []
    for patient, day, test, written in reader:
        try:
            value = float(written.replace(",", "."))
        except ValueError:
            findings.append([patient, day, test, "", f"repeat: {written}"])
            continue
        normal = ranges[test]
        if notes := remarks(value, latest.get((patient, test)), normal):
            findings.append([patient, day, test, f"{value:.1f} {normal.unit}", ", ".join(notes)])
        latest[patient, test] = value
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(["patient", "day", "test", "result", "remarks"])
    writer.writerows(sorted(findings, key=lambda row: row[0]))
    return out.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
