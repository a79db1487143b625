"""The native resources of a Python worker: the thread pools of libraries, and unused memory.

Allocators keep freed memory, so a worker that has handled large arrays would stay large. An idle
worker that has grown therefore collects its cycles, and returns the free memory of Arrow's pool and
of glibc. `malloc_trim` shrinks only glibc's main arena, so a worker uses no other, unless
`MALLOC_ARENA_MAX` is set.
"""

import ctypes
import gc
import os
import sys
from collections.abc import Callable
from typing import Final

# These are the variables that joblib sets. Dask sets the first three, and Ray the first.
_THREAD_VARIABLES: Final = (
    *("OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS", "BLIS_NUM_THREADS"),
    *("VECLIB_MAXIMUM_THREADS", "NUMBA_NUM_THREADS", "NUMEXPR_NUM_THREADS"),
)

# The smallest growth of the memory, in bytes, that is worth a full collection.
_GROWTH: Final = 32 << 20

_M_ARENA_MAX: Final = -8


def limit_thread_pools() -> None:
    """Let numerical libraries start one thread each, because a node has a worker for each core.

    The user's variables are kept. Most libraries prefer their own variable to `OMP_NUM_THREADS`, so
    no variable is set if the user has set that one.
    """
    if not os.environ.get("OMP_NUM_THREADS"):
        for name in _THREAD_VARIABLES:
            os.environ[name] = os.environ.get(name) or "1"


def use_one_arena() -> None:
    """Make all threads allocate from glibc's main arena, unless the user has chosen a number.

    `malloc_trim` does not shrink the other arenas, each of which can keep 62 MiB.
    """
    if "MALLOC_ARENA_MAX" not in os.environ:
        _call_glibc("mallopt", ctypes.c_int(_M_ARENA_MAX), ctypes.c_int(1))


class Trimmer:
    """The return of unused memory to the OS. `memory` returns the resident bytes."""

    def __init__(self, memory: Callable[[], int]) -> None:
        self._memory = memory
        self._trimmed = memory()

    def trim(self) -> None:
        """Free cycles and the caches of allocators, if the memory has grown since the last time."""
        self._trimmed = min(self._trimmed, self._memory())
        if self._memory() < self._trimmed + _GROWTH:
            return
        # The collector counts objects, so a few cycles with large arrays do not trigger it.
        if gc.isenabled():
            gc.collect()
        if pool := getattr(sys.modules.get("pyarrow"), "default_memory_pool", None):
            pool().release_unused()
        _call_glibc("malloc_trim", ctypes.c_size_t(0))
        self._trimmed = self._memory()


def _call_glibc(name: str, *arguments: object) -> None:
    """Call a function of the C library, if that has it."""
    if function := getattr(ctypes.CDLL(None), name, None):
        function(*arguments)
