"""Lazy evaluation of top-level `let`s and of the Python packages that a program declares.

A client shares modules with its server, but has neither the server's settings nor its packages. In
the build for a Python host or a Mesh client, each such global is therefore a function that returns
the value, and that evaluates it on the first call. A program that serves other programs calls
`evaluate_all` first, so that it fails at its start and not in a handler.

Such a build has `Effects.has_lazy_globals`. The read itself triggers the evaluation, so no analysis
has to predict which `let`s an impl or a closure needs. These cases have their own rules:

* If a thread reads a `let` that needs a process, the `let` runs in a new process, and the thread
  waits.
* A service handler that reads a `let` is inline only if the initializer could be.
* A job on another core gets the values that existed when the fork server started. A job that reads
  another `let` runs in the main OS process.
* The dispatch table of an impl for a Python class finds the class when a lookup fails
  (`ByClass.defer`).
* In a program that hosts entities outside a test or starts a node, `evaluate_all` runs before each
  call from Python that needs a process, before the background start of hosting, and in
  `Node.start`. The entity driver cannot wait for it, because a `let` may call an entity. If a call
  starts the driver earlier, a new process evaluates the `let`s, and stored messages and runs wait
  for it.
"""

import os
import time
from _thread import get_ident
lazy from collections.abc import Callable
lazy from typing import Any, Final

from meshrt.system.loading.loader import EVALUATING_LETS, LAZY_GLOBALS
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback, preemptible_passthrough
lazy from meshrt.process.api import Process, Suspending, scheduler
lazy from meshrt.process.core.run_state import per_run
lazy from meshrt.system.crash.report import message_of

# A lock cannot make both threads and processes wait, so they poll at this interval.
_POLL_MS: Final = 2

# The process or the thread identifier that is evaluating each `let`.
_evaluators: Final[dict[LazyLet, Process | int]] = {}

# The `let` for whose evaluator each process or thread is waiting.
_awaited: Final[dict[Process | int, LazyLet]] = {}


class LazyGlobal:
    """The values of one definition. Concurrent readers may each call `initializer`.

    Attributes:
        initializer: The function that returns the values as a tuple.
        values: The result of `initializer`, or None before it has returned.
    """

    __slots__ = ("initializer", "values")

    def __init__(self, initializer: Callable[[], tuple[Any, ...]]) -> None:
        self.initializer = initializer
        self.values: tuple[Any, ...] | None = None
        LAZY_GLOBALS.append(self)

    def reader(self, index: int) -> Callable[[], Any]:
        """Return a function that returns the value at `index`."""

        @preemptible_passthrough
        def read() -> Any:
            return (self.values or self.evaluate())[index]

        return read

    def evaluate(self) -> tuple[Any, ...]:
        """Return the values, and compute them if necessary."""
        if self.values is None:
            self.values = self.initializer()
        return self.values


class LazyLet(LazyGlobal):
    """A top-level `let`, which only one reader evaluates. The next reader retries after a failure.

    Attributes:
        key: The Python names of the module and of the initializer.
        pattern: The source text of the pattern.
        needs_process: Whether the initializer can run only in a process.
        is_per_run: Whether the value may hold a resource of the current run, such as a pid.
    """

    __slots__ = ("is_per_run", "key", "needs_process", "pattern")

    run_in_process: Callable[[Callable[[], Any]], Any] | None = None
    """A function that calls its argument in a new process. A Python host sets it."""

    def __init__(
        self,
        initializer: Callable[[], tuple[Any, ...]],
        pattern: str,
        needs_process: bool = False,
        is_per_run: bool = False,
    ) -> None:
        super().__init__(initializer)
        self.key = initializer.__module__, initializer.__name__
        self.pattern = pattern
        self.needs_process = needs_process
        self.is_per_run = is_per_run

    @preemptible_passthrough
    def evaluate(self) -> tuple[Any, ...]:
        """Return the values. Wait if another reader is computing them. Panics if that fails."""
        caller = _caller()
        if self.needs_process and isinstance(caller, int) and LazyLet.run_in_process:
            result: tuple[Any, ...] = LazyLet.run_in_process(self.evaluate)
            return result
        self._reject_cycle(caller)
        try:
            while self.values is None and _evaluators.setdefault(self, caller) != caller:
                _awaited[caller] = self
                try:
                    self._reject_cycle(caller)
                    self._wait(caller)
                finally:
                    _awaited.pop(caller, None)
            return self._initialize() if self.values is None else self.values
        finally:
            if _evaluators.get(self) == caller:
                del _evaluators[self]

    def _reject_cycle(self, caller: Process | int) -> None:
        """Panic if `caller` is the evaluator, or if the evaluator is waiting for `caller`."""
        let: LazyLet | None = self
        # Other readers may be in a cycle of their own.
        for _ in range(len(_evaluators)):
            if let is None or (evaluator := _evaluators.get(let)) is None:
                return
            if evaluator == caller:
                raise Panic(f"`{self.pattern}` is not initialized yet: it depends on itself")
            let = _awaited.get(evaluator)

    @preemptible_in_callback
    def _initialize(self) -> tuple[Any, ...]:
        try:
            values = self.values = self.initializer()
        except Panic as failure:
            # The class of a panic selects the exception that a Python caller gets.
            failure.message = self._explain(failure.message)
            failure.args = (failure.message,)
            raise
        except (ArithmeticError, LookupError, RecursionError) as failure:
            panic = Panic(self._explain(message_of(failure)))
            raise panic.with_traceback(failure.__traceback__) from None
        if self.is_per_run:
            per_run(_run_lets).append(self)
        return values

    def _explain(self, reason: str) -> str:
        code = self.initializer.__code__
        place = f"{code.co_filename}:{code.co_firstlineno}"
        return f"cannot initialize `let {self.pattern}` at {place}: {reason}"

    def _wait(self, caller: Process | int) -> None:
        if not isinstance(caller, int):
            Suspending(Process.sleep)(_POLL_MS)
        elif scheduler.token is not None and caller == scheduler.thread:
            # Blocking this thread would also block the evaluation.
            raise Panic(f"`{self.pattern}` is not initialized yet")
        else:
            time.sleep(_POLL_MS / 1000)


class _RunLets(list[LazyLet]):
    """The evaluated `let`s whose values belong to the current run."""

    def clear(self) -> None:
        """Forget the values, so that the next reader evaluates each `let` again."""
        while self:
            self.pop().values = None


_run_lets: Final = _RunLets()


def _caller() -> Process | int:
    """Return the process that runs the calling code, or else the identifier of its thread."""
    thread, process = get_ident(), scheduler.running
    return process if thread == scheduler.thread and isinstance(process, Process) else thread


def is_incomplete() -> bool:
    """Return whether `evaluate_all` has work to do.

    The result is false inside an initializer, because the later `let`s may depend on its value.
    """
    is_pending = any(definition.values is None for definition in LAZY_GLOBALS)
    return is_pending and _caller() not in list(_evaluators.values())


@preemptible_passthrough
def evaluate_all() -> None:
    """Import all packages and evaluate all `let`s in order. Only a process may call this."""
    if not is_incomplete():
        return
    EVALUATING_LETS.append(None)
    try:
        for definition in LAZY_GLOBALS:
            definition.evaluate()
    finally:
        EVALUATING_LETS.pop()


# The threads and processes that were evaluating a `let` do not exist in a forked child.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_evaluators.clear)
    os.register_at_fork(after_in_child=_awaited.clear)
