"""Carriers: pooled Trio tasks, each of which runs one process at a time.

The task runs the process's generator as part of its own coroutine. For Trio it is parked in
`wait_task_rescheduled` all the time: the dispatcher steps the coroutine in Trio's place. When
a process has ended its task is kept, parked, for the next one, since starting a Trio task
costs several times as much as a process does otherwise.

A coroutine has one place at which it is suspended and two parties that may resume it. Who is
next follows from what it last did:

    yield park(self)         Trio got a trap: parked. The dispatcher is next.
    reschedule(task); yield  The dispatcher got None. Trio is next.
    yield                    The dispatcher got None, and is next again.

Trio resumes the task's coroutine, and with it the generators that it waits for, one through the
other. The dispatcher resumes the innermost that it knows, the process's own generator, at once: to
those around it that is the same, since all they do is wait for it. When it has ended the dispatcher
resumes the coroutine, which finds that out (`done`), or is told of the failure (`throw`).

Trio does not support this use. `task.coro` is a public name, but Trio documents
`temporarily_detach_coroutine_object` as the way to step a task from outside. pyproject.toml
therefore has an upper bound on Trio, and tests/structure/test_private_apis.py checks the behaviour
that this module relies on.
"""

from __future__ import annotations

import types
from collections.abc import Generator
from time import monotonic
from typing import TYPE_CHECKING, Any, Final

import outcome
import trio
from trio.lowlevel import Abort, current_task, reschedule, wait_task_rescheduled

from meshrt.crash_report import check_end, report
from meshrt.process.core.entry_points import code_of
from meshrt.process.core.reason import KILLED, NORMAL, PROGRAM_END, ExitSignal, error
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import ready, scheduler
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.process.core.process import Process

GENERATOR: Final = types.GeneratorType

# How many tasks without a process are kept.
_POOL_SIZE: Final = 1000
_pool: Final[list[Carrier]] = per_run([])

# How long, in seconds, a terminate clause may run.
TERMINATE_SECONDS: Final = 5.0


class Carrier:
    """A Trio task for processes. `step` resumes what is to be resumed, `throw` raises an exception
    there, and `done` resumes the task's coroutine when what `step` resumed has ended, with
    `result`."""

    __slots__ = ("cancelled", "done", "process", "result", "step", "task", "throw")

    process: Process | None
    result: object
    task: trio.lowlevel.Task

    def __init__(self, process: Process) -> None:
        self.process = process
        self.cancelled = False
        self.result = None
        process.carrier = self

    def abort(self, _raise_cancel: object) -> Abort:
        """Trio cancels a scope around the task, which is parked."""
        self.cancelled = True
        process = self.process
        if process is None:
            _pool.remove(self)
            return Abort.SUCCEEDED
        # A process runs nowhere but in the dispatcher, so that is where it has to end.
        scheduler.post(lambda: process.interrupt(PROGRAM_END))
        return Abort.FAILED

    @types.coroutine
    def run_processes(self) -> Generator[Any, Any, None]:
        """The life of the task: one process after the other."""
        self.task = task = current_task()
        self.step = self.done = task.coro.send
        self.throw = task.coro.throw
        process = self.process
        assert process is not None
        process.step = self.step
        scheduler.starting -= 1
        ready(process)
        scheduler.wake()
        yield park(self)
        while True:
            assert process.start is not None
            entry, arguments = process.start
            process.start = None
            try:
                pending = process.pending
                if pending is not None and (
                    pending.kind == "killed" or not hasattr(entry, "mesh_terminates")
                ):
                    raise ExitSignal(pending)
                # Unpacking costs more than the rest of the call.
                if len(arguments) == 1:
                    result = entry(process, arguments[0])
                else:
                    result = entry(process, *arguments)
                if result.__class__ is GENERATOR:
                    self.step = process.step = result.send
                    result = yield from result
                    if result is None:
                        result = self.result
                if result is not None:
                    code = code_of(entry, arguments)
                    check_end(result, code, of_main=process is scheduler.main)
                reason = NORMAL
            except ExitSignal as signal:
                reason = signal.reason
            except trio.Cancelled:
                # Out of a Trio operation: the scope around all processes was cancelled.
                self.cancelled = True
                reason = PROGRAM_END
            except (SystemExit, KeyboardInterrupt) as request:
                scheduler.hooks.stop(request)
                reason = PROGRAM_END
            except Exception as failure:
                if failure.__class__.__name__ == "BdbQuit":
                    # Somebody has left the debugger in this process.
                    scheduler.hooks.stop(SystemExit(1))
                    reason = PROGRAM_END
                else:
                    reason = error(_reported(failure, process))
            # Nothing of the old process is to live on in the pool.
            self.step = process.step = self.done
            del entry, arguments
            result = self.result = None
            process.exit_reason = reason
            if reason is not NORMAL:
                # It may have been in a `receive`.
                process.stop_timer()
            if process.on_terminate is not None and reason is not KILLED:
                yield from terminate(process)
            process.close()
            if self.cancelled or len(_pool) >= _POOL_SIZE:
                break
            self.process = process = None
            _pool.append(self)
            resumed = yield
            if resumed is not None and resumed.__class__ is outcome.Error:
                # Cancelled while it was in the pool, so it is Trio that resumes it.
                resumed.unwrap()
            process = self.process
            assert process is not None
        self.process = None
        reschedule(task)
        yield

    async def main(self) -> None:
        """What Trio runs."""
        await self.run_processes()


@preemptible_in_callback
def _reported(failure: Exception, process: Process) -> str:
    """Report the failure of a process: its message."""
    try:
        return report(failure, process.mailbox)
    except ExitSignal:
        # The program's own text form of its last message took so long that somebody told the
        # process to end; but it has failed.
        return report(failure)


def terminate(process: Process) -> Generator[Any, Any, None]:
    """Run the terminate clause of `process`, for a bounded time."""
    process.pending = None
    limit = scheduler.timers.start(
        monotonic() + TERMINATE_SECONDS, lambda _timer: process.interrupt(KILLED)
    )
    try:
        assert process.on_terminate is not None
        result = process.on_terminate()
        if result.__class__ is GENERATOR:
            yield from result
    except (SystemExit, KeyboardInterrupt) as request:
        scheduler.hooks.stop(request)
    except (Exception, ExitSignal, trio.Cancelled):
        # The clause is cleanup: its failure changes nothing, and is not reported.
        pass
    finally:
        scheduler.timers.cancel(limit)


def park(carrier: Carrier) -> Any:
    """The trap that parks the carrier's task; to be yielded to Trio."""
    return wait_task_rescheduled(carrier.abort).send(None)


@preemptible_in_callback
def assign_carrier(process: Process) -> Any:
    """The first step of a process: it gets a task. Not before, or a burst of short processes would
    need one each, where one does for all of them."""
    if _pool:
        carrier = process.carrier = _pool.pop()
        carrier.process = process
        step: Any = carrier.step
        process.step = step
        return step(None)
    scheduler.starting += 1
    scheduler.nursery.start_soon(Carrier(process).main, name="process")
    return None
