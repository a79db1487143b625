"""The dispatcher: the Trio task that steps processes.

It does so in a greenlet, the worker, so that the stack of a process that has to be left in
the middle of a step (pre-empted, or blocked in plain code) can stay as it is in that
greenlet, while another one takes over as the worker.

Two queues: processes that can go on are stepped in order; those that were pre-empted compute,
and get one tick when nobody else is runnable, or when they have had none for a tick. So an
actor that answers messages keeps its latency beside any number that compute, and those keep
half of the processor at least.

While the dispatcher sleeps, what a Trio task has made runnable may be stepped in the turn of that
task (`in_turn`): for one message that comes in, a turn of Trio's loop is a good part of the whole.
"""

from __future__ import annotations

import os
from collections.abc import Callable
from time import monotonic
from typing import Any, Final, NoReturn

import trio
from greenlet import GreenletExit, getcurrent, greenlet
from trio.lowlevel import (
    Abort,
    cancel_shielded_checkpoint,
    current_task,
    wait_task_rescheduled,
)

from meshrt.crash_report import report
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import PREEMPTED, QUEUE, ready, scheduler
from meshrt.process.scheduling import async_stdio, preemption

# The steps between two looks at timers and at Trio's I/O. To count them would make Ints.
_SLICE: Final = (None,) * 512

# Seconds between two turns of Trio's loop while no process waits for anything there.
_SECLUDED: Final = 0.001

# How many greenlets may block between two looks at Trio's I/O.
_BLOCKS: Final = 32


def work() -> None:
    """Step the processes that are runnable, some of them at most."""
    queue = QUEUE
    shared = scheduler
    try:
        for _ in _SLICE:
            shared.running = process = queue.popleft()
            out = process.out
            process.out = None
            # Python calls what was read from a slot faster than it calls the slot.
            step = process.step
            try:
                if step(out) is not None:
                    ready(process)
            except StopIteration as end:
                # The process's own generator has ended.
                process.carrier.result = end.value
                if process.carrier.done(None) is not None:
                    ready(process)
            except BaseException as failure:
                if process.__class__ is not Process or isinstance(failure, GreenletExit):
                    # A defect; or the greenlet is collected, with what was left in it.
                    raise
                if process.carrier.throw(failure) is not None:
                    ready(process)
    except IndexError as failure:
        # The queue is empty, which this finds out faster than a test each time. If it came out
        # of a step it is a defect.
        if failure.__traceback__ is None or failure.__traceback__.tb_next is not None:
            raise
    shared.running = None


preemption.set_step(work.__code__)


def _worker() -> None:
    main_greenlet = scheduler.main_greenlet
    while True:
        work()
        main_greenlet.switch(None)


def _work_in_greenlets() -> None:
    for _ in range(_BLOCKS):
        why = scheduler.worker.switch()
        if why is None:
            return
        # That greenlet stays with the process that ran in it.
        idle = scheduler.idle
        scheduler.worker = idle.pop() if idle else greenlet(_worker)
        if why is PREEMPTED:
            preemption.record_preemption()
            return


async def dispatch() -> None:
    """Step processes for ever. What is raised here is a defect; without the dispatcher nothing
    could even end in order."""
    try:
        await _dispatch()
    except Exception as failure:
        _end_with(failure)


def _end_with(defect: Exception) -> NoReturn:
    # Nothing can be queued any more.
    async_stdio.remove()
    report(defect)
    os._exit(1)


def in_turn(action: Callable[..., object], *arguments: Any) -> None:
    """Call `action(*arguments)` in a Trio task and step what that makes runnable, now if the
    dispatcher sleeps, and otherwise in its next turn. What `action` raises is raised."""
    task = scheduler.parked
    if task is None:
        action(*arguments)
        return
    # As long as it is not there, nobody wakes the dispatcher.
    scheduler.parked = None
    done = False
    try:
        action(*arguments)
        done = _nothing_left()
    finally:
        if done:
            scheduler.parked = task
        else:
            scheduler.hooks.wake_task(task)


def _nothing_left() -> bool:
    """Step processes; whether the dispatcher may sleep on, until the time that it knows of."""
    timers = scheduler.timers
    deadline = scheduler.wake_deadline
    scheduler.turn += 1
    try:
        if QUEUE:
            preemption.arm()
            _work_in_greenlets()
        if QUEUE or scheduler.background:
            return False
        scheduler.hooks.check_lifetime()
    except Exception as failure:
        _end_with(failure)
    due = timers.next_due()
    return due is None or (deadline is not None and deadline <= due)


async def _dispatch() -> None:
    task = current_task()
    timers = scheduler.timers
    background = scheduler.background
    scheduler.main_greenlet = getcurrent()
    scheduler.worker = greenlet(_worker)
    computed = looked = monotonic()
    computing = False
    while True:
        scheduler.turn += 1
        if QUEUE:
            # Without work the signal would only wake the program again.
            preemption.arm()
            _work_in_greenlets()
        if background and scheduler.sockets is not None:
            # Else a turn of Trio's loop would lie between a socket and its actor, and a tick.
            scheduler.sockets.look()
        due = timers.next_due()
        now = monotonic()
        if computing:
            # Until now: the others are next.
            computed = now
            computing = False
        if due is not None and due <= now:
            timers.fire(now)
            due = timers.next_due()
        if background and (not QUEUE or now - computed > preemption.TICK):
            scheduler.resumed = background.popitem(last=False)[0]
            QUEUE.appendleft(scheduler.resumed)
            computing = True
        if QUEUE:
            if now - looked > _SECLUDED or scheduler.needs_trio():
                await cancel_shielded_checkpoint()
                looked = now
            continue
        scheduler.resumed = None
        scheduler.hooks.check_lifetime()
        scheduler.wake_deadline = due
        scheduler.parked = task
        if due is None:
            await wait_task_rescheduled(_leave)
        else:
            with trio.move_on_after(due - now):
                await wait_task_rescheduled(_leave)
        scheduler.parked = None


def _leave(_raise_cancel: object) -> Abort:
    scheduler.parked = None
    return Abort.SUCCEEDED
