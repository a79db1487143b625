"""The dispatcher: the Trio task that steps processes.

Processes are stepped in a greenlet called the worker. If a process is preempted or blocks in
non-suspending code, its stack stays in that greenlet and another greenlet becomes the worker.

There are two queues. Runnable processes are stepped in FIFO order. Preempted processes are treated
as CPU-bound: one of them runs for a tick when the run queue is empty, or when none has run for a
tick. Actors that respond to messages thus have low latency alongside any number of CPU-bound
actors, which still get at least half of the CPU.

While the dispatcher sleeps, a Trio task may directly step the processes that it makes runnable
(`in_turn`). This saves an iteration of Trio's loop, which is a large part of the cost of a single
incoming message.

If a timer is due while carriers are starting, their processes first get one turn. A short timeout
therefore does not overtake a process that was just spawned.
"""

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

from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import PREEMPTED, QUEUE, ready, scheduler
from meshrt.process.scheduling import async_stdio, preemption
from meshrt.process.scheduling.gc_pacer import pacer
from meshrt.system.crash.report import report

# The number of steps between two checks of timers and I/O. Iterating over a tuple avoids allocating
# the integers of a counter.
_SLICE: Final = (None,) * 512

# The seconds between two iterations of Trio's loop while no process is waiting for Trio.
_TRIO_INTERVAL: Final = 0.004

# The number of greenlets that may block between two checks for I/O.
_BLOCKS: Final = 32


def work() -> None:
    """Step runnable processes until the run queue is empty or the slice is used up."""
    queue = QUEUE
    shared = scheduler
    try:
        for _ in _SLICE:
            shared.running = process = queue.popleft()
            out = process.resume_value
            process.resume_value = None
            # Loading the slot into a local first is faster than calling it as a method.
            step = process.step
            try:
                if step(out) is not None:
                    if shared.worker is getcurrent():
                        ready(process)
                    else:
                        # The process continues in its own greenlet, and this one becomes idle.
                        process = out = step = None
                        shared.worker.switch()
            except StopIteration as end:
                # The process's generator has returned.
                process.carrier.result = end.value
                if process.carrier.done(None) is not None:
                    ready(process)
            except BaseException as failure:
                if process.__class__ is not Process or isinstance(failure, GreenletExit):
                    # This is a runtime bug, or a suspended greenlet is being garbage-collected.
                    raise
                if process.carrier.throw(failure) is not None:
                    ready(process)
    except IndexError as failure:
        # Catching the exception is faster than testing for an empty queue on every iteration. An
        # IndexError from inside a step is a runtime bug.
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
        reason = scheduler.worker.switch()
        if reason is None:
            return
        # The old worker now holds the stack of the suspended process.
        idle = scheduler.idle
        scheduler.worker = idle.pop() if idle else greenlet(_worker)
        if reason is PREEMPTED:
            preemption.record_preemption()
            return


async def dispatch() -> None:
    """Step processes until cancelled.

    An exception here is a runtime bug. It aborts the program, because even an orderly shutdown
    needs the dispatcher.
    """
    try:
        await _dispatch()
    except Exception as failure:
        _end_with(failure)


def _end_with(error: Exception) -> NoReturn:
    # Queued output would never be written, so switch to blocking writes.
    async_stdio.remove()
    report(error)
    os._exit(1)


def in_turn(action: Callable[..., object], *arguments: Any) -> None:
    """Call `action(*arguments)` from a Trio task, and step the processes that it makes runnable.

    They run immediately if the dispatcher is asleep, and otherwise in its next turn. Exceptions
    from `action` propagate.
    """
    task = scheduler.parked
    if task is None:
        action(*arguments)
        return
    # Clearing `parked` suppresses wakeups of the dispatcher.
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
    """Step runnable processes, and return whether the dispatcher can sleep until its deadline."""
    timers = scheduler.timers
    deadline = scheduler.wake_deadline
    scheduler.turn += 1
    try:
        if QUEUE:
            preemption.arm()
            _work_in_greenlets()
        if pacer.heap is not None and monotonic() >= pacer.due:
            pacer.step()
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
    computing = postponed = False
    while True:
        scheduler.turn += 1
        if not background:
            # The first process to be preempted has just had its tick.
            computing = True
        if QUEUE:
            # Arm the timer only when there is work, or it would wake an idle program.
            preemption.arm()
            _work_in_greenlets()
        if background and scheduler.sockets is not None:
            # Otherwise an actor whose socket is ready would wait for an iteration of Trio's loop
            # plus a tick.
            scheduler.sockets.poll()
        now = monotonic()
        if now >= pacer.due:
            pacer.step()
            now = monotonic()
        due = timers.next_due()
        if computing:
            # A background process has just run, so the run queue has priority for a tick.
            computed = now
            computing = False
        if due is not None and due <= now:
            if scheduler.starting and not postponed:
                # After a pause of the OS process, a timeout would otherwise overtake processes that
                # were spawned before it began. Trio runs ready tasks in any order, so their
                # carriers have certainly started only after two iterations.
                postponed = True
                await cancel_shielded_checkpoint()
                await cancel_shielded_checkpoint()
                continue
            postponed = False
            timers.fire(now)
            due = timers.next_due()
        if background and (not QUEUE or now - computed > preemption.TICK):
            scheduler.resumed = background.popitem(last=False)[0]
            QUEUE.appendleft(scheduler.resumed)
            computing = True
        if QUEUE:
            if now - looked > _TRIO_INTERVAL or scheduler.needs_trio():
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
