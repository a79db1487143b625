"""`Test`: what the tests of a `*.test.mpl` file check with. `test_runner` runs them.

An assertion that fails is recorded, with its place in the file, and the test goes on.
"""

from __future__ import annotations

import sys
from time import monotonic

from meshrt.crash_report import UnhandledErr, check_end, message_of, position_of
from meshrt.library import mesh
from meshrt.values import Panic, equal
from meshrt.values.to_string import inspect

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Generator
    from types import FrameType
    from typing import Any, NoReturn

    from meshrt.process import Pid, Process

__mesh_preemptible__ = True


class Settings:
    """How the tests of a file are run: only those with `only` in their names, or only listed; only
    those of the numbers `chosen`, in the order of the file; those with the names `first` before the
    others, or alone; with `strict`, what a test leaves is a failure; `snapshots` is the path of the
    file for these, which is written with `update`; none more after a failure (`fail_fast`); each
    for at most `timeout` milliseconds; in the order of the file, or in one that `seed` decides.

    Results are printed unless it is `silent`. `terminal` says whether the line of a running test
    may be written anew. `started` is the time from which on the file's own is counted. `begun`
    tells whether there was a test.

    `begins` gets the name of each test that is run or listed, and its line; `tested` gets
    afterwards the name, the seconds that it took, the messages of its failures, its number and its
    line; `ended` gets the numbers of passed tests and of failed ones when all have been run."""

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
    begun = False

    def __init__(self) -> None:
        self.begins: Callable[[str, int], object] = lambda _name, _line: None
        self.tested: Callable[[str, float, list[str], int, int], object] = lambda *_: None
        self.ended: Callable[[int, int], object] = lambda _passed, _failed: None
        self.started = monotonic()


SETTINGS = Settings()


class Record:
    """A test that runs: its name, in one line as `title`, and which of the tests of the file with
    that title it is, from 1. What has failed in it, and for each `assert_raises` under way what has
    failed inside of that. `is_cut_short`: it has not come to its end; `has_left`: it has called
    `exit`. `snapshots` is how many it has asked for."""

    def __init__(self, name: str, title: str = "", occurrence: int = 1) -> None:
        self.name = name
        self.title = title
        self.occurrence = occurrence
        self.failures: list[str] = []
        self.expected: list[list[str]] = []
        self.torn_down: set[int] = set()
        self.is_cut_short = False
        self.has_left = False
        self.snapshots = 0


_running: Record | None = None


# ---------------------------------------------------------------- assertions


@mesh("Test.assert", "(Bool) -> ()")
def check(condition: bool) -> None:
    """Records a failure if the condition is false; the test goes on.

    Example: Test.assert(1 < 2) == ()
    """
    if not condition:
        record_failed("assert failed", caller())


@mesh("Test.assert_shown", "(Bool, String) -> ()")
def check_shown(condition: bool, source: str) -> None:
    """As `Test.assert`; the failure tells what was checked. In test files, `assert(e)` means this,
    with the text of `e`.

    Example: Test.assert_shown(1 < 2, "1 < 2") == ()
    """
    if not condition:
        record_failed(f"assert failed: {source}", caller())


@mesh("Test.assert_eq", "(T, T) -> () where T: Eq")
def check_equal(left: Any, right: Any) -> None:
    """Records a failure if the values are not equal; the test goes on. The failure shows both, and
    marks what differs in them, down to a field.

    Example: Test.assert_eq([1, 2], List.concat([1], [2])) == ()
    """
    if not equal(left, right):
        record_failed("assert_eq failed" + _both(left, right), caller())


@mesh("Test.assert_ne", "(T, T) -> () where T: Eq")
def check_different(left: Any, right: Any) -> None:
    """Records a failure, with the value, if both are equal; the test goes on.

    Example: Test.assert_ne("tea", "cake") == ()
    """
    if equal(left, right):
        record_failed(f"assert_ne failed\n  both sides equal: {shown(left)}", caller())


@mesh("Test.assert_raises", "(() -> T) -> ()")
def check_raises(function: Callable[[], Any]) -> None:
    """Calls the function, and records a failure unless it panics or an assertion in it fails.

    Example: Test.assert_raises(fn -> panic("no tea") end) == ()
    """
    inside: list[str] = []
    record = _running
    if record is not None:
        record.expected.append(inside)
    try:
        function()
    except Exception:
        return
    finally:
        if record is not None:
            record.expected.remove(inside)
    if not inside:
        record_failed("assert_raises failed: expression did not raise", caller())


