"""Parse opening hours like "Mo-Fr 08:00-12:30,14:00-18:00; We off" to find the open shops."""

import sys
from collections import Counter

DAY_NAMES = ["Mo", "Tu", "We", "Th", "Fr", "Sa", "Su"]

Span = tuple[int, int]
Week = dict[int, list[Span]]


def sign(n: int) -> str:
    weekdays = ["Mo-Fr", "Mo-Sa", "Tu-Fr", "Mo,Tu,Th-Sa", "Sa-We"][n % 5]
    if n % 3 == 0:
        hours = f"0{7 + n % 2}:30-12:30,14:00-{17 + n % 4}:00"
    else:
        hours = f"0{6 + n % 4}:00-{18 + n % 8}:15"
    extra = ["Sa 09:00-13:00", "We off", "Su 10:00-16:00; Mo off", "Th 09:00-21:00"][n % 7 % 4]
    slip = "; Sun 11:00-15:00" if n % 19 == 0 else "; Fr 9-17" if n % 23 == 0 else ""
    return f"{weekdays} {hours}; {extra}{slip}"


def parse_day(text: str) -> int:
    if text not in DAY_NAMES:
        raise ValueError(f"'{text}' is no day")
    return DAY_NAMES.index(text)


def parse_days(text: str) -> list[int]:
    start, _, end = text.partition("-")
    first = parse_day(start)
    count = (parse_day(end or start) - first) % 7 + 1
    return [(first + k) % 7 for k in range(count)]


def parse_time(text: str) -> int:
    hour, _, minute = text.partition(":")
    if hour.isdigit() and minute.isdigit() and int(hour) < 24 and int(minute) < 60:
        return int(hour) * 60 + int(minute)
    raise ValueError(f"'{text}' is no time")


def parse_span(text: str) -> Span:
    match text.split("-"):
        case [start, end]:
            return parse_time(start), parse_time(end)
        case _:
            raise ValueError(f"'{text}' is no span")


def parse_rule(text: str) -> Week:
    selector, _, times = text.strip().partition(" ")
    if not times:
        raise ValueError(f"'{text}' is no rule")
    days = [day for part in selector.split(",") for day in parse_days(part)]
    spans = [] if times == "off" else [parse_span(part) for part in times.split(",")]
    return dict.fromkeys(days, spans)


def parse(text: str) -> Week:
    """A later rule overrides earlier rules for the same days."""
    week: Week = {}
    for rule in text.split(";"):
        week |= parse_rule(rule)
    return week


def is_open(week: Week, day: int, minute: int) -> bool:
    return any(start <= minute < end for start, end in week.get(day, []))


def run(size: int) -> str:
    weeks = []
    errors: Counter[str] = Counter()
    for n in range(size):
        try:
            weeks.append(parse(sign(n)))
        except ValueError as error:
            errors[str(error)] += 1
    lines = [
        f"{DAY_NAMES[day]} at {hour}: {sum(is_open(week, day, hour * 60) for week in weeks)} open"
        for day, hour in [(0, 7), (2, 13), (3, 20), (5, 15), (6, 11)]
    ]
    complaints = [f"{count} times {reason}" for reason, count in errors.items()]
    return "\n".join(lines + complaints)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
