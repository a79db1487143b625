"""Compute the finish date, critical path and slack of the jobs in a building project."""

import sys
from collections import defaultdict
from dataclasses import dataclass

TRADES = ["masons", "roofers", "plumbers", "electricians", "painters"]


@dataclass
class Task:
    id: int
    trade: str
    days: int
    needs: list[int]


def make_job(n: int) -> Task:
    """A job depends only on jobs with lower numbers."""
    earlier = [n - 3 - n * 7 % 11, n - 1 - n * n % 29, n - 17]
    needs = [other for other in earlier[: 1 + n % 3] if other >= 0]
    return Task(n, TRADES[n * 3 % 5], 1 + n * n // 3 % 9, needs)


def earliest_ends(jobs: list[Task]) -> dict[int, int]:
    ends: dict[int, int] = {}
    for job in jobs:
        ends[job.id] = max((ends[other] for other in job.needs), default=0) + job.days
    return ends


def latest_ends(jobs: list[Task], finish: int) -> dict[int, int]:
    ends = {job.id: finish for job in jobs}
    for job in reversed(jobs):
        start = ends[job.id] - job.days
        for other in job.needs:
            ends[other] = min(ends[other], start)
    return ends


def run(size: int) -> str:
    jobs = [make_job(n) for n in range(size)]
    earliest = earliest_ends(jobs)
    finish = max(earliest.values())
    latest = latest_ends(jobs, finish)

    def slack(job: Task) -> int:
        return latest[job.id] - earliest[job.id]

    critical = [str(job.id) for job in jobs if slack(job) == 0]
    by_trade = defaultdict(list)
    for job in jobs:
        by_trade[job.trade].append(slack(job))
    lines = [f"done after {finish} days", f"critical: {' '.join(critical)}"]
    for trade, slacks in by_trade.items():
        tight = sum(days < 5 for days in slacks)
        mean = sum(slacks) // len(slacks)
        lines.append(f"{trade}: {tight} tight jobs, {mean} days of slack on average")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