@mesh("Test.missed", "(String, Int) -> ()", process=True)
def missed(pattern: str, ms: int) -> None:
    """Records that `assert_receive` got no message that matches the pattern, and what waits in
    the mailbox instead.

    Example: Test.assert_raises(fn -> Test.missed("Some(n)", 100) end) == ()
    """
    from meshrt.process import current

    waiting = "".join(f"\n  in the mailbox: {shown(m)}" for m in current().mailbox)
    record_failed(f"assert_receive {pattern} timed out after {ms}ms{waiting}", caller())


@mesh("Test.mock_actor", "((T) -> String) -> Pid", process=True)
def mock_actor(function: Callable[[Any], str]) -> Pid:
    """Starts an actor that calls the function with each message, until it gives `"stop"` or the
    test ends. A panic in it fails the test.

    Example: Process.alive(Test.mock_actor(fn _ -> "ok" end))
    """
    from meshrt.process import spawn

    return spawn(_mock, function)


def _mock(me: Process, function: Callable[[Any], str]) -> Generator[Any, Any, None]:
    while True:
        message = yield from me.receive()
        try:
            answer = function(message)
        except Exception as failure:
            _record_panic(failure)
            return
        if answer == "stop":
            return
        yield me.yield_turn()


def end_test(found: Any) -> NoReturn:
    """End a test, or a part of one, where the program says `?`: with an `Err`, or with a `None`,
    which may have left out the assertions."""
    check_end(found, None, of_main=False)
    raise UnhandledErr("the test ended with `None`: a `?` found nothing", None, of_main=False)


@mesh("Test.attempt", "(() -> T) -> ()")
def attempt(function: Callable[[], Any]) -> None:
    """Calls the function; a panic in it, or an `Err` that it gives, is recorded, and ends nothing
    else.

    Example: Test.assert_raises(fn -> Test.attempt(fn -> panic("no tea") end) end) == ()
    """
    try:
        result = function()
        if result is not None:
            from meshrt.process.core.entry_points import code_of

            check_end(result, code_of(function, ()), of_main=False)
        return
    except Exception as failure:
        _record_panic(failure)
    except SystemExit as request:
        record_exit(request)
    except BaseException as signal:
        # The exit signal of a process linked to the test; what ends the whole run goes on.
        reason = getattr(signal, "reason", None)
        if reason is None or reason.kind in ("killed", "shutdown"):
            raise
        from meshrt.process import current

        current().pending = None
        record_failed(f"the test got the exit signal {reason.text}", None, position_of(signal))
    if _running is not None and not _running.expected:
        _running.is_cut_short = True


# ---------------------------------------------------------------- records and places


def running() -> Record | None:
    """The test that runs; None outside of tests."""
    return _running


def begin(record: Record | None) -> None:
    """Let failures be those of this test; None: of no test."""
    global _running
    _running = record


def failures_of(function: Callable[[], Any]) -> list[str]:
    """What fails in a call of the function, with its places; nothing of it is recorded."""
    record = _running or Record("")
    inside: list[str] = []
    record.expected.append(inside)
    try:
        attempt(function)
    finally:
        record.expected.remove(inside)
    return inside


def fail(failure: str) -> None:
    """Record a failure that says where it is."""
    record = _running
    if record is None:
        raise Panic(failure)
    (record.expected[-1] if record.expected else record.failures).append(failure)


def record_failed(
    message: str, frame: FrameType | None, place: tuple[str, int] | None = None
) -> None:
    """Record a failure at the place where a frame is, or at `place`."""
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
    """Record that the test has called `exit`. Outside of tests that ends the program."""
    if _running is None:
        raise request
    _running.has_left = True
    record_failed(f"the test called exit({request.code})", None, position_of(request))


def caller() -> FrameType | None:
    """The frame of emitted code that calls the library."""
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and "__mesh__" not in frame.f_globals:
        frame = frame.f_back
    return frame


def _both(left: object, right: object) -> str:
    from meshrt.testing.diff import difference

    lines = difference(left, right)
    if lines:
        return ": - left, + right" + "".join(f"\n  {line}" for line in lines)
    return f"\n  left:  {shown(left)}\n  right: {shown(right)}"


def shown(value: object) -> str:
    """A value in a failure: a String as it is."""
    return value if isinstance(value, str) else inspect(value)
