"""Migration of a key's resources: their removal from one process, and their creation in another.

A subscription to a group or to the nodes moves with the members that the key knows, and the new
process reports the difference from the current members. `Node.subscribe` can thus report that the
key's first node has left, although it never reported that node as joined.
"""

from collections.abc import Generator, Iterable, Iterator, Mapping, Sequence, Sized
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.cluster.node import api
from meshrt.cluster.sharding import images
from meshrt.cluster.sharding.key_monitors import KeyMonitor
from meshrt.cluster.sharding.protocol.publications import Group
from meshrt.cluster.sharding.router import Router
from meshrt.cluster.terms.codec import UnknownType, Unsendable
from meshrt.cluster.terms.primitives import ProtocolError, describe_unknown
from meshrt.cluster.terms.stored import UnreadableState, decode_term, encode_term
from meshrt.cluster.watches import subscriptions as watches
from meshrt.cluster.watches.definition import DEFINITIONS, Watch
from meshrt.process.behaviours.bounded_mailbox import set_limit
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.delayed_messages import Delivery, cancel_delivery, schedule
from meshrt.process.behaviours.job import detach_jobs
from meshrt.process.behaviours.subscriptions import (
    Resumption,
    Subscription,
    open_group_feed,
    subscribe,
)
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.reason import Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer
from meshrt.values.panic import Panic
lazy from meshrt.cluster.node.driver import Node

# The milliseconds between two queries for the members of a group, after one has failed.
_QUERY_PAUSE: Final = 1000


def capture(
    node: Node, me: Process, timers: Iterable[Timer], subscriptions: Iterable[Subscription]
) -> list[images.Resource]:
    """Return the resources of the key `me`, and cancel the `timers` that it has for others.

    The process must exit afterwards, which releases the rest.
    """
    resources: list[images.Resource] = [images.TrapExit()] if me.trap_exit else []
    if (limit := getattr(me.mailbox, "limit", inf)) < inf:
        resources.append(images.MailboxLimit(int(limit)))
    if me in scheduler.timers.by_receiver:
        resources += own_timers(me)
    for timer in timers:
        if (moved := copy_timer(node, timer)) is not None:
            cancel_delivery(timer)
            resources.append(moved)
    for ref, target, replacement in me.held_monitors():
        resources.append(_monitor_of(ref, target, replacement))
    for subscription in subscriptions:
        known = subscription.flush()
        if not isinstance(subscription.topic, tuple):
            # A feed omits its own node, which must not seem to join when the key leaves it.
            known = [*known, node.cluster.name]
        resources.append(
            images.Subscribed(subscription.topic, subscription.joined, subscription.left, known)
        )
    resources += [_copy_watching(*item) for item in watches.detach_all(me)]
    if me.number in node.monitor_messages:
        for name, replacement in node.monitor_messages[me.number].items():
            is_connected = node.cluster.node_monitors.is_connected(me.number, name)
            resources.append(images.NodeMonitor(name, is_connected, replacement))
    return resources


def count_resources(node: Node, me: Process) -> int:
    """Return the number of the links, jobs and resources of a key, of which its role is unaware."""
    tables: list[Sized] = [
        *(me.links, me.watchers, me.held_monitors()),
        scheduler.timers.by_receiver.get(me, ()),
        watches.SUBSCRIPTIONS.get(me, ()),
        node.monitor_messages.get(me.number, ()),
    ]
    return me.trap_exit + (getattr(me.mailbox, "limit", inf) < inf) + sum(map(len, tables))


def own_timers(me: Process) -> Iterator[images.OwnTimer]:
    """Yield copies of the timers that send a message to the key `me`."""
    for timer in scheduler.timers.by_receiver.get(me, ()):
        if isinstance(action := timer.action, Delivery):
            yield images.OwnTimer(timer.due, action.interval, timer.number, action.message)


def watch_subscriptions(me: Process) -> Iterator[images.Watching]:
    """Yield copies of the subscriptions of the key `me` to watches, without their last values."""
    for watching in watches.SUBSCRIPTIONS.get(me, {}).values():
        yield _copy_watching(watching, b"")


def _copy_watching(watching: watches.Subscription, known: bytes) -> images.Watching:
    watch = watching.watch
    data = encode_term((watch.key, watch.arguments, watch.presence, watching.watcher.rosters))
    return images.Watching(watch.definition.full_name, data, watching.wrap, known)


def copy_timer(node: Node, timer: Timer) -> images.OutgoingTimer | None:
    """Return a copy of a key's timer for another process, or None if it has fired or must stay."""
    if not isinstance(action := timer.action, Delivery) or timer.pid is None:
        return None
    try:
        data = node.terms.pack(action.message)
    except Unsendable:
        # Such a message is for a process of this node, so its timer stays here.
        return None
    return images.OutgoingTimer(timer.due, action.interval, timer.number, timer.pid, data)


def _monitor_of(ref: int, target: Pid, replacement: object) -> images.Resource:
    if not isinstance(target, KeyMonitor):
        return images.HeldMonitor(ref, target, replacement)
    if target.pid is None:
        return images.StartingMonitor(ref, target.service, target.key, replacement)
    return images.HeldMonitor(ref, target.pid, replacement)


