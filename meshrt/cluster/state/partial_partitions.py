"""Partial partitions: the choice of the peers to drop when two of them cannot reach each other.

A *break* is a missing connection between two peers of this node. It counts only after a grace
period in which both ends and this node were responsive. A node that is starved of CPU time fails
its handshakes too, and closing connections would add to its work (compare Dadgar et al.,
"Lifeguard: Local Health Awareness for More Accurate Failure Detection", 2018).

The largest fully connected group is NP-hard to find, so the choice is greedy. It visits the peers
in the following order, and keeps each one that has no break with a peer that it has kept:

1. The peers that know the current cookie. Any other is losing its connections in a rotation.
2. The fewest breaks. If all breaks involve one node, that node is last, and only it is dropped.
3. The order of joining. A single break does not show which end is at fault, and a newcomer
   must not displace a member. The order is a logical clock, so it does not depend on clock skew.
4. The name.

The breaks of one node can appear long after each other, and the first may have cost a healthy
member its place. That break still counts while the dropped member is alive. The second break then
identifies the faulty node, and the member returns.

Unlike an order of names, this order changes with each drop, so several faulty nodes could displace
each other forever. Peers that this node keeps dropping therefore come last, in the order of names.
If several dropped peers have returned, the groups are *unstable*: witnesses with different
histories undo each other's choices. Each then decides all breaks at once, and by name alone.
"""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import chain
from math import inf

from meshrt.cluster.state.effects import Emit, Transmit
from meshrt.cluster.state.session import Session, Sessions
from meshrt.cluster.wire.messages import Ping

GRACE = 3 / 8
"""The grace period in tick times.

It is the longest heartbeat interval, so connections that fail together are judged together.
"""
MAX_ROUND_TRIP = 1.0
"""The seconds within which a responsive peer answers a ping, at most 1/4 of the grace period."""
MAX_DELAY = 600.0
"""The time for which a node tolerates a partial partition between two peers while one of the three
is overloaded. It is at least twice `MESH_NET_TICKTIME_MS`.

Limit (clusters, seconds): The node disconnects one of the two peers, as in any partial partition.
"""

Pair = tuple[str, str]


@dataclass(slots=True)
class Break:
    """The time at which a break was reported, and the time at which its grace period started."""

    reported_at: float
    responsive_since: float


class PartialPartitions:
    """The breaks between the peers of this node. `ticktime` is in seconds."""

    def __init__(self, emit: Emit, sessions: Sessions, ticktime: float) -> None:
        self._emit = emit
        self._sessions = sessions
        self._grace = GRACE * ticktime
        self._interval = min(MAX_ROUND_TRIP, self._grace / 4)
        self._max_delay = max(MAX_DELAY, 2 * ticktime)
        self.breaks: dict[Pair, Break] = {}
        self._pinged_at: dict[str, float] = {}
        # The nodes that have not answered their last ping in time.
        self._unanswered: set[str] = set()
        # The nodes that have repaired a break since the last check, and may repair more.
        self._recovering: set[str] = set()
        # The times and names of the recent drops.
        self._drops: list[tuple[float, str]] = []
        self._check_at = 0.0

    def add(self, pair: Pair, now: float) -> None:
        """Record a break between two connected peers."""
        if not self.breaks:
            self._check_at = now
            self._pinged_at.clear()
            self._unanswered.clear()
        self.breaks.setdefault(pair, Break(now, now))

    def remove(self, pair: Pair) -> None:
        """Record that two peers are connected to each other."""
        if self.breaks.pop(pair, None) is not None:
            self._recovering.update(pair)

    def on_pong(self, session: Session, now: float) -> None:
        """Record that a peer has answered a ping."""
        if now <= self._pinged_at.get(session.name, 0.0) + self._interval:
            self._unanswered.discard(session.name)

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        return self._check_at if self.breaks else None

    def tick(
        self, join_order: int, suspects: Iterable[str], now: float
    ) -> dict[Session, list[str]]:
        """Return the peers to drop, each with the remaining peers that it cannot reach.

        Each list is in the order of the reports.

        Args:
            join_order: This node's own `Session.join_order`.
            suspects: For each dropped node that is alive, the peer that it could not reach.
        """
        if not self.breaks or now < self._check_at:
            return {}
        peers = {session.name: session for session in self._sessions.all()}
        self._check_responsiveness(peers, now)
        own_rank = (join_order, self._sessions.own_name)
        seniors = {name for name, peer in peers.items() if (peer.join_order, name) < own_rank}
        live = [
            pair
            for pair, item in self.breaks.items()
            if all(peers[name].connection.last_received > item.reported_at for name in pair)
        ]
        self._drops = [(at, name) for at, name in self._drops if now < at + 2 * self._max_delay]
        drop_counts = Counter(name for _, name in self._drops if name in peers)
        is_unstable = _is_unstable(live, drop_counts)
        due = set()
        for pair in live:
            # The oldest witness has seen the most drops, so it decides first. Its drop is one
            # more break, which leads the other witnesses to the same choice.
            delay = 0 if is_unstable or seniors.issubset(pair) else 2 * self._interval
            if now >= self.breaks[pair].responsive_since + self._grace + delay:
                due.add(pair)
        if not due:
            return {}
        if is_unstable:
            due.update(live)
        counts = Counter(chain(*live, suspects))

        def rank(name: str) -> tuple[bool, float, int, str]:
            peer = peers[name]
            if is_unstable or drop_counts[name] > 1:
                return (True, inf, 0, name)
            return (peer.connection.has_old_cookie, counts[name], peer.join_order, name)

        kept: list[str] = []
        for name in sorted(peers, key=rank):
            if all(pair_of(name, member) not in due for member in kept):
                kept.append(name)
            else:
                self._drops.append((now, name))
        return {
            peer: [end for pair in live if name in pair for end in pair if end in kept]
            for name, peer in peers.items()
            if name not in kept
        }

    def _check_responsiveness(self, peers: dict[str, Session], now: float) -> None:
        """Restart the grace period of each break that slowness could explain, and ping the ends."""
        was_stalled = now - self._check_at > self._interval
        self._check_at = now + self._interval
        busy, self._recovering = self._recovering | self._unanswered, set()
        for pair, item in self.breaks.items():
            is_slow = any(name in busy or not peers[name].ready for name in pair)
            if (is_slow or was_stalled) and now < item.reported_at + self._max_delay:
                item.responsive_since = now
        for name in dict.fromkeys(chain(*self.breaks)):
            # Every witness pings, which must not keep a slow node slow.
            pause = self._grace if name in self._unanswered else self._grace / 4
            if name not in self._pinged_at or now >= self._pinged_at[name] + pause:
                self._unanswered.add(name)
                self._pinged_at[name] = now
                self._emit(Transmit(peers[name].connection, Ping(0)))


def _is_unstable(breaks: list[Pair], drop_counts: Counter[str]) -> bool:
    """Return whether one faulty node explains neither the breaks nor the earlier drops."""
    has_common_end = len(breaks) > 1 and bool(set(breaks[0]).intersection(*breaks))
    # The first break of a faulty node can cause one drop of another node.
    return not has_common_end and sum(sorted(drop_counts.values())[:-1]) > 1


def pair_of(first: str, second: str) -> Pair:
    """Return the key of the connection between two nodes."""
    return (first, second) if first < second else (second, first)
