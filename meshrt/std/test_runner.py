"""`Test`: the test runner.

Each test runs in its own process. When it finishes, all processes that it leaked are killed.
"""

from time import monotonic
lazy from collections.abc import Callable, Generator
lazy from random import Random
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.std import test
from meshrt.std.prelude import print_text
from meshrt.std.test import SETTINGS, Record
from meshrt.system.crash.report import EXAMINE, message_of, position_of
from meshrt.system.redaction import hide_passwords
from meshrt.system.terminal import apply_style, escape_controls
from meshrt.values import Panic
lazy from meshrt.durable.entities.testing import finish_test
lazy from meshrt.process.api import PROCESSES, Process, scheduler, spawn
lazy from meshrt.process.behaviours.delayed_messages import DELAYED_CALLS, cancel_delayed_calls
lazy from meshrt.process.behaviours.service import Server
lazy from meshrt.process.core.entity_runtime import ENTITIES
lazy from meshrt.process.core.entry_points import code_of
lazy from meshrt.process.core.reason import KILLED
lazy from meshrt.process.observe.process_info import position, status
lazy from meshrt.process.shutdown_flag import SHUTDOWN_FLAG
lazy from meshrt.std.test_snapshots import keep

__mesh_preemptible__ = True

_waiting: list[tuple[Record, Callable[[], Any], int]] = []
_called: dict[str, int] = {}
_reached: set[int] = set()
_passed = _failed = 0


@mesh("Test.tearing", "(Int) -> Bool")
def tearing(number: int) -> bool:
    """Mark the teardown with this number as run, and return whether it was still pending.

    Example: Test.run("tea", fn -> Test.assert(Test.tearing(0) and not Test.tearing(0)) end, 0)
    """
    record = test.running()
    if record is None or number in record.torn_down:
        return False
    record.torn_down.add(number)
    return True


@mesh("Test.run", "(String, () -> T, Int) -> ()", suspends=True)
def run(me: Process, name: str, function: Callable[[], Any], number: int) -> Generator[Any, Any]:
    """Run a test in its own process, print its result, and kill any processes that it leaks.

    Failures are recorded as by `Test.attempt`. A call of `exit` fails the test without stopping the
    program. `number` is the test's position in its file. Tests that a `for` loop generates share a
    number.

    Example: Test.run("tea is hot", fn -> Test.assert(70 > 50) end, 0)
    """
    _reached.add(number)
    # Every test reaches this point in file order, so occurrences do not depend on filtering or
    # shuffling.
    title = " ".join(name.split())
    _called[title] = _called.get(title, 0) + 1
    record = Record(name, title, _called[title])
    if not _is_chosen(name, number):
        return
    if SETTINGS.seed is None and (SETTINGS.only_first or not SETTINGS.first):
        yield from _run(me, record, function, number)
    else:
        _waiting.append((record, function, number))


def _is_chosen(name: str, number: int) -> bool:
    if SETTINGS.only_first and name not in SETTINGS.first:
        return False
    return SETTINGS.chosen is None or number in SETTINGS.chosen


def _run(
    me: Process, record: Record, function: Callable[[], Any], number: int, line: int = 0
) -> Generator[Any, Any]:
    global _passed, _failed
    name = record.name
    if SETTINGS.only not in name or (SETTINGS.fail_fast and _failed):
        return
    code = code_of(function, ())
    line = line or (0 if code is None else code.co_firstlineno)
    SETTINGS.on_test_start(name, line)
    display_name = escape_controls(name)
    if SETTINGS.listing:
        _print(f"  {display_name}\n")
        return
    if SETTINGS.terminal:
        _print(f"  {_apply_style(2, 'running:')} {display_name}")
    if ENTITIES.runtime is not None:
        ENTITIES.runtime.reset_test()
    before, earlier_calls = set(PROCESSES.values()), set(DELAYED_CALLS)
    test.begin(record)
    begun = monotonic()
    process = spawn(_run_body, record, function, before)
    stop = scheduler.hooks.stop

    def leave(request: BaseException) -> None:
        if not isinstance(request, SystemExit):
            stop(request)
            return
        test.record_exit(request)
        process.interrupt(KILLED)

    scheduler.hooks.stop = leave
    EXAMINE.append(_examine_crash)
    if not (yield from _wait(me, [process], SETTINGS.timeout)):
        record.is_aborted = True
        record.failures.append(f"timed out after {SETTINGS.timeout}ms")
    elif process.exit_reason is not None and process.exit_reason.kind != "normal":
        record.is_aborted = True
        if not record.called_exit:
            record.failures.append(f"the test process exited: {process.exit_reason.text}")
    if ENTITIES.runtime is not None:
        ENTITIES.runtime.reset_test()
    if SETTINGS.strict and not record.is_aborted:
        _report_leaks((yield from _settle(me, before)))
    EXAMINE.remove(_examine_crash)
    while left := [other for other in list(PROCESSES.values()) if other not in before]:
        for other in left:
            other.interrupt(KILLED)
        yield from _wait(me, left, 0)
    cancel_delayed_calls(earlier_calls)
    SHUTDOWN_FLAG.reset()
    scheduler.hooks.stop = stop
    test.begin(None)
    record.failures[:] = [hide_passwords(text, keep_length=True) for text in record.failures]
    summary = "; ".join(record.summaries)
    simulated = summary, record.warnings, record.sometimes_names
    SETTINGS.on_test_result(name, monotonic() - begun, record.failures, number, line, *simulated)
    start = "\r  " if SETTINGS.terminal else "  "
    if not record.failures:
        _passed += 1
        mark = _apply_style(32, "✓")
        details = _apply_style(2, f" ({summary})") if summary else ""
        _print(f"{start}{mark} {display_name}{details}\n" + _messages(record.warnings, 33))
        return
    _failed += 1
    _print(f"{start}{_apply_style(31, '✗')} {display_name}\n" + _messages(record.failures, 31))


