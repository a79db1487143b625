"""Anonymize a CSV of patients by generalizing it until few rows are unique."""

import csv
import io
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

DIAGNOSES = ["asthma", "flu", "fracture", "migraine", "rash, mild"]
# Each level is the width of an age band in years and the number of postcode digits retained.
LEVELS = [(1, 5), (5, 4), (10, 3), (20, 2), (50, 1)]
SMALLEST_GROUP = 4


@dataclass
class Patient:
    age: int
    postcode: str
    sex: str
    diagnosis: str


def patient_line(n):
    sex = "m" if n * 7 % 11 < 5 else "f"
    return (
        f"Patient "
        f'{n},{18 + n * n // 3 % 67},{41000 + n * 7919 % 1900},{sex},"{DIAGNOSES[n // 2 % 5]}"'
    )


def blur(patient, level):
    years, digits = level
    low = patient.age // years * years
    return f"{low}-{low + years - 1}", patient.postcode[:digits].ljust(5, "*"), patient.sex


def good_enough(patients, level):
    sizes = Counter(blur(patient, level) for patient in patients).values()
    return sum(n for n in sizes if n < SMALLEST_GROUP) * 20 <= len(patients)


def run(size):
    text = "name,age,postcode,sex,diagnosis\n" + "\n".join(patient_line(n) for n in range(size))
    patients = [
        Patient(int(row["age"]), row["postcode"], row["sex"], row["diagnosis"])
        for row in csv.DictReader(io.StringIO(text))
    ]
    level = next((level for level in LEVELS if good_enough(patients, level)), LEVELS[-1])
    groups = defaultdict(list)
    for patient in patients:
        groups[blur(patient, level)].append(patient)
    rows = [
        [*key, patient.diagnosis]
        for key, members in groups.items()
        if len(members) >= SMALLEST_GROUP
        for patient in members
    ]
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(["age", "postcode", "sex", "diagnosis"])
    writer.writerows(sorted(rows))
    return out.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
