"""The cache of active entities, and the queue of the rows that they wait for."""

from collections import Counter, OrderedDict
from collections.abc import Sequence
from itertools import islice
from typing import Final

from meshrt.durable.entities.rules.activation import Activation, IdRecord
from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.entities.rules.placement import is_pinned
from meshrt.durable.store.checksums import is_intact
from meshrt.durable.store.interface import NEVER, Address, Loaded

_IDLE_TIME: Final = 120.0

# The maximum number of states, and of ids, in one load.
_LOAD_LIMIT: Final = 512

Load = tuple[Activation, bytes | None, IdRecord | None]
"""An entity, and the `id:` to look up with the record that waits for it, or None for its state."""


class Cache:
    """The entities in a member's memory.

    Attributes:
        entities: The active entities, least recently used first.
        sizes: The stored bytes of the active entities of each type.
    """

    def __init__(self, membership: Membership) -> None:
        self._membership = membership
        self.entities: OrderedDict[Address, Activation] = OrderedDict()
        self.sizes: Counter[str] = Counter()
        self._state_loads: dict[str, dict[Load, None]] = {}
        self._id_loads: dict[Load, None] = {}
        # The loads of the entities whose previous owner is still finishing a turn.
        self._pinned_loads: dict[Load, None] = {}
        self._load_limit = _LOAD_LIMIT

    # Entities.

    def add(self, entity: Activation) -> None:
        """Add an entity, and load its state."""
        self.entities[entity.address] = entity
        self.request((entity, None, None))

    def remove(self, entity: Activation) -> None:
        """Remove an entity that has no turns."""
        del self.entities[entity.address]
        self.sizes[entity.behaviour.name] -= entity.size
        self.cancel((entity, None, None))

    def resize(self, entity: Activation, size: int) -> None:
        """Record the bytes that an entity has in the store."""
        self.sizes[entity.behaviour.name] += size - entity.size
        entity.size = size

    def passivate(self, now: float) -> None:
        """Remove the idle entities that are unused for too long, or are in excess of the limits."""
        settings = self._membership.settings
        excess = len(self.entities) - settings.max_entities
        excess_bytes = self.sizes.total() - settings.max_bytes
        idle: list[Activation] = []
        for entity in self.entities.values():
            if len(idle) >= excess and excess_bytes <= 0 and now - entity.used_at < _IDLE_TIME:
                break
            if not entity.pending:
                idle.append(entity)
                excess_bytes -= entity.size
        for entity in idle:
            self.remove(entity)

    # Loads.

    def request(self, load: Load) -> None:
        """Queue a load."""
        entity, id_, _ = load
        if is_pinned(self._membership, entity.address):
            self._pinned_loads[load] = None
        elif id_ is None:
            self._state_loads.setdefault(entity.behaviour.name, {})[load] = None
        else:
            self._id_loads[load] = None

    def cancel(self, load: Load) -> None:
        """Remove a load from the queue, if it is there."""
        entity, _, _ = load
        name = entity.behaviour.name
        self._pinned_loads.pop(load, None)
        self._id_loads.pop(load, None)
        if (loads := self._state_loads.get(name)) is not None:
            loads.pop(load, None)
            if not loads:
                del self._state_loads[name]

    def unpin(self) -> None:
        """Queue the loads of the entities that no other member pins any more."""
        loads = self._pinned_loads
        self._pinned_loads = {}
        for load in loads:
            self.request(load)

    def _has_room(self, name: str) -> bool:
        # Busy entities cannot be passivated. A shared limit would let them block the other types.
        return self.sizes[name] <= self._membership.settings.max_bytes

    @property
    def can_load(self) -> bool:
        """Whether `next_loads` has a result."""
        return bool(self._id_loads) or any(map(self._has_room, self._state_loads))

    def next_loads(self) -> list[Load]:
        """Return the rows to read next. The types take turns at going first."""
        names = list(filter(self._has_room, self._state_loads))
        loads: list[Load] = []
        for name in names:
            loads += islice(self._state_loads[name], self._load_limit - len(loads))
        for name in names[:1]:
            self._state_loads[name] = self._state_loads.pop(name)
        return [
            *loads,
            *islice(self._id_loads, max(self._load_limit - len(loads), len(loads) // 2)),
        ]

    def load_failed(self, loads: Sequence[Load]) -> bool:
        """Load fewer rows next time. Return whether the row that cannot be read is now known."""
        self._load_limit = len(loads) // 2 or _LOAD_LIMIT
        return len(loads) == 1

    def on_loaded(self, loads: Sequence[Load], rows: Loaded) -> None:
        """Take the rows that the store has returned for the result of `next_loads`."""
        self._load_limit = min(2 * self._load_limit, _LOAD_LIMIT)
        states = {(row.type, row.key): row for row in rows.states}
        requests = {(row.type, row.key, row.id): row for row in rows.requests}
        skipped = set(rows.skipped)
        for load in loads:
            entity, id_, record = load
            if (entity.address if id_ is None else (*entity.address, id_)) in skipped:
                continue
            self.cancel(load)
            if id_ is not None and record is not None:
                request = requests.get((*entity.address, id_))
                record.is_loaded = True
                record.outcome = request and (request.digest, request.reply)
                record.is_corrupt = request is not None and not is_intact(request)
                record.is_retained = request is not None and request.expiry == NEVER
                record.holder = request.holder if request else ""
            elif self.entities.get(entity.address) is entity:
                entity.load(state := states.get(entity.address))
                self.resize(entity, 0 if state is None else state.size)
