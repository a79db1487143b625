"""The Python tracebacks of one attempt of a step, and the choice of the one to store.

An exception often fails a step indirectly: it becomes the `Err` of a call or of a job, whose text
the step passes to `Workflow.retry` or `panic`. Only that text links the error to the exception.
"""

from typing import Final

from meshrt.system.crash.python_traceback import UNRELATED

_MAX_COUNT: Final = 32
_MAX_TEXT: Final = 500


class StepTracebacks:
    """The tracebacks of the first exceptions and of the last one, by the start of their text."""

    def __init__(self) -> None:
        self._by_text: dict[str, str] = {}

    def add(self, text: str, traceback: str) -> None:
        """Remember a traceback, unless it is empty."""
        if traceback:
            self._by_text.pop(text[:_MAX_TEXT], None)
            if len(self._by_text) == _MAX_COUNT:
                self._by_text.popitem()
            self._by_text[text[:_MAX_TEXT]] = traceback

    def explain(self, error: str) -> str:
        """Return the traceback whose text `error` quotes, or the last one with a caveat, or ""."""
        if quoted := [text for text in self._by_text if text in error]:
            return self._by_text[max(quoted, key=len)]
        return f"{UNRELATED}\n{[*self._by_text.values()][-1]}" if self._by_text else ""
