"""Crash reports, of the form `Mesh panic at FILE:LINE: MESSAGE`.

The position is that of the innermost frame of compiled Mesh code, which is recognized by `__mesh__`
in its globals. Deeper frames of the standard library and the runtime are skipped, so the line is
that of the call in the Mesh program.

Unless `MESH_CRASH=short`, further lines show the stack trace, innermost frame first, and the
context from `meshrt.process.observe.crash_context`. Only the mode `full` shows the values in it.

A process that exits with `Err(e)` also counts as crashed, because no caller could handle the error.
The reported line is that of the `?`, or otherwise that of the process's entry function. For `main`,
the report is `Error: e`.
"""

import sys
import time
from contextlib import suppress
from typing import Any, Final, NamedTuple
lazy from collections.abc import Callable, Iterator
lazy from traceback import format_exception
lazy from types import CodeType, FrameType, TracebackType

from meshrt.system.crash.history import CrashHistory
from meshrt.system.crash_mode import crash_mode, shows_tracebacks
from meshrt.system.stdio import write_error
from meshrt.system.terminal import safe_line
from meshrt.values.builtin import Err
from meshrt.values.collections.map import KeyNotFound
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import FOREIGN, preemptible_in_callback
from meshrt.values.python_objects import is_from_key
from meshrt.values.to_string import error_text
lazy from meshrt.system.crash.portable_exceptions import MAX_FRAMES, Chain, from_chain, to_chain
lazy from meshrt.system.crash.python_traceback import python_traceback
lazy from meshrt.system.log import CONTEXT

CRASHED: Final = 101
"""The exit status after a crash of `main`. As in Rust, it differs from that of an error."""

EXAMINE: list[Callable[[BaseException], object]] = []
"""Hooks that are called with each reported failure, such as the post-mortem debugger."""

ON_TEST_FAILURE: list[Callable[[str, tuple[str, int] | None], None]] = []
"""Hooks that get the `message` and the `place` of `std.test.record_failed`. They may raise."""

# The opcode at which a function begins, and at which CPython runs pending signal handlers.
_RESUME = (lambda: None).__code__.co_code[0]

# The number of innermost and outermost frames that are shown of a deep stack.
_FIRST, _LAST = 20, 5

# The number of characters of each line that the history keeps.
_MAX_HISTORY_LINE = 4000

# If MESH_CRASH=full is set, messages that start like this are followed by Python's traceback.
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
    """A panic in a worker OS process, with the position and the stack trace that it reported."""

    def __init__(
        self, message: str, position: tuple[str, int], details: list[str], stored: str, chain: Chain
    ) -> None:
        super().__init__(message)
        self.position = position
        self.details = details
        self.python_traceback = stored
        self.chain = chain


class ExportedException(Exception):
    """A Python exception in a worker OS process, whose class this OS process may not have.

    Attributes:
        advised_text: The text for a panic. `str` returns that for an `Err`.
        frames, traceback, python_traceback, chain: The result of `export_traceback`.
    """

    def __init__(
        self,
        text: str,
        advised_text: str,
        frames: list[str],
        traceback: list[str],
        stored: str,
        chain: Chain,
    ) -> None:
        super().__init__(text)
        self.advised_text = advised_text
        self.frames = frames
        self.traceback = traceback
        self.python_traceback = stored
        self.chain = chain


class Context(NamedTuple):
    """The description of a crashed process.

    `process` includes the pid, the node and the `definition`, such as `service Till`. `waiting` is
    the length of the mailbox. `outcome` is empty unless the process survives.
    """

    process: str = ""
    definition: str = ""
    message: str = ""
    state: str = ""
    supervisor: str = ""
    waiting: int = 0
    outcome: str = ""


class Hooks:
    """Operations of higher layers, which `meshrt.program.startup` and workflows provide.

    Attributes:
        describe_process: Return the context of a failure in the running process, first with names
            only, and then with values if the second argument is true.
        note_failure: Receive a failure of the running process that is about to become a mere text,
            and that text.
    """

    describe_process: Callable[[BaseException, bool], tuple[Context, Context]] | None = None
    note_failure: Callable[[BaseException, str], None] | None = None


hooks: Final = Hooks()


def export_panic(failure: BaseException) -> tuple[Any, ...]:
    """Return the arguments for a `WorkerPanic` that represents `failure`."""
    traces = _stack_trace(failure), python_traceback(failure), _chain(failure)
    return message_of(failure), position_of(failure), *traces


