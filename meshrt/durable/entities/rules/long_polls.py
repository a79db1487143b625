"""Long polls: the requests that are parked until their handler's guard is true.

A parked request belongs to no activation. It therefore delays no other request and no handover, and
its entity can be passivated. Only this owner can change the state while the shard is open.

After each turn that changes the state, the owner evaluates the guards of the entity's parked
requests. Those that pass go to the front of the queue, so they see a state that the next turn
replaces. The polls of watches go to its end, because they may skip states. A rollback puts all of
them back into the queue. The owner redirects a parked request when its shard closes, at its
deadline, and after `MAX_PARKED_TIME`.
"""

from collections.abc import Container, Iterable
from heapq import heapify, heappop, heappush
from itertools import count
from typing import Final, NamedTuple

from meshrt.durable.entities.rules.protocol import Abandonment
from meshrt.durable.entities.rules.turn import ABSENT, State, Turn
from meshrt.durable.store.interface import Address
from meshrt.durable.store.shards import shard_of

MAX_PARKED_TIME: Final = 300.0
"""The seconds after which a parked request is redirected, so that its caller must send it again.

The owner does not always learn that a caller has left, so a request without a timeout would stay.
"""


class _Deadline(NamedTuple):
    time: float
    sequence: int
    turn: Turn


class LongPolls:
    """The `count` parked requests of one member. Each `take` method removes its result."""

    def __init__(self) -> None:
        self._parked: dict[Address, dict[Turn, None]] = {}
        # The same turns by their calls, of which one entity may have thousands.
        self._calls: dict[tuple[object, ...], list[Turn]] = {}
        self.count = 0
        # A heap, which may still have the turns that were removed for another reason.
        self._deadlines: list[_Deadline] = []
        self._sequence = count()

    def park(self, turn: Turn, now: float) -> None:
        """Keep a turn whose guard was false."""
        # It outlives this version of the state, and possibly the activation.
        turn.before = turn.after = ABSENT
        self._parked.setdefault(turn.request.address, {})[turn] = None
        self._calls.setdefault(_call_of(turn), []).append(turn)
        self.count += 1
        deadline = min(turn.deadline, now + MAX_PARKED_TIME)
        heappush(self._deadlines, _Deadline(deadline, next(self._sequence), turn))

    def of(self, address: Address) -> Iterable[Turn]:
        """Return the turns of an entity, without removing them."""
        return self._parked.get(address, ())

    def discard(self, abandonment: Abandonment) -> None:
        """Remove the turn of a call whose caller has left, if it is parked."""
        self._remove([*self._calls.get(tuple(abandonment), ())])

    def take_ready(self, address: Address, state: State) -> list[Turn]:
        """Return the turns of an entity whose guards are true for its new, decoded `state`."""
        return self._remove([t for t in self._parked.get(address, ()) if _is_ready(t, state)])

    def take_all(self, address: Address) -> list[Turn]:
        """Return the turns of an entity."""
        return self._remove(list(self._parked.get(address, ())))

    def take_shards(self, shards: Container[str]) -> list[Turn]:
        """Return the turns of the entities in `shards`."""
        addresses = [address for address in self._parked if shard_of(*address) in shards]
        return self._remove([turn for address in addresses for turn in self._parked[address]])

    def take_expired(self, now: float) -> list[Turn]:
        """Return the turns that have reached their deadline or `MAX_PARKED_TIME`."""
        expired = []
        while self._deadlines and self._deadlines[0].time <= now:
            expired.append(heappop(self._deadlines).turn)
        return self._remove(list(filter(self._is_parked, expired)))

    def _is_parked(self, turn: Turn) -> bool:
        return turn in self._parked.get(turn.request.address, ())

    def _remove(self, turns: list[Turn]) -> list[Turn]:
        for turn in turns:
            address = turn.request.address
            del self._parked[address][turn]
            if not self._parked[address]:
                del self._parked[address]
            call = _call_of(turn)
            self._calls[call].remove(turn)
            if not self._calls[call]:
                del self._calls[call]
        self.count -= len(turns)
        if len(self._deadlines) > 2 * self.count:
            self._deadlines = [entry for entry in self._deadlines if self._is_parked(entry.turn)]
            heapify(self._deadlines)
        return turns


def _call_of(turn: Turn) -> tuple[object, ...]:
    """Return the fields of the `Abandonment` of a turn's call."""
    return *turn.request.address, turn.request.member, turn.request.number


def _is_ready(turn: Turn, state: State) -> bool:
    try:
        return turn.passes_guard(state)
    except Exception:
        # The turn calls the guard again, and then reports the crash to its own caller.
        return True
