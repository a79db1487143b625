import csv
import io
import sys
from collections import defaultdict
from dataclasses import dataclass


@dataclass
class Mark:
    group: str
    pupil: str
    subject: str
    points: int


def table(size):
    subjects = ["maths", "art", "history", "biology", "french"]
    lines = ["group,pupil,subject,points"]
    for n in range(size):
        pupil = n // 9
        points = "absent" if n % 14 == 3 else n * 7919 % 61 + 40
        lines.append(f'7-{pupil % 4},"Pupil, No. {pupil}",{subjects[n * n // 2 % 5]},{points}')
    return "\n".join(lines)


def mean(marks):
    return sum(mark.points for mark in marks) // len(marks)


def cells(marks, subjects):
    by_subject = defaultdict(list)
    for mark in marks:
        by_subject[mark.subject].append(mark)
    return [mean(by_subject[subject]) if subject in by_subject else "-" for subject in subjects]


def run(size):
    marks = [
        Mark(row["group"], row["pupil"], row["subject"], int(row["points"]))
        for row in csv.DictReader(io.StringIO(table(size)))
        if row["points"].isdigit()
    ]
    subjects = sorted({mark.subject for mark in marks})
    pupils = defaultdict(list)
    for mark in marks:
        pupils[mark.group, mark.pupil].append(mark)
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    writer.writerow(["group", "pupil", *subjects])
    for group, pupil in sorted(pupils, key=lambda key: (key[0], -mean(pupils[key]), key[1])):
        writer.writerow([group, pupil, *cells(pupils[group, pupil], subjects)])
    return output.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
