"""Crash reports, of the form `Mesh panic at FILE:LINE: MESSAGE`.

The position is that of the innermost frame of compiled Mesh code, which is recognized by `__mesh__`
in its globals. Deeper frames of the standard library and the runtime are skipped, so the line is
that of the call in the Mesh program.

With the environment variable `MESH_CRASH=full`, the report also contains a stack trace, innermost
frame first, and the last message that the process received.

A process that exits with `Err(e)` also counts as crashed, because no caller could handle the error.
The reported line is that of the `?`, or otherwise that of the process's entry function. For `main`,
the report is `Error: e`.
"""

from __future__ import annotations

import os
import sys
from typing import TYPE_CHECKING, TypeVar

from meshrt.system.stdio import write_error
from meshrt.values.builtin import Err
from meshrt.values.collections.map import KeyNotFound
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import FOREIGN, preemptible_in_callback
from meshrt.values.python_objects import is_from_key
from meshrt.values.to_string import display

if TYPE_CHECKING:
    from collections.abc import Callable
    from types import CodeType, FrameType

_T = TypeVar("_T")

EXAMINE: list[Callable[[BaseException], object]] = []
"""Hooks that are called with each reported failure, such as the post-mortem debugger."""

# The number of innermost and outermost frames that are shown of a deep stack.
_FIRST, _LAST = 20, 5

# With MESH_CRASH=full, messages that start like this are followed by Python's traceback.
_INTERNAL = "internal error"
_PYTHON = "exception in the Python module"
_KEY = "hashing or comparing a Python object failed"


class UnhandledErr(Panic):
    """The panic for a process that exited with an `Err`.

    `code` is the process's entry function, or None if the position comes from the traceback.
    """

    def __init__(self, message: str, code: CodeType | None, of_main: bool) -> None:
        super().__init__(message)
        self.code = code
        self.of_main = of_main


class WorkerPanic(Panic):
    """A panic in a worker OS process, with the position and any stack trace that it reported."""

    def __init__(self, message: str, position: tuple[str, int], details: list[str]) -> None:
        super().__init__(message)
        self.position = position
        self.details = details


def export_panic(failure: BaseException) -> tuple[str, tuple[str, int], list[str]]:
    """Return the arguments for a `WorkerPanic` that represents `failure`."""
    details = _details(failure, None) if _wants_details() else []
    return message_of(failure), position_of(failure), details


def _wants_details() -> bool:
    return os.environ.get("MESH_CRASH") == "full"


@preemptible_in_callback
def check_end(value: object, code: CodeType | None, *, of_main: bool) -> None:
    """Raise `UnhandledErr` if the exit value of a process is an `Err`."""
    if value.__class__ is Err:
        raise UnhandledErr(display(value._0), code, of_main)


@preemptible_in_callback
def end_process(found: _T) -> _T:
    """Check the value with which `?` exits a process. An `Err` is a crash, but `None` is not."""
    check_end(found, None, of_main=False)
    return found


@preemptible_in_callback
def report(failure: BaseException, mailbox: object = None, *, title: str = "Mesh panic") -> str:
    """Report a failure on standard error, and return its unescaped message.

    `mailbox` belongs to the process that crashed. The report starts with `title`.
    """
    message = message_of(failure)
    file, line = position_of(failure)
    text = f"{title} at {file}:{line}: {message}"
    if isinstance(failure, UnhandledErr) and failure.of_main:
        text = f"Error: {message}"
    details = _details(failure, mailbox) if _wants_details() else []
    for each in (text, *details):
        write_error(each + "\n", report=True)
    for examine in EXAMINE:
        examine(failure)
    return message


