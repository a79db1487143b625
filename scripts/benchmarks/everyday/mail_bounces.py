"""Analyze a mail server log for delivery rates per domain and addresses to suppress."""

import re
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

DOMAINS = ["example.com", "post.example", "mail.test", "firm.example", "school.test"]
DELIVERY = re.compile(r"smtp\[\d+\]: (\w+): to=<([^@>]+)@([^>]+)>, delay=(\d+), dsn=(\d)\.\d\.\d")


@dataclass
class Attempt:
    queue_id: str
    user: str
    domain: str
    delay: int
    status: str


def entries(n: int) -> list[str]:
    queue_id = f"{40000 + n * 13:X}"
    user = n * n % 97
    start = f"mx1 smtp[{300 + n % 9}]: {queue_id}: to=<user{user}@{DOMAINS[n % 5]}>"
    waits = [
        f"{start}, delay={1 + k * 300}, dsn=4.2.0, status=deferred (try again later)"
        for k in range(n * 7 % 11 // 4)
    ]
    if user % 12 == 0:
        outcome = "dsn=5.1.1, status=bounced (no such user)"
    else:
        outcome = "dsn=2.0.0, status=sent (250 ok)"
    last = f"{start}, delay={len(waits) * 300 + n % 17}, {outcome}"
    return [f"mx1 qmgr[88]: {queue_id}: from=<news@shop.example>, size={2000 + n}", *waits, last]


def attempt(line: str) -> Attempt | None:
    found = DELIVERY.search(line)
    if not found:
        return None
    queue_id, user, domain, delay, status = found.groups()
    return Attempt(queue_id, user, domain, int(delay), status)


def summary(domain: str, attempts: list[Attempt]) -> str:
    sent = [a for a in attempts if a.status == "2"]
    held = {a.queue_id for a in attempts if a.status == "4"}
    mean = sum(a.delay for a in sent) // max(len(sent), 1)
    return f"{domain}: {len(sent)} sent after {mean} s on average, {len(held)} held up"


def run(size: int) -> str:
    log = "\n".join(line for n in range(size) for line in entries(n))
    attempts = [a for line in log.splitlines() if (a := attempt(line))]
    by_domain = defaultdict(list)
    for a in attempts:
        by_domain[a.domain].append(a)
    report = [summary(domain, group) for domain, group in by_domain.items()]
    bounces = Counter(f"{a.user}@{a.domain}" for a in attempts if a.status == "5")
    dead = sorted(address for address, count in bounces.items() if count >= 2)
    return "\n".join([*report, f"stop writing to: {', '.join(dead)}"])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
