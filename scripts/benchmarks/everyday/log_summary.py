import sys
from dataclasses import dataclass


@dataclass
class Summary:
    requests: int = 0
    bytes: int = 0
    slowest: int = 0


def log(size):
    lines = []
    for n in range(size):
        status = [200, 200, 200, 304, 404, 500][n * n % 6]
        lines.append(
            f"10.0.0.{n % 256} GET /pages/{n * 7 % 40} {status} {n * 7919 % 5000} {n * 31 % 900}"
        )
    return "\n".join(lines)


def summarize(text):
    summaries = {}
    for line in text.splitlines():
        _, _, _, status, size, time = line.split(" ")
        summary = summaries.setdefault(status, Summary())
        summary.requests += 1
        summary.bytes += int(size)
        summary.slowest = max(summary.slowest, int(time))
    return summaries


def run(size):
    return "\n".join(
        f"{status}: {sums.requests} requests, {sums.bytes} bytes, at most {sums.slowest} ms"
        for status, sums in summarize(log(size)).items()
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
