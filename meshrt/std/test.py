"""`Test`: assertions for `*.test.mpl` files.

A failed assertion is recorded with its source location, and the test continues. `test_runner` runs
the tests.
"""

import sys
from time import monotonic
lazy from collections.abc import Callable, Generator, Sequence
lazy from types import FrameType
lazy from typing import Any, NoReturn

from meshrt.library.functions import mesh
from meshrt.system.crash.report import (
    ON_TEST_FAILURE,
    UnhandledErr,
    check_end,
    message_of,
    position_of,
)
from meshrt.testing.unchecked_values import unchecked_result
from meshrt.values import Panic, display, equal
from meshrt.values.typed import untyped
lazy from meshrt.durable.workflows.operations import api
lazy from meshrt.process.api import Pid, Process, current, scheduler, spawn
lazy from meshrt.process.core.entry_points import code_of
lazy from meshrt.process.core.system_messages import content_of
lazy from meshrt.testing.diff import difference, format_pair, redaction_note
lazy from meshrt.testing.failure_printer import format_for_failure

__mesh_preemptible__ = True


class Settings:
    """Options and reporting callbacks for running one test file.

    Attributes:
        only: Run only the tests whose names contain this string.
        chosen: Run only the tests with these numbers, which count in file order.
        first: Names of the tests to run before the others.
        only_first: Run only the tests in `first`.
        strict: Fail a test that leaks processes, leaves unread messages or has a truncated seed.
        snapshots: Path of the snapshot file.
        update: Write snapshots instead of comparing them.
        listing: List the tests without running them.
        fail_fast: Stop after the first failure.
        timeout: Timeout of each test in milliseconds, or 0 for no timeout.
        seed: Seed for shuffling the tests, or None for file order.
        terminal: Whether the line of a running test can be overwritten.
        silent: Do not print results.
        started: Start time for measuring the duration of the file.
        declared: The name and the line of each `test` block, by its number.
        on_test_start: Called with the name and line of each test that is run or listed.
        on_test_result: Called after each test with its name, duration in seconds, failure messages,
            number, line, summary, warnings and `Record.sometimes_names`.
        on_finished: Called after all tests with the numbers of passed and failed tests.
        simulate: The implementation of `Sim.run`, which takes the calling process, the test's
            record, the number of seeds and the function.
    """

    only = ""
    chosen: frozenset[int] | None = None
    first: frozenset[str] = frozenset()
    only_first = False
    strict = False
    snapshots = ""
    update = False
    listing = False
    fail_fast = False
    timeout = 0
    seed: str | None = None
    color = False
    terminal = False
    silent = False
    declared: Sequence[tuple[str, int]] = ()

    def __init__(self) -> None:
        self.on_test_start: Callable[[str, int], object] = lambda _name, _line: None
        self.on_test_result: Callable[
            [str, float, list[str], int, int, str, list[str], list[str]], object
        ] = lambda *_: None
        self.simulate: Callable[..., Generator[Any, Any]] | None = None
        self.on_finished: Callable[[int, int], object] = lambda _passed, _failed: None
        self.started = monotonic()


SETTINGS = Settings()


class _Expectation:
    """A collector of the failures of one process, or of all processes if `owner` is None."""

    def __init__(self, owner: Process | None) -> None:
        self.owner = owner
        self.failures: list[str] = []


class Record:
    """The state of a running test.

    Attributes:
        title: The name on a single line.
        occurrence: The position among the file's tests with the same title, starting at 1.
        failures: The failure messages so far.
        expected: The active calls of `assert_raises` and the trials of properties.
        is_aborted: Whether the test was aborted before its end.
        called_exit: Whether the test called `exit`.
        snapshots: The number of snapshot assertions so far.
        summaries: A description of each simulation that has not failed.
        warnings: The warnings of its simulations, for example about truncated seeds.
        sometimes_names: The names of the calls of `Sim.sometimes` that its simulations reached.
    """

    def __init__(self, name: str, title: str = "", occurrence: int = 1) -> None:
        self.name = name
        self.title = title
        self.occurrence = occurrence
        self.failures: list[str] = []
        self.expected: list[_Expectation] = []
        self.torn_down: set[int] = set()
        self.is_aborted = False
        self.called_exit = False
        self.snapshots = 0
        self.summaries: list[str] = []
        self.warnings: list[str] = []
        self.sometimes_names: list[str] = []


_running: Record | None = None


# ---------------------------------------------------------------- assertions


