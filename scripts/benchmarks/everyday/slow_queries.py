import re
import sys
from collections import defaultdict
from dataclasses import dataclass

LITERAL = re.compile(r"'[^']*'|[0-9]+")
LINE = re.compile(r"user=(\w+) duration: (\d+) ms statement: (.*)")


@dataclass
class Entry:
    user: str
    millis: int
    shape: str


def statement(n):
    table = ["orders", "users", "invoices", "events", "stock"][n // 3 % 5]
    match n % 4:
        case 0:
            return f"SELECT * FROM {table} WHERE id = {n * 31}"
        case 1:
            return f"select name from {table} where city = 'Town {n % 70}' limit {n % 20}"
        case 2:
            return f"UPDATE {table} SET state = 'done' WHERE id = {n}"
        case _:
            return f"DELETE FROM {table}  WHERE age > {n % 365}"


def log(size):
    return "\n".join(
        f"[{1000 + n}] checkpoint complete"
        if n % 9 == 8
        else f"[{1000 + n}] user=app{n % 7} duration: {n * 7919 % 900} ms statement: {statement(n)}"
        for n in range(size)
    )


def shape_of(sql):
    return " ".join(LITERAL.sub("?", sql).lower().split())


def parse(line):
    found = LINE.search(line)
    if not found:
        return None
    user, millis, sql = found.groups()
    return Entry(user, int(millis), shape_of(sql))


def total(entries):
    return sum(entry.millis for entry in entries)


def describe(shape, entries):
    worst = max(entries, key=lambda entry: entry.millis)
    users = len({entry.user for entry in entries})
    counts = f"{total(entries)} ms, {len(entries)} calls, {users} users"
    return f"{counts}, worst by {worst.user}: {shape}"


def run(size):
    by_shape = defaultdict(list)
    for line in log(size).splitlines():
        if entry := parse(line):
            by_shape[entry.shape].append(entry)
    ranked = sorted(by_shape.items(), key=lambda item: (-total(item[1]), item[0]))
    return "\n".join(describe(shape, entries) for shape, entries in ranked[:10])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
