"""The pacer, which runs the cycle collector between processes and measures its pauses.

The dispatcher calls it whenever it is awake anyway, so an idle program has no timer for it.
`meshrt.system.heap` decides what each collection scans. Python's own trigger remains for code that
allocates while the dispatcher sleeps, and such a collection wakes the dispatcher.

Only a Mesh program is paced. A Python host and a simulation keep their own collectors. So does a
free-threaded build of Python: its collector has no generations, so each step would visit the whole
heap.
"""

import gc
import sys
from bisect import bisect_left
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from math import inf
from time import monotonic, process_time
from typing import Final

from trio import RunFinishedError

from meshrt.process.core.process import PROCESSES
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.system.forking import after_fork
from meshrt.system.gc_tuning import PAUSE_BUCKETS, YOUNG_OBJECTS, set_collector
from meshrt.system.heap import Heap, expected_full_pause, memory_meter

# The CPU seconds between two steps. A step scans what the program has allocated in that time.
_INTERVAL: Final = 0.01

# The allocations after which Python collects while a Python call runs in a thread.
_THREAD_OBJECTS: Final = 700

# A threshold that keeps Python from starting a full collection.
_NEVER: Final = 1 << 30

# The seconds for which a full collection waits, so that its announcement can be sent.
_NOTICE: Final = 0.25


class Pacer:
    """The pacing of one run.

    Attributes:
        due: The monotonic time from which the dispatcher must call `step`.
        heap: The heap, or None if the run is not paced.
        announce: A function that gets the expected seconds of a full collection, and returns
            whether it is telling other nodes.
        known: The function of that name for the `Heap`.
        pauses: The histograms of `partial` and `full` collections, as in `Metric.series`.
    """

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Return to the state without pacing."""
        self.due = inf
        self.heap: Heap | None = None
        self.announce: Callable[[float], bool] | None = None
        self.known: Callable[[], int] = int
        self.pauses: dict[str, list[float]] = {}
        self._cpu_due = 0.0
        self._is_stepping = self._is_full_due = self._is_unfrozen = False
        # The start of a collection that is in progress, and that the pacer has not requested.
        self._began: float | None = None

    @contextmanager
    def enabled(self) -> Iterator[None]:
        """Pace the collector within this context, unless Python is a free-threaded build."""
        # Such a build has the same collector when the GIL is enabled at run time. Asking
        # `sysconfig` instead would add two imports to the start of every program with processes.
        if "free-threading" in sys.version:
            yield
            return
        with memory_meter() as memory:
            self.heap = Heap(memory, known=lambda: self.known())
            self.pauses = {kind: [0] * (len(PAUSE_BUCKETS) + 2) for kind in ("partial", "full")}
            self.due = 0.0
            self.follow_threads(False)
            gc.callbacks.append(self._on_collection)
            try:
                yield
            finally:
                self.stop()
                # Python's last collection must finalize the cycles, which may hold unwritten files.
                gc.unfreeze()

    def stop(self) -> None:
        """Return the collector to Python's own trigger."""
        if self.heap is not None:
            with suppress(ValueError):
                gc.callbacks.remove(self._on_collection)
            set_collector()
            self.clear()

    def follow_threads(self, are_busy: bool) -> None:
        """Lower Python's trigger while threads run Python calls, as the dispatcher may sleep."""
        if self.heap is not None:
            gc.set_threshold(_THREAD_OBJECTS if are_busy else YOUNG_OBJECTS, 20, _NEVER)

    def step(self) -> None:
        """Run a short collection if the program has worked for long enough since the last one."""
        if process_time() >= self._cpu_due:
            if self._collect("partial", Heap.step) and not self._is_full_due:
                self._is_full_due = True
                delay = _NOTICE if self.announce and self.announce(expected_full_pause()) else 0.0
                scheduler.timers.start(monotonic() + delay, self._collect_all)
            self._cpu_due = process_time() + _INTERVAL
        self.due = monotonic() + _INTERVAL

    def _collect_all(self, _timer: object) -> None:
        self._is_full_due = False
        self._collect("full", Heap.collect_all)

    def _collect(self, kind: str, method: Callable[[Heap, int], bool | None]) -> bool | None:
        """Measure a collection and return its result, unless the collector must not run now."""
        # A finalizer can release the GIL in the middle of another thread's collection.
        if self.heap is None or self._began is not None or not gc.isenabled():
            return None
        began, self._is_stepping = monotonic(), True
        if self._is_unfrozen:
            self._is_unfrozen = False
            self.heap.freeze()
        result = method(self.heap, len(PROCESSES))
        self._is_stepping = False
        self._record(kind, monotonic() - began)
        return result

    def _on_collection(self, phase: str, details: dict[str, int]) -> None:
        """Handle a collection that Python or a library has started, in any thread."""
        heap, is_full = self.heap, details["generation"] == 2
        if heap is None:
            return
        if phase == "start" and not self._is_stepping:
            self._began = monotonic()
            if not is_full:
                heap.count_young()
            elif gc.isenabled():
                # The caller of `gc.collect()` expects it to free every cycle.
                self._is_unfrozen = True
                gc.unfreeze()
        elif self._began is not None:
            began, self._began = self._began, None
            self._record("full" if is_full else "partial", monotonic() - began)
            if not is_full and began >= self.due and (token := scheduler.token) is not None:
                with suppress(RunFinishedError):
                    token.run_sync_soon(scheduler.wake, idempotent=True)

    def _record(self, kind: str, seconds: float) -> None:
        if counts := self.pauses.get(kind):
            counts[bisect_left(PAUSE_BUCKETS, seconds)] += 1
            counts[-1] += seconds


pacer: Final = per_run(Pacer())

# A forked child has no dispatcher, and may be a simulation.
after_fork(pacer.stop)
