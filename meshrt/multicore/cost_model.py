"""What is known of the functions that jobs call: whether to have them done elsewhere is worth it.

That shows only when they run. So the first ones run here, as jobs always do, and what they take is
kept with their code.
"""

from __future__ import annotations

from collections.abc import Callable
from time import thread_time
from types import CodeType
from typing import Any, Final

from meshrt.multicore.driver import Cores
from meshrt.process.core.suspending import Suspending

LEAST: Final = 0.001
"""Seconds that something has to take to be sent."""

BRIEF: Final = 0.05
"""Seconds that a piece of work may take for another one to wait behind it."""

# Seconds that jobs take together, those before and those to come, until there are workers: to start
# them takes half of that.
_WORTH: Final = 0.25

# One of so many short jobs is measured.
_SAMPLE: Final = 200
_UNKNOWN: Final = 200

# What a job costs besides its function, in seconds.
_JOB: Final = 0.00001


class CostEstimate:
    """What is known of the functions with one `code`: `here` is how long a job with it takes in
    this process, `sending` what this process has to do to have it done by a worker, in seconds.
    `began` is when a call began that still runs here. `stays`: it cannot travel after all."""

    __slots__ = ("began", "calls", "code", "here", "sending", "stays")

    def __init__(self, code: CodeType) -> None:
        self.code = code
        self.here = 0.0
        self.sending = 0.0
        self.began: float | None = None
        self.stays = False
        self.calls = 0

    def is_brief(self) -> bool:
        """Whether a job is so short that nothing need be known of it but now and then. So many that
        none has run yet are taken to be short, too."""
        if self.seconds >= LEAST / 10:
            return False
        self.calls += 1
        return self.calls % _SAMPLE != 0 if self.here else self.calls > _UNKNOWN

    @property
    def seconds(self) -> float:
        """How long a job takes; the one that runs has taken so long at least, unless others were
        short: then it has been interrupted."""
        if self.began is None or 0 < self.here < LEAST / 10:
            return self.here
        return max(self.here, thread_time() - self.began)

    def note(self, seconds: float) -> None:
        """A job took so long here. A single long one among short ones says little: others may have
        run in its time, or the memory been tidied up."""
        self.here = min(seconds, 4 * self.here + LEAST / 10) if self.here else seconds

    def learn(self, there: float, sending: float) -> None:
        """A worker took so long for a call, and this process to send it."""
        self.here = there + _JOB
        self.sending = sending

    def is_worth(self, cores: Cores, calls: int) -> bool:
        """Whether so many calls should be shared out."""
        seconds = self.seconds
        together = seconds * calls
        if self.stays or seconds < 2 * self.sending or together < LEAST:
            return False
        return cores.pool.workers > 0 or together + cores.missed > _WORTH


# By the identity of the code, which is faster to find than an equal one.
_estimates: dict[int, CostEstimate] = {}


def cost_estimate_of(function: Callable[..., Any]) -> CostEstimate:
    """What is known of a function value, kept for all that have the same code."""
    if function.__class__ is Suspending:
        function = function.generator
    code: CodeType = function.__code__
    found = _estimates.get(id(code))
    if found is None:
        found = _estimates[id(code)] = CostEstimate(code)
    return found
