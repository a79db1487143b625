"""Split test files into shards that minimize the longest run time, by dynamic programming."""

import sys
from dataclasses import dataclass
from itertools import accumulate

MACHINES = 6
SETUP_SECONDS = 45


@dataclass
class Cut:
    slowest: int
    start: int


def duration(n: int) -> int:
    return 200 + n * 13 % 170 if n % 11 == 4 else 5 + n * n % 61


def next_row(previous: list[Cut], totals: list[int]) -> list[Cut]:
    """For each number of files, find the best start of the last shard with one more machine."""
    row = []
    for stop in range(len(totals)):
        slowest, start = min(
            (max(previous[start].slowest, totals[stop] - totals[start]), start)
            for start in range(stop + 1)
        )
        row.append(Cut(slowest, start))
    return row


def shards(rows: list[list[Cut]], stop: int) -> list[tuple[int, int]]:
    found = []
    for row in reversed(rows):
        start = row[stop].start
        found.append((start, stop))
        stop = start
    return found[::-1]


def run(size: int) -> str:
    totals = list(accumulate(map(duration, range(size)), initial=0))
    rows = [[Cut(total, 0) for total in totals]]
    for _ in range(1, MACHINES):
        rows.append(next_row(rows[-1], totals))
    waits = [f"{k} machines: {SETUP_SECONDS + row[-1].slowest} s" for k, row in enumerate(rows, 1)]
    plan = [
        f"files {start + 1} to {stop}: {totals[stop] - totals[start]} s"
        for start, stop in shards(rows, size)
    ]
    return "\n".join(waits + plan)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
