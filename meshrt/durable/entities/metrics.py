"""The metrics of entities that are not counted where the event happens."""

from collections import Counter
from collections.abc import Iterator
from typing import Final

from meshrt.durable.entities.rules.batch import Batch
from meshrt.durable.entities.rules.host import Host
from meshrt.durable.store.shards import shards_of
from meshrt.process.observe import runtime_metrics as metrics

_OPERATIONS: Final = (
    "open",
    "join",
    "view",
    "admit",
    "evict",
    "commit",
    "resolve",
    "load",
    "fetch",
    "query",
    "fill",
)


def record_commit(batch: Batch, seconds: float) -> None:
    """Record a batch of turns that the store has confirmed after `seconds`."""
    metrics.ENTITY_COMMIT.observe((), seconds)
    metrics.ENTITY_BATCH.observe((), sum([len(turns) for _, turns in batch.turns]))
    for page in batch.pages:
        metrics.ENTITY_PAGES.add((page.type,))
    for message, _ in batch.failed:
        metrics.ENTITY_FAILED.add((message.type,))


def host_samples(host: Host) -> Iterator[metrics.Sample | None]:
    """Yield the current figures of each entity type of `host`."""
    active: Counter[str] = Counter()
    queued: Counter[str] = Counter()
    # The order is irrelevant, and following it would make the copy ten times as slow.
    for batch in metrics.batches(list(dict.values(host.owner.entities))):
        for entity in batch:
            active[entity.behaviour.name] += 1
            queued[entity.behaviour.name] += entity.pending
        yield None
    for name in list(host.types):
        yield metrics.ENTITIES_ACTIVE, (name,), active[name]
        yield metrics.ENTITY_QUEUED, (name,), queued[name]
        yield metrics.ENTITY_SHARDS, (name,), len(host.held.keys() & shards_of(name))
        yield metrics.ENTITY_CACHE, (name,), host.owner.cache.sizes[name]
        yield metrics.ENTITY_PAGES, (name,), 0
        yield metrics.ENTITY_FAILED, (name,), 0
        yield metrics.ENTITY_TURN_TIMEOUTS, (name,), 0
    yield metrics.ENTITY_UNREACHABLE, (), int(host.membership.is_isolated)


def store_samples(commit_age: float, clock_offset: float) -> Iterator[metrics.Sample]:
    """Yield the figures of the connection to the store. Both arguments are in seconds."""
    yield metrics.STORE_COMMIT_AGE, (), commit_age
    yield metrics.STORE_CLOCK_OFFSET, (), clock_offset
    for operation in _OPERATIONS:
        yield metrics.STORE_ERRORS, (operation,), 0
