"""The evaluator process, which runs REPL inputs in order.

This process is `self()` in every input. It lives as long as the session, and so do its mailbox and
links. An exit signal aborts the current input but does not terminate the process. A signal that
arrives between inputs is only reported.
"""

import sys
import types
from collections import deque
from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass, field
from types import CodeType
from typing import Any, Final, Literal

from meshrt.cluster.repl.hot_reload import Modules, initialise
from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal, Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.system.crash.report import report
from meshrt.system.stdio import queue_error_line
from meshrt.system.terminal import safe_line
from meshrt.values.panic import StartupFailure
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.values.printer import format_value

STOPPED: Final = Reason("custom", "stopped")
"""The exit reason that aborts an input on Ctrl-C."""

MAX_TEXT_LENGTH: Final = 20_000
"""The length of a value that the REPL prints.

Limit (tools, characters): The REPL truncates the value, and shows its full length.
"""


@dataclass(slots=True)
class Job:
    """A compiled input.

    Attributes:
        codes: All modules of the program, dependencies first.
        module: The module of the input's function, or "" if the input has only definitions.
        function: The name of that function.
        lets: The values to inject from earlier inputs. Each entry is the target module, the
            variable, the source input, and the index in its result tuple (-1 for the whole result).
        renewed: The modules to reload from scratch because their source changed.
    """

    codes: Mapping[str, CodeType]
    module: str = ""
    function: str = ""
    lets: list[tuple[str, str, str, int]] = field(default_factory=list)
    renewed: tuple[str, ...] = ()


@dataclass(slots=True)
class Outcome:
    """The result of an input. `text` is the formatted value or the reason for the failure."""

    kind: Literal["value", "panic", "exit", "signal"]
    text: str = ""


class Evaluator:
    """A queue of jobs and the process that runs them. `live` is the body of that process."""

    def __init__(self) -> None:
        self.process: Process | None = None
        self.running = False
        self._modules = Modules()
        self._values: dict[str, Any] = {}
        self._jobs: deque[tuple[Job, Callable[[Outcome], object]]] = deque()
        self._token: object = None
        self._closed = False

    def run(self, job: Job, done: Callable[[Outcome], object]) -> None:
        """Queue a job, and call `done(outcome)` when it finishes. Call this in Trio's thread."""
        self._jobs.append((job, done))
        if self.process is not None and self._token is not None:
            self.process.resume(self._token, None)

    def interrupt(self) -> None:
        """Abort the running job, if any."""
        if self.running and self.process is not None:
            self.process.interrupt(STOPPED)

    def close(self) -> None:
        """Close the session and stop its process."""
        self._closed = True
        self._modules.close()
        if self.process is not None:
            self.process.interrupt(STOPPED)

    @preemptible_in_callback
    def live(self, me: Process) -> Generator[Any, Any]:
        """Run jobs until the session is closed or the program exits."""
        self.process = me
        while True:
            try:
                if not self._jobs:
                    self._token = me.awaiting = object()
                    yield
            except ExitSignal as signal:
                if scheduler.stopping or scheduler.exiting or self._closed:
                    raise
                if signal.reason is not STOPPED:
                    queue_error_line(safe_line(f"Error: {_describe_signal(signal.reason)}"))
                _recover(me)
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
            if scheduler.stopping or scheduler.exiting or self._closed:
                raise
            reason = signal.reason
            _recover(me)
            return Outcome("signal", "" if reason is STOPPED else _describe_signal(reason))
        except StartupFailure:
            return Outcome("signal")
        except SystemExit as request:
            return Outcome("exit", str(request.code or 0))
        except KeyboardInterrupt:
            return Outcome("signal")
        except Exception as failure:
            return Outcome("panic", report(failure, limited=False))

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
        # Parameters with defaults describe the types of a generic input.
        suspends = function.__code__.co_argcount > len(function.__defaults__ or ())
        value = function(me) if suspends else function()
        if value.__class__ is types.GeneratorType:
            value = yield from value
        self._values[job.module] = value
        for module in sorted(self._values.keys() - job.codes.keys()):
            # No later input can refer to this value.
            del self._values[module]
        return value


def _recover(me: Process) -> None:
    """Reset a process's wait state so that it can continue after an exit signal."""
    me.pending_exit = None
    me.awaiting = None
    me.waiting = False
    me.stop_timer()
    if me.skipped:
        me.restore_skipped(list(me.skipped))


def _describe_signal(reason: Reason) -> str:
    if reason.pid is not None:
        return f"the linked process {reason.pid} exited: {reason.text}"
    return f"exit signal: {reason.text}"


@preemptible_in_callback
def _text(value: object) -> str:
    text = format_value(value)
    if len(text) > MAX_TEXT_LENGTH:
        return f"{text[:MAX_TEXT_LENGTH]}… ({len(text)} characters)"
    return text
