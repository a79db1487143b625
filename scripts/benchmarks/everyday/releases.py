import sys
from dataclasses import dataclass
from itertools import groupby

PACKAGES = ["http", "yaml", "cli", "orm", "mail", "zip", "log"]
RANKS = {"alpha": 0, "beta": 1}
STABLE = (2, 0)


@dataclass
class Release:
    package: str
    major: int
    minor: int
    patch: int
    stage: tuple
    label: str


def make_label(n):
    suffix = ["", f"-alpha.{n % 12}", "", f"-beta.{n % 4}", ""][n % 5]
    patch = "x" if n % 41 == 40 else n * 31 % 17
    return f"{PACKAGES[n % 7]}@{n * 13 % 4}.{n * 7919 % 23}.{patch}{suffix}"


def parse_stage(text):
    if not text:
        return STABLE
    name, number = text.split(".")
    return (RANKS[name], int(number))


def parse(label):
    try:
        package, version = label.split("@", 1)
        numbers, _, stage = version.partition("-")
        major, minor, patch = map(int, numbers.split("."))
        return Release(package, major, minor, patch, parse_stage(stage), label)
    except (KeyError, ValueError):
        return None


def run(size):
    releases = [release for n in range(size) if (release := parse(make_label(n)))]
    releases.sort(key=lambda r: (r.package, r.major, r.minor, r.patch, r.stage))
    lines = []
    for _, group in groupby(releases, key=lambda r: (r.package, r.major)):
        series = list(group)
        stable = [r for r in series if r.stage == STABLE]
        advice = stable[-1].label if stable else "none"
        lines.append(f"{series[0].label} to {series[-1].label} ({len(series)}), stable: {advice}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
