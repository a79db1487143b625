import sys
from collections import defaultdict, deque


def log_line(n):
    second = n * 3
    time = f"{second // 3600:02}:{second // 60 % 60:02}:{second % 60:02}"
    result = "denied" if n * 7 % 10 < 7 else "ok"
    return f"time={time} ip=10.0.0.{n * n // 3 % 29} user=u{n % 50} result={result}"


def parse(line):
    return dict(word.split("=", 1) for word in line.split() if "=" in word)


def seconds(time):
    total = 0
    for part in time.split(":"):
        total = total * 60 + int(part)
    return total


def run(size):
    failures = defaultdict(deque)
    alerts = []
    for n in range(size):
        entry = parse(log_line(n))
        ip = entry["ip"]
        if entry["result"] == "ok":
            failures.pop(ip, None)
            continue
        now = seconds(entry["time"])
        recent = failures[ip]
        while recent and now - recent[0] > 120:
            recent.popleft()
        recent.append(now)
        if len(recent) >= 3:
            alerts.append(f"{entry['time']} {ip} as {entry['user']}")
            del failures[ip]
    return f"{len(failures)} are watched\n" + "\n".join(alerts)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
