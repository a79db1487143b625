"""Seeded scheduling of processes.

Even seeds draw the next process uniformly. Odd seeds run the process with the highest random
priority and occasionally demote it, which lets one process fall far behind the others (Burckhardt
et al., "A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs", 2010).

The timer signal is off. Instead, a process may be preempted after each operation that other
processes can observe.
"""

import gc
import sys
from collections import deque
from collections.abc import Callable
from functools import cached_property, wraps
from types import FrameType
from typing import TYPE_CHECKING, Any, Final, cast

from meshrt.sim import patches, stalls
from meshrt.sim.kernel import sim
from meshrt.values.preemption_marks import preemptible

if TYPE_CHECKING:
    from meshrt.library.functions import LibraryFunction
    from meshrt.process.core.scheduler import Scheduler


# The virtual seconds that a step of a process takes.
_STEP: Final = 20e-6

# The number of processes at the front of the run queue from which the next one is drawn.
_WINDOW: Final = 64

# The maximum number of steps for which a demoted process is kept behind all others.
_MAX_DELAY: Final = 200

# The number of calls of `charge_step` after which the dispatcher's slice ends.
_MAX_INLINE_STEPS: Final = 128

# With the fast paths, this share of the turns has a budget of less than `_SHORT_TURN`.
_SHORT_TURN_PROBABILITY: Final = 0.5
_SHORT_TURN: Final = 4

_DEMOTION_PROBABILITY: Final = 0.25
_TRIO_PROBABILITY: Final = 0.9
_PREEMPTION_PROBABILITY: Final = 0.3
_STEPS_PER_COLLECTION: Final = 50_000

# The modules of the standard library whose functions read or change state outside of the process.
_OBSERVABLE: Final = (
    *("datetime", "file", "global_names", "group", "job", "name", "node", "process"),
    *("sim", "timer", "watch"),
)

# These functions of `Sim` draw no random number, so a script and its Mesh source run alike.
_FAULT_FUNCTIONS: Final = (
    *("at", "at_within", "crash", "restart", "pause", "resume", "skew", "partition", "cut"),
    *("outage", "heal", "reset", "reset_all", "drop", "delay", "stall", "repeat"),
)

# The modules whose frames can lie between a `send` in the program and `Process.send`.
_INTERCEPTORS: Final = (
    "meshrt.process.observe.interception",
    "meshrt.process.observe.mailbox_watch",
)


class _RunQueue(deque[Any]):
    """A run queue that draws the next process. Callbacks of the runtime keep their place."""

    def __init__(self) -> None:
        self.priorities: dict[int, float] = {}
        self.demoted, self.delay_ends = 0, 0.0
        self.inline_steps = 0

    @cached_property
    def scheduler(self) -> Scheduler:
        # The queue is created before the scheduler.
        from meshrt.process.api import scheduler

        return scheduler

    @property
    def popleft(self) -> Callable[[], Any]:
        # This is a property, because the dispatcher recognizes an empty queue by an IndexError
        # that has no Python frame.
        if self:
            incarnation = sim.running
            has_competitors = self.scheduler.starting or incarnation.inbox
            if has_competitors and incarnation.random.random() < _TRIO_PROBABILITY:
                # End the dispatcher's slice, so that new processes and incoming data can compete.
                return deque[Any]().popleft
            if self.inline_steps >= _MAX_INLINE_STEPS:
                # The dispatcher fires timers only between slices.
                self.inline_steps = 0
                return deque[Any]().popleft
            sim.steps += 1
            sim.now += _STEP
            if not sim.steps % _STEPS_PER_COLLECTION:
                gc.collect()
            sim.yield_to_due_events()
            if hasattr(self[0], "budget"):
                self._draw()
                if stalls.intercept(self[0]):
                    from meshrt.process.core.scheduler import Posted

                    # The dispatcher expects an entry.
                    self[0] = Posted(lambda: None)
        return super().popleft

    def _draw(self) -> None:
        if len(self) > 1:
            candidates: list[int] = []
            for entry in self:
                if not hasattr(entry, "budget") or len(candidates) == _WINDOW:
                    break
                candidates.append(entry.number)
            index = self._choose(candidates)
            process = self[index]
            del self[index]
            self.appendleft(process)
        if not sim.options.uses_fast_paths:
            # Without a budget, each `receive` ends the turn.
            self[0].budget = 0
        elif (draw := sim.running.random.random()) < _SHORT_TURN_PROBABILITY:
            # In production, earlier turns may have used up most of the budget.
            self[0].budget = min(self[0].budget, int(draw / _SHORT_TURN_PROBABILITY * _SHORT_TURN))

    def _choose(self, numbers: list[int]) -> int:
        random, priorities = sim.running.random.random, self.priorities
        if sim.options.seed % 2 == 0:
            return int(random() * len(numbers))
        for number in numbers:
            if number not in priorities:
                priorities[number] = random()
        best = max(numbers, key=priorities.__getitem__)
        # Another demotion would let a delayed process catch up.
        is_delaying = self.demoted in numbers and sim.steps < self.delay_ends
        if not is_delaying and random() < _DEMOTION_PROBABILITY:
            priorities[best] = -sim.steps
            self.demoted, self.delay_ends = best, sim.steps + _MAX_DELAY * random() ** 2
        return numbers.index(best)


def charge_step() -> None:
    """Let the time of a step pass, for work that a fast path has done without one."""
    sys.modules["meshrt.process.core.scheduler"].QUEUE.inline_steps += 1
    sim.now += _STEP
    sim.yield_to_due_events()


def maybe_preempt(frame: FrameType) -> None:
    """Preempt the running process at random, if the timer signal could do so at `frame`."""
    if sim.current is None or sim.current.random.random() >= _PREEMPTION_PROBABILITY:
        return
    while frame.f_globals["__name__"] in _INTERCEPTORS and frame.f_back is not None:
        frame = frame.f_back
    preemption = sys.modules["meshrt.process.scheduling.preemption"]
    if preemption.can_preempt(frame):
        preemption.scheduler.running.block(True)


class _Policy:
    """The `SchedulingPolicy` of a machine."""

    def new_run_queue(self) -> deque[Any]:
        return _RunQueue()

    def preempt_after[F: Callable[..., Any]](self, function: F) -> F:
        # A function that parks its process needs a preemptible caller.
        @preemptible
        @wraps(function)
        def call(*arguments: Any, **keywords: Any) -> Any:
            result = function(*arguments, **keywords)
            maybe_preempt(sys._getframe(1))
            return result

        return cast(F, call)


def _preempt_if_observable[F: Callable[..., Any]](entry: LibraryFunction, function: F) -> F:
    module = entry.python_module.removeprefix("meshrt.std.")
    is_fault = module == "sim" and entry.python_name in _FAULT_FUNCTIONS
    if module not in _OBSERVABLE or entry.suspends or is_fault:
        return function
    return _Policy().preempt_after(function)


@patches.each_copy("meshrt.process.core.instrument")
def _install(_module: object) -> None:
    from meshrt.process.core.instrument import POLICY

    POLICY.append(_Policy())


@patches.each_copy("meshrt.library.functions")
def _preempt_after_library_calls(_module: object) -> None:
    from meshrt.library.functions import WRAPPERS

    WRAPPERS.append(_preempt_if_observable)
