"""Execution of runs in forked OS processes, with a limit on their CPU time.

Each run gets its own process and its own empty directory, so no run can affect a later one. The
simulation runs in a second thread, where neither Trio nor the runtime handles signals. The main
thread is the watchdog.

A run makes progress whenever all machines wait and the clock jumps. After the limit, the next jump
truncates the run. The run fails only if it uses the limit's CPU time without any jump, so the
verdict does not depend on what it happens to be doing at the limit.

The cost of steps is not progress, because a livelock pays it too. The point of truncation depends
on the computer, so `seed_search` accepts a truncated run whose trace is a prefix of the other run's
trace.
"""

import os
import resource
import shutil
import signal
import sys
import threading
import traceback
from collections.abc import Generator, Iterable, Iterator, Sequence
from functools import partial
from itertools import count, islice
from math import inf
from multiprocessing.connection import Connection, Pipe, wait
from os import _exit
from types import FrameType
from typing import Any, Final, NamedTuple, NoReturn
lazy import cmd

from meshrt.sim.failures import fail_with_processes, truncate
from meshrt.sim.kernel import mesh_position, sim
from meshrt.sim.results import MISSING_BUILD, Failure, Options, Position, Result
from meshrt.sim.run import run_seed
from meshrt.sim.search.protocol import Request
from meshrt.system.crash.report import is_part, title
from meshrt.system.crash_mode import shows_tracebacks

INCOMPLETE: Final = ("CPU limit", "blocked", "killed", MISSING_BUILD)
"""The kinds of failure that interrupt a run at an arbitrary point, which no rerun can match."""

# The CPU seconds beyond the limit after which the OS kills a run whose C code blocks the watchdog.
_GRACE: Final = 5

# The CPU seconds beyond the limit in which the event loop can still list the processes.
_LAST_EVENT: Final = 0.3

_MIN_BLOCKED: Final = 5
"""The least real time for which a Python call may block, such as on a lock.

Limit (simulation, seconds): The run fails with `not simulated`. The time of `--sim-limit` applies
if it is longer, as it is by default.
"""

# The seconds between two checks of the watchdog.
_INTERVAL: Final = 0.25

# The CPU seconds that the watchdog itself may use during one wait.
_IDLE_CPU_TIME: Final = 0.001

_SHOWN_FRAMES: Final = 10

# This is read early, because a machine has its own environment.
_SHOWS_TRACEBACKS: Final = shows_tracebacks()


class Task(NamedTuple):
    """One run.

    Attributes:
        with_trace: Whether the result needs its trace even if the run passes.
        debugs: Whether `Debug.break` stops in a debugger, which uses the real standard streams.
    """

    options: Options
    with_trace: bool = False
    debugs: bool = False