def _chain(failure: BaseException) -> Chain:
    """Describe a failure, or else the exception that has caused it, below its Mesh frames."""
    if isinstance(failure, WorkerPanic):
        return failure.chain
    source = (isinstance(failure, Panic) and failure.__cause__) or failure
    first, *causes = source.chain if isinstance(source, ExportedException) else to_chain(source)
    stack = reversed(_stack(failure)[:MAX_FRAMES])
    frames = [("", title(code, at), code.co_filename, line) for code, at, line in stack]
    if not frames and (position := position_of(failure))[1]:
        # A step that is itself a `@python` declaration has only a position.
        frames = [("", "<declaration>", *position)]
    return [first | {"frames": frames + first["frames"]}, *causes]


@preemptible_in_callback
def check_end(value: object, code: CodeType | None, *, of_main: bool) -> None:
    """Raise `UnhandledErr` if the exit value of a process is an `Err`."""
    if value.__class__ is Err:
        raise UnhandledErr(error_text(value._0), code, of_main)


def exit_status(failure: BaseException) -> int:
    """Return the exit status of a program whose `main` has failed: 1 for an `Err`, or `CRASHED`."""
    return 1 if isinstance(failure, UnhandledErr) else CRASHED


@preemptible_in_callback
def end_process[T](exit_value: T) -> T:
    """Check the value with which `?` exits a process. An `Err` is a crash, but `None` is not."""
    check_end(exit_value, None, of_main=False)
    return exit_value


@preemptible_in_callback
def report(failure: BaseException, *, title: str = "Mesh panic", limited: bool = True) -> str:
    """Report a failure of the running process, if any, and return its unescaped message.

    The report starts with `title`. It is subject to the rate limit if `limited` is set.
    """
    message = message_of(failure)
    file, line = position_of(failure)
    if not limited or HISTORY.admit(f"{file}:{line}"):
        if isinstance(failure, UnhandledErr) and failure.of_main:
            _write(f"Error: {message}", [], {}, error=_copy(failure), is_exit_message=True)
        else:
            _report(failure, f"{title} at {file}:{line}: {message}", file, line)
    if hooks.note_failure is not None:
        hooks.note_failure(failure, message)
    for examine in EXAMINE:
        examine(failure)
    return message


@preemptible_in_callback
def _report(failure: BaseException, summary: str, file: str, line: int) -> None:
    mode = crash_mode()
    stack = _stack_trace(failure)
    named = full_context = Context()
    if HISTORY.call_later is not None and hooks.describe_process is not None:
        # Even its import can fail, if no file descriptor is left. The crash is still reported.
        with suppress(Exception):
            named, full_context = hooks.describe_process(failure, mode == "full")
    cause = getattr(failure, "crash_site", "")
    details = _details(full_context, stack, cause)
    text, full_text = (
        "\n".join(safe_line(report_line)[:_MAX_HISTORY_LINE] for report_line in (summary, *lines))
        for lines in (_details(named, stack, cause), details)
    )
    history_entry = {"time": time.time(), "file": file, "line": line, "count": 1, "text": text}
    history_entry |= {"full_text": full_text, "process": safe_line(named.process)}
    history_entry["cause"] = safe_line(cause)[:_MAX_HISTORY_LINE]
    HISTORY.add(f"{file}:{line}", history_entry | {"summary": text.partition("\n")[0]})
    fields: dict[str, Any] = {"file": file, "line": line, **getattr(failure, "mesh_log_fields", {})}
    if mode == "short":
        _write(summary, [], fields, error=_copy(failure))
        return
    fields |= {"stack": [report_line.strip() for report_line in stack], "caused_by": cause}
    fields |= {
        "last_message": full_context.message,
        "state": full_context.state,
        "supervisor": full_context.supervisor,
        "outcome": full_context.outcome,
    }
    fields["process"] = full_context.definition.split(" ", 1)[-1]
    _write(summary, details, fields, error=_copy(failure))


def _details(context: Context, stack: list[str], cause: str) -> list[str]:
    """Return the lines that follow the first line of a report."""

    def labelled_lines(label: str, text: str) -> list[str]:
        return [f"  {label}: {text}"] if text else []

    return [
        *labelled_lines("process", context.process),
        *stack,
        *labelled_lines("caused by", cause and f"crash at {cause}"),
        *labelled_lines("message", context.message),
        *labelled_lines("state", context.state),
        *labelled_lines("supervisor", context.supervisor),
        *labelled_lines("mailbox", f"{context.waiting:,} waiting" if context.waiting else ""),
        *labelled_lines("outcome", context.outcome),
    ]


def _write(
    summary: str, details: list[str], fields: dict[str, Any], level: str = "error", **options: Any
) -> None:
    try:
        from meshrt.system import log
    except ImportError, OSError:
        # A program without processes loads the module now, and may have no descriptor left.
        write_error("".join(f"{safe_line(line)}\n" for line in (summary, *details)))
    else:
        nonempty_fields = {name: value for name, value in fields.items() if value}
        log.report(level, "mesh.crash", summary, details=details, fields=nonempty_fields, **options)


