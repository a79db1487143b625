"""Readiness: the phases of a program, and the concurrency, timeouts and caching of checks."""

from collections.abc import Callable
from math import inf
from typing import Any
from unittest.mock import Mock

import pytest

from meshrt.process.observe import health

Program = Callable[..., Any]

IMPORTS = """
from meshrt.process.observe import health
from meshrt.std.health import check

def ask(me):
    result = yield from health.readiness(me)
    log.append((result.status, result.failing))
"""

SERVING = f"""{IMPORTS}
def main(me):
    scheduler.hold("HTTP server")
    yield from test(me)
    scheduler.release("HTTP server")
"""

READY: tuple[str, list[str]] = ("ready", [])


@pytest.fixture(autouse=True)
def without_deadlines(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make the tests independent of the machine's speed, and of the modules that others loaded."""
    monkeypatch.setattr(health, "_TIMEOUT", 3600)
    monkeypatch.setattr(health, "_LIFETIME", inf)
    monkeypatch.setattr(health, "BUILT_IN", {})


def test_program_is_ready_once_main_has_returned(program: Program) -> None:
    ran = program(f"""{IMPORTS}
def main(me):
    yield from ask(me)
    me.at_exit(lambda _main: spawn(ask))
""")
    assert ran.log == [("starting", []), READY]


def test_false_and_panic_fail_a_check(program: Program) -> None:
    ran = program(f"""{SERVING}
def crash():
    raise Panic("no database")

def test(me):
    check("false", lambda: False)
    check("true", lambda: True)
    check("crash", crash)
    yield from ask(me)
""")
    assert (ran.status, ran.log) == (0, [("failing", ["crash", "false"])])
    assert "no database" in ran.error


def test_joining_node_is_starting_unless_it_cannot_become_ready(program: Program) -> None:
    ran = program(f"""{SERVING}
def test(me):
    for not_ready in health.NotReady("joining"), health.NotReady("unreadable", True), None:
        health.JOIN_STATUS.value = lambda: not_ready
        yield from ask(me)
    not_ready = health.NotReady("joining")
    check("a", lambda: False)
    yield from ask(me)
""")
    assert ran.log == [
        ("starting", ["sharded_services"]),
        ("failing", ["sharded_services"]),
        READY,
        ("failing", ["a", "sharded_services"]),
    ]


@pytest.mark.parametrize("body", ["Suspending(idle)", "lambda: forever(None)"])
def test_check_is_killed_at_its_timeout(
    program: Program, monkeypatch: pytest.MonkeyPatch, body: str
) -> None:
    monkeypatch.setattr(health, "_TIMEOUT", 0.01)
    ran = program(f"""{SERVING}
def test(me):
    check("hangs", {body})
    yield from ask(me)
    while len(PROCESSES) > 1:
        yield from me.sleep(1)
""")
    assert (ran.log, ran.error) == ([("failing", ["hangs"])], "")


def test_checks_run_concurrently(program: Program) -> None:
    ran = program(f"""{SERVING}
started = []

def meet(me):
    started.append(me)
    if len(started) == 2:
        started[0].send(())
    else:
        yield from receive(me)
    return True

def test(me):
    check("a", Suspending(meet))
    check("b", Suspending(meet))
    yield from ask(me)
""")
    assert ran.log == [READY]


def test_clients_share_one_run_until_its_result_expires(program: Program) -> None:
    ran = program(f"""{SERVING}
runs = []

def wait(me):
    runs.append(me)
    return (yield from receive(me))

def test(me):
    check("a", Suspending(wait))
    first = spawn(ask)
    spawn(ask)
    yield from settle(me)
    first.interrupt(KILLED)
    runs[0].send(True)
    yield from settle(me)
    yield from ask(me)
    log.append(len(runs))
    health.CHECKS["a"].expires = 0
    spawn(ask)
    yield from settle(me)
    runs[1].send(False)
    yield from settle(me)
""")
    assert ran.log == [READY, READY, 1, ("failing", ["a"])]


def test_check_replaces_one_with_the_same_name(program: Program) -> None:
    ran = program(f"""{SERVING}
def test(me):
    health.BUILT_IN["store"] = lambda: False
    yield from ask(me)
    check("store", lambda: True)
    yield from ask(me)
""")
    assert ran.log == [("failing", ["store"]), READY]


def test_shutdown_during_a_check_is_reported(program: Program) -> None:
    ran = program(f"""{SERVING}
def stop():
    scheduler.hooks.end(0)
    return True

def test(me):
    answered = trio.Event()
    scheduler.before_shutdown(answered.wait)
    check("a", stop)
    yield from ask(me)
    answered.set()
""")
    assert ran.log == [("stopping", [])]


def test_late_exit_of_a_check_does_not_finish_its_next_run(monkeypatch: pytest.MonkeyPatch) -> None:
    process = Mock()
    scheduler = Mock()
    monkeypatch.setattr(health, "spawn", lambda *_arguments: process)
    monkeypatch.setattr(health, "scheduler", scheduler)
    monkeypatch.setattr(health, "_LIFETIME", -inf)
    check = health.Check(lambda: True)
    check.refresh()
    _, on_timeout = scheduler.timers.start.call_args.args
    (on_exit,) = process.at_exit.call_args.args
    on_timeout(None)
    assert check.waiters is None
    check.refresh()
    on_exit(process)
    assert check.waiters is not None