_BUSY = ("runnable", "starting", "ending", "computing")
_SETTLE_TIMEOUT = 0.5
"""The time after a test in which its remaining processes may exit or become idle.

Limit (tools, seconds): The test runner kills them.
"""


def _run_body(
    me: Process, record: Record, function: Callable[[], Any], before: set[Process]
) -> Generator[Any, Any]:
    test.attempt(function)
    if record.is_aborted:
        return
    if SETTINGS.strict:
        # Messages may arrive while the others are formatted.
        for message in [*me.mailbox]:
            test.fail(f"the test left an unread message: {test.format_message(message)}")
    # A process that the test has just started, or sent a message to, may have assertions to make.
    yield from _settle(me, {me, *before})
    if ENTITIES.runtime is not None:
        try:
            yield from finish_test(me)
        except Panic as failure:
            test.fail(failure.message)


def _examine_crash(failure: BaseException) -> None:
    """Fail the test if the running process crashes, and no other process learns of that."""
    process = scheduler.running
    if process is None:
        return
    # The exit callback of a service only informs its callers.
    has_no_caller = isinstance(process.role, Server) and not process.role.pending
    if process.count_observers() - process.count_cleanups() > int(has_no_caller):
        return
    message = message_of(failure)
    file, line = position_of(failure)
    record = test.running()

    def on_exit(exited: Process) -> None:
        # A server reports the panic of a handler, and continues.
        if record and exited.exit_reason and exited.exit_reason.text == message:
            record.failures.append(
                f"{file}:{line}: a process crashed unnoticed: {message}\n"
                "  If that is intended, monitor the process."
            )

    process.at_exit(on_exit)


def _settle(me: Process, before: set[Process]) -> Generator[Any, Any, list[Process]]:
    """Let the processes that are not in `before` run until they wait. Return those that remain."""
    end = monotonic() + _SETTLE_TIMEOUT
    while left := [other for other in list(PROCESSES.values()) if other not in before]:
        if monotonic() > end or all(status(other) not in _BUSY for other in left):
            break
        yield me.yield_turn()
    return left


def _report_leaks(left: list[Process]) -> None:
    """Record a failure for each process that a test leaked, and for its unread messages."""
    for other in left:
        name, file, line = position(other)
        if name:
            test.fail(f"{file}:{line}: {name} is still running after the test")
            for message in (*other.skipped, *other.mailbox):
                text = test.format_message(message)
                test.fail(f"{file}:{line}: {name} left an unread message: {text}")


@mesh("Test.finish", "() -> ()", suspends=True)
def finish(me: Process) -> Generator[Any, Any]:
    """Run the tests that were deferred for reordering, and print the pass and fail counts.

    Example: Test.finish()
    """
    if SETTINGS.seed is not None:
        Random(SETTINGS.seed).shuffle(_waiting)
    _waiting.sort(key=lambda deferred_test: deferred_test[0].name not in SETTINGS.first)
    for record, function, number in _waiting:
        yield from _run(me, record, function, number)
    _waiting.clear()
    for number, (name, line) in enumerate(SETTINGS.declared):
        if number not in _reached and _is_chosen(name, number):
            record = Record(name)
            record.failures.append("the test never ran, because the loop around it is empty")
            yield from _run(me, record, lambda: None, number, line)
    if SETTINGS.listing:
        SETTINGS.on_finished(0, 0)
        return
    if SETTINGS.update:
        is_whole = SETTINGS.chosen is None and not (SETTINGS.only or SETTINGS.only_first or _failed)
        keep(is_whole=is_whole)
    seconds = f"{monotonic() - SETTINGS.started:.2f}s"
    if _failed:
        failed = _apply_style(31, f"{_failed} failed", bold=True)
        _print(f"\n{failed}, {_passed} passed in {seconds}\n")
    elif _passed:
        _print(f"\n{_apply_style(32, str(_passed), bold=True)} passed in {seconds}\n")
    SETTINGS.on_finished(_passed, _failed)


def _wait(me: Process, processes: list[Process], ms: int) -> Generator[Any, Any, bool]:
    """Wait for all `processes` to exit.

    Return False if `ms` milliseconds pass first. A value of 0 disables the timeout.
    """
    token = object()
    # Setting `awaiting` disables preemption, so that no exit is missed.
    me.awaiting = token
    open_ = {process: None for process in processes if process.alive}
    if not open_:
        me.awaiting = None
        return True

    def on_exit(process: Process) -> None:
        open_.pop(process, None)
        if not open_:
            me.resume(token, True)

    for process in list(open_):
        process.at_exit(on_exit)
    timer = None
    if ms:
        due = monotonic() + ms / 1000
        timer = scheduler.timers.start(due, lambda _timer: me.resume(token, False), awaited=True)
    try:
        in_time: bool = yield
    finally:
        if timer is not None:
            scheduler.timers.cancel(timer)
    return in_time


def _print(text: str) -> None:
    if not SETTINGS.silent:
        print_text(text)


def _messages(messages: list[str], style: int) -> str:
    lines = (line for message in messages for line in message.split("\n"))
    return "".join(f"    {_apply_style(style, escape_controls(line))}\n" for line in lines)


def _apply_style(style: int, text: str, *, bold: bool = False) -> str:
    return apply_style(text, f"{'1;' if bold else ''}{style}") if SETTINGS.color else text
