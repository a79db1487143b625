import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

AUTHORS = ["Ada Byron", "Ben Okri", "Cleo Laine", "Dev Patel", "Eva Hesse"]
FOLDERS = ["src/core", "src/web", "tests", "docs"]


@dataclass
class Change:
    author: str
    path: str
    lines: int


def commit(n):
    lines = [f"commit {100_000 + n * 7919}", f"Author: {AUTHORS[(n + n // 3) % 5]}", ""]
    for i in range(1 + n % 4):
        file = (n * n + i * 17 + n // 5) % 60
        if file % 19 == 0:
            lines.append(f"-\t-\tassets/logo{file}.png")
        else:
            lines.append(
                f"{(n * 13 + i) % 80}\t{(n + i * 7) % 30}\t{FOLDERS[file % 4]}/part{file}.c"
            )
    return "\n".join(lines) + "\n"


def parse(lines):
    author = ""
    changes = []
    for line in lines:
        if line.startswith("Author: "):
            author = line.removeprefix("Author: ")
            continue
        fields = line.split("\t")
        if len(fields) == 3 and fields[0] != "-":
            added, removed, path = fields
            changes.append(Change(author, path, int(added) + int(removed)))
    return changes


def churn(changes):
    return sum(change.lines for change in changes)


def describe(path, changes):
    by_author = Counter()
    for change in changes:
        by_author[change.author] += change.lines
    owner, lines = by_author.most_common(1)[0]
    total = churn(changes)
    return (
        f"{path}: {len(changes)} commits, {total} lines, {lines * 100 // max(total, 1)}% by {owner}"
    )


def run(size):
    log = "\n".join(commit(n) for n in range(size))
    by_path = defaultdict(list)
    for change in parse(log.splitlines()):
        by_path[change.path].append(change)
    paths = sorted(by_path, key=lambda path: (-churn(by_path[path]), path))
    return "\n".join(describe(path, by_path[path]) for path in paths)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