class Workers:
    """The forks of this process that run the function of one request.

    Args:
        directory: The parent of the runs' directories.
        lifelines: The connections whose EOF tells that the results are no longer needed.

    Attributes:
        lines: The lines of Mesh code that have run, as (file, line) pairs.
        has_breakpoint: Whether a run has called `Debug.break`.
        has_unchecked_code: Whether that field of any `Result` is true.
    """

    def __init__(self, request: Request, directory: str, lifelines: Sequence[Connection]) -> None:
        self._request, self._directory, self._lifelines = request, directory, lifelines
        self.lines: set[tuple[str, int]] = set()
        self.has_breakpoint = self.has_unchecked_code = False

    def run(self, task: Task) -> Result:
        """Return the result of one task."""
        (result,) = self.map([task])
        return result

    def map(self, tasks: Iterable[Task]) -> Generator[Result]:
        """Run the tasks in parallel, and yield their results in the order of the tasks.

        Closing the generator kills the unfinished runs. Raises EOFError if a lifeline is closed.
        """
        waiting = enumerate(tasks)
        running: dict[Any, tuple[int, Task, int]] = {}
        finished: dict[int, Result] = {}

        def start(index: int, task: Task) -> None:
            reading, writing = Pipe(duplex=False)
            if not (pid := os.fork()):
                self._child(task, writing)
            writing.close()
            running[reading] = index, task, pid

        try:
            for next_index in count():
                while next_index not in finished:
                    for index, task in islice(waiting, self._request.cores - len(running)):
                        start(index, task)
                    if not running:
                        return
                    for ready in wait([*self._lifelines, *running]):
                        if ready not in running:
                            raise EOFError
                        index, task, pid = running.pop(ready)
                        result = self._collect(ready, pid)
                        if result.rerun is None:
                            finished[index] = result
                        else:
                            start(index, task._replace(options=result.rerun))
                yield finished.pop(next_index)
        finally:
            for reading, (_, _, pid) in running.items():
                os.kill(pid, signal.SIGKILL)
                self._reap(reading, pid)

    def _collect(self, reading: Any, pid: int) -> Result:
        try:
            reply: tuple[Result, set[tuple[str, int]], bool] = reading.recv()
        except EOFError, OSError:
            return self._death(self._reap(reading, pid))
        # An endless step may keep the GIL from the watchdog, which would delay its exit.
        os.kill(pid, signal.SIGKILL)
        self._reap(reading, pid)
        result, lines, has_breakpoint = reply
        self.lines |= lines
        self.has_breakpoint |= has_breakpoint
        self.has_unchecked_code |= result.has_unchecked_code
        return result

    def _reap(self, reading: Connection, pid: int) -> int:
        reading.close()
        code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
        shutil.rmtree(os.path.join(self._directory, str(pid)), ignore_errors=True)
        return code

    def _death(self, code: int) -> Result:
        """Return the result of a run whose process has exited with `code` without sending one."""
        if code == -signal.SIGPROF:
            return _failure_result("CPU limit", f"{self._cpu_limit_message()} in a call of C code")
        cause = f"status {code}" if code >= 0 else f"signal {-code}, {signal.strsignal(-code)}"
        return _failure_result("killed", f"the OS process of the run died ({cause})")

    def _cpu_limit_message(self) -> str:
        return f"the run exceeded its limit of {self._request.limit} s of CPU time (--sim-limit)"

    def _child(self, task: Task, writing: Connection) -> NoReturn:
        try:
            for lifeline in self._lifelines:
                lifeline.close()
            signal.setitimer(signal.ITIMER_PROF, self._request.limit + _GRACE)
            self.lines = set()
            sys.breakpointhook = _debugger_hook() if task.debugs else self._note_breakpoint
            result = self._watch(task)
            signal.setitimer(signal.ITIMER_PROF, 0)
            if result.failure is None and result.truncation is None and not task.with_trace:
                result = result._replace(trace=[])
            writing.send((result, {*self.lines}, self.has_breakpoint))
            _exit(0)
        finally:
            _exit(1)

    def _simulate(self, task: Task) -> Result:
        try:
            directory = os.path.join(self._directory, str(os.getpid()))
            os.mkdir(directory)
            os.chdir(directory)
            if self._request.measures:
                sys.settrace(self._trace)
            return run_seed(self._request.function, self._request.stubs, task.options)
        except BaseException as defect:
            return _failure_result("internal error", describe_defect(defect))

    def _trace(self, frame: FrameType, event: str, _argument: object) -> Any:
        if event == "line":
            self.lines.add((frame.f_code.co_filename, frame.f_lineno))
        return self._trace if "__mesh__" in frame.f_globals else None

    def _note_breakpoint(self) -> None:
        self.has_breakpoint = True

    def _watch(self, task: Task) -> Result:
        """Simulate in another thread, and interrupt it at the CPU limit."""
        limit = self._request.limit
        results: list[Result] = []
        thread = threading.Thread(target=lambda: results.append(self._simulate(task)))
        thread.start()
        blocked_time = inf if task.debugs else max(limit, _MIN_BLOCKED)
        busy_since, waits = 0.0, 0
        for used in _cpu_times(thread, blocked_time):
            if waits != sim.waits:
                busy_since, waits = used, sim.waits
                signal.setitimer(signal.ITIMER_PROF, limit + _GRACE)
            if used - busy_since >= limit:
                break
            if used >= limit:
                sim.interruption = partial(truncate, self._cpu_limit_message())
        else:
            if results:
                return results[0]
            message = "not simulated: a Python call that blocks in real time, such as on a lock"
            return _failure_result("blocked", message, mesh_position(_frame_of(thread)))
        heading = f"{self._cpu_limit_message()} in a busy loop: some process was always runnable"
        sim.at(-inf, partial(fail_with_processes, "CPU limit", heading))
        for later in _cpu_times(thread, _MIN_BLOCKED):
            if later - used >= _LAST_EVENT:
                break
        if results:
            return results[0]
        # One step does not finish. Keep the GIL, so that its stack does not change any more.
        sys.setswitchinterval(_GRACE)
        frame = _frame_of(thread)
        stack = [
            f"\n  in {title(stack_frame.f_code, line)} at {stack_frame.f_code.co_filename}:{line}"
            for stack_frame, line in (traceback.walk_stack(frame) if frame else ())
            if "__mesh__" in stack_frame.f_globals and not is_part(stack_frame.f_code)
        ]
        message = self._cpu_limit_message() + "".join(stack[:_SHOWN_FRAMES])
        return _failure_result("CPU limit", message, mesh_position(frame))


def _cpu_times(thread: threading.Thread, blocked_time: float) -> Iterator[float]:
    """Yield the CPU seconds of this process at short intervals while `thread` is running.

    The iteration also ends when the process has used no CPU for `blocked_time` seconds.
    """
    # This counts waits instead of reading a clock, so a stall of the whole process counts once.
    blocked = 0.0
    while thread.is_alive() and blocked < blocked_time:
        yield (used := _cpu_time())
        thread.join(_INTERVAL)
        blocked = blocked + _INTERVAL if _cpu_time() - used < _IDLE_CPU_TIME else 0.0


def _cpu_time() -> float:
    # `time.process_time` is constant while a machine is running.
    return sum(resource.getrusage(resource.RUSAGE_SELF)[:2])


def _frame_of(thread: threading.Thread) -> FrameType | None:
    return sys._current_frames().get(thread.ident or 0)


def describe_defect(defect: BaseException) -> str:
    """Return the message for an exception in the simulator itself."""
    if _SHOWS_TRACEBACKS:
        return "internal error: " + "".join(traceback.format_exception(defect))
    return f"internal error: {defect!r}. Set MESH_CRASH=full to see Python's traceback"


def _failure_result(kind: str, message: str, position: Position | None = None) -> Result:
    """Return the result so far with a failure. It is empty in a process that has not simulated."""
    return sim.result()._replace(failure=Failure(kind, message, message, position, sim.now))


def _debugger_hook() -> Any:
    """Return a `sys.breakpointhook` that stops all machines and reads commands from the user."""
    start = os.getcwd()
    streams = open(0, closefd=False), open(1, "w", closefd=False)  # noqa: SIM115

    def hook() -> None:
        from meshrt.program.debugger import Debugger

        debugger: Any = Debugger()
        debugger.stdin, debugger.stdout = streams
        debugger.use_rawinput = False
        debugger.cmdloop = partial(cmd.Cmd.cmdloop, debugger)
        # The paths of source files are relative to the user's directory, not to the machine's.
        debugger.canonic = partial(os.path.join, start)
        # The frames above are this function and `Debug.break`.
        debugger.set_trace(sys._getframe(2))

    return hook
