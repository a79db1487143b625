import re
import sys
from collections import defaultdict
from dataclasses import dataclass

ENTRY = re.compile(r"^\[info\] (\w+) (\S+) -> (\d+) in (\d+)ms$")
NUMBER = re.compile(r"\d+")


@dataclass
class Call:
    verb: str
    route: str
    status: int
    millis: int


def log_line(n):
    if n % 17 == 0:
        return f"[warn] the pool is {n % 100}% full"
    verb = ["GET", "GET", "POST", "PUT"][n % 4]
    resource = ["users", "orders", "items", "carts", "reviews"][n % 5]
    status = 500 if n % 23 == 0 else 200
    return f"[info] {verb} /{resource}/{n * 13 % 997} -> {status} in {n * 7919 % 870 + 3}ms"


def parse(line):
    found = ENTRY.match(line)
    if not found:
        return None
    verb, path, status, millis = found.groups()
    return Call(verb, NUMBER.sub(":id", path), int(status), int(millis))


def percentile(ordered, percent):
    return ordered[(len(ordered) - 1) * percent // 100]


def summary(calls):
    times = sorted(call.millis for call in calls)
    failed = sum(call.status >= 500 for call in calls)
    marks = " ".join(f"p{percent}={percentile(times, percent)}" for percent in (50, 90, 99))
    return f"{marks} failed={failed}/{len(calls)}"


def run(size):
    groups = defaultdict(list)
    for n in range(size):
        if call := parse(log_line(n)):
            groups[call.route, call.verb].append(call)
    return "\n".join(
        f"{verb} {route} {summary(groups[route, verb])}" for route, verb in sorted(groups)
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