@mesh("Test.assert", "(Bool) -> ()")
def check(condition: bool) -> None:
    """Record a failure if the condition is false. The test continues.

    Example: Test.assert(["tea"].contains("tea"))
    """
    if not condition:
        record_failed("assert failed", caller())


@mesh("Test.assert_shown", "(Bool, String) -> ()")
def check_shown(condition: bool, source: str) -> None:
    """Assert a condition like `Test.assert`, and include `source` in the failure message.

    In a test file, `assert(e)` compiles to this function with the source code of `e`.

    Example: Test.assert_shown(1 < 2, "1 < 2")
    """
    if not condition:
        record_failed(f"assert failed: {source}", caller())


@mesh("Test.assert_eq", "(T, T) -> () where T: Eq")
def check_equal(left: Any, right: Any) -> None:
    """Record a failure if the two values are not equal.

    The message shows both values and marks their differences, down to individual fields. The test
    continues. Values of a type that has no `Eq` but can be printed are compared as strings.

    Example: Test.assert_eq(List.sort([2, 1]), [1, 2])
    """
    if not equal(left, right):
        record_failed("assert_eq failed" + _both(left, right), caller())


@mesh("Test.assert_ne", "(T, T) -> () where T: Eq")
def check_different(left: Any, right: Any) -> None:
    """Record a failure that shows the value if the two values are equal. The test continues.

    Values of a type that has no `Eq` but can be printed are compared as strings.

    Example: Test.assert_ne("tea", "cake")
    """
    if equal(left, right):
        text = format_operand(untyped(left))
        record_failed(f"assert_ne failed\n  both sides equal: {text}", caller())


@mesh("Test.assert_same_text", "(T, T) -> ()")
def check_same_text(left: object, right: object) -> None:
    """Implement `Test.assert_eq` for a type without `Eq`.

    Example: Test.assert_same_text([1], [1])
    """
    check_equal(display(left), display(right))


@mesh("Test.assert_other_text", "(T, T) -> ()")
def check_other_text(left: object, right: object) -> None:
    """Implement `Test.assert_ne` for a type without `Eq`.

    Example: Test.assert_other_text([1], [2])
    """
    check_different(display(left), display(right))


@mesh("Test.assert_raises", "(() -> T) -> ()")
def check_raises(function: Callable[[], Any]) -> None:
    """Call `function`, and record a failure unless it panics or an assertion in it fails.

    Example: Test.assert_raises(fn -> panic("no tea") end)
    """
    record = _running
    # While this process waits, the failed assertion of another one must still fail the test.
    inside = _Expectation(None if record is None else _running_process())
    if record is not None:
        record.expected.append(inside)
    try:
        function()
    except Exception:
        return
    finally:
        if record is not None:
            record.expected.remove(inside)
    if not inside.failures:
        record_failed("assert_raises failed: expression did not raise", caller())


@mesh("Test.missed", "(String, Int) -> ()", process=True)
def missed(pattern: str, ms: int) -> None:
    """Record that `assert_receive` timed out, and list the messages in the mailbox.

    Example: Test.assert_raises(fn -> Test.missed("Some(n)", 100) end)
    """
    # Messages may arrive while the others are formatted.
    messages = [*current().mailbox]
    waiting = "".join(f"\n  in the mailbox: {format_message(m)}" for m in messages)
    record_failed(f"assert_receive {pattern} timed out after {ms}ms{waiting}", caller())


@mesh("Test.stub", "(F, F) -> ()", process=True)
def stub(step: Any, fake: Callable[..., Any]) -> None:
    """Replace a `@step` function with `fake` until the test or simulation finishes.

    `step` is the name of the step, and `fake` is a function of the same type. The step's retries,
    timeout and limits also apply to `fake`. Panics outside of a test.

    Example: Test.stub(charge, fn cents -> "receipt for ${cents}" end)
    """
    api.stub(step, fake)


@mesh("Test.mock_actor", "((T) -> String) -> Pid", process=True)
def mock_actor(function: Callable[[Any], str]) -> Pid:
    """Spawn a mock actor that calls `function` with each message.

    It exits when the function returns `"stop"` or the test finishes. A panic in the function fails
    the test.

    Example: let mailer = Test.mock_actor(fn _message -> "ok" end)
    """
    return spawn(_mock, function)


def _mock(me: Process, function: Callable[[Any], str]) -> Generator[Any, Any]:
    while True:
        message = content_of((yield from me.receive()))
        try:
            reply = function(message)
        except Exception as failure:
            _record_panic(failure)
            return
        if reply == "stop":
            return
        yield me.yield_turn()


