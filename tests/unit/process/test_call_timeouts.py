"""Timeouts of service calls. The sweep interval is shortened so that the tests run quickly."""

from collections.abc import Callable
from typing import Any

import pytest

from meshrt.process.behaviours import service

Program = Callable[..., Any]

STORE = """
from meshrt.process.behaviours import service
from meshrt.process.core.scheduler import scheduler
from meshrt.process.behaviours.service import Service, call_within

def on_slow(me, count, ms):
    yield from me.sleep(ms)
    return count + 1, count + 1

def on_ask(me, count, other):
    return count, (yield from ask(me, other, me))

Store = Service("Main.Store")
slow = Store.call("slow", on_slow, suspends=True)
ask = Store.call("ask", on_ask, suspends=True)

def attempt(me, call, *arguments):
    try:
        log.append((yield from call(me, *arguments)))
    except Panic as panic:
        log.append(panic.message)
"""
TIMED_OUT = "service call failed: Store.slow timed out after 5000 ms"


@pytest.fixture
def store(program: Program, monkeypatch: pytest.MonkeyPatch) -> Program:
    monkeypatch.setattr(service, "_SWEEP_INTERVAL", 0.002)
    # Some test programs replace `_sweep`. This restores it afterwards.
    monkeypatch.setattr(service, "_sweep", service._sweep)
    return lambda source: program(STORE + source)


def test_slow_call_times_out_and_late_reply_is_dropped(store: Program) -> None:
    ran = store("""
def main(me):
    pid = Store.start(0)
    yield from attempt(me, slow, pid, 3_600_000)
    end_sleep(pid)
    yield from attempt(me, call_within, None, slow, pid, 0)
    log.append(len(me.mailbox))
""")
    assert (ran.log, ran.error) == ([TIMED_OUT, 2, 0], "")


def test_consecutive_short_calls_do_not_time_out(store: Program) -> None:
    ran = store("""
looks = []
look = service._sweep
service._sweep = lambda timer: (looks.append(timer), look(timer))

def main(me):
    pid = Store.start(0)
    while len(looks) < 3 * service._SWEEPS:
        last = yield from slow(me, pid, 1)
    log.append(last > service._SWEEPS)
""")
    assert (ran.log, ran.error) == ([True], "")


def test_timeout_sweep_stops_when_no_call_is_pending(store: Program) -> None:
    ran = store("""
def main(me):
    pids = [Store.start(0) for _ in range(3)]
    for _ in range(2):
        # A breakpoint postpones the sweep, which could otherwise run between these calls.
        scheduler.at_breakpoint = 1
        for pid in pids:
            yield from slow(me, pid, 0)
        log.append(len(service._watched))
        scheduler.at_breakpoint = 0
        while service._watched:
            yield from me.sleep(1)
        log.append(len(scheduler.timers))
""")
    assert (ran.log, ran.error) == ([3, 0, 3, 0], "")


def test_deadlocked_call_times_out_after_main_returns(store: Program) -> None:
    """The call that has been waiting longest times out first."""
    ran = store("""
def main(me):
    one, other = Store.start(0), Store.start(0)
    one.at_exit(lambda process: log.append(process.exit_reason.text))
    spawn(attempt, ask, one, other)
""")
    late = "service call failed: Store.ask timed out after 5000 ms"
    assert late in ran.log


def test_call_without_timeout_does_not_keep_the_program_alive(store: Program) -> None:
    ran = store("""
def on_wait(me, state):
    me.awaiting = object()
    yield

wait = Store.call("wait", on_wait, suspends=True)

def main(me):
    spawn(attempt, call_within, None, wait, Store.start(0))
    yield from me.sleep(1)
    log.append("end")
""")
    assert (ran.log, ran.error) == (["end"], "")


