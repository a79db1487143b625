import sys
from collections import defaultdict
from dataclasses import dataclass

HOSTS = ["api", "db", "mail", "search", "cache", "files", "auth"]


@dataclass
class Check:
    time: int
    host: str
    healthy: bool


def log_line(n):
    host = HOSTS[n % 7]
    status = 503 if (n // 20 * 37 + n % 7 * 11) % 13 < 3 else 200
    if n % 53 == 52:
        return "level=warn msg=restarted"
    return f"time={1000 + n * 5} level=info host={host} status={status} ms={n * 31 % 400}"


def parse(line):
    fields = dict(word.split("=", 1) for word in line.split() if "=" in word)
    try:
        return Check(int(fields["time"]), fields["host"], int(fields["status"]) < 500)
    except (KeyError, ValueError):
        return None


def run(size):
    log = "\n".join(log_line(n) for n in range(size))
    checks = [check for line in log.splitlines() if (check := parse(line))]
    down_since = {}
    outages = defaultdict(list)
    for check in checks:
        if not check.healthy:
            down_since.setdefault(check.host, check.time)
        elif check.host in down_since:
            outages[check.host].append(check.time - down_since.pop(check.host))
    report = "\n".join(
        f"{host}: {len(seconds)} outages, {sum(seconds)} s, longest {max(seconds)} s"
        for host, seconds in sorted(outages.items())
    )
    return f"{len(checks)} checks\n{report}\nstill down: {', '.join(sorted(down_since))}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
