"""Lint commit messages, and generate release notes from those that pass."""

import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

HEADINGS = {"feat": "New", "fix": "Mended", "perf": "Faster", "docs": "Documented"}
KINDS = ["feat", "fix", "fix", "docs", "perf", "feat", "wip"]
SCOPES = ["billing", "search", "login", "export"]
VERBS = ["add", "remove", "added", "rename", "check", "Handle", "allow", "fixing", "show"]
THINGS = [
    "the empty basket",
    "rounding of totals",
    "old sessions.",
    "a limit on the number of rows that one request may ask for",
    "time zones",
]


@dataclass
class Commit:
    kind: str
    scope: str
    subject: str
    body: list[str]


def message(n: int) -> str:
    prefix = "" if n % 13 == 0 else f"{KINDS[n % 7]}({SCOPES[n % 4]}): "
    gap = "\n" if n % 11 == 0 else "\n\n"
    body = f"Customers ran into this{' again' * (n % 10)}.\nRefs: #{100 + n}"
    return f"{prefix}{VERBS[n % 9]} {THINGS[n // 2 % 5]}{gap}{body}"


def parse(text: str) -> Commit | None:
    first, *body = text.splitlines()
    prefix, closing, subject = first.partition("): ")
    kind, opening, scope = prefix.partition("(")
    return Commit(kind, scope, subject, body) if opening and closing else None


def faults(commit: Commit) -> list[str]:
    verb = commit.subject.split()[0]
    rules = [
        ("unknown kind", commit.kind not in HEADINGS),
        ("long subject", len(commit.subject) > 50),
        ("full stop", commit.subject.endswith(".")),
        ("capital letter", not verb.islower()),
        ("no imperative", verb.endswith(("ed", "ing"))),
        ("no empty line", commit.body[0] != ""),
        ("long line", any(len(line) > 72 for line in commit.body)),
    ]
    return [name for name, broken in rules if broken]


def note(commit: Commit) -> str:
    ticket = commit.body[-1].removeprefix("Refs: ")
    return f"* {commit.scope}: {commit.subject.capitalize()} ({ticket})"


def run(size: int) -> str:
    commits = [commit for n in range(size) if (commit := parse(message(n)))]
    counts: Counter[str] = Counter()
    good = defaultdict(list)
    for commit in commits:
        if found := faults(commit):
            counts.update(found)
        else:
            good[commit.kind].append(commit)
    lines = []
    for kind, group in good.items():
        lines.append(f"## {HEADINGS[kind]}")
        lines.extend(note(commit) for commit in group)
    lines.extend(f"{fault}: {count}" for fault, count in counts.items())
    lines.append(f"unreadable: {size - len(commits)}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
