import re
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

SUITES = ["api", "billing", "search", "upload"]
RESULT_LINE = re.compile(r"^\[(\w+)\] (\S+) \.\.\. (ok|FAILED) \((\d+) ms\)$")


@dataclass
class Attempt:
    commit: str
    name: str
    passed: bool
    millis: int


def log_line(n):
    commit = f"{48_000 + n // 90 * 7919:x}"
    number = n % 30
    if n % 17 == 0:
        return f"[{commit}] restarting worker {n % 4}"
    outcome = "FAILED" if (n * n + n // 7) % 13 == 4 else "ok"
    return f"[{commit}] {SUITES[number % 4]}::case_{number} ... {outcome} ({5 + n * 37 % 900} ms)"


def parse(line):
    found = RESULT_LINE.match(line)
    if not found:
        return None
    commit, name, outcome, millis = found.groups()
    return Attempt(commit, name, outcome == "ok", int(millis))


def run(size):
    log = "\n".join(log_line(n) for n in range(size))
    attempts = [attempt for line in log.splitlines() if (attempt := parse(line))]
    groups = defaultdict(list)
    for attempt in attempts:
        groups[attempt.name, attempt.commit].append(attempt)
    commits, lost = Counter(), Counter()
    for (name, _), group in groups.items():
        failed = [a for a in group if not a.passed]
        if 0 < len(failed) < len(group):
            commits[name] += 1
            lost[name] += sum(a.millis for a in failed)
    ranked = sorted(commits, key=lambda name: (-commits[name], -lost[name], name))
    lines = [f"{name}: flaky on {commits[name]} commits, {lost[name]} ms lost" for name in ranked]
    lines.append(f"{len(attempts)} attempts")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
