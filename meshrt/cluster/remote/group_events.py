"""Events for the members of groups on other nodes.

While a group has subscribers on this node, the node has one subscription to it on each peer. The
peer reports its own members, and then every change, in the order of the connection. Each process is
reported only by its own node, so reports never conflict. A key that moves is the exception: both
nodes report it for a while, and the feed counts the reports. When a connection closes, all members
that it has reported leave. OTP's `pg` works in the same way, but replicates all groups to all
nodes.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import partial
from itertools import count
from typing import Final

from meshrt.cluster.remote.host import Host
from meshrt.cluster.remote.responsiveness import enforce_hard_limit
from meshrt.cluster.remote.sending import unsendable_message
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import GroupChange, GroupMessage, GroupSubscribe, GroupUnsubscribe
from meshrt.process import groups
from meshrt.process.behaviours.subscriptions import FEEDS
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.process import Process
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.process.core.pid import Pid

GroupKey = tuple[str, str]

# The maximum number of members in one `GroupChange`.
_CHUNK: Final = 1024


@dataclass(slots=True)
class _Replica:
    """The members of a group on one peer, by process number or by the pid of a key."""

    key: GroupKey
    members: "dict[int | KeyPid, Pid]" = field(default_factory=dict)


@dataclass(slots=True)
class _Peer:
    """The subscriptions on one connection.

    Attributes:
        ids: The id of this node's subscription to each group.
        replicas: The members that the peer has reported, by that id.
        served: The group of each of the peer's subscriptions, by its id.
    """

    ids: dict[GroupKey, int] = field(default_factory=dict)
    replicas: dict[int, _Replica] = field(default_factory=dict)
    served: dict[int, GroupKey] = field(default_factory=dict)


class GroupEvents:
    """The subscriptions between this node and its peers, in both directions."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._peers: dict[Connection, _Peer] = {}
        self._ids = count(1)

    def connection_opened(self, connection: Connection) -> None:
        """Subscribe on a new peer to each group that has subscribers."""
        self._peers[connection] = _Peer()
        for topic in FEEDS:
            if isinstance(topic, tuple):
                self._subscribe_on(connection, topic)

    def connection_closed(self, connection: Connection) -> None:
        """Remove the members and the subscriptions of a peer."""
        if (peer := self._peers.pop(connection, None)) is None:
            return
        for id_, key in peer.served.items():
            groups.unwatch(key, (connection, id_))
        for replica in peer.replicas.values():
            FEEDS[replica.key].update(replica.members.values(), False)

    def subscribe(self, key: GroupKey) -> None:
        """Start to add the members on all peers to `FEEDS[key]`."""
        for connection in self._peers:
            self._subscribe_on(connection, key)

    def unsubscribe(self, key: GroupKey) -> None:
        """Cancel `subscribe`."""
        for connection, peer in self._peers.items():
            if (id_ := peer.ids.pop(key, None)) is not None:
                del peer.replicas[id_]
                self._send(connection, GroupUnsubscribe(id_))

    def _subscribe_on(self, connection: Connection, key: GroupKey) -> None:
        peer = self._peers[connection]
        id_ = peer.ids[key] = next(self._ids)
        peer.replicas[id_] = _Replica(key)
        self._send(connection, GroupSubscribe(id_, *key))

    def receive(self, connection: Connection, message: GroupMessage) -> None:
        """Handle a peer's message. Ignore one that refers to a cancelled subscription."""
        peer, id_ = self._peers[connection], message.id
        match message:
            case GroupSubscribe() if id_ not in peer.served:
                key = peer.served[id_] = message.text, message.type
                groups.watch(key, (connection, id_), partial(self._send_change, connection, id_))
            case GroupUnsubscribe() if id_ in peer.served:
                groups.unwatch(peer.served.pop(id_), (connection, id_))
            case GroupChange() if id_ in peer.replicas:
                self._apply(connection, peer.replicas[id_], message)

    def _apply(self, connection: Connection, replica: _Replica, change: GroupChange) -> None:
        members, peer = replica.members, connection.peer
        if 0 in change.numbers or not all(isinstance(pid, KeyPid) for pid in change.keys):
            connection.abort("protocol error: a member of a group is not a process")
            return
        pids = []
        for member in (*change.numbers, *change.keys):
            if not change.has_joined and member in members:
                pids.append(members.pop(member))
            elif change.has_joined and member not in members:
                if isinstance(member, KeyPid):
                    members[member] = member
                else:
                    members[member] = self._host.pid(PidTriple(peer.name, peer.creation, member))
                pids.append(members[member])
        FEEDS[replica.key].update(pids, change.has_joined)

    def _send_change(
        self, connection: Connection, id_: int, members: Iterable[Pid], has_joined: bool
    ) -> None:
        pids = [*members]
        for at in range(0, len(pids), _CHUNK):
            chunk = pids[at : at + _CHUNK]
            numbers = tuple(pid.number for pid in chunk if isinstance(pid, Process))
            keys = tuple(pid for pid in chunk if isinstance(pid, KeyPid))
            self._send(connection, GroupChange(id_, has_joined, numbers, keys))

    def _send(self, connection: Connection, message: GroupMessage) -> None:
        try:
            # With one sender, the messages stay in order and delay those of no process.
            connection.send(message, 0)
        except Exception as error:
            self._host.report(f"Group.subscribe: {unsendable_message(error)}")
        # A peer may subscribe and never read the events.
        enforce_hard_limit(connection)
