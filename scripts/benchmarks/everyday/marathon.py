import sys
from collections import defaultdict
from dataclasses import dataclass


@dataclass
class Runner:
    name: str
    club: str
    sex: str
    age: int
    seconds: int | None


def runners(size):
    names = ["Meyer", "Okafor", "Silva", "Tanaka", "Novak", "Dubois", "Larsen"]
    return [
        Runner(
            name=f"{names[n % 7]} {n}",
            club=f"Club {n * 13 % 41}",
            sex="FM"[n % 2],
            age=20 + n * 11 % 49,
            seconds=None if n % 19 == 7 else 8400 + n * 7919 % 900 * 10,
        )
        for n in range(size)
    ]


def clock(time):
    return "DNF" if time is None else f"{time // 3600}:{time // 60 % 60:02}:{time % 60:02}"


def class_tables(ranked):
    classes = defaultdict(list)
    for runner in ranked:
        classes[runner.sex, runner.age // 10 * 10].append(runner)
    lines = []
    for sex, decade in sorted(classes):
        lines.append(f"{sex}{decade}")
        for place, runner in enumerate(classes[sex, decade], 1):
            lines.append(f"{place:4} {runner.name:14}{clock(runner.seconds)}")
    return lines


def club_table(ranked):
    times = defaultdict(list)
    for runner in ranked:
        if runner.seconds is not None:
            times[runner.club].append(runner.seconds)
    teams = [
        (sum(finished[:3]), -len(finished), club)
        for club, finished in times.items()
        if len(finished) >= 3
    ]
    return [f"{club} {clock(total)}" for total, _, club in sorted(teams)]


def run(size):
    ranked = sorted(
        runners(size), key=lambda r: (r.seconds is None, r.seconds or 0, -r.age, r.name)
    )
    return "\n".join(class_tables(ranked) + club_table(ranked))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
