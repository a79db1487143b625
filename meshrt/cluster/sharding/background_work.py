"""The processes and timers on this node that still work for keys, during a graceful stop."""

from collections import Counter
from collections.abc import Container, Iterator
from operator import attrgetter
from time import monotonic

from meshrt.cluster.sharding.protocol.entries import DelayedMessage
from meshrt.cluster.sharding.protocol.ownership import shard_of
from meshrt.cluster.sharding.router import Router
from meshrt.process.behaviours.definitions import qualified_definition
from meshrt.process.behaviours.delayed_messages import Delivery, cancel_delivery
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.key_role import ORIGINS
from meshrt.process.core.message_types import without_type
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer


def unlinked_processes() -> set[int]:
    """Return the numbers of the processes that keys have started and no links tie to a key."""
    unlinked: set[int] = set(ORIGINS)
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

    An idle service and a `receive` without a timeout are not busy, because they may wait forever,
    unless a one-shot timer is going to wake them. A process of the runtime, such as a socket, does
    not count.
    """
    processes = [(PROCESSES[number], origin) for number, origin in ORIGINS.items()]
    for process, origin in processes:
        timers = scheduler.timers.by_receiver.get(process, ())
        is_idle = process.waiting and not (process.has_timeout or any(map(_is_one_shot, timers)))
        is_left_behind = process.key_pid is None and origin.status == "remote"
        is_work = is_left_behind or process.number in earlier
        if is_work and not is_idle and qualified_definition(process):
            yield process


def _is_one_shot(timer: Timer) -> bool:
    return isinstance(timer.action, Delivery) and not timer.action.interval


def hand_over_timers(router: Router) -> None:
    """Send the one-shot timers of this stopping node to their receivers, if those are keys.

    A periodic timer stops with the process that started it, whose successor starts another.
    """
    for pid, timers in [*scheduler.timers.by_receiver.items()]:
        if isinstance(pid, KeyPid) and pid.status == "remote":
            for timer in sorted(filter(_is_one_shot, timers), key=attrgetter("due")):
                assert isinstance(timer.action, Delivery)
                delay, message = max(timer.due - monotonic(), 0.0), timer.action.message
                cancel_delivery(timer)
                operation = DelayedMessage(pid.id, delay, without_type(message))
                router.post(pid.service, pid.key, shard_of(pid.key), operation, 0)


def describe_work(earlier: Container[int]) -> str:
    """Return the functions of the unfinished processes with their counts, or else ""."""
    counts = Counter(map(qualified_definition, unfinished_work(earlier)))
    return ", ".join(
        f"{name.removeprefix('Main.')} ({count})" for name, count in counts.most_common(10)
    )
