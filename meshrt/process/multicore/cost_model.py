"""The cost model that decides whether to offload a job to a worker.

The cost of a function is known only after it has run. The first jobs therefore run locally, and
their CPU time is recorded for the function's code object.
"""

from collections.abc import Callable
from time import thread_time
from types import CodeType
from typing import Any, Final

from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.process.multicore.driver import Cores

MIN_SECONDS: Final = 0.001
"""The minimum CPU time of work that is worth offloading, in seconds."""

SHORT_SECONDS: Final = 0.05
"""The maximum duration of a batch for another to be pipelined after it, in seconds."""

# The total job time, past and expected, that justifies starting the workers, in seconds. Starting
# them takes about half as long.
_STARTUP_THRESHOLD: Final = 0.25

# One in `_SAMPLE` short jobs is timed. After `_UNKNOWN` jobs without a measurement, jobs are
# assumed to be short.
_SAMPLE: Final = 200
_UNKNOWN: Final = 200

# The overhead of a job, excluding its function, in seconds.
_JOB: Final = 0.00001


class CostEstimate:
    """The measured cost of the functions that share the code object `code`.

    Attributes:
        local_seconds: The CPU time of one job when it runs locally, in seconds.
        sending: The local CPU time needed to offload one job, in seconds.
        started_at: The thread CPU time at which a running local call started, or None.
        timed: The process that makes that call, or None.
        is_local_only: Whether offloading has failed, so that the function must run locally.
    """

    __slots__ = (
        "calls",
        "code",
        "is_local_only",
        "local_seconds",
        "sending",
        "started_at",
        "timed",
    )

    def __init__(self, code: CodeType) -> None:
        self.code = code
        self.local_seconds = 0.0
        self.sending = 0.0
        self.started_at: float | None = None
        self.timed: Process | None = None
        self.is_local_only = False
        self.calls = 0

    def should_skip_model(self) -> bool:
        """Return whether this job can skip the cost model because it is very short.

        Short jobs are still sampled occasionally. A large burst of jobs of which none has run yet
        is also assumed to be short.
        """
        if self.seconds >= MIN_SECONDS / 10:
            return False
        self.calls += 1
        return self.calls % _SAMPLE != 0 if self.local_seconds else self.calls > _UNKNOWN

    @property
    def seconds(self) -> float:
        """The estimated duration of a job, in seconds.

        The elapsed time of a running job is a lower bound. It is ignored if earlier jobs were
        short, because the running job has then probably been preempted.
        """
        if self.started_at is None or 0 < self.local_seconds < MIN_SECONDS / 10:
            return self.local_seconds
        return max(self.local_seconds, thread_time() - self.started_at)

    @property
    def is_growing(self) -> bool:
        """Whether a running job may yet show that the function is worth offloading."""
        if self.timed is None or self.is_local_only or 0 < self.local_seconds < MIN_SECONDS:
            return False
        return not is_blocked(self.timed)

    def note(self, seconds: float) -> None:
        """Record the duration of a local job.

        The growth of the estimate is capped, because an outlier may include other processes or a
        garbage collection.
        """
        self.local_seconds = (
            min(seconds, 4 * self.local_seconds + MIN_SECONDS / 10)
            if self.local_seconds
            else seconds
        )

    def record_remote_cost(self, worker_seconds: float, sending: float) -> None:
        """Record the duration of a call in a worker, and the local cost of sending it."""
        self.local_seconds = worker_seconds + _JOB
        self.sending = sending

    def should_offload(self, cores: Cores, calls: int) -> bool:
        """Return whether it pays to offload this number of calls."""
        seconds = self.seconds
        together = seconds * calls
        if self.is_local_only or seconds < 2 * self.sending or together < MIN_SECONDS:
            return False
        return cores.pool.workers > 0 or together + cores.missed > _STARTUP_THRESHOLD


def is_blocked(job: Process) -> bool:
    """Return whether a job is waiting for I/O, so that its CPU time is not growing."""
    return job.awaiting is not None or job.operation is not None


# Keyed by the identity of the code object, which is faster than comparing by equality.
_estimates: dict[int, CostEstimate] = {}


def cost_estimate_of(function: Callable[..., Any]) -> CostEstimate:
    """Return the estimate for a function value. All closures with the same code share it."""
    if function.__class__ is Suspending:
        function = function.generator
    code: CodeType = function.__code__
    estimate = _estimates.get(id(code))
    if estimate is None:
        estimate = _estimates[id(code)] = CostEstimate(code)
    return estimate