def leave_behind(me: Process) -> None:
    """Let the work of the key `me` continue on this node, and report its exits to the key."""
    detach_jobs(me)
    for ref, target, _ in me.held_monitors():
        if isinstance(target, Process):
            # The key monitors the target again, but would get `noproc` for an exit until then.
            target.monitor(ref, me.key_pid)


def restore_trap_exit(process: Process, resources: Iterable[images.Resource]) -> None:
    """Let a new process trap exits if its key did. A signal may arrive before the process runs."""
    process.trap_exit = any(isinstance(item, images.TrapExit) for item in resources)


def restore_limit(process: Process, resources: Iterable[images.Resource]) -> None:
    """Restore the mailbox limit of a key in its new process, if it had one."""
    for resource in resources:
        if isinstance(resource, images.MailboxLimit):
            set_limit(process, resource.messages)


def restore(
    node: Node,
    router: Router,
    me: Process,
    resources: Sequence[images.Resource],
    exits: Mapping[int, Reason],
) -> None:
    """Create `resources` in the running process `me`, after `restore_trap_exit`.

    `exits` has the reasons of the monitors whose targets have exited during the move.
    """
    restore_limit(me, resources)
    for resource in resources:
        match resource:
            case images.OwnTimer():
                _start_timer(resource, me, resource.message)
            case images.OutgoingTimer():
                _restore_timer(node, me, resource)
            case images.HeldMonitor(ref, target, replacement) if ref in exits:
                me.watch(_Exited(target, exits[ref]), replacement, ref)
            case images.HeldMonitor(ref, target, replacement):
                me.watch(target, replacement, ref)
            case images.StartingMonitor(ref, service, key, replacement):
                # If this build lacks the service, the monitor fires at once.
                is_known = service in router.regions
                monitor = KeyMonitor(router, service, key, None) if is_known else NULL_PID
                me.watch(monitor, replacement, ref)
            case images.Subscribed((str(), str()) as group, joined, left, known):
                open_group_feed(group)
                subscribe(
                    group, joined, left, Resumption(known, partial(_await_group, node, group))
                )
            case images.Subscribed(_, joined, left, known):
                api.subscribe(joined, left, Resumption(known, partial(_own_node, node)))
            case images.NodeMonitor(name, is_connected, replacement):
                api.monitor(name, replacement, was_connected=is_connected)
            case images.Watching():
                _restore_watch(node, me, resource)


def decode_watch(watching: images.Watching) -> tuple[Watch, Any]:
    """Return the watch of a subscription and its rosters' stamps. Raises `UnreadableState`."""
    if (definition := DEFINITIONS.get(watching.watch)) is None:
        service, name, types = watching.watch
        raise UnreadableState(f"this build has no {name}{types} in {service}")
    *fields, rosters = decode_term(watching.data)
    return Watch(definition, *fields), rosters


def _restore_watch(node: Node, me: Process, watching: images.Watching) -> None:
    try:
        watch, rosters = decode_watch(watching)
        # The watched key may have moved too, and must then wait for these.
        watches.subscribe(me, watch, watching.wrap, watching.known).watcher.inherited = rosters
    except (UnreadableState, Panic) as error:
        node.report(f"{me.key_pid} loses its subscription: {error}")


class _Exited(Pid):
    """The target of a monitor that fires at once, because `pid` has exited with `reason`."""

    __slots__ = ("_pid", "_reason")

    def __init__(self, pid: Pid, reason: Reason) -> None:
        self._pid = pid
        self._reason = reason

    def monitor(self, ref: int, watcher: Pid) -> None:
        assert isinstance(watcher, Process)
        watcher.fire_monitor(ref, self._pid, self._reason)


def _restore_timer(node: Node, me: Process, timer: images.OutgoingTimer) -> None:
    try:
        _start_timer(timer, timer.receiver, node.terms.decode(timer.data))
    except (UnknownType, ProtocolError) as error:
        problem = describe_unknown(error.name) if isinstance(error, UnknownType) else error
        node.report(f"the timer of {me.key_pid} for {timer.receiver} is dropped: {problem}")


def _start_timer(timer: images.OwnTimer | images.OutgoingTimer, pid: Pid, message: object) -> None:
    # An ID must not be in use twice, whatever a peer has sent.
    number = 0 if timer.number in scheduler.timers.numbered else timer.number
    schedule(pid, max(timer.due - monotonic(), 0.0), timer.interval, message, number)


def _await_group(node: Node, group: Group, me: Process) -> Generator[Any, Any, Iterable[Any]]:
    """Wait until the feed of `group` is complete. A peer reports its members before it answers."""
    while True:
        try:
            yield from node.groups.members(me, group)
        except CallFailed:
            yield from me.sleep(_QUERY_PAUSE)
        else:
            return ()


def _own_node(node: Node, _me: Process) -> Generator[Any, Any, Iterable[Any]]:
    yield from ()
    return [node.cluster.name]
