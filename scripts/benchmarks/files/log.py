"""Python baseline that sums a log's bytes by status, or counts its distinct words.

The arguments are `split`, `lines` or `words`, and the path of the log.
"""

import sys
from collections import Counter
from collections.abc import Iterable
from pathlib import Path


def total(lines: Iterable[str]) -> int:
    sums: dict[str, int] = {}
    for line in lines:
        if line:
            fields = line.split(" ")
            sums[fields[3]] = sums.get(fields[3], 0) + int(fields[4])
    return sums["200"]


if __name__ == "__main__":
    way, path = sys.argv[1], Path(sys.argv[2])
    if way == "split":
        print(total(path.read_text(encoding="utf-8").split("\n")))
    elif way == "lines":
        with path.open(encoding="utf-8") as file:
            print(total(file))
    else:
        print(len(Counter(path.read_text(encoding="utf-8").split())))
