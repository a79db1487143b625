"""Match, capture and replace in the lines of a log."""

import re

ENTRY, API, NUMBER, WORD = map(
    re.compile, [r"^(\S+) (\w+) (/\S*) (\d+)", r"/api/v\d+", r"\d+", r"[a-z]+"]
)


def weigh(line: str) -> int:
    if not (match := ENTRY.search(line)):
        return 0
    _, _, path, status = match.groups()
    return (
        len(NUMBER.sub("N", path)) + len(status) + bool(API.search(path)) + len(WORD.findall(path))
    )


def run(n: int) -> str:
    return str(
        sum(weigh(f"10.0.0.{i % 250} GET /api/v2/users/{i}/orders 200 curl") for i in range(n))
    )
