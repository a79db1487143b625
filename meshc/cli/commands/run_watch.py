"""`meshc run --watch`: replace a running program after each change that has no errors.

The watcher compiles, but never runs the program's code. Its forks check and run each build. Each
fork has its own session, so it receives Ctrl-C exactly once, through the watcher.
"""

import gc
import os
import signal
import sys
from argparse import Namespace
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from time import monotonic, sleep
from typing import Final

from meshc.build.program import Program
from meshc.cli.commands.run import load_program, start_program
from meshc.cli.commands.run_preflight import preflight
from meshc.cli.file_watcher import WAITING, FileWatcher
from meshc.cli.preloading import COMPILER, SCHEDULER, preload
from meshc.reporting.reporter import Reporter
from meshrt.system import restart_signal
from meshrt.system.lifeline import kill_group_at_eof
from meshrt.system.settings import SHUTDOWN_TIMEOUT_MS, WORKFLOW_DRAIN_MS

_CHECK_SECONDS: Final = 60.0
"""The time in which `meshc run --watch` tries the Python imports of a new program.

Limit (tools, seconds): The command reports the timeout, and the old program keeps running.
"""

_PROGRESS_SECONDS: Final = 3.0

_SIGNALS: Final = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class _Fork:
    """An OS process that exits with the result of `main`. Its group dies with it or the watcher."""

    def __init__(self, main: Callable[[], int]) -> None:
        self._status: int | None = None
        lifeline, self._lifeline = os.pipe()
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, _SIGNALS)
        self.pid = os.fork()
        if not self.pid:
            os.setsid()
            kill_group_at_eof(lifeline)
            os.close(self._lifeline)
            # The watcher ignores SIGUSR2, and so must not pass it on to each later launcher.
            restart_signal.take_deferred()
            for number in _SIGNALS:
                signal.signal(number, signal.SIG_DFL)
            signal.signal(signal.SIGINT, signal.default_int_handler)
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        if not self.pid:
            sys.exit(main())
        os.close(lifeline)

    def poll(self) -> int | None:
        """Return the exit status, the negated number of a fatal signal, or None while it runs."""
        if self._status is None and (result := os.waitpid(self.pid, os.WNOHANG))[0]:
            self._status = os.waitstatus_to_exitcode(result[1])
            os.close(self._lifeline)
            with suppress(OSError):
                os.killpg(self.pid, signal.SIGKILL)
        return self._status


class Restarter:
    """The command. `disabled` names the optimizer passes to skip."""

    def __init__(self, options: Namespace, disabled: frozenset[str]) -> None:
        self._options = options
        self._disabled = disabled
        # A program normally enforces a shorter timeout itself, and reports the cause.
        self._stop_seconds = WORKFLOW_DRAIN_MS.seconds() + SHUTDOWN_TIMEOUT_MS.seconds()
        self._reporter = Reporter(no_color=options.no_color)
        self._watcher = FileWatcher(options.path, self._reporter.status)
        self._running: _Fork | None = None
        self._running_sources: dict[str, bytes] = {}
        self._signals: list[int] = []
        self._input_offset: int | None = None
        with suppress(OSError):
            self._input_offset = os.lseek(0, 0, os.SEEK_CUR)

    def run(self) -> int:
        """Run until a signal raises `SystemExit`. Return 1 if the program's path does not exist."""
        options = self._options
        if not os.path.exists(options.path):
            return self._reporter.failure(f"'{options.path}' does not exist")
        for number in _SIGNALS:
            # Under `nohup`, SIGHUP must stay ignored.
            if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:
                signal.signal(number, lambda received, _frame: self._signals.append(received))
        while True:
            program = load_program(options.path, no_color=options.no_color, disabled=self._disabled)
            gc.collect()
            if program is not None and program.uses_processes:
                # Each fork would otherwise import these modules again.
                preload(*SCHEDULER)
            if program is not None and self._may_replace(program):
                self._restart(program)
            else:
                kept = "The previous program keeps running. " if self._running else ""
                self._reporter.status(kept + WAITING)
            # The program may have come from the cache.
            preload(*COMPILER)
            self._watcher.wait(self._pause)

    def _may_replace(self, program: Program) -> bool:
        if self._running is None:
            return True
        edited = dict(self._watcher.python_sources().items() - self._running_sources.items())
        check = _Fork(partial(preflight, program, self._options, edited))
        status = self._join(check, "check of the new program", _CHECK_SECONDS, max_signals=0)
        self._pause(0)
        if status not in (0, 1):
            self._reporter.failure(f"the check of the new program {_describe(status)}")
        return status == 0

    def _restart(self, program: Program) -> None:
        if self._running is not None:
            self._reporter.status("Restarting.")
            self._stop(signal.SIGTERM)
        self._pause(0)
        self._running_sources = self._watcher.python_sources()
        if self._input_offset is not None:
            os.lseek(0, self._input_offset, os.SEEK_SET)
        options = self._options
        arguments = options.path, options.program_arguments, options.halt
        self._running = _Fork(partial(start_program, program, *arguments))

    def _pause(self, seconds: float) -> None:
        """Sleep, and then handle a signal or the exit of the program."""
        sleep(seconds)
        if self._signals:
            self._stop(signal.SIGINT if self._signals[0] == signal.SIGINT else signal.SIGTERM)
            sys.exit(128 + self._signals[0])
        if self._running is not None and (status := self._running.poll()) is not None:
            self._running = None
            self._reporter.status(f"The program {_describe(status)}. {WAITING}")

    def _stop(self, number: int) -> None:
        if self._running is not None:
            os.kill(self._running.pid, number)
            self._join(self._running, "shutdown", self._stop_seconds, max_signals=1)
            self._running = None

    def _join(self, fork: _Fork, activity: str, seconds: float, *, max_signals: int) -> int:
        """Return the status of `fork`. Kill it after `seconds`, or after too many signals."""
        deadline = monotonic() + seconds
        progress_due = monotonic() + _PROGRESS_SECONDS
        while (status := fork.poll()) is None:
            left = deadline - monotonic()
            # A closing terminal can send SIGHUP twice.
            repeats = self._signals[1:].count(signal.SIGHUP)
            if left <= 0 or len(self._signals) - repeats > max_signals:
                os.kill(fork.pid, signal.SIGKILL)
            elif monotonic() > progress_due:
                progress_due = monotonic() + _PROGRESS_SECONDS
                self._reporter.status(f"Waiting up to {left:.0f} s for the {activity}.")
            sleep(0.005)
        if monotonic() > deadline and status == -signal.SIGKILL:
            self._reporter.status(f"The {activity} timed out after {seconds:.0f} s.")
        return status


def _describe(status: int) -> str:
    return f"was killed by signal {-status}" if status < 0 else f"exited with status {status}"
