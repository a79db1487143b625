"""Cycle collection with short pauses: the choice of the objects to scan, and of the time.

CPython's collector stops all threads for a time in proportion to the objects that it scans. Its own
trigger counts allocations minus deallocations. It therefore misses actors that replace their states
until millions of objects are young, and it misses a few cycles that hold large buffers.

`Heap` divides the objects by age instead:

* *Young* objects are scanned at each step.
* *Recent* objects have survived that. They are scanned again and again while they are few.
* *Frozen* objects (`gc.freeze`) are all others. Only a *full* collection scans them. CPython cannot
  scan a part of them, so that waits until the memory has doubled, as with Go's `GOGC=100`.

The generations differ between versions of CPython. This module assumes only that `gc.collect(0)`
scans the newest objects, and `gc.collect()` all that are not frozen.

Source: https://go.dev/doc/gc-guide#GOGC
"""

import gc
import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import process_time
from typing import Final

if sys.platform != "win32":
    import resource

# The recent objects are scanned when there may be this many, and frozen if half of that survive.
_RECENT_OBJECTS: Final = 16_000

# They are also scanned after this many steps, or after a tenth of it if they had garbage last time.
_RECENT_STEPS: Final = 100

# The smallest growth of the memory, in bytes, that is a reason for a collection.
_GROWTH: Final = 8 << 20

# The bytes by which the memory may exceed twice the live data: in all, and for each new process.
_HEADROOM: Final = 64 << 20
_PROCESS_HEADROOM: Final = 8 << 10

# Unless the memory doubles, the program works between two full collections for this multiple of
# their expected time. The measured time would grow with the garbage, and so allow ever more of it.
_REST: Final = 4

# A high estimate of a full collection's seconds for each allocated block.
_BLOCK_SECONDS: Final = 0.5e-6


class Heap:
    """The objects of this OS process. Creating it freezes those that exist.

    Args:
        memory: A function that returns the resident bytes.
        clock: A function that returns the CPU time in seconds.
        known: A function that returns the bytes of some data that is known to be live. Their growth
            does not cause a full collection.
    """

    def __init__(
        self,
        memory: Callable[[], int],
        clock: Callable[[], float] = process_time,
        known: Callable[[], int] = int,
    ) -> None:
        self._memory, self._clock, self._known = memory, clock, known
        # The figures of the last full collection. `_live` estimates the bytes that were in use.
        self._resident = self._live = memory()
        self._blocks = sys.getallocatedblocks()
        self._processes = self._most_processes = self._known_bytes = 0
        self._rested_at = 0.0
        # The limits at which the recent objects are scanned.
        self._recent_memory = self._resident + _GROWTH
        self._steps_left = _RECENT_STEPS
        self.freeze()

    def freeze(self) -> None:
        """Leave all existing objects to full collections."""
        gc.freeze()
        # An upper bound, because reference counting frees objects without notice.
        self._recent_objects = 0

    def count_young(self) -> None:
        """Count the young objects as recent ones. Call this before each collection of them."""
        self._recent_objects += _count(0)

    def step(self, processes: int) -> bool:
        """Run a short collection, and return whether a full one is due.

        `processes` is the number of live processes.
        """
        self._most_processes = max(self._most_processes, processes)
        self._steps_left -= 1
        self.count_young()
        if (
            self._recent_objects < _RECENT_OBJECTS
            and self._steps_left > 0
            and self._memory() < self._recent_memory
        ):
            gc.collect(0)
            return False
        self._steps_left = _RECENT_STEPS // 10 if gc.collect() else _RECENT_STEPS
        self._recent_objects = _count(None)
        if self._recent_objects > _RECENT_OBJECTS // 2:
            self.freeze()
        memory = self._memory()
        self._recent_memory = memory + _GROWTH
        return memory > self._limit()

    def _limit(self) -> int:
        # `_live` is too low if the program has gained large buffers. The rest limits that cost.
        live = self._live if self._clock() >= self._rested_at else self._resident
        limit = max(2 * live + _HEADROOM, self._resident + _GROWTH)
        limit += max(self._known() - self._known_bytes, 0)
        return limit + (self._most_processes - self._processes) * _PROCESS_HEADROOM

    def collect_all(self, processes: int) -> None:
        """Run a full collection. `processes` is the number of live processes."""
        gc.unfreeze()
        has_freed = gc.collect() > 0
        self.freeze()
        self._rested_at = self._clock() + _REST * expected_full_pause()
        self._resident, blocks = self._memory(), sys.getallocatedblocks()
        # The allocator may keep the freed memory. If that counted as live, each collection would
        # double the limit. The live data has more likely grown like the number of small objects.
        estimate = self._live * blocks // max(1, self._blocks)
        self._live = min(self._resident, estimate) if has_freed else self._resident
        self._blocks = blocks
        self._known_bytes = self._known()
        self._processes = self._most_processes = processes
        self._recent_memory = self._resident + _GROWTH


def expected_full_pause() -> float:
    """Return the seconds that a full collection may take now."""
    return sys.getallocatedblocks() * _BLOCK_SECONDS


def _count(generation: int | None) -> int:
    """Return the number of objects in a generation, or of all that are not frozen."""
    # No bytecode runs while the list exists, and thus no other thread. The list's reference would
    # make that thread fail to resize a tuple that it is building.
    return sum(map(len, map(gc.get_objects, [generation])))


@contextmanager
def memory_meter() -> Iterator[Callable[[], int]]:
    """Provide a function that returns the resident bytes, or their peak without Linux's `/proc`."""
    try:
        # The file stays open, because the program may run out of descriptors.
        file = os.open("/proc/self/statm", os.O_RDONLY)
    except OSError:
        file = None
    if sys.platform == "win32" or file is None:
        yield _peak_memory
        return
    page = os.sysconf("SC_PAGE_SIZE")
    try:
        yield lambda: int(os.pread(file, 64, 0).split()[1]) * page
    finally:
        os.close(file)


def _peak_memory() -> int:
    if sys.platform == "win32":
        # The standard library has no such figure there. This is a typical size for each block.
        return 100 * sys.getallocatedblocks()
    else:
        unit = 1 if sys.platform == "darwin" else 1024
        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * unit