def test_zero_or_negative_timeout_and_invalid_target_fail_the_call(store: Program) -> None:
    ran = store("""
def main(me):
    pid = Store.start(0)
    yield from attempt(me, call_within, 0, slow, pid, 20)
    yield from attempt(me, call_within, -5, slow, pid, 20)
    yield from attempt(me, call_within, 5, slow, me, 20)
    yield from attempt(me, call_within, 5, slow, spawn(idle), 20)
""")
    texts = ("Store.slow timed out", "the process is not an instance of Store")
    late, none = (f"service call failed: {text}" for text in texts)
    assert [text.startswith(late) for text in ran.log] == [True, True, False, False]
    assert ran.log[2:] == [none, none]


def test_calls_do_not_time_out_while_stopped_at_a_breakpoint(store: Program) -> None:
    ran = store("""
def main(me):
    scheduler.at_breakpoint = 1
    spawn(attempt, slow, Store.start(0), 50)
    yield from attempt(me, call_within, 5, slow, Store.start(0), 50)
    while len(log) < 2:
        yield from me.sleep(1)
    scheduler.at_breakpoint = 0
""")
    assert (ran.log, ran.error) == ([1, 1], "")


CALLS_WITH_A_TIMEOUT = """
from meshrt.process.behaviours.ask import start_ask
from meshrt.process.core.reason import KILLED

receivers = []

def call(me, ms):
    receivers.append(Store.start(0))
    return (yield from call_within(me, 5, slow, receivers[0], ms))

def question(me, ms):
    addresses = []

    def answer(me):
        yield from me.sleep(ms)
        addresses[0].send(1)

    receivers.append(spawn(answer))
    return (yield from start_ask(me, receivers[0], addresses.append, 5))

def stop_during(me, request, ms, seconds):
    with scheduler.stopped_at_breakpoint():
        scheduler._stopped_at -= seconds
        spawn(attempt, request, ms)
        yield from me.sleep(20)
    while not log:
        yield from me.sleep(1)
    # This ends the sleep of a receiver that has not replied.
    receivers[0].interrupt(KILLED)
"""


@pytest.mark.parametrize("function", ["call", "question"])
def test_timeout_is_extended_by_the_stop_at_a_breakpoint(store: Program, function: str) -> None:
    """The stop counts as a minute, and the reply arrives long after it is over."""
    main = f"def main(me):\n    yield from stop_during(me, {function}, 400, 60)\n"
    ran = store(CALLS_WITH_A_TIMEOUT + main)
    assert (ran.log, ran.error) == ([1], "")


@pytest.mark.parametrize("function", ["call", "question"])
def test_timeout_expires_after_the_stop_at_a_breakpoint(store: Program, function: str) -> None:
    main = f"def main(me):\n    yield from stop_during(me, {function}, 10_000, 0)\n"
    ran = store(CALLS_WITH_A_TIMEOUT + main)
    assert ran.log[0].endswith("timed out after 5 ms")


def test_call_handed_directly_to_an_idle_service_times_out(store: Program) -> None:
    ran = store("""
def main(me):
    pid = Store.start(0)
    yield from slow(me, pid, 0)
    if pid.role.is_unwatched:
        service.watch(pid.role)
    scheduler.post(lambda: log.append(pid.role.handed is not None))
    yield from attempt(me, slow, pid, 3_600_000)
    end_sleep(pid)
    yield from attempt(me, call_within, None, slow, pid, 0)
    log.append(pid.role.pending)
""")
    assert (ran.log, ran.error) == ([True, TIMED_OUT, 3, []], "")


def test_service_exit_fails_both_current_and_queued_calls(
    program: Program,
) -> None:
    source = """
from meshrt.process.core.reason import KILLED

def kill(me, pid):
    log.append((pid.role.handed is not None, len(pid.role.requests)))
    pid.interrupt(KILLED)

def both(me, pid):
    spawn(kill, pid)
    yield from attempt(me, slow, pid, 0)

def main(me):
    pid = Store.start(0)
    yield from slow(me, pid, 0)
    if pid.role.is_unwatched:
        service.watch(pid.role)
    spawn(both, pid)
    yield from attempt(me, slow, pid, 60_000)
"""
    ran = program(STORE + source)
    assert ran.log == [(True, 1), *["service call failed: killed"] * 2]
