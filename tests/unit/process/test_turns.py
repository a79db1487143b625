"""Turns that another Trio task takes for the dispatcher, which sleeps: `hooks.in_turn`; and who
else has one."""

from __future__ import annotations

import select
from collections.abc import Callable
from typing import Any

import pytest

Program = Callable[..., Any]

# `outside(body)` runs `body(hold)` in a Trio task when the dispatcher sleeps. The program
# lives until the task is over. `waked` counts how often the dispatcher was woken.
OUTSIDE = """
from meshrt.process.core.scheduler import scheduler

def outside(body):
    async def task():
        try:
            await trio.testing.wait_all_tasks_blocked()
            assert scheduler.parked is not None
            await body()
        finally:
            scheduler.release("outside")
    scheduler.hold("outside")
    scheduler.nursery.start_soon(task)

def count_waking():
    wake_task = scheduler.hooks.wake_task
    def counted(task):
        log.append("woken")
        wake_task(task)
    scheduler.hooks.wake_task = counted

import trio.testing

def listener(me):
    while True:
        log.append((yield from receive(me)))
"""


class TestATurnInATrioTask:
    def test_steps_what_it_makes_runnable_without_the_dispatcher(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
def main(me):
    def relay(me):
        other.send(((yield from receive(me)), "passed on"))
    other = spawn(listener)
    first = spawn(relay)

    async def body():
        count_waking()
        turn = scheduler.turn
        scheduler.hooks.in_turn(first.send, 1)
        log.append(scheduler.turn - turn)
    outside(body)
    yield from Timer_.sleep(me, 0)
"""
        )
        assert (ran.status, ran.log[:2]) == (0, [(1, "passed on"), 1])

    def test_is_none_when_the_dispatcher_is_awake(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
def main(me):
    other = spawn(listener)

    async def body():
        other.send("first")
        scheduler.wake()
        scheduler.hooks.in_turn(other.send, "second")
        log.append("not yet")
        await trio.testing.wait_all_tasks_blocked()
        log.append("done")
    outside(body)
    yield from Timer_.sleep(me, 0)
"""
        )
        assert ran.log == ["not yet", "first", "second", "done"]

    def test_that_starts_a_timer_wakes_the_dispatcher_for_it(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
def main(me):
    def patient(me):
        yield from receive(me)
        log.append((yield from select(me, lambda m: True, 1)) is TIMEOUT)
    other = spawn(patient)

    async def body():
        scheduler.hooks.in_turn(other.send, "wait")
        log.append("begun")
        await trio.testing.wait_all_tasks_blocked()
    outside(body)
    # It sleeps until a time that is later.
    scheduler.timers.start(monotonic() + 3600, lambda _timer: None)
    yield from Timer_.sleep(me, 0)
"""
        )
        assert ran.log == ["begun", True]

    def test_that_starts_a_later_timer_does_not_wake_it(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
def main(me):
    def patient(me):
        while True:
            yield from select(me, lambda m: True, 3_600_000)
    other = spawn(patient)

    async def body():
        count_waking()
        for _ in range(3):
            scheduler.hooks.in_turn(other.send, "wait")
        log.append("over")
        other.exit(me, SHUTDOWN, linked=False)
    outside(body)
    yield from Timer_.sleep(me, 0)
"""
        )
        assert ran.log == ["over", "woken"]

    def test_leaves_what_is_too_much_to_the_dispatcher(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
def main(me):
    def spin(me, left):
        while left:
            left -= 1
            yield me.yield_turn()
        log.append("spun")
    def begin(me):
        spawn(spin, (yield from receive(me)))
    other = spawn(begin)

    async def body():
        scheduler.hooks.in_turn(other.send, 5000)
        log.append("left")
        await trio.testing.wait_all_tasks_blocked()
    outside(body)
    yield from Timer_.sleep(me, 0)
"""
        )
        assert ran.log == ["left", "spun"]

    def test_may_begin_an_operation_of_trio(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
def main(me):
    def worker(me):
        yield from receive(me)
        log.append((yield from me.trio(trio.to_thread.run_sync, burn, 10)))
        log.append((yield from receive(me)))
    other = spawn(worker)

    async def body():
        scheduler.hooks.in_turn(other.send, "begin")
        log.append("begun")
        while len(log) < 2:
            await trio.lowlevel.checkpoint()
        scheduler.hooks.in_turn(other.send, "again")
        await trio.testing.wait_all_tasks_blocked()
    outside(body)
    yield from Timer_.sleep(me, 0)
"""
        )
        assert (ran.status, ran.log) == (0, ["begun", 55, "again"])

    def test_is_left_by_one_that_computes(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
def main(me):
    def compute(me):
        yield from receive(me)
        forever(me)
    other, heard = spawn(compute), spawn(listener)

    async def body():
        scheduler.hooks.in_turn(other.send, "compute")
        scheduler.hooks.in_turn(heard.send, "beside it")
        while not log:
            await trio.lowlevel.checkpoint()
        other.exit(me, KILLED, linked=False)
    outside(body)
    yield from Timer_.sleep(me, 0)
"""
        )
        assert (ran.status, ran.log) == (0, ["beside it"])

    def test_that_raises_wakes_the_dispatcher(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
def main(me):
    other = spawn(listener)

    def fail():
        other.send("before")
        raise ValueError("broken")

    async def body():
        try:
            scheduler.hooks.in_turn(fail)
        except ValueError as failure:
            log.append(str(failure))
        await trio.testing.wait_all_tasks_blocked()
    outside(body)
    yield from Timer_.sleep(me, 0)
"""
        )
        assert (ran.status, ran.log) == (0, ["broken", "before"])

    def test_may_be_the_end_of_the_program(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
def main(me):
    async def body():
        scheduler.hooks.in_turn(me.send, "now")
        await trio.sleep_forever()
    outside(body)
    yield from receive(me)
    raise Panic("the end")
"""
        )
        assert ran.status == 1
        assert "the end" in ran.error

    def test_without_work_sets_no_timer_that_would_wake_the_program(self, program: Program) -> None:
        ran = program(
            OUTSIDE
            + """
import signal
from meshrt.process.scheduling import preemption

def main(me):
    idler = spawn(listener)

    async def body():
        preemption._state.armed = False
        signal.setitimer(signal.ITIMER_REAL, 0)
        scheduler.hooks.in_turn(lambda: None)
        log.append(signal.getitimer(signal.ITIMER_REAL)[1] > 0)
        scheduler.hooks.in_turn(idler.send, "work")
        log.append(signal.getitimer(signal.ITIMER_REAL)[1] > 0)
    outside(body)
    yield from Timer_.sleep(me, 0)
"""
        )
        assert ran.log == [False, "work", True]


@pytest.mark.skipif(not hasattr(select, "epoll"), reason="sockets are waited for by Trio")
def test_timers_go_on_beside_a_conversation(program: Program) -> None:
    """Each message of its comes a moment after the answer to the last: nobody ever waits for it."""
    ran = program("""
import select, socket
from importlib import import_module

sockets = import_module("meshrt.sockets.reactor")

class Conversation:
    def __init__(self):
        self._real = select.epoll()
        self._polls = 0

    def __getattr__(self, name):
        return getattr(self._real, name)

    def poll(self, *_arguments):
        self._polls += 1
        assert self._polls < 1_000_000
        return [(one.fileno(), sockets.READ)] if self._polls % 2 == 0 else []

class Talker:
    due = sockets.NEVER
    ready = close = lambda *_: None

one, other = socket.socketpair()
other.send(b"message")

def main(me):
    sockets.select = type("", (), {"epoll": Conversation})
    try:
        sockets.current_reactor().add(one.fileno(), Talker(), sockets.READ)
    finally:
        sockets.select = select
    for _ in range(5):
        yield from me.sleep(1)
    log.append("slept")
    sockets.current_reactor().remove(one.fileno())
    one.close()
    other.close()
""")
    assert (ran.error, ran.log) == ("", ["slept"])
