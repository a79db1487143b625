"""Find each branch's fork point in a commit graph, and how far it is ahead of and behind trunk."""

import sys
from dataclasses import dataclass

BRANCH_NAMES = [
    "trunk",
    "login",
    "search",
    "billing",
    "themes",
    "export",
    "upgrade",
    "docs",
    "hotfix",
    "metrics",
]


@dataclass
class History:
    parents: dict[int, list[int]]
    tips: dict[str, int]


def commit(history: History, number: int) -> None:
    branch = BRANCH_NAMES[number * number // 7 % 17 % 10]
    other = BRANCH_NAMES[1 + number % 6] if branch == "trunk" else "trunk"
    tip = history.tips[branch]
    history.parents[number] = [tip, history.tips[other]] if number % 23 == 0 else [tip]
    history.tips[branch] = number


def ancestors(parents: dict[int, list[int]], tip: int) -> set[int]:
    seen = set()
    waiting = [tip]
    while waiting:
        number = waiting.pop()
        if number not in seen:
            seen.add(number)
            waiting.extend(parents[number])
    return seen


def status(history: History, trunk: set[int], branch: str) -> str:
    own = ancestors(history.parents, history.tips[branch])
    ahead = own - trunk
    behind = trunk - own
    fork = max(own & trunk)
    merges = sum(len(history.parents[number]) > 1 for number in ahead)
    if not ahead:
        return f"{branch}: merged, can be deleted"
    return (
        f"{branch}: {len(ahead)} ahead with {merges} merges, {len(behind)} behind, forked at {fork}"
    )


def run(size: int) -> str:
    history = History({0: []}, dict.fromkeys(BRANCH_NAMES, 0))
    for number in range(1, size):
        commit(history, number)
    trunk = ancestors(history.parents, history.tips["trunk"])
    return "\n".join(status(history, trunk, branch) for branch in BRANCH_NAMES[1:])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
