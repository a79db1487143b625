"""The confirmation of moves, which keeps a connection that is reset from losing states.

Each message with slots is a *move* and has a number. The receiver confirms it, and the sender keeps
the slots until then. If the connection closes first, the move is *in doubt*, with three outcomes:

* The peer reconnects and repeats its confirmation. The sender drops the slots.
* The peer reconnects without that confirmation. The sender takes the slots back and sends them in
  a later round, with their requests.
* The sender opens its shards without the peer, or the peer has restarted. The sender restores the
  states as *fallbacks*, and fails the requests, because they may have run.

Confirmations are not cumulative, because small slots overtake a large one. The receiver forgets a
number when the sender finishes a round that the receiver began after the move, because the sender
then has the confirmation.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import batched, count
from typing import Final, NamedTuple

from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.protocol.slots import Saved
from meshrt.cluster.terms.codec import MAX_ARRAY
from meshrt.cluster.wire.messages import Incarnation, ShardArrived
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.process.observe.runtime_metrics import SHARDED_MOVES

# The number of lost peers whose moves a node remembers. Any other one must give its moves up.
_MAX_LOST_PEERS: Final = 1024


class _Move(NamedTuple):
    """The slots of `keys`, which have left in the round `round`."""

    host: Instances
    keys: Iterable[Key]
    round: int


class SentMoves:
    """The moves of this node that are not confirmed."""

    def __init__(self) -> None:
        self._numbers = count(1)
        self._by_node: dict[str, dict[int, _Move]] = {}
        self._in_doubt: dict[str, dict[int, _Move]] = {}

    def add(self, node: str, host: Instances, keys: Iterable[Key], round_: int) -> int:
        """Record a move of `keys` to `node` in the round `round_`, and return its number."""
        number = next(self._numbers)
        self._by_node.setdefault(node, {})[number] = _Move(host, keys, round_)
        return number

    def on_arrived(self, node: str, message: ShardArrived) -> None:
        """Drop the slots that `node` confirms. Take back the others if its list is complete."""
        moves = self._in_doubt.get(node) or self._by_node.get(node, {})
        for number in message.numbers:
            if (move := moves.pop(number, None)) is not None:
                _confirm(move)
        if message.is_complete:
            for host, keys, _ in self._in_doubt.pop(node, {}).values():
                for key in keys:
                    host.region.take_back(key)

    def on_lost(self, node: str) -> None:
        """Put the moves to `node` in doubt, because its connection has closed."""
        for number, move in self._by_node.pop(node, {}).items():
            self._in_doubt.setdefault(node, {})[number] = move
            for key in move.keys:
                move.host.region.on_doubt(key)

    def give_up(self, node: str) -> None:
        """Restore the states whose moves to `node` are in doubt, and log that."""
        states = Counter[Instances]()
        for host, keys, _ in self._in_doubt.pop(node, {}).values():
            for key in keys:
                states[host] += isinstance(host.region.sent[key].snapshot, Saved)
                host.region.give_up(key)
        for host, total in (+states).items():
            SHARDED_MOVES.add((host.sharded.service.name, "restored"), total)
            Reporter()(
                f"{host.sharded.name}: {node} was lost before it confirmed the move of "
                f"{'1 key' if total == 1 else f'{total} keys'}. This node restores each state as "
                "it was before the move"
            )

    def give_up_all(self) -> None:
        """Call `give_up` for each node."""
        for node in [*self._in_doubt]:
            self.give_up(node)


def _confirm(move: _Move) -> None:
    host, states = move.host, 0
    for key in move.keys:
        host.stopped_ids.discard(key)
        if isinstance(saved := host.region.sent.pop(key).snapshot, Saved):
            states += 1
            if host.memberships:
                host.memberships.depart(host.pid_of(key, saved.id), move.round)
    if states:
        SHARDED_MOVES.add((host.sharded.service.name, "out"), states)


class ArrivedMoves:
    """The moves of each peer that have arrived, while the peer may lack their confirmation."""

    def __init__(self) -> None:
        # The number of each move, with the round of this node in which it has arrived.
        self._connected: dict[Incarnation, dict[int, int]] = {}
        self._lost: dict[Incarnation, dict[int, int]] = {}

    def on_connected(self, peer: Incarnation) -> Iterator[ShardArrived]:
        """Return the first messages for a new connection. An unknown peer gets none."""
        moves = self._lost.pop(peer, None)
        self._connected[peer] = moves or {}
        return iter(()) if moves is None else _repeat(moves)

    def add(self, peer: Incarnation, number: int, round_: int) -> ShardArrived:
        """Record a move that has arrived in this node's round `round_`. Return its confirmation."""
        self._connected[peer][number] = round_
        return ShardArrived((number,))

    def on_done(self, peer: Incarnation, round_: int) -> None:
        """Forget the moves that were confirmed before the marker of `round_`, which `peer` has."""
        moves = self._connected[peer].items()
        self._connected[peer] = {number: at for number, at in moves if at >= round_}

    def on_lost(self, peer: Incarnation) -> None:
        """Keep the moves of `peer` for its next connection."""
        self._lost[peer] = self._connected.pop(peer)
        if len(self._lost) > _MAX_LOST_PEERS:
            del self._lost[next(iter(self._lost))]


def _repeat(numbers: Iterable[int]) -> Iterator[ShardArrived]:
    yield from map(ShardArrived, batched(numbers, MAX_ARRAY, strict=False))
    yield ShardArrived((), is_complete=True)
