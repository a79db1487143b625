"""Migration of a process: its state and its resources as a value that another node can restore.

The value has the state, `trap_exit`, the limit of the mailbox, the timers that send to the process,
the monitors that it holds, and its groups. Timers and monitors keep their references, because the
state may contain them.
"""

from __future__ import annotations

from math import inf
from time import monotonic
from typing import Any, Final, NamedTuple

from meshrt.cluster.sharding.key_monitors import KeyMonitor
from meshrt.cluster.sharding.protocol.slots import MESSAGE, Entry
from meshrt.cluster.sharding.router import Router
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.process import groups
from meshrt.process.behaviours.bounded_mailbox import set_limit
from meshrt.process.behaviours.delayed_messages import Delivery
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.system_messages import NO_REPLACEMENT, SystemMessage
from meshrt.values.collections.list import List

_TRAP_EXIT, _LIMIT, _TIMER, _MONITOR, _GROUP = range(5)
_MESSAGE: Final = ("", MESSAGE, "")


class Moved(NamedTuple):
    """A process that has moved, with the readings of its two clocks at its exit, in nanoseconds."""

    state: object
    resources: List | None
    uptime: int
    wall_time: int


def capture(me: Process) -> List | None:
    """Return the resources of `me` as a list of tagged tuples, or None if it has none."""
    resources: list[tuple[Any, ...]] = [(_TRAP_EXIT,)] if me.trap_exit else []
    if (limit := getattr(me.mailbox, "limit", inf)) < inf:
        resources.append((_LIMIT, limit))
    for timer in scheduler.timers.by_receiver.get(me, ()):
        if isinstance(action := timer.action, Delivery):
            left = max(timer.due - monotonic(), 0.0)
            resources.append((_TIMER, left, float(action.interval), timer.number, action.message))
    for ref, pid, message in me.held_monitors():
        target = (pid.service, pid.key, pid.id) if isinstance(pid, KeyMonitor) else pid
        resources.append((_MONITOR, ref, target, *(() if message is NO_REPLACEMENT else [message])))
    resources += [(_GROUP, group) for group in groups.groups_of(me)]
    return List.adopt(resources) if resources else None


def restore(me: Process, resources: List, router: Router) -> None:
    """Recreate in `me` the resources that `capture` has returned. Raises `ProtocolError`."""
    timers = scheduler.timers
    for kind, *parts in resources:
        match parts:
            case [] if kind == _TRAP_EXIT:
                me.trap_exit = True
            case [int(limit)] if kind == _LIMIT:
                set_limit(me, limit)
            case [float(left), float(interval), int(number), message] if (
                kind == _TIMER and left >= 0 and interval >= 0 and number not in timers.numbered
            ):
                action = Delivery(message, interval, "")
                timers.start(monotonic() + left, action, pid=me, number=number)
            case [int(ref), target, *message] if kind == _MONITOR and ref > 0:
                me.watch(_target(target, router), message[0] if message else NO_REPLACEMENT, ref)
            case [str() | (str(), str()) as group] if kind == _GROUP:
                groups.join(group, me)
            case _:
                raise ProtocolError("malformed resource of a key")


def _target(target: object, router: Router) -> Pid:
    match target:
        case Pid():
            return target
        case (str(service), str() | int() as key, int(id_)) if service in router.regions:
            return KeyMonitor(router, service, key, id_, starts=False)
    # This build lacks the service, so the monitor fires at once.
    return NULL_PID


def message_entry(message: object) -> Entry:
    """Return the entry for a message in a mailbox that is not a request."""
    if isinstance(message, SystemMessage):
        return Entry(0, "", 0, 0, _MESSAGE, (message.content, message.kind, tuple(message)))
    return Entry(0, "", 0, 0, _MESSAGE, (message,))


def redeliver(process: Process, entry: Entry) -> None:
    """Send `process` the message of a `message_entry`. A malformed one is ignored."""
    match entry.arguments:
        case (message,):
            process.send(message)
        case (content, str(kind), (_, _, *_) as parts):
            system_message = SystemMessage(parts)
            system_message.content, system_message.kind = content, kind
            process.send(system_message)
