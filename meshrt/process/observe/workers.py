"""The usage of the OS processes that a node has started: workers, fork servers and commands."""

import os
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.process.core.run_state import RunLocal
from meshrt.system.os_processes import WORKER_LISTS, descendants_of, usage_of

# The seconds for which a reading is reused. A shorter interval has too few clock ticks.
_INTERVAL: Final = 0.5

# The time of the last reading, the CPU time of each OS process, and the result.
_last: Final[RunLocal[tuple[float, dict[int, float], list[dict[str, Any]]]]] = RunLocal()


def workers() -> list[dict[str, Any]]:
    """Return the `pid`, `kind`, `memory` and `cpu` of each, the largest first.

    `cpu` is the fraction of a core since the last reading. A Python worker also has the number of
    its running `calls`. The list is empty except on Linux.
    """
    then, times, rows = _last.value or (-inf, {}, [])
    if (elapsed := monotonic() - then) >= _INTERVAL:
        known = {pid: work for find in WORKER_LISTS for pid, work in find().items()}
        usages = {pid: usage_of(pid) for pid in descendants_of(os.getpid())}
        rows = [
            {"pid": pid, "memory": usage.memory, **known.get(pid, {"kind": "other"})}
            | {"cpu": (usage.cpu_time - times.get(pid, 0)) / elapsed}
            for pid, usage in usages.items()
            if usage.memory
        ]
        _last.value = monotonic(), {pid: usage.cpu_time for pid, usage in usages.items()}, rows
    return sorted(rows, key=lambda row: -row["memory"])
