"""What has come of test files, as the runner passes it on."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

_PLACE = re.compile(r"([^:\n]+\.mpl):(\d+): ")


@dataclass(slots=True)
class TestResult:
    """One test: how long it took, the messages of what failed in it, and its number in the file,
    which the cases of a `for` share. It begins at `line`."""

    name: str
    seconds: float
    failures: list[str]
    number: int = 0
    line: int = 0

    def placed_failures(self, file: str) -> Iterator[tuple[str, int, str]]:
        """File, line and message of each failure. One that names no place is at the beginning of
        the test, which is in `file`."""
        for failure in self.failures:
            place = _PLACE.match(failure)
            if place is None:
                yield file, self.line, failure
            else:
                yield place[1], int(place[2]), failure[place.end() :]


@dataclass(slots=True)
class FileResult:
    """One file: whether it passed, its tests that have been run, and what kept it from being run to
    the end, if something did; `details` are the reports of that."""

    file: str
    passed: bool = False
    seconds: float = 0.0
    tests: list[TestResult] = field(default_factory=list)
    error: str = ""
    details: str = ""
