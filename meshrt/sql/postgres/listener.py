"""LISTEN and NOTIFY as messages. Each listener is a process with a dedicated connection."""

import os
from collections.abc import Callable, Generator, Sequence
from typing import Any, Final

from meshrt.process.api import TIMEOUT, Pid, Process, scheduler, spawn
from meshrt.process.core.reason import KILLED
from meshrt.process.core.suspending import call
from meshrt.sql.fragment import LONGEST_NAME, identifier
from meshrt.sql.handle import message
from meshrt.sql.postgres.lazy_open import open_session
from meshrt.values import Err, Ok, Panic, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.sql.postgres.session import PostgresSession

_HEARTBEAT_MS: Final = 15_000
"""The silence after which `Pg.listen` checks its connection.

Limit (databases, milliseconds): The listener sends a query to the server.
"""

_HEARTBEAT_TIMEOUT: Final = 15.0
"""The wait of `Pg.listen` for the answer to such a check.

Limit (databases, seconds): The receiver gets an `Err`, and the subscription stops.
"""

_PROBE_TIMEOUT_MS: Final = 5000
"""The wait of `Pg.listen` for the test notification that it sends to itself.

Limit (databases, milliseconds): It returns an `Err`. A connection pooler in transaction mode drops
notifications, so connect directly.
"""

_PROBE_POLL_MS: Final = 10
_PROBE_POLLS: Final = _PROBE_TIMEOUT_MS // _PROBE_POLL_MS

_UNDELIVERED: Final = (
    "a test notification did not arrive. A connection pooler in transaction mode drops "
    "notifications: use a URL that leads directly to the server"
)


def start_listener(
    me: Process, url: str, channels: Sequence[str], receiver: Pid, to_message: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """Implement `Pg.listen`. When this returns `Ok(listener)`, the server has the subscriptions."""
    if not channels:
        return Err("Pg.listen: no channels provided")
    if not all(0 < len(os.fsencode(channel)) <= LONGEST_NAME for channel in channels):
        return Err(f"Pg.listen: the name of a channel must have 1 to {LONGEST_NAME} bytes")
    opened = yield from open_session(me, url)
    if not isinstance(opened, Ok):
        return opened
    session: PostgresSession = opened._0
    events: list[Variant] = []
    session.subscriber = events.append
    listener = None
    try:
        failure = yield from _subscribe(me, session, url, channels, events)
        if failure is not None:
            return Err(f"Pg.listen: {message(failure)}")
        listener = spawn(_forward, session, receiver, to_message)
    finally:
        if listener is None:
            session.close()

    def deliver(event: Variant) -> None:
        listener.send(event)
        scheduler.wake()

    listener.send_all(tuple(events))
    session.subscriber = deliver
    listener.at_exit(lambda _listener: session.close())
    # If `to_message` panics or the listener is killed, the receiver must not keep waiting.
    listener.add_link(receiver)
    try:
        receiver.link(listener)
    except Panic:
        # A key rejects a listener that it has not started.
        listener.interrupt(KILLED)
        raise
    return Ok(listener)


def _subscribe(
    me: Process, session: PostgresSession, url: str, channels: Sequence[str], events: list[Variant]
) -> Generator[Any, Any, str | None]:
    """Run LISTEN for each channel. Return the reason if that fails or would have no effect."""
    if session.pooled and (failure := (yield from _probe(me, session, url, events))):
        return failure
    for channel in channels:
        result = yield from session.execute(me, f"LISTEN {identifier(channel)}", ())
        if isinstance(result, Err):
            return str(result._0)
    return None


def _probe(
    me: Process, session: PostgresSession, url: str, events: list[Variant]
) -> Generator[Any, Any, str | None]:
    """Return an error unless a notification reaches the session while the session is idle.

    This works through a pooler in session mode. In transaction mode, LISTEN succeeds too, but an
    idle client has no server connection.
    """
    opened = yield from open_session(me, url)
    if not isinstance(opened, Ok):
        return str(opened._0)  # type: ignore[attr-defined]
    channel = f"mesh_probe_{os.urandom(8).hex()}"
    try:
        for connection, command in ((session, "LISTEN"), (opened._0, "NOTIFY")):
            result = yield from connection.execute(me, f"{command} {channel}", ())
            if isinstance(result, Err):
                return str(result._0)
    finally:
        opened._0.close()
    for _ in range(_PROBE_POLLS):
        if Ok((channel, "")) in events:
            events.remove(Ok((channel, "")))
            return None
        yield from me.sleep(_PROBE_POLL_MS)
    return _UNDELIVERED


@preemptible_in_callback
def _forward(
    me: Process, session: PostgresSession, receiver: Pid, to_message: Callable[..., Any]
) -> Generator[Any, Any]:
    """Forward events until the connection is lost, the receiver exits or the program stops it."""
    me.watch(receiver)
    while True:
        if not me.mailbox:
            me.start_timer(_HEARTBEAT_MS)
        event = yield from me.receive()
        me.stop_timer()
        if event is TIMEOUT:
            if not (yield from session.test(me, _HEARTBEAT_TIMEOUT)):
                me.send(Err("the server is not responding"))
            continue
        if not isinstance(event, Ok | Err):
            break
        receiver.send((yield from call(me, to_message, event)))
        if isinstance(event, Err):
            break
    me.unlink(receiver)
