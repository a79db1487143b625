"""The traceback of an exception from Python code, as text that is safe to store and to print."""

import os
import re
from itertools import dropwhile
from traceback import StackSummary, TracebackException
from typing import Final

import meshrt
from meshrt.system.redaction import redact
from meshrt.system.terminal import escape_lines
from meshrt.values.panic import Panic

MAX_BYTES: Final = 6000
"""The Python traceback in a crash report or in the error of a step.

Limit (python, bytes): The traceback is shortened, and keeps its end.

It must fit into a request beside the largest result of a step.
"""

UNRELATED: Final = "The attempt handled this exception, which may not be the cause of its error:"
"""The heading of a traceback that the error of a step does not quote."""

# The characters of one message or frame.
_MAX_PART: Final = 1000
_CUT: Final = "… (the start is omitted)\n"

_RUNTIME: Final = meshrt.__path__[0] + os.sep
# The packages through which the runtime calls Python code.
CALLERS: Final = r"(python[\d.t]+|-packages)/(asyncio|concurrent|importlib|outcome|trio)/"


class _Stack(StackSummary):
    """A stack that shows only the `width` outermost and the `width` innermost frames."""

    width = 0

    def format(self, **_options: object) -> list[str]:
        if len(self) > 2 * self.width + 1:
            outer = StackSummary(self[: self.width]).format()
            return [*outer, "  … (frames omitted)\n", *StackSummary(self[-self.width :]).format()]
        return super().format()


def python_traceback(failure: BaseException) -> str:
    """Return the traceback of an exception or of a panic's cause, or "" without Python frames.

    It includes causes and groups, but no frames of Mesh. It has no credentials of URLs, no control
    characters, and at most `MAX_BYTES`. A failure from another OS process supplies its text in the
    attribute `python_traceback`.
    """
    while isinstance(failure, Panic) and failure.__cause__ not in (None, failure):
        failure = failure.__cause__ or failure
    if "python_traceback" in vars(failure):
        return str(vars(failure)["python_traceback"])
    if isinstance(failure, Panic):
        return ""
    try:
        return _format(TracebackException.from_exception(failure, limit=-1000, lookup_lines=False))
    except Exception as error:
        # The attributes of an exception can run arbitrary code.
        return f"(the traceback cannot be formatted: {type(error).__name__})"


def _format(summary: TracebackException) -> str:
    stacks = []
    parts = [summary]
    for part in parts:
        parts += filter(None, (part.__cause__, part.__context__, *(part.exceptions or ())))
        frames = (frame for frame in part.stack if not is_internal(frame.filename))
        part.stack = _Stack(dropwhile(lambda frame: re.search(CALLERS, frame.filename), frames))
        stacks.append(part.stack)
        for frame in part.stack:
            # Column markers take room, and redaction would misalign them.
            frame.colno = None
    if not any(stacks):
        return ""
    for width in (20, 8, 4, 2):
        for stack in stacks:
            stack.width = width
        texts = (redact(text.removesuffix("\n"), _MAX_PART) for text in summary.format())
        data = escape_lines("\n".join(texts)).encode()
        if len(data) <= MAX_BYTES:
            return data.decode()
    return _CUT + data[len(_CUT.encode()) - MAX_BYTES :].split(b"\n", 1)[-1].decode(errors="ignore")


def is_internal(file: str) -> bool:
    """Return whether `file` has Mesh code or the runtime's own code."""
    return file.startswith((_RUNTIME, "<frozen importlib")) or file.endswith(".mpl")


def positions_only(traceback: str) -> str:
    """Return the positions of a traceback, without the messages and source lines."""
    marks = rf"[\w ]*Traceback \(most.*:|… \(.* omitted\)|{UNRELATED}"
    pattern = rf'(?m)^[ |+]*+(?:File ".*", line \d+.*|{marks})$'
    return "\n".join(re.findall(pattern, traceback))
