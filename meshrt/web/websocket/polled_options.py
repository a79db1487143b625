"""The options of `WsClient`, by their Int handles."""

from collections import OrderedDict
from dataclasses import dataclass
from typing import Final

from meshrt.process.core.run_state import per_run
from meshrt.process.core.unique_ids import new_id
from meshrt.web.client.errors import out_of_range
from meshrt.web.websocket.frames import MESSAGE

_MAX_UNUSED: Final = 65_536
"""The number of unused results of `WsClient.options` in a node.

Limit (web, handles): The oldest one becomes invalid.

A program cannot free options that it does not use.
"""


@dataclass(slots=True)
class PolledOptions:
    """The unvalidated options of one connection. The timeouts are in milliseconds."""

    connect_timeout: int = 10_000
    """The time for `WsClient.connect`, with all handshakes.

    Limit (web, milliseconds): It returns an `Err`. `WsClient.connect_timeout` changes the limit, up
    to 2 minutes.
    """

    heartbeat_timeout: int = 30_000
    """The time for which the server of a `WsClient` connection may be silent.

    Limit (web, milliseconds): The connection fails. `WsClient.heartbeat_timeout` changes the limit,
    up to 5 minutes.
    """

    max_message_bytes: int = 1 << 20
    """The size of a message of `WsClient`, in either direction.

    Limit (web, bytes): Sending returns an `Err`, and a received one closes the connection.
    `WsClient.max_message_bytes` changes the limit, up to 16 MiB.
    """

    queue_capacity: int = 256
    """The unread messages of a `WsClient` connection.

    Limit (web, messages): The connection closes with code 1008. `WsClient.queue_capacity` changes
    the limit, up to 65,536.
    """

    def problem(self) -> str | None:
        """Return the error message for the first invalid option, or None."""
        return (
            out_of_range("WsClient.connect_timeout", self.connect_timeout, 1, 120_000)
            or out_of_range("WsClient.heartbeat_timeout", self.heartbeat_timeout, 1000, 300_000)
            or out_of_range("WsClient.max_message_bytes", self.max_message_bytes, 1, MESSAGE)
            or out_of_range("WsClient.queue_capacity", self.queue_capacity, 1, 65_536)
        )


UNUSED: Final[OrderedDict[int, PolledOptions]] = per_run(OrderedDict())
"""The options that no connection has used, by handle. The oldest come first."""


def create_options() -> int:
    """Store the default options, and return their handle."""
    if len(UNUSED) >= _MAX_UNUSED:
        UNUSED.popitem(last=False)
    handle = new_id()
    UNUSED[handle] = PolledOptions()
    return handle
