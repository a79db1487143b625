"""Early detection of a hung peer, for senders that serve several peers.

The heartbeat takes a whole tick time to declare a peer lost. A sender that waits for several peers
uses this faster check to stop waiting for one of them. The peer stays connected and its messages
stay queued, so a false alarm loses nothing.
"""

from typing import Final
from weakref import WeakKeyDictionary

from meshrt.cluster.remote.host import Host
from meshrt.cluster.wire.messages import Ping
lazy from meshrt.cluster.wire.connection import Connection

PING_TIMEOUT: Final = 1.0
"""The wait of `Group.publish` for a node whose queue is full, and which does not answer a ping.

Limit (clusters, seconds): The node counts as unresponsive. The publisher continues, and its
messages stay queued.
"""

MAX_BACKLOG: Final = 128 << 20
"""The messages of `Group.publish` that can be queued for an unresponsive node.

Limit (clusters, bytes): Publishers wait until that node answers or is disconnected. At twice this
size, even a responsive node is disconnected.
"""
MAX_SILENCE: Final = 10.0
"""The total wait of `Group.publish` for one slow or unresponsive node.

Limit (clusters, seconds): An unresponsive node is disconnected, and misses the queued messages.
Publishers stop waiting for a slow node until it has caught up.
"""

CHECK_INTERVAL: Final = 0.1
"""The interval in seconds at which a waiting process checks that a peer is responsive."""


def enforce_hard_limit(connection: Connection) -> None:
    """Disconnect a peer, even a responsive one, if twice `MAX_BACKLOG` is queued for it."""
    if connection.queued_bytes > 2 * MAX_BACKLOG:
        connection.abort(f"more than {2 * MAX_BACKLOG >> 20} MiB are queued")


class Responsiveness:
    """The time of the last ping on each connection."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._pinged: WeakKeyDictionary[Connection, float] = WeakKeyDictionary()
        # The bytes that each connection must have sent before `pace` waits for it again.
        self._lagging: WeakKeyDictionary[Connection, int] = WeakKeyDictionary()

    def is_responsive(self, connection: Connection) -> bool:
        """Return False if the peer has ignored a ping. Ping it if it has answered the last one."""
        now = self._host.now
        pinged = self._pinged.get(connection)
        if pinged is not None and connection.last_received < pinged:
            return now - pinged < PING_TIMEOUT
        self._pinged[connection] = now
        connection.send(Ping(0))
        return True

    def pace(self, connection: Connection) -> None:
        """Park the running process while the connection is full and the peer is responsive.

        A peer can answer pings and still read too slowly. After `MAX_SILENCE`, senders therefore
        ignore it until it has read the data that was queued at that time.
        """
        end = self._host.now + MAX_SILENCE
        while connection.full and not connection.closed:
            if not self.is_responsive(connection):
                self.limit_backlog(connection)
                return
            if connection.sent_bytes < self._lagging.get(connection, 0):
                return
            if self._host.now >= end:
                self._lagging[connection] = connection.sent_bytes + connection.queued_bytes
                return
            self._host.wait_for_room(connection, CHECK_INTERVAL)

    def limit_backlog(self, connection: Connection) -> None:
        """Bound the memory that is queued for an unresponsive peer.

        Above `MAX_BACKLOG`, the running process is parked until the peer has been silent for
        `MAX_SILENCE`. The connection is then aborted.
        """
        pinged = self._pinged.get(connection)
        if pinged is not None and connection.queued_bytes > MAX_BACKLOG:
            self._host.wait_for_room(connection, pinged + MAX_SILENCE - self._host.now)
            if connection.last_received < pinged and self._host.now >= pinged + MAX_SILENCE:
                connection.abort(f"no response, and more than {MAX_BACKLOG >> 20} MiB are queued")