def message_of(failure: BaseException) -> str:
    """Return the message of the panic that `failure` causes."""
    if isinstance(failure, Panic):
        return failure.message
    if isinstance(failure, RecursionError):
        return "stack overflow"
    if isinstance(failure, MemoryError) or _too_long(failure):
        return "out of memory"
    if is_from_key(failure, _from_last_emitted(failure)[1:]):
        return f"{_KEY}: {type(failure).__name__}: {failure}"
    if isinstance(failure, ZeroDivisionError):
        return "division by zero"
    if isinstance(failure, ValueError) and str(failure) == "generator already executing":
        # Iterator adapters are Python generators, which are not reentrant.
        return "Iter: two processes pull from one iterator"
    if isinstance(failure, KeyError) and _is_key_of_map(failure):
        return KeyNotFound.of(failure.args[0]).message
    let = _let_without_value(failure)
    if let is not None:
        return f"`{let}` is not initialized yet: top-level `let`s are evaluated in order"
    return _unexpected(failure)


def system_text(error: OSError | ValueError | OverflowError) -> str:
    """Format an OS error in the style of native programs: `MESSAGE (os error N)`.

    Other exceptions, such as the ValueError for a path with a NUL, retain their own message.
    """
    if isinstance(error, OSError) and error.errno is not None:
        return f"{os.strerror(error.errno)} (os error {error.errno})"
    return str(error)


def _too_long(failure: BaseException) -> bool:
    """Return whether `failure` comes from creating a sequence too large for the address space."""
    text = str(failure)
    return isinstance(failure, OverflowError) and any(
        part in text for part in ("C ssize_t", "too long", "index-sized")
    )


def _is_key_of_map(failure: KeyError) -> bool:
    """Return whether `failure` comes from an inlined map lookup in compiled code.

    All other dicts that compiled code uses have classes as keys.
    """
    frame = _innermost(failure)
    is_emitted = frame is not None and "__mesh__" in frame.f_globals and frame.f_code not in FOREIGN
    return is_emitted and not isinstance(failure.args[0], type)


def _innermost(failure: BaseException) -> FrameType | None:
    step = failure.__traceback__
    while step is not None and step.tb_next is not None:
        step = step.tb_next
    return None if step is None else step.tb_frame


def _let_without_value(failure: BaseException) -> str | None:
    """Return the name of the top-level `let` that was read before its initialization, or None."""
    frame = _innermost(failure)
    if not isinstance(failure, NameError) or frame is None:
        return None
    names, name = frame.f_globals, str(failure.name)
    make = names.get("__mesh_init__")
    if make is None or name not in make.__code__.co_names:
        return None
    renamed: dict[str, str] = names.get("__mesh_lets__", {})
    return renamed.get(name, name)


def _unexpected(failure: BaseException) -> str:
    """Describe an exception that is not a failure of the language, with its likely cause."""
    text = f"{type(failure).__name__}: {failure}"
    frames = _from_last_emitted(failure)
    if not frames:
        return f"{_INTERNAL}: {text}"
    for frame in frames[1:]:
        # For example, the `__add__` method of a Python object in a generic function.
        module = str(frame.f_globals.get("__name__"))
        package = module.partition(".")[0]
        if package != "meshrt" and package not in sys.stdlib_module_names:
            return f"{_PYTHON} `{module}`: {text}"
    # A ValueError in compiled code comes from unpacking a tuple of the wrong length. Other
    # ValueErrors come from the standard library.
    is_mismatch = isinstance(failure, TypeError | AttributeError | LookupError) or (
        isinstance(failure, ValueError) and len(frames) == 1
    )
    if is_mismatch and _has_untyped_values(frames[0]):
        return (
            f"a value of the wrong type: {text} (a value that comes through an untyped Pid, a Ptr, "
            "an Any or from another node is not type-checked)"
        )
    advice = "this is a bug in Mesh, please report it"
    if "__mesh_unoptimized__" not in frames[0].f_globals:
        advice += "; compiling with --no-optimize may avoid it"
    return f"{_INTERNAL}: {text} ({advice})"


def _from_last_emitted(failure: BaseException) -> list[FrameType]:
    """Return the innermost frame of compiled Mesh code, if any, and the frames that it called."""
    frames: list[FrameType] = []
    step = failure.__traceback__
    while step is not None:
        if "__mesh__" in step.tb_frame.f_globals:
            frames = [step.tb_frame]
        elif frames:
            frames.append(step.tb_frame)
        step = step.tb_next
    return frames


