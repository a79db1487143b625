"""Scheduler turns that another Trio task runs while the dispatcher sleeps (`hooks.in_turn`).

The module also checks that socket traffic does not starve timers.
"""

import select
from collections.abc import Callable
from typing import Any

import pytest

Program = Callable[..., Any]

# `outside(body)` runs `body()` in a Trio task once the dispatcher is asleep, and the program stays
# alive until that task finishes. `count_waking()` logs each wakeup of the dispatcher.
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


class TestTurnInTrioTask:
    def test_runs_woken_processes_without_the_dispatcher(self, program: Program) -> None:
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

    def test_defers_to_the_dispatcher_if_it_is_awake(self, program: Program) -> None:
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

    def test_earlier_timer_wakes_the_dispatcher(self, program: Program) -> None:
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

    def test_later_timer_does_not_wake_the_dispatcher(self, program: Program) -> None:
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

    def test_hands_excess_work_to_the_dispatcher(self, program: Program) -> None:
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

    def test_process_can_start_a_trio_operation(self, program: Program) -> None:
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

    def test_cpu_bound_process_is_preempted(self, program: Program) -> None:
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

    def test_exception_wakes_the_dispatcher(self, program: Program) -> None:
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

    def test_crash_of_main_terminates_the_program(self, program: Program) -> None:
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
        assert ran.status == 101
        assert "the end" in ran.error

    def test_empty_turn_does_not_arm_the_preemption_timer(self, program: Program) -> None:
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


@pytest.mark.skipif(not hasattr(select, "epoll"), reason="needs the epoll reactor")
def test_constant_socket_traffic_does_not_starve_timers(program: Program) -> None:
    """Each request arrives just after the previous reply, so the reactor never has to block."""
    ran = program("""
import select, socket
from importlib import import_module

sockets = import_module("meshrt.process.sockets.reactor")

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
