"""The entities as a `KeySource`. The account of an entity is its address.

The runtime's own types, which implement workflows, are left out.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import partial
from heapq import nlargest
from operator import attrgetter
from time import monotonic
from types import FrameType
from typing import Final, TypeIs

from trio.lowlevel import checkpoint

from meshrt.durable.entities.driver import Driver
from meshrt.durable.entities.rules import owner
from meshrt.durable.entities.rules.activation import Activation
from meshrt.durable.entities.rules.instrument import INSTRUMENTS, EntityInstrument
from meshrt.durable.entities.rules.turn import RUNNING, Behaviour, Turn, enclosing_turn, encode_name
from meshrt.durable.schema.source_names import SOURCE_NAMES
from meshrt.durable.store.interface import INTERNAL_PREFIX, Address, decode_key, encode_key
from meshrt.durable.store.shards import shard_of
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.cpu_sampler import IDLE_TIMEOUT, WINDOW
from meshrt.process.observe.keys import NO_STATE, Key, KeyType, Literal, Shares, local_variable
from meshrt.process.observe.memory import Meter
from meshrt.process.observe.runtime_metrics import batches
from meshrt.values.panic import Panic


class _TurnListener(EntityInstrument):
    def turn_finished(self, turn: Turn) -> None:
        if not turn.request.type.startswith(INTERNAL_PREFIX):
            _TURNS.add(turn.address)


_LISTENER: Final = _TurnListener()


class _TurnCounter:
    """The turns of each entity in the last one to two seconds, while the node is observed.

    A short turn rarely gets a sample of the CPU, so the samples alone cannot rank such entities.
    """

    def __init__(self) -> None:
        self.clear()

    def keep_counting(self) -> None:
        """Count for another `IDLE_TIMEOUT`."""
        self._queried_at = monotonic()
        if _LISTENER not in INSTRUMENTS:
            INSTRUMENTS.append(_LISTENER)
            self._latest_since = self._queried_at
            self._rotate(None)

    def clear(self) -> None:
        """Stop counting."""
        if _LISTENER in INSTRUMENTS:
            INSTRUMENTS.remove(_LISTENER)
        self._queried_at = self._earlier_since = self._latest_since = 0.0
        self._earlier: Counter[Address] = Counter()
        self._latest: Counter[Address] = Counter()

    def add(self, address: Address) -> None:
        """Count a turn of an entity."""
        self._latest[address] += 1

    def rate(self, address: Address) -> float | None:
        """Return the turns of an entity per second, or None if counting has just begun."""
        elapsed = monotonic() - self._earlier_since
        count = self._earlier[address] + self._latest[address]
        return None if elapsed < WINDOW / 2 else count / elapsed

    def most_frequent(self, limit: int) -> list[Address]:
        """Return up to `limit` entities from each of the two periods."""
        periods = self._earlier, self._latest
        return [address for counts in periods for address, _ in counts.most_common(limit)]

    def _rotate(self, _timer: object) -> None:
        now = monotonic()
        if now - self._queried_at > IDLE_TIMEOUT:
            self.clear()
            return
        self._earlier = self._latest
        self._earlier_since = self._latest_since
        self._latest = Counter()
        self._latest_since = now
        scheduler.timers.start(now + WINDOW, self._rotate)
        scheduler.wake()


_TURNS: Final = per_run(_TurnCounter())


class EntityKeys:
    """The entities of the `types`, on the member of `driver`."""

    def __init__(self, driver: Driver, types: Mapping[str, Behaviour]) -> None:
        self._membership = driver.membership
        self._owner = driver.host.owner
        self._types = types
        _TURNS.keep_counting()

    def types(self) -> Iterator[KeyType]:
        for name, behaviour in self._types.items():
            if not name.startswith(INTERNAL_PREFIX):
                yield KeyType(
                    _source_name(name), name, behaviour.key_type, partial(self._find, name)
                )

    def account_of(self, process: Process | None, frame: FrameType | None) -> Address | None:
        if (turn := enclosing_turn(process)) is not None:
            return turn.address
        # The owner's work for an entity includes the serialization of its state.
        entity = local_variable(frame, owner.__name__, "entity")
        return entity.address if isinstance(entity, Activation) else None

    def busy(self, shares: Shares, limit: int) -> list[Key]:
        # An entity whose handler is stuck has neither a share nor finished turns.
        running = nlargest(limit, self._owner.running.values(), attrgetter("pending"))
        entities = self._owner.entities
        addresses = [account for account in shares if isinstance(account, tuple)]
        candidates = [*map(entities.get, addresses + _TURNS.most_frequent(limit)), *running]
        return [self._describe(entity) for entity in filter(_is_listed, dict.fromkeys(candidates))]

    async def largest(self, limit: int, meter: Meter) -> tuple[list[tuple[Key, int]], int]:
        largest: list[Activation] = []
        # Unlike the iterator of an `OrderedDict`, that of `dict` hashes no key.
        for batch in batches(list(dict.values(self._owner.entities))):
            largest = nlargest(limit, [*largest, *filter(_is_listed, batch)], attrgetter("size"))
            await checkpoint()
        return [(self._describe(entity), entity.size) for entity in largest], 0

    def _find(self, name: str, literal: Literal) -> Key | str:
        try:
            encode_name(str(literal), "key")
        except Panic as failure:
            raise ValueError(failure.message) from None
        address = name, encode_key(literal)
        if (entity := self._owner.entities.get(address)) is not None:
            return self._describe(entity)
        membership = self._membership
        claim = membership.claims.get(shard_of(*address))
        if claim is not None and claim.owner == membership.me.id:
            return _key(address, "not in memory" if self._owner.serves(address) else "moving")
        member = membership.members.get(claim.owner) if claim and claim.owner else None
        return member.node if member and member.node else _key(address, "no host")

    def _describe(self, entity: Activation) -> Key:
        queue = len(entity.queue or ())
        uncommitted = entity.pending - queue - (entity.running is not None)
        state = entity.state
        if state is None:
            status = "loading"
        elif state.problem:
            status = "unreadable"
        elif entity.running is not None:
            status = "running"
        else:
            status = "committing" if uncommitted else "idle" if state.exists else "not stored"
        has_value = (
            state is not None and state.exists and state.stored is None and not state.problem
        )
        return replace(
            _key(entity.address, status),
            account=entity.address,
            queue=queue,
            stored=None if state is None else entity.size,
            turns=_TURNS.rate(entity.address),
            state=state.value if state is not None and has_value else NO_STATE,
            uncommitted=uncommitted,
            process=_process_of(entity.running),
        )


def _process_of(turn: Turn | None) -> Process | None:
    processes = (process for process, running in RUNNING.items() if running is turn)
    process = None if turn is None else next(processes, None)
    return process if isinstance(process, Process) else None


def _is_listed(entity: Activation | None) -> TypeIs[Activation]:
    return (
        entity is not None
        and entity.has_valid_key
        and not entity.behaviour.name.startswith(INTERNAL_PREFIX)
    )


def _key(address: Address, status: str) -> Key:
    name, key = address
    return Key(definition=_source_name(name), literal=decode_key(key), kind="entity", status=status)


def _source_name(name: str) -> str:
    return SOURCE_NAMES.get((name, ""), name)
