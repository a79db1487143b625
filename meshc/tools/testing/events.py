"""`meshc test --json`: test events as JSON lines, for editors and scripts.

The format follows `go test -json`. `action` applies to the `test`, or to the `file` if the event
has no test. A test's output is included in its `pass` or `fail` event.
"""

import json
import os
from tempfile import TemporaryFile

from meshc.diagnostics import Diagnostic, limited, render_json
from meshc.tools.testing.console import write_stdout
from meshc.tools.testing.results import FileResult, TestResult
from meshrt.system.terminal import escape_controls


class Events:
    """The event stream of one test file. Creating it emits `start`, unless `has_started`.

    Attributes:
        output: The file descriptor that captures the program's output.
        diagnostics: Compiler diagnostics to include in the final event.
    """

    def __init__(self, file: str, *, listing: bool, has_started: bool = False) -> None:
        self._file = file
        self._listing = listing
        self._capture = TemporaryFile()  # noqa: SIM115
        self._offset = 0
        self.output = self._capture.fileno()
        self.diagnostics: list[Diagnostic] = []
        if not has_started:
            self._emit("start")

    def begins(self, test: str, line: int) -> None:
        """Emit the `run` event of a test, or its `list` event with `--list`."""
        self._emit("list" if self._listing else "run", test=test, line=line)

    def emit_test_result(self, test: TestResult, output_size: int) -> None:
        """Emit the result of a test. `output_size` is the size of the output so far, in bytes."""
        self._emit(
            "fail" if test.failures else "pass",
            test=test.name,
            line=test.line,
            seconds=round(test.seconds, 3),
            failures=[
                {"file": file, "line": line, "message": message}
                for file, line, message in test.placed_failures(self._file)
            ],
            summary=test.summary,
            warnings=test.warnings,
            output=self._output(output_size),
        )

    def emit_file_result(self, result: FileResult) -> None:
        """Emit the result of the file."""
        self._emit(
            "pass" if result.passed else "fail",
            seconds=round(result.seconds, 3),
            error=str(result.error or ""),
            diagnostics=[json.loads(render_json(d)) for d in limited(self.diagnostics)],
            output=self._output(os.fstat(self.output).st_size),
        )
        self._capture.close()

    def _output(self, output_size: int) -> str:
        """Return the output that has not been emitted yet, up to the byte offset `output_size`."""
        data = os.pread(self.output, output_size - self._offset, self._offset)
        self._offset = output_size
        return data.decode("utf-8", "replace")

    def _emit(self, action: str, **fields: object) -> None:
        event: dict[str, object] = {"action": action, "file": self._file}
        event |= {name: value for name, value in fields.items() if value not in ("", [])}
        write_stdout(escape_controls(json.dumps(event, ensure_ascii=False)) + "\n")
