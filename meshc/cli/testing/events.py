"""`meshc test --json`: what happens, one object a line, for editors and scripts.

The form is that of `go test -json`: `action` says what has happened to a `test`, or without one to
a `file`. What a test has printed is told with its end.
"""

from __future__ import annotations

import json
import os
from tempfile import TemporaryFile

from meshc.cli.testing.console import say
from meshc.cli.testing.results import FileResult, TestResult
from meshc.diagnostics import Diagnostic, render_json
from meshrt.system.terminal import escape_controls


class Events:
    """Those of one file, which begins to run. `output` is the descriptor for all that it prints;
    `diagnostics` are told at the end."""

    def __init__(self, file: str, *, listing: bool) -> None:
        self._file = file
        self._listing = listing
        self._kept = TemporaryFile()  # noqa: SIM115
        self._told = 0
        self.output = self._kept.fileno()
        self.diagnostics: list[Diagnostic] = []
        self._tell("start")

    def begins(self, test: str, line: int) -> None:
        """A test begins, or is only listed."""
        self._tell("list" if self._listing else "run", test=test, line=line)

    def tested(self, test: TestResult, written: int) -> None:
        """A test has ended. So far the program has printed so many bytes."""
        self._tell(
            "fail" if test.failures else "pass",
            test=test.name,
            line=test.line,
            seconds=round(test.seconds, 3),
            failures=[
                {"file": file, "line": line, "message": message}
                for file, line, message in test.placed_failures(self._file)
            ],
            output=self._output(written),
        )

    def ended(self, result: FileResult) -> None:
        """The file has ended."""
        self._tell(
            "pass" if result.passed else "fail",
            seconds=round(result.seconds, 3),
            error=result.error,
            diagnostics=[json.loads(render_json(found)) for found in self.diagnostics],
            output=self._output(os.fstat(self.output).st_size),
        )
        self._kept.close()

    def _output(self, written: int) -> str:
        """What has been printed since the last time, up to so many bytes."""
        data = os.pread(self.output, written - self._told, self._told)
        self._told = written
        return data.decode("utf-8", "replace")

    def _tell(self, action: str, **what: object) -> None:
        event: dict[str, object] = {"action": action, "file": self._file}
        event |= {name: value for name, value in what.items() if value not in ("", [])}
        say(escape_controls(json.dumps(event, ensure_ascii=False)) + "\n")
