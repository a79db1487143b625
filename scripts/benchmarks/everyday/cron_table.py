import sys
from collections import Counter
from dataclasses import dataclass


@dataclass
class Entry:
    minutes: set[int]
    hours: set[int]
    days: set[int]


def number(text, limit):
    if not text.isdigit() or int(text) >= limit:
        raise ValueError(f"bad value '{text}'")
    return int(text)


def part(text, limit):
    span, _, step = text.partition("/")
    by = number(step or "1", limit)
    match span.split("-"):
        case ["*"]:
            return range(0, limit, by)
        case [only]:
            return [number(only, limit)]
        case [low, high]:
            return range(number(low, limit), number(high, limit) + 1, by)
    raise ValueError(f"bad range '{span}'")


def field(text, limit):
    return {value for piece in text.split(",") for value in part(piece, limit)}


def parse(line):
    match line.split():
        case [minutes, hours, days, _]:
            return Entry(field(minutes, 60), field(hours, 24), field(days, 7))
    raise ValueError("four fields expected")


def starts(entry):
    return [(day, hour, m) for day in entry.days for hour in entry.hours for m in entry.minutes]


def run(size):
    minutes = ["*/20", "5,35", "0", "10-40/15", "15,45-47", "61", "30"]
    hours = ["*/8", "9-11", "0,12", "3", "6-18/6"]
    days = ["*", "1-5", "0,6", "3"]
    entries, bad = [], 0
    for n in range(size):
        try:
            entries.append(parse(f"{minutes[n % 7]} {hours[n % 5]} {days[n % 4]} job{n}"))
        except ValueError:
            bad += 1
    load = Counter(time for entry in entries for time in starts(entry))
    busiest = sorted(load.items(), key=lambda item: (-item[1], item[0]))[:5]
    lines = [f"day {day} {hour}:{minute:02} has {jobs}" for (day, hour, minute), jobs in busiest]
    return f"{bad} bad lines; {', '.join(lines)}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