def _copy(failure: BaseException) -> BaseException | None:
    # The attributes of an exception can run arbitrary code, and an import needs a descriptor.
    with suppress(Exception):
        return from_chain(_chain(failure))
    return None


def _report_suppressed(position: str, count: int) -> None:
    _write(f"… and {count:,} more {'crash' if count == 1 else 'crashes'} at {position}", [], {})


HISTORY: Final = CrashHistory(_report_suppressed)
"""The history of the current run. `meshrt.process.lifecycle` starts and clears it."""


def recent_reports() -> list[dict[str, Any]]:
    """Return the last 100 reports of this run, oldest first, with escaped and redacted text.

    Each has `time` (Unix seconds), `file`, `line`, `process`, `summary` (the first line), `text`
    (message and state by name only), `full_text` (with their values in the mode `full`), `count`
    (one more than the number of later reports at this position that were suppressed) and `cause`
    (the `crash_site` that made a call fail, or "").
    """
    return [crash_report.copy() for crash_report in HISTORY.reports]


def node_name() -> str:
    """Return the name of this node, or "" if it has not started."""
    return str(CONTEXT.get("node", dict)().get("node", ""))


def crash_site(failure: BaseException) -> str:
    """Return `FILE:LINE on NODE` for the original crash, which may precede a failed call.

    The node is omitted if none has started.
    """
    site: str = getattr(failure, "crash_site", "")
    if site:
        return site
    file, line = position_of(failure)
    node = node_name()
    return f"{file}:{line} on {node}" if node else f"{file}:{line}"


def report_failed_call(function: str, site: str) -> None:
    """Name the `crash_site` that caused an `Err` of `Node.call`, whose text has no position."""
    if crash_mode() != "short" and HISTORY.admit(site):
        _write(f"the call of {function} failed: crash at {site}", [], {}, level="warning")


def message_of(failure: BaseException, *, has_python_caller: bool = False) -> str:
    """Return the message of the panic that `failure` causes.

    `has_python_caller` means that Python code passed the arguments of the failed function.
    """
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
    return _describe_unexpected(failure, has_python_caller)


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
    steps = [*traceback_steps(failure)]
    return steps[-1].tb_frame if steps else None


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


def _describe_unexpected(failure: BaseException, has_python_caller: bool) -> str:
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
    if is_mismatch and has_python_caller:
        return (
            f"a value of the wrong type: {text} (a value that Python passes for a type parameter "
            "is not type-checked)"
        )
    advice = "this is a bug in Mesh, please report it"
    if "__mesh_unoptimized__" not in frames[0].f_globals:
        advice += "; compiling with --no-optimize may avoid it"
    return f"{_INTERNAL}: {text} ({advice})"


def _from_last_emitted(failure: BaseException) -> list[FrameType]:
    """Return the innermost frame of compiled Mesh code, if any, and the frames that it called."""
    frames: list[FrameType] = []
    for step in traceback_steps(failure):
        if "__mesh__" in step.tb_frame.f_globals:
            frames = [step.tb_frame]
        elif frames:
            frames.append(step.tb_frame)
    return frames


def _has_untyped_values(frame: FrameType) -> bool:
    """Return whether the compiler found untyped values in the program that `frame` belongs to.

    All loaded modules count, because a value can be used far from where it lost its type.
    """
    return "__mesh_untyped__" in frame.f_globals or any(
        name.startswith("mesh.") and hasattr(module, "__mesh_untyped__")
        for name, module in list(sys.modules.items())
    )


def _stack_trace(failure: BaseException) -> list[str]:
    """Return the lines of the stack trace, with Python's traceback if `MESH_CRASH=full` is set."""
    if isinstance(failure, WorkerPanic):
        return failure.details
    stack = _stack(failure)
    left_out = len(stack) - _FIRST - _LAST
    if left_out > 0:
        del stack[_FIRST:-_LAST]
    lines = [f"  in {title(code, at)} at {code.co_filename}:{line}" for code, at, line in stack]
    if left_out > 0:
        lines.insert(_FIRST, f"  … {left_out} more")
    if shows_tracebacks():
        is_unexpected = message_of(failure).startswith((_INTERNAL, _PYTHON, _KEY))
        exception = failure if is_unexpected else failure.__cause__
        if exception is not None:
            with suppress(Exception):
                lines += _traceback_lines(exception)
    elif failure.__cause__ is not None:
        lines[:0] = _application_frames(failure.__cause__)[-1:]
    return lines


