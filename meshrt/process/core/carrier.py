"""Carriers: pooled Trio tasks, each of which runs one process at a time.

The task runs the process's generator as part of its own coroutine. From Trio's point of view the
task stays parked in `wait_task_rescheduled`, while the dispatcher steps the coroutine instead. When
the process exits, the task is pooled for reuse, because starting a Trio task costs several times as
much as the rest of a spawn.

Either Trio or the dispatcher can resume the coroutine. The way it last suspended determines which
of them is next:

    yield park(self)         Trio receives a trap and parks the task. The dispatcher is next.
    reschedule(task); yield  The dispatcher receives None. Trio is next.
    yield                    The dispatcher receives None and is next again.

Trio resumes the task's coroutine, which delegates down the chain of generators. The dispatcher
skips the chain and resumes the process's own generator directly. This is equivalent, because the
outer frames only delegate. When the generator finishes, the dispatcher resumes the coroutine with
`done`, or with `throw` if the generator raised an exception.

Trio does not support this use. `task.coro` is a public name, but Trio documents
`temporarily_detach_coroutine_object` as the way to step a task from outside. pyproject.toml
therefore has an upper bound on Trio, and tests/structure/test_private_apis.py checks the behaviour
that this module relies on.
"""

import types
from collections.abc import Generator
from functools import partial
from time import monotonic
from typing import Any, Final

import outcome
import trio
from trio.lowlevel import Abort, current_task, reschedule, wait_task_rescheduled

from meshrt.process.core.entry_points import code_of
from meshrt.process.core.process import OBSERVERS
from meshrt.process.core.reason import KILLED, NORMAL, PROGRAM_END, ExitSignal, error
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import ready, scheduler
from meshrt.process.core.spawning import STOP_DEADLINES
from meshrt.process.core.unwinding import throw
from meshrt.system.crash.report import check_end, crash_site, exit_status, report
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.core.process import Process

GENERATOR: Final = types.GeneratorType

# The maximum number of idle carriers.
_POOL_SIZE: Final = 1000
_pool: Final[list[Carrier]] = per_run([])

TERMINATE_SECONDS: Final = 5.0
"""The time for a `terminate` block.

Limit (processes, seconds): The process is killed. A supervised child can get more time with
`shutdown`.
"""

TASK_NAME: Final = "process"
"""The name of the Trio task of each carrier."""


class Carrier:
    """A Trio task that runs processes.

    Attributes:
        step: Resumes the process's generator, or the task's coroutine if there is no generator.
        throw: Raises an exception at the point where the coroutine is suspended.
        done: Resumes the task's coroutine after the process's generator has returned.
        result: The return value of the process's generator.
        context_owner: The number of the process whose context variables the task has, or 0.
    """

    __slots__ = ("cancelled", "context_owner", "done", "process", "result", "step", "task", "throw")

    process: Process | None
    result: object
    task: trio.lowlevel.Task

    def __init__(self, process: Process) -> None:
        self.process = process
        self.cancelled = False
        self.context_owner = 0
        self.result = None
        process.carrier = self

    def abort(self, _raise_cancel: object) -> Abort:
        """Handle Trio's cancellation of the parked task."""
        self.cancelled = True
        process = self.process
        if process is None:
            _pool.remove(self)
            return Abort.SUCCEEDED
        # Processes run only in the dispatcher, so the process must exit there.
        scheduler.post(lambda: process.interrupt(PROGRAM_END))
        return Abort.FAILED

    @types.coroutine
    def run_processes(self) -> Generator[Any, Any]:
        """Run processes one after another, until the task is cancelled or the pool is full."""
        self.task = task = current_task()
        self.step = self.done = task.coro.send
        self.throw = partial(throw, task.coro)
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
                pending = process.pending_exit
                if pending is not None and (
                    pending.kind == "killed" or not hasattr(entry, "mesh_terminates")
                ):
                    raise ExitSignal(pending)
                # `*arguments` costs more than the rest of the call.
                if len(arguments) == 1:
                    result = entry(process, arguments[0])
                else:
                    result = entry(process, *arguments)
                if result.__class__ is GENERATOR:
                    # The generator decides how long its arguments live.
                    arguments = ()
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
                # The scope around all processes was cancelled during a Trio operation.
                self.cancelled = True
                reason = PROGRAM_END
            except (SystemExit, KeyboardInterrupt) as request:
                scheduler.hooks.stop(request)
                reason = PROGRAM_END
            except Exception as failure:
                if failure.__class__.__name__ == "BdbQuit":
                    # The user quit the debugger in this process.
                    scheduler.hooks.stop(SystemExit(1))
                    reason = PROGRAM_END
                elif (
                    isinstance(failure, Panic) and failure.by_shutdown and not process.on_terminate
                ):
                    # The process was about to be stopped too, and has no state to save.
                    reason = PROGRAM_END
                else:
                    if is_main := process is scheduler.main:
                        scheduler.main_status = exit_status(failure)
                    reason = error(report(failure, limited=not is_main), crash_site(failure))
            # Drop references to the old process's data before the carrier is pooled.
            self.step = process.step = self.done
            del entry, arguments
            result = self.result = None
            process.exit_reason = reason
            if reason is not NORMAL:
                # The process may have been in a `receive` with a timeout.
                process.stop_timer()
            if process.on_terminate is not None and reason.kind != "killed":
                yield from terminate(process)
            process.close()
            if self.cancelled or len(_pool) >= _POOL_SIZE:
                break
            self.process = process = None
            del reason, pending
            _pool.append(self)
            resumed = yield
            if resumed is not None and resumed.__class__ is outcome.Error:
                # Trio resumed the task because it was cancelled while in the pool.
                resumed.unwrap()
            process = self.process
            assert process is not None
        self.process = None
        reschedule(task)
        yield

    async def main(self) -> None:
        """Run the carrier. This is the entry point of the Trio task."""
        await self.run_processes()


def terminate(process: Process) -> Generator[Any, Any]:
    """Run the terminate clause of `process`, and kill it after `TERMINATE_SECONDS`.

    A longer shutdown timeout of its supervisor takes precedence.
    """
    process.pending_exit = None
    due = max(monotonic() + TERMINATE_SECONDS, STOP_DEADLINES.get(process, 0.0))
    limit = scheduler.timers.start(due, lambda _timer: process.interrupt(KILLED))
    try:
        assert process.on_terminate is not None
        result = process.on_terminate()
        if result.__class__ is GENERATOR:
            yield from result
    except (SystemExit, KeyboardInterrupt) as request:
        scheduler.hooks.stop(request)
    except Exception as failure:
        # The clause only cleans up. Its failure is not reported and does not change the exit
        # reason.
        for observer in OBSERVERS:
            observer.terminate_failed(failure)
    except ExitSignal, trio.Cancelled:
        pass
    finally:
        scheduler.timers.cancel(limit)


def park(carrier: Carrier) -> Any:
    """Return the trap that parks the carrier's task when it is yielded to Trio."""
    return wait_task_rescheduled(carrier.abort).send(None)


@preemptible_in_callback
def assign_carrier(process: Process) -> Any:
    """Assign a carrier to a process. This is the first step of every process.

    Doing this at spawn time would need one task for each process in a burst of short-lived
    processes, which can otherwise share a single task.
    """
    if _pool:
        carrier = process.carrier = _pool.pop()
        carrier.process = process
        step: Any = carrier.step
        process.step = step
        return step(None)
    scheduler.starting += 1
    scheduler.nursery.start_soon(Carrier(process).main, name=TASK_NAME)
    return None
