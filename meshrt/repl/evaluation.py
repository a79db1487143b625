"""The process in which inputs run, one after the other.

It is `self()` in each of them and lives as long as the session, with its mailbox, its links and
what it has started. An exit signal ends the input that runs, and not the process; between two
inputs, it is only told.
"""

from __future__ import annotations

import sys
import types
from collections import deque
from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass, field
from types import CodeType
from typing import Any, Final, Literal

from meshrt.crash_report import report
from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal, Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.repl.hot_reload import Modules, initialise
from meshrt.repl.pretty import shown
from meshrt.system.stdio import write_error
from meshrt.values.panic import StartupFailure
from meshrt.values.preemption_marks import preemptible_in_callback

STOPPED: Final = Reason("custom", "stopped")
"""The reason for which an input ends at Ctrl-C."""

MOST_TEXT: Final = 20_000
"""How much of the text form of a value is given, in characters."""


@dataclass(slots=True)
class Job:
    """An input to be run: all modules of the program, dependencies first, and module and name of
    the function that it has become; both are empty if it only defines. `lets` are values of earlier
    inputs that modules use: the module, its name for the value, the input, and which of its values
    it is, -1 for the only one."""

    codes: Mapping[str, CodeType]
    module: str = ""
    function: str = ""
    lets: list[tuple[str, str, str, int]] = field(default_factory=list)
    renewed: tuple[str, ...] = ()


@dataclass(slots=True)
class Outcome:
    """How an input ended: with the text of its value, or why without one."""

    kind: Literal["value", "panic", "exit", "signal"]
    text: str = ""


class Evaluator:
    """Runs jobs in a process. `live` is what that process does."""

    def __init__(self) -> None:
        self.process: Process | None = None
        self.running = False
        self._modules = Modules()
        self._values: dict[str, Any] = {}
        self._jobs: deque[tuple[Job, Callable[[Outcome], object]]] = deque()
        self._token: object = None
        self._closed = False

    def run(self, job: Job, done: Callable[[Outcome], object]) -> None:
        """Run a job after those before it; `done(outcome)` is called then. From Trio's thread."""
        self._jobs.append((job, done))
        if self.process is not None and self._token is not None:
            self.process.answer(self._token, None)

    def interrupt(self) -> None:
        """End the job that runs, if one does."""
        if self.running and self.process is not None:
            self.process.interrupt(STOPPED)

    def close(self) -> None:
        """The session is over, and its process ends."""
        self._closed = True
        self._modules.close()
        if self.process is not None:
            self.process.interrupt(STOPPED)

    @preemptible_in_callback
    def live(self, me: Process) -> Generator[Any, Any, None]:
        """What the process does: it runs jobs until the program ends."""
        self.process = me
        while True:
            try:
                if not self._jobs:
                    self._token = me.awaiting = object()
                    yield
            except ExitSignal as signal:
                if scheduler.ending or self._closed:
                    raise
                if signal.reason is not STOPPED:
                    write_error(f"Error: {_told(signal.reason)}\n", report=True)
                _forgive(me)
            self._token = None
            if not self._jobs:
                continue
            job, done = self._jobs.popleft()
            self.running = True
            outcome = yield from self._outcome(me, job)
            self.running = False
            done(outcome)

    @preemptible_in_callback
    def _outcome(self, me: Process, job: Job) -> Generator[Any, Any, Outcome]:
        try:
            value = yield from self._evaluate(me, job)
            return Outcome("value", _text(value))
        except ExitSignal as signal:
            if scheduler.ending or self._closed:
                raise
            reason = signal.reason
            _forgive(me)
            return Outcome("signal", "" if reason is STOPPED else _told(reason))
        except StartupFailure:
            return Outcome("signal")
        except SystemExit as request:
            return Outcome("exit", str(request.code or 0))
        except KeyboardInterrupt:
            return Outcome("signal")
        except Exception as failure:
            return Outcome("panic", report(failure))

    @preemptible_in_callback
    def _evaluate(self, me: Process, job: Job) -> Generator[Any, Any, Any]:
        fresh = self._modules.load(job.codes, job.renewed)
        bound = set()
        for module, name, source, which in job.lets:
            bound.add(module)
            value = self._values[source]
            sys.modules[module].__dict__[name] = value if which < 0 else value[which]
        for module in fresh:
            if module not in bound:
                initialise(module)
        if not job.module:
            return None
        function = sys.modules[job.module].__dict__[job.function]
        value = function(me) if function.__code__.co_argcount else function()
        if value.__class__ is types.GeneratorType:
            value = yield from value
        self._values[job.module] = value
        for module in self._values.keys() - job.codes.keys():
            # No later input can name it.
            del self._values[module]
        return value


def _forgive(me: Process) -> None:
    """Let a process go on that has got an exit signal."""
    me.pending = None
    me.awaiting = None
    me.waiting = False
    me.stop_timer()
    if me.passed:
        me.restore_skipped(list(me.passed))


def _told(reason: Reason) -> str:
    if reason.pid is not None:
        return f"the linked process {reason.pid} ended: {reason.text}"
    return f"exit signal: {reason.text}"


@preemptible_in_callback
def _text(value: object) -> str:
    text = shown(value)
    if len(text) > MOST_TEXT:
        return f"{text[:MOST_TEXT]}… ({len(text)} characters)"
    return text
