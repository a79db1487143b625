"""The processes that keys have started on this node, for which a graceful stop waits."""

from __future__ import annotations

from collections import Counter
from collections.abc import Container, Iterator

from meshrt.process.behaviours.definitions import qualified_definition
from meshrt.process.core.key_role import ORIGINS
from meshrt.process.core.process import PROCESSES, Process


def unlinked_processes() -> set[int]:
    """Return the numbers of the processes that keys have started and no links tie to a key."""
    unlinked = set(ORIGINS)
    tied = [PROCESSES[number] for number in unlinked if PROCESSES[number].key_pid is not None]
    while tied:
        if (process := tied.pop()).number in unlinked:
            unlinked.remove(process.number)
            tied += [other for other in process.links if isinstance(other, Process)]
    return unlinked


def unfinished_work(earlier: Container[int]) -> Iterator[Process]:
    """Yield the busy processes that keys have started, and that must delay the stop of this node.

    All processes of a key that has left count. A key that cannot move may start new work without
    end, so its processes count only if their numbers are in `earlier`.

    An idle service and a `receive` without a timeout are not busy, because they may wait forever.
    Neither is a process of the runtime, such as a socket.
    """
    processes = [(PROCESSES[number], origin) for number, origin in ORIGINS.items()]
    for process, origin in processes:
        is_idle = process.waiting and not process.has_timeout
        is_left_behind = process.key_pid is None and origin.status == "remote"
        is_work = is_left_behind or process.number in earlier
        if is_work and not is_idle and qualified_definition(process):
            yield process


def describe_work(earlier: Container[int]) -> str:
    """Return the functions of the unfinished processes with their counts, or else ""."""
    counts = Counter(map(qualified_definition, unfinished_work(earlier)))
    return ", ".join(
        f"{name.removeprefix('Main.')} ({count})" for name, count in counts.most_common(10)
    )
