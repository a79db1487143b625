"""Groups in a client: subscriptions on the gateway, and `Group.*` for the client's processes.

Each member has a subscription of its own, so a slow one delays no other. A publication always goes
through the gateway, also to the members in this client.
"""

from collections.abc import Generator
from concurrent.futures import Future
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.cluster.clients.client.current import Client, wait_for
from meshrt.cluster.clients.client.driver import write_log
from meshrt.cluster.clients.client.event_buffer import EventBuffer, Gap
from meshrt.cluster.clients.client.pids import (
    ask,
    decode,
    decode_reply,
    encode,
    failure_of,
    send_or_log,
)
from meshrt.cluster.clients.client.requests import Delivery, Outcome, Request
from meshrt.cluster.remote.responsiveness import MAX_SILENCE
from meshrt.cluster.remote.service_requests import MAX_BACKLOG
from meshrt.cluster.wire.peer_log import printable
from meshrt.cluster.wire.statuses import MATCH_BUILDS, UNAVAILABLE
from meshrt.cluster.wire.type_versions import versions_in
from meshrt.process import groups
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import CALL_TIMEOUT
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.run_state import per_run
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.values.panic import NoStorePanic
from meshrt.values.structs.typed_names import Group

Steps = Generator[Any, Any, Any]

_TIMEOUT: Final = CALL_TIMEOUT / 1000

# The milliseconds between two checks of a member's full mailbox.
_PAUSE: Final = 20

# The gaps of a planned restart. After a failure, a warning has preceded them.
_ROUTINE_GAPS: Final = ("has stopped", "was not connected until now", "has reconnected")

# The process that feeds each member, by the member and the text and type of its group.
_feeders: Final[dict[Process, dict[tuple[str, str], Process]]] = per_run({})


def start_subscription(client: Client, group: Group, buffer: EventBuffer) -> None:
    """Make the gateway fill `buffer` with serialized messages, also after a reconnect."""

    def on_event(event: object) -> None:
        if isinstance(event, bytes):
            buffer.put(event, len(event))
        else:
            buffer.notify(None if event is None else printable(str(event)))

    def on_done(future: Future[Outcome]) -> None:
        if future.cancelled():
            return
        outcome = future.result()
        # A request without a timeout is unavailable only if the client has closed.
        if outcome.status == UNAVAILABLE:
            buffer.end(NoStorePanic(f"the subscription to {group} has ended: {outcome.value}"))
        else:
            buffer.end(failure_of(outcome))

    fields = group.text, group.type, versions_in(group.type)
    request = Request("subscribe", fields, inf, Delivery.REPEATABLE, on_event=on_event)
    future = client.submit(request)
    buffer.cancel, buffer.is_connected = future.cancel, lambda: request.is_in_flight
    future.add_done_callback(on_done)


def subscribe(
    me: Process | None, client: Client, group: Group, buffer: EventBuffer, timeout: float
) -> Steps:
    """Start a subscription, and wait up to `timeout` seconds until it has joined the group."""
    start_subscription(client, group, buffer)
    end = monotonic() + timeout
    try:
        while not buffer.has_joined:
            # The gateway serves requests in order, so this reply follows the first event.
            yield from ask(me, client, "hello", (), max(end - monotonic(), 0))
            if buffer.failure is not None:
                raise buffer.failure
    except BaseException:
        buffer.close()
        raise


def unpack(item: Any) -> Any:
    """Deserialize an item of a subscription's buffer. An unreadable message becomes a `Gap`."""
    try:
        return item if item.__class__ is Gap else decode(item)
    except ValueError as error:
        return Gap(f"cannot read a message: {error}. {MATCH_BUILDS}")


def publish(
    me: Process | None, client: Client, group: Group, message: object, timeout: float = _TIMEOUT
) -> Steps:
    """Publish a message, and wait up to `timeout` seconds for the gateway. Raises `CallFailed`."""
    fields = group.text, group.type, encode(message)
    yield from ask(me, client, "group.publish", fields, timeout, Delivery.AT_MOST_ONCE)


# The functions of `Group`.


def publish_or_log(client: Client, group: Group, message: object) -> None:
    """Implement `Group.publish`."""
    send_or_log(f"a message to {group}", lambda me: publish(me, client, group, message))


def members(me: Process, client: Client, group: Group) -> Steps:
    """Implement `Group.members`."""
    key = group.text, group.type
    return decode_reply((yield from ask(me, client, "group.members", key, MAX_SILENCE + _TIMEOUT)))


def join(client: Client, group: Group, member: Process) -> None:
    """Implement `Group.join`. Raises `CallFailed` if no node is reachable."""
    key = group.text, group.type
    if key in _feeders.get(member, ()):
        return
    buffer = EventBuffer()
    Suspending(subscribe)(client, group, buffer, _TIMEOUT)
    if not member.alive or key in _feeders.get(member, ()):
        buffer.close()
    else:
        _start_feeder(group, buffer, member)


def unsubscribed_members() -> list[tuple[Group, Process]]:
    """Return the members that get only local messages, except WebSocket rooms. Thread-safe."""
    return [
        (Group(*key), member)
        for key, members in groups.MEMBERS.copy().items()
        if isinstance(key, tuple)
        for member in members.copy()
        if isinstance(member, Process) and key not in _feeders.get(member, ())
    ]


def adopt_members(client: Client) -> None:
    """Subscribe for the processes that have joined a group before the client has started."""
    for group, member in unsubscribed_members():
        buffer = EventBuffer()
        start_subscription(client, group, buffer)
        _start_feeder(group, buffer, member)


def _start_feeder(group: Group, buffer: EventBuffer, member: Process) -> None:
    key = group.text, group.type
    if member not in _feeders:
        _feeders[member] = {}
        member.at_exit(_stop_feeders)
    feeder = _feeders[member][key] = spawn(_feed, group, buffer, member)
    feeder.at_exit(lambda _feeder: buffer.close())
    groups.join(key, member)


def leave(group: Group, member: Process) -> None:
    """End the subscription of a member, if it has one."""
    feeder = _feeders.get(member, {}).pop((group.text, group.type), None)
    if feeder is not None:
        feeder.interrupt(KILLED)


def _stop_feeders(member: Process) -> None:
    for feeder in _feeders.pop(member, {}).values():
        feeder.interrupt(KILLED)


def _feed(me: Process, group: Group, buffer: EventBuffer, member: Process) -> Steps:
    """Move the messages from `buffer` to the mailbox of `member` while that has room."""
    while True:
        while member.unread >= MAX_BACKLOG:
            yield from me.sleep(_PAUSE)
        is_ended = buffer.is_ended
        try:
            item = unpack(buffer.take())
        except IndexError:
            if is_ended:
                break
            yield from wait_for(me, buffer.readable())
            continue
        if item.__class__ is Gap:
            level = "info" if item.reason.endswith(_ROUTINE_GAPS) else "warning"
            write_log(level, f"{member} has missed messages of {group}: {item.reason}")
        else:
            member.send(item)
        if me.budget:
            me.budget -= 1
        else:
            yield me.yield_turn()
    key, failure = (group.text, group.type), buffer.failure
    groups.leave(key, member)
    _feeders.get(member, {}).pop(key, None)
    reason = failure.text if isinstance(failure, CallFailed) else "the client was closed"
    write_log("warning", f"{member} is no longer a member of {group}: {reason}")
