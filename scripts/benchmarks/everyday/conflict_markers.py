"""Resolve the safe merge conflicts in a long file, and leave the markers of the others."""

import sys
from collections import Counter

OPENING = "<<<<<<< ours\n"
MIDDLE = "||||||| base\n"
DIVIDER = "=======\n"
CLOSING = ">>>>>>> theirs\n"


def marked(ours: str, base: str, theirs: str) -> str:
    return OPENING + ours + MIDDLE + base + DIVIDER + theirs + CLOSING


def section(n: int) -> str:
    checks = f"check(stage_{n % 17}, retries = {n % 4})\n" * (2 + n % 5)
    context = f"# Step {n} of the nightly job.\n{checks}"
    base = f"limit_{n} = {n * 7 % 100}\nreport(limit_{n})\n"
    changed = base.replace("report", "publish")
    match (n + n // 7) % 5:
        case 0:
            conflict = marked(changed, base, base)
        case 1:
            conflict = marked(base.replace(" = ", "   =  "), base, changed)
        case 2:
            conflict = marked(
                f"use zlib\nuse mod_{n % 9}\n", "use zlib\n", f"use lib_{n % 7}\nuse zlib\n"
            )
        case 3:
            conflict = marked(changed, base, f"limit_{n} = 0\n")
        case _:
            conflict = ""
    return context + conflict


def alike(a: str, b: str) -> bool:
    return a.split() == b.split()


def settle(ours: str, base: str, theirs: str) -> tuple[str, str]:
    lines = (ours + theirs).splitlines()
    if alike(theirs, base) or alike(theirs, ours):
        return "ours", ours
    if alike(ours, base):
        return "theirs", theirs
    if all(line.startswith("use ") for line in lines):
        return "both", "\n".join(sorted(set(lines))) + "\n"
    return "open", marked(ours, base, theirs)


def resolve(piece: str) -> tuple[str, str]:
    """A chunk extends from just after one opening marker to the next one."""
    ours, _, rest = piece.partition(MIDDLE)
    base, _, rest = rest.partition(DIVIDER)
    theirs, _, context = rest.partition(CLOSING)
    outcome, text = settle(ours, base, theirs)
    return outcome, text + context


def run(size: int) -> str:
    file = "".join(section(n) for n in range(size))
    start, *pieces = file.split(OPENING)
    resolved = [resolve(piece) for piece in pieces]
    outcomes = Counter(outcome for outcome, _ in resolved)
    summary = ", ".join(f"{outcome}: {count}" for outcome, count in sorted(outcomes.items()))
    return start + "".join(text for _, text in resolved) + summary


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
