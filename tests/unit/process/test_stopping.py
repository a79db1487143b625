"""Orderly stops of services and supervision trees, tested without the compiler."""

from collections.abc import Callable
from typing import Any

import pytest

Program = Callable[..., Any]

STORE = """
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import Service
from meshrt.process.behaviours.stopping import set_terminate, shut_down, stop_service
from meshrt.process.behaviours.supervisor import Child, start_child, start_supervisor, supervise

def on_hang(me, state):
    yield from me.sleep(600_000)

def on_terminate(me, state):
    log.append(("begin", state))
    yield me.yield_turn()
    log.append(("end", state))

Store = Service("Main.Store")
set_terminate(Store, on_terminate)
hang = Store.cast("hang", on_hang, suspends=True)
put = Store.cast("put", lambda me, state, new: new)
get = Store.call("get", lambda me, state: (state, state))

def tree(strategy, *states):
    children = [Child(s, lambda s=s: Store.start(s), "permanent", 600_000) for s in states]
    return lambda me: supervise(me, "Top", strategy, 0, 1, children)
"""


def test_program_shutdown_stops_trees_in_order_and_then_services(program: Program) -> None:
    ran = program(f"""{STORE}
def main(me):
    yield from start_supervisor(me, tree("one_for_one", "a", "b"), True)
    loose = Store.start("old")
    yield from start_supervisor(me, tree("one_for_one", "c"), False)
    put(loose, "new")
    scheduler.hooks.end(143)
    while True:
        yield from get(me, loose)
""")
    order = [(step, state) for state in ("c", "b", "a", "new") for step in ("begin", "end")]
    # `main` calls a service that has stopped, which is not reported as a panic.
    assert (ran.status, ran.log, ran.error) == (143, order, "")


@pytest.mark.parametrize(("failure", "status"), [("SystemExit(3)", 3), ("Panic('boom')", 101)])
def test_exit_or_crash_of_main_stops_linked_trees_in_order(
    program: Program, failure: str, status: int
) -> None:
    ran = program(f"""{STORE}
def main(me):
    yield from start_supervisor(me, tree("one_for_one", "a", "b"), True)
    yield from start_supervisor(me, tree("one_for_one", "c"), True)
    put(Store.start("old"), "new")
    raise {failure}
""")
    order = [(step, state) for state in ("c", "b", "a", "new") for step in ("begin", "end")]
    assert (ran.status, ran.log) == (status, order)


def test_child_that_calls_exit_is_not_restarted(program: Program) -> None:
    ran = program(f"""{STORE}
def leaver(me):
    log.append("started")
    yield from receive(me)
    raise SystemExit(3)

def main(me):
    child = Child("leaver", lambda: spawn(leaver), "permanent", 600_000)
    old = lambda me: supervise(me, "Old", "one_for_one", 9, 1, [child])
    yield from start_supervisor(me, old, True)
    yield from start_supervisor(me, tree("one_for_one", "a"), True)
    child.pid.send(())
    yield from receive(me)
""")
    assert (ran.status, ran.log, ran.error) == (3, ["started", ("begin", "a"), ("end", "a")], "")


def test_owner_of_a_job_that_calls_exit_does_not_continue(program: Program) -> None:
    ran = program(f"""{STORE}
from meshrt.process.behaviours import job

def leave():
    raise SystemExit(3)

def owner(me):
    log.append((yield from job.wait(me, job.start(me, leave))))

def main(me):
    Store.start("a")
    spawn(owner)
""")
    assert (ran.status, ran.log) == (3, [("begin", "a"), ("end", "a")])


def test_dynamic_children_stop_together(program: Program) -> None:
    ran = program(f"""{STORE}
def main(me):
    top = yield from start_supervisor(me, tree("simple_one_for_one", "a"), False)
    yield from start_child(me, top)
    yield from start_child(me, top)
    yield from stop_service(me, top, None)
""")
    assert [step for step, _ in ran.log] == ["begin", "begin", "end", "end"]


def test_shutdown_interrupts_a_stuck_handler_to_run_terminate(program: Program) -> None:
    ran = program(f"""{STORE}
def main(me):
    pid = Store.start("old")
    put(pid, "new")
    hang(pid)
    put(pid, "lost")
    yield from settle(me)
    try:
        yield from stop_service(me, pid, 1)
    except CallFailed as failure:
        log.append(failure.text)
    # Fire the first timer by hand, so that the test does not depend on the clock.
    timers, start = [], type(scheduler.timers).start
    def record(self, due, action, **options):
        timers.append((due, action))
        return start(self, due, action, **options)
    type(scheduler.timers).start = record
    try:
        shut_down(pid, me, 600_000)
    finally:
        type(scheduler.timers).start = start
    min(timers)[1](None)
""")
    assert ran.log == ["Store.stop timed out after 1 ms", ("begin", "new"), ("end", "new")]
    assert ran.error == (
        "Mesh service Store: interrupted by the shutdown timeout; queued requests dropped: 1\n"
    )
