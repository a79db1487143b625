"""Track jobs to completion in a print server's key=value log, and charge them to users."""

import sys
from collections import defaultdict
from dataclasses import dataclass

PRINTERS = ["hall", "lab", "library"]


@dataclass
class PrintJob:
    user: str
    pages: int
    colour: bool


@dataclass
class Account:
    pages: int = 0
    cents: int = 0
    failed: int = 0


def log_line(n):
    job = n // 2
    if n % 2 == 0:
        mode = ["grey", "colour", "grey", "grey"][job % 4]
        return (
            f"t={n * 9} event=queued job={job} user=s{job * job % 53} "
            f"pages={1 + job * 7 % 30} mode={mode}"
        )
    event = "jammed" if job % 9 == 4 else "printed"
    return f"t={n * 9} event={event} job={job - 3} printer={PRINTERS[job % 3]}"


def fields(line):
    return dict(pair.split("=", 1) for pair in line.split())


def charge(account, job, event):
    if event == "printed":
        account.pages += job.pages
        account.cents += job.pages * (20 if job.colour else 5)
    else:
        account.failed += 1


def run(size):
    log = "\n".join(log_line(n) for n in range(size))
    waiting = {}
    accounts = defaultdict(Account)
    for line in log.splitlines():
        entry = fields(line)
        job_id = entry["job"]
        if entry["event"] == "queued":
            waiting[job_id] = PrintJob(
                entry["user"], int(entry["pages"]), entry["mode"] == "colour"
            )
        elif job_id in waiting:
            job = waiting.pop(job_id)
            charge(accounts[job.user], job, entry["event"])
    ranked = sorted(accounts.items(), key=lambda item: (-item[1].cents, item[0]))
    lines = [f"{user}: {a.pages} pages, {a.cents} cents, {a.failed} failed" for user, a in ranked]
    lines.append(f"{len(waiting)} still waiting")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