def export_traceback(exception: BaseException) -> tuple[Any, ...]:
    """Return the application's frames, and the traceback as lines, as stored and as data."""
    lines = _application_frames(exception), _traceback_lines(exception)
    return *lines, python_traceback(exception), to_chain(exception)


def _application_frames(exception: BaseException) -> list[str]:
    """Return a line for each frame of the application's own Python files, outermost first."""
    if isinstance(exception, ExportedException):
        return exception.frames
    lines = []
    for step in traceback_steps(exception):
        code, names = step.tb_frame.f_code, step.tb_frame.f_globals
        file, package = code.co_filename, str(names.get("__name__")).partition(".")[0]
        is_library = package == "meshrt" or package in sys.stdlib_module_names
        if file.endswith(".py") and not (is_library or "-packages/" in file):
            lines.append(f"  in {code.co_name} at {file}:{step.tb_lineno}")
    return lines


def _traceback_lines(failure: BaseException) -> list[str]:
    """Return Python's traceback, indented so that no exception's text can forge a log line."""
    if isinstance(failure, ExportedException):
        return failure.traceback
    # Omit the frames through which the runtime has called the Python code.
    callers = (
        *("meshrt.python.", "meshrt.process.core.trio_call", "outcome.", "concurrent."),
        "meshrt.process.scheduling.thread_pool",
    )
    first = failure.__traceback__
    for step in traceback_steps(failure):
        names = step.tb_frame.f_globals
        if str(names.get("__name__")).startswith(callers):
            first = step.tb_next
        elif "__mesh__" not in names:
            break
    try:
        text = "".join(format_exception(type(failure), failure, first)).removesuffix("\n")
    except Exception as error:
        # The attributes of an exception can run arbitrary code.
        text = f"(the traceback cannot be formatted: {type(error).__name__})"
    return [f"  {line}" for line in text.split("\n")]


def traceback_steps(failure: BaseException) -> Iterator[TracebackType]:
    """Yield the entries of the traceback, outermost first."""
    step = failure.__traceback__
    while step is not None:
        yield step
        step = step.tb_next


def mesh_steps(failure: BaseException) -> list[TracebackType]:
    """Return the traceback entries of the functions that the program defines, outermost first."""
    return [
        step
        for step in traceback_steps(failure)
        if "__mesh__" in step.tb_frame.f_globals and not is_part(step.tb_frame.f_code)
    ]


def _stack(failure: BaseException) -> list[tuple[CodeType, int, int]]:
    """Return the code, its own line and the line to show for each Mesh frame, innermost first."""
    frames = []
    for step in traceback_steps(failure):
        code = step.tb_frame.f_code
        if "__mesh__" in step.tb_frame.f_globals and code not in FOREIGN:
            if not is_part(code):
                frames.append((code, step.tb_lineno, step.tb_lineno))
            elif frames and code.co_filename == frames[-1][0].co_filename:
                frames[-1] = (*frames[-1][:2], step.tb_lineno)
    frames.reverse()
    return frames


def is_part(code: CodeType) -> bool:
    """Return whether `code` is compiler-generated and belongs to its caller in a stack trace.

    This applies to the program's start-up code and to generator expressions.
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
    if not all(part.partition(":")[2].isdecimal() for part in code.co_qualname.split(" ")):
        # The names that the REPL generates may contain spaces too.
        return code.co_qualname
    name = ""
    for part in code.co_qualname.split(" "):
        function_name, _, first = part.partition(":")
        if not name or int(first) <= line:
            name = function_name
    return name


def position_of(failure: BaseException) -> tuple[str, int]:
    """Return the file and line of the innermost Mesh frame, or `("<unknown>", 0)`."""
    if isinstance(failure, UnhandledErr) and failure.code is not None:
        return failure.code.co_filename, failure.code.co_firstlineno
    if isinstance(failure, WorkerPanic):
        return failure.position
    position = ("<unknown>", 0)
    for step in traceback_steps(failure):
        frame = step.tb_frame
        # Prefer the call site to the wrapper of a `@python` declaration.
        prefers_call = frame.f_code in FOREIGN or _overflowed_on_entry(failure, step)
        if "__mesh__" in frame.f_globals and not (prefers_call and position[1]):
            position = (frame.f_code.co_filename, step.tb_lineno)
    return position


def _overflowed_on_entry(failure: BaseException, step: TracebackType) -> bool:
    """Return whether a signal handler overflowed the stack before the function began to run.

    Without the signal, a call would have overflowed it. The position must not depend on that.
    """
    code = step.tb_frame.f_code
    return (
        isinstance(failure, RecursionError)
        and step.tb_lineno == code.co_firstlineno
        and code.co_code[step.tb_lasti] == _RESUME
    )
