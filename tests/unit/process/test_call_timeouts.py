"""How long callers of a service wait when they say nothing, with less patience than usual."""

from __future__ import annotations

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
LATE = "service call failed: Store.slow timed out after 5000 ms"


@pytest.fixture
def store(program: Program, monkeypatch: pytest.MonkeyPatch) -> Program:
    monkeypatch.setattr(service, "_SWEEP_INTERVAL", 0.002)
    # Programs of the tests replace it.
    monkeypatch.setattr(service, "_sweep", service._sweep)
    return lambda source: program(STORE + source)


def test_a_call_that_takes_too_long_fails_and_nobody_gets_its_answer(store: Program) -> None:
    ran = store("""
def main(me):
    pid = Store.start(0)
    yield from attempt(me, slow, pid, 3_600_000)
    end_sleep(pid)
    yield from attempt(me, call_within, None, slow, pid, 0)
    log.append(len(me.mailbox))
""")
    assert (ran.log, ran.error) == ([LATE, 2, 0], "")


def test_many_short_calls_in_a_row_are_not_one_long_call(store: Program) -> None:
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


def test_where_nobody_waits_nobody_looks(store: Program) -> None:
    ran = store("""
def main(me):
    pids = [Store.start(0) for _ in range(3)]
    for _ in range(2):
        for pid in pids:
            yield from slow(me, pid, 0)
        log.append(len(service._watched))
        while service._watched:
            yield from me.sleep(1)
        log.append(len(scheduler.timers))
""")
    assert (ran.log, ran.error) == ([3, 0, 3, 0], "")


def test_services_that_call_each_other_end_after_main_has(store: Program) -> None:
    """The one that was asked first by the other: it has waited for longer."""
    ran = store("""
def main(me):
    one, other = Store.start(0), Store.start(0)
    one.at_exit(lambda process: log.append(process.exit_reason.text))
    spawn(attempt, ask, one, other)
""")
    late = "service call failed: Store.ask timed out after 5000 ms"
    assert late in ran.log


def test_who_waits_for_ever_keeps_no_program_alive(store: Program) -> None:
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


def test_a_limit_of_no_time_at_all(store: Program) -> None:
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


def test_nobody_is_late_while_a_process_stands_at_a_breakpoint(store: Program) -> None:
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


def test_a_call_that_found_the_service_idle_has_the_limit_too(store: Program) -> None:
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
    log.append(pid.role.unanswered)
""")
    assert (ran.log, ran.error) == ([True, LATE, 3, []], "")


def test_the_end_of_a_service_fails_the_call_that_found_it_idle_and_those_behind(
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