def _has_untyped_values(frame: FrameType) -> bool:
    """Return whether the compiler found untyped values in the program that `frame` belongs to.

    All loaded modules count, because a value can be used far from where it lost its type.
    """
    return "__mesh_untyped__" in frame.f_globals or any(
        name.startswith("mesh.") and hasattr(module, "__mesh_untyped__")
        for name, module in list(sys.modules.items())
    )


@preemptible_in_callback
def _details(failure: BaseException, mailbox: object) -> list[str]:
    """Return the lines of the stack trace and the last message, or Python's traceback for a bug."""
    if isinstance(failure, WorkerPanic):
        return failure.details
    if message_of(failure).startswith((_INTERNAL, _PYTHON, _KEY)):
        return _traceback_lines(failure)
    lines = [f"  in {name} at {file}:{line}" for name, file, line in _stack(failure)]
    left_out = len(lines) - _FIRST - _LAST
    if left_out > 0:
        lines[_FIRST : _FIRST + left_out] = [f"  … {left_out} more"]
    if failure.__cause__ is not None:
        # Show the Python exception that caused the panic.
        lines += _traceback_lines(failure.__cause__)
    # Mailboxes record the last message only if the program started with MESH_CRASH=full.
    if hasattr(mailbox, "last"):
        from meshrt.values.to_string import inspect

        try:
            lines.append(f"  last message: {inspect(mailbox.last)}")
        except Exception:
            # The program's own formatting code for this value panicked.
            lines.append("  last message: (it has no text form)")
    return lines


def _traceback_lines(failure: BaseException) -> list[str]:
    """Return Python's traceback, indented so that no exception's text can forge a log line."""
    from traceback import format_exception

    text = "".join(format_exception(failure)).removesuffix("\n")
    return [f"  {line}" for line in text.split("\n")]


def _stack(failure: BaseException) -> list[tuple[str, str, int]]:
    """Return the function, file and line of each Mesh frame, innermost first."""
    found = []
    step = failure.__traceback__
    while step is not None:
        code = step.tb_frame.f_code
        if "__mesh__" in step.tb_frame.f_globals and code not in FOREIGN:
            if not is_part(code):
                found.append((title(code, step.tb_lineno), code.co_filename, step.tb_lineno))
            elif found and code.co_filename == found[-1][1]:
                found[-1] = (*found[-1][:2], step.tb_lineno)
        step = step.tb_next
    found.reverse()
    return found


def is_part(code: CodeType) -> bool:
    """Return whether `code` is compiler-generated and belongs to its caller in a stack trace.

    This applies to the program's start-up code and to comprehensions, which have their own frames
    before Python 3.12.
    """
    return code.co_name != "<lambda>" and code.co_name.startswith(("<", "__mesh_"))


def title(code: CodeType, line: int = 0) -> str:
    """Return the Mesh name of a compiled function.

    If several functions were merged into one loop, its qualified name lists each with its first
    line. The result is then the function that contains `line`.
    """
    if code.co_name == "<lambda>":
        return "closure"
    if "<locals>" in code.co_qualname:
        return code.co_name
    name = ""
    for part in code.co_qualname.split(" "):
        own, _, first = part.partition(":")
        if not name or int(first) <= line:
            name = own
    return name


def position_of(failure: BaseException) -> tuple[str, int]:
    """Return the file and line of the innermost Mesh frame, or `("<unknown>", 0)`."""
    if isinstance(failure, UnhandledErr) and failure.code is not None:
        return failure.code.co_filename, failure.code.co_firstlineno
    if isinstance(failure, WorkerPanic):
        return failure.position
    position = ("<unknown>", 0)
    step = failure.__traceback__
    while step is not None:
        frame = step.tb_frame
        # Prefer the call site to the wrapper of a `@python` declaration.
        if "__mesh__" in frame.f_globals and (frame.f_code not in FOREIGN or not position[1]):
            position = (frame.f_code.co_filename, step.tb_lineno)
        step = step.tb_next
    return position
