"""Exceptions as plain data, from which any OS process can create the `exc_info` of a log record.

A node may lack the class of a worker's exception. Its own exceptions take the same route, so that a
record has no frames of the runtime, no variables and no credentials. The traceback is rebuilt as in
tblib (https://github.com/ionelmc/python-tblib).
"""

from __future__ import annotations

import builtins
from collections.abc import Iterator
from traceback import walk_tb
from types import FunctionType, TracebackType
from typing import Final, TypedDict

from meshrt.system.crash.python_traceback import is_caller, is_internal
from meshrt.system.redaction import redact

MAX_FRAMES: Final = 100
"""The number of innermost frames that an exception keeps, of Python code and of Mesh code each."""

_MAX_EXCEPTIONS: Final = 20


class PortableException(TypedDict):
    """An exception that `marshal` can serialize. `base` names its nearest built-in class.

    `frames` has the module, the function, the file and the line of each frame, outermost first.
    """

    module: str
    name: str
    base: str
    message: str
    frames: list[tuple[str, str, str, int]]
    cause: PortableException | None
    members: list[PortableException]


def to_portable(error: BaseException, seen: set[int]) -> PortableException:
    """Describe `error` with its Python frames, and its causes and members that are not `seen`."""

    def describe(*others: BaseException | None) -> Iterator[PortableException]:
        for other in others:
            if other is not None and id(other) not in seen and len(seen) < _MAX_EXCEPTIONS:
                yield to_portable(other, seen)

    seen.add(id(error))
    try:
        message = redact(str.__str__(str(error)))
    except Exception:
        message = "<exception str() failed>"
    frames = [
        (str(frame.f_globals.get("__name__")), frame.f_code.co_name, file, line or 0)
        for frame, line in walk_tb(error.__traceback__)
        if not (is_internal(file := frame.f_code.co_filename) or is_caller(file))
    ]
    cause = error.__cause__ if error.__suppress_context__ else error.__context__
    return PortableException(
        module=str(type(error).__module__),
        name=type(error).__qualname__,
        base=next(c.__name__ for c in type(error).__mro__ if vars(builtins).get(c.__name__) is c),
        message=message,
        frames=frames[-MAX_FRAMES:],
        cause=next(describe(cause), None),
        members=[*describe(*error.exceptions)] if isinstance(error, BaseExceptionGroup) else [],
    )


def from_portable(portable: PortableException) -> BaseException:
    """Return an exception whose new class has the name and the built-in base of the original."""
    members = [*map(from_portable, portable["members"])]
    # A group cannot be empty.
    base = vars(builtins)[portable["base"] if members else portable["base"].removesuffix("Group")]
    names = {"__module__": portable["module"], "__str__": BaseException.__str__}
    error: BaseException = base.__new__(type(portable["name"], (base,), names), "", members)
    error.args = (portable["message"],)
    error.__cause__ = from_portable(portable["cause"]) if portable["cause"] else None
    for module, function, file, line in reversed(portable["frames"]):
        code = _placeholder.__code__.replace(co_filename=file, co_name=function)
        # The frame of a generator that has not started refers to no caller.
        frame = FunctionType(code, {"__name__": module})().gi_frame
        error.__traceback__ = TracebackType(error.__traceback__, frame, -1, line)
    return error


def _placeholder() -> Iterator[None]:
    yield
