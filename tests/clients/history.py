"""The calls that clients make to the journals, and the check that each took effect once.

Each call appends a unique token to a journal, and returns the token's position. All OS processes
write their events to the file in `HISTORY`.
"""

import os
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache


@cache
def _file() -> int:
    return os.open(os.environ["HISTORY"], os.O_WRONLY | os.O_APPEND)


def _record(event: str, token: str, detail: object) -> None:
    # A single `write` keeps the lines of all OS processes apart.
    os.write(_file(), f"{event} {token} {time.monotonic():.6f} {detail}\n".encode())


@contextmanager
def recorded(key: str, token: str) -> Iterator[Callable[[int], None]]:
    """Record a call and its exception, if any. Yield a function that records its result."""
    _record("start", token, f"{key} {os.getpid()}")
    try:
        yield lambda position: _record("return", token, position)
    except Exception as error:
        _record("fail", token, repr(error))
        raise


@dataclass(slots=True)
class Call:
    """A call of the OS process `pid`. It has neither a position nor an error while it is open."""

    key: str
    pid: int
    started_at: float
    seconds: float = 0.0
    position: int | None = None
    error: str = ""

    @property
    def is_open(self) -> bool:
        return self.position is None and not self.error


class History:
    """The recorded events.

    Attributes:
        calls: The calls by token, oldest first.
        repetitions: The attempts that an entity has answered with a stored reply.
    """

    def __init__(self) -> None:
        self.calls: dict[str, Call] = {}
        self.repetitions = 0
        self._partial_line = ""

    def extend(self, text: str) -> None:
        """Add the next part of the file."""
        *lines, self._partial_line = (self._partial_line + text).split("\n")
        for line in lines:
            if line == "repeated":
                self.repetitions += 1
                continue
            event, token, at, detail = line.split(" ", 3)
            if event == "start":
                key, pid = detail.split()
                assert token not in self.calls, f"the token {token} is not unique"
                self.calls[token] = Call(key, int(pid), float(at))
                continue
            call = self.calls[token]
            call.seconds = float(at) - call.started_at
            if event == "return":
                call.position = int(detail)
            else:
                call.error = detail

    def violations(self, journals: Mapping[str, list[str]], killed: set[int]) -> list[str]:
        """Compare the calls with the final journals.

        Only the OS processes in `killed` may have left a call open. It may have taken effect.
        """
        counts = Counter(token for tokens in journals.values() for token in tokens)
        problems = [f"doubled: {token} ran {n} times" for token, n in counts.items() if n > 1]
        problems += [f"invented: {token}" for token in counts if token not in self.calls]
        for token, call in self.calls.items():
            if call.error:
                problems.append(f"failed: {token} raised {call.error}")
            elif call.position is None:
                if call.pid not in killed:
                    problems.append(f"unanswered: {token}")
            elif journals[call.key][call.position : call.position + 1] != [token]:
                problems.append(f"lost: {token} is not at {call.position} in {call.key}")
        return problems
