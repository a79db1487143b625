"""The processes that keys have left behind on this node, for which a graceful stop waits."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from meshrt.process.behaviours.definitions import qualified_definition
from meshrt.process.core.key_role import ORIGINS
from meshrt.process.core.process import PROCESSES, Process


def unfinished_work() -> Iterator[Process]:
    """Yield the busy processes that keys have started, and whose keys have left this node.

    An idle service and a `receive` without a timeout are not busy, because they may wait forever.
    Neither is a process of the runtime, such as a socket.
    """
    processes = [(PROCESSES[number], origin) for number, origin in ORIGINS.items()]
    for process, origin in processes:
        is_idle = process.waiting and not process.has_timeout
        is_left_behind = process.key_pid is None and origin.status == "remote"
        if is_left_behind and not is_idle and qualified_definition(process):
            yield process


def describe_work() -> str:
    """Return the functions of the unfinished processes with their counts, or else ""."""
    counts = Counter(map(qualified_definition, unfinished_work()))
    return ", ".join(
        f"{name.removeprefix('Main.')} ({count})" for name, count in counts.most_common(10)
    )
