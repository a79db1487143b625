"""Result types for tests and test files."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

_PLACE = re.compile(r"([^:\n]+\.mpl):(\d+): ")


@dataclass(slots=True)
class TestResult:
    """The result of one test.

    Attributes:
        failures: The failure messages.
        number: The test's index in its file. All cases of a `for` share one index.
        line: The test's first line.
        summary: The number of seeds and the virtual time of the test's simulations.
        warnings: The warnings of its simulations, for example about truncated seeds.
        sometimes_names: The names of the calls of `Sim.sometimes` that its simulations reached.
    """

    name: str
    seconds: float
    failures: list[str]
    number: int = 0
    line: int = 0
    summary: str = ""
    warnings: list[str] = field(default_factory=list)
    sometimes_names: list[str] = field(default_factory=list)

    def placed_failures(self, file: str) -> Iterator[tuple[str, int, str]]:
        """Yield the file, line and message of each failure.

        A failure without a location is attributed to the test's first line in `file`.
        """
        for failure in self.failures:
            place = _PLACE.match(failure)
            if place is None:
                yield file, self.line, failure
            else:
                yield place[1], int(place[2]), failure[place.end() :]


@dataclass(frozen=True, slots=True)
class FileError:
    """A failure of a file outside of its tests. `kind` is a heading, such as `COMPILE ERROR`."""

    kind: str
    reason: str

    def __str__(self) -> str:
        return f"{self.kind}: {self.reason}" if self.kind else self.reason


@dataclass(slots=True)
class FileResult:
    """The result of one test file.

    Attributes:
        tests: The results of the tests that ran.
        selected: The number of tests that were started or listed.
        is_complete: The value of `Options.is_complete`.
        error: The reason why the file has failed outside of its tests, if it has.
        details: The rendered diagnostics for `error`.
    """

    file: str
    passed: bool = False
    seconds: float = 0.0
    tests: list[TestResult] = field(default_factory=list)
    error: FileError | None = None
    details: str = ""
    selected: int = 0
    is_complete: bool = False