def end_test(exit_value: Any) -> NoReturn:
    """Abort a test, or a part of it, because `?` found an `Err` or `None`.

    `None` is a failure too, because the remaining assertions are skipped.
    """
    check_end(exit_value, None, of_main=False)
    raise UnhandledErr("the test returned early because `?` found `None`", None, of_main=False)


class _SetupFailed(Exception):
    """A signal to skip the rest of a test. Its failure is already recorded."""


@mesh("Test.set_up", "() -> ()")
def set_up() -> None:
    """Abort the running test if it has a failure. A call of this follows each `setup` block.

    Example: Test.set_up()
    """
    if _running is not None and _running.failures:
        raise _SetupFailed


@mesh("Test.attempt", "(() -> T) -> ()")
def attempt(function: Callable[[], Any]) -> None:
    """Call `function`, and record a panic, or the result `Err` or `false`, as a failure.

    Example: Test.assert_raises(fn -> Test.attempt(fn -> panic("no tea") end) end)
    """
    try:
        result = function()
        if result is not None:
            code = code_of(function, ())
            check_end(result, code, of_main=False)
            if message := unchecked_result(result):
                record_failed(message, None, code and (code.co_filename, code.co_firstlineno))
        return
    except _SetupFailed:
        pass
    except Exception as failure:
        _record_panic(failure)
    except SystemExit as request:
        record_exit(request)
    except BaseException as signal:
        # Record an exit signal from a linked process, but propagate anything that stops the whole
        # run.
        reason = getattr(signal, "reason", None)
        if reason is None or reason.kind in ("killed", "shutdown"):
            raise
        current().pending_exit = None
        record_failed(f"the test received the exit signal {reason.text}", None, position_of(signal))
    if _running is not None and not _running.expected:
        _running.is_aborted = True


# ---------------------------------------------------------------- recording failures


def running() -> Record | None:
    """Return the running test, or None outside a test."""
    return _running


def begin(record: Record | None) -> None:
    """Set the test that failures are recorded for, or clear it with None."""
    global _running
    _running = record


def failures_of(function: Callable[[], Any]) -> list[str]:
    """Call `function`, and return its failure messages instead of recording them."""
    record = _running or Record("")
    inside = _Expectation(None)
    record.expected.append(inside)
    try:
        attempt(function)
    finally:
        record.expected.remove(inside)
    return inside.failures


def _running_process() -> Process | None:
    process: Process | None = scheduler.running
    return process


def fail(failure: str) -> None:
    """Record a failure whose message already includes its location."""
    record = _running
    if record is None:
        raise Panic(failure)
    collectors = [each for each in record.expected if each.owner in (None, _running_process())]
    (collectors[-1] if collectors else record).failures.append(failure)


def record_failed(
    message: str, frame: FrameType | None, place: tuple[str, int] | None = None
) -> None:
    """Record a failure at the current line of `frame`, or at `place` if `frame` is None."""
    for hook in ON_TEST_FAILURE:
        hook(message, place)
    if frame is not None:
        place = frame.f_code.co_filename, frame.f_lineno
    file, line = place or ("<unknown>", 0)
    record = _running
    if record is None:
        raise Panic(message)
    fail(f"{file}:{line}: {message}")


def _record_panic(failure: Exception) -> None:
    word = "error" if isinstance(failure, UnhandledErr) else "panic"
    record_failed(f"{word}: {message_of(failure)}", None, position_of(failure))


def record_exit(request: SystemExit) -> None:
    """Record that the test called `exit`. Outside a test, exit the program."""
    if _running is None:
        raise request
    _running.called_exit = True
    record_failed(f"the test called exit({request.code})", None, position_of(request))


def caller() -> FrameType | None:
    """Return the innermost frame of generated code."""
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and "__mesh__" not in frame.f_globals:
        frame = frame.f_back
    return frame


def _both(left: object, right: object) -> str:
    # A diff compares the parts by their classes, which is not enough for typed values.
    lines = difference(left, right) if untyped(left) is left else []
    left, right = untyped(left), untyped(right)
    if lines:
        return ": - left, + right" + "".join(f"\n  {line}" for line in lines)
    if not (isinstance(left, str) and isinstance(right, str)):
        left, right = format_pair(left, right)
    lines = [f"left:  {left}", f"right: {right}", *redaction_note(left, right)]
    return "".join(f"\n  {line}" for line in lines)


def format_operand(value: object) -> str:
    """Format a value for a failure message. A String is shown without quotes."""
    return value if isinstance(value, str) else format_for_failure(value)


def format_message(message: object) -> str:
    """Format an entry of a mailbox for a failure message."""
    return format_for_failure(content_of(message))
