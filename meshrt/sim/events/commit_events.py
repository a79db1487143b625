"""Trace events and boundaries for the commits of entities and workflows."""

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Final

from meshrt.sim import patches
from meshrt.sim.boundaries import reach
from meshrt.sim.events import entity_events
from meshrt.sim.kernel import Incarnation, sim

if TYPE_CHECKING:
    from meshrt.durable.entities.rules.batch import Batch

# The batch that each incarnation has collected, until the store has applied it.
_uncommitted: Final[dict[Incarnation, Batch]] = {}


def handler_label(type_: str, handler: str) -> str:
    """Return the name of a handler in an event, such as `Order.pay` or `checkout.start`."""
    from meshrt.durable.schema.source_names import handler_title
    from meshrt.durable.store.shards import WORKFLOW_PREFIX

    label = handler_title(type_, handler).removeprefix(WORKFLOW_PREFIX).removeprefix("Main.")
    return label.removesuffix(".advance") if type_.startswith(WORKFLOW_PREFIX) else label


def _reach_turns(position: str, batch: Batch) -> None:
    requests = (turn.request for _, turns in batch.turns for turn in turns)
    for label in dict.fromkeys(handler_label(sent.type, sent.handler) for sent in requests):
        reach(f"{position} commit {label}")


def _committed(batch: Batch) -> None:
    for _, turns in batch.turns:
        for turn in turns:
            entity_events.record_commit(turn)
    _reach_turns("after", batch)


def take_commit() -> Callable[[], None] | None:
    """Return a function to call once the store has applied the running machine's next write.

    Returns None if that write commits no turn.
    """
    batch = _uncommitted.pop(sim.running, None)
    return None if batch is None else partial(_committed, batch)


@patches.each_copy("meshrt.durable.entities.rules.instrument")
def _observe_commits(_module: object) -> None:
    from meshrt.durable.entities.rules.instrument import INSTRUMENTS, EntityInstrument

    class Recorder(EntityInstrument):
        def commit_started(self, batch: Batch) -> None:
            if batch.turns:
                _uncommitted[sim.running] = batch
                _reach_turns("before", batch)

        def commit_confirmed(self) -> None:
            # A batch that is left has changed nothing, so the store was only read.
            if (batch := _uncommitted.pop(sim.running, None)) is not None:
                _committed(batch)

        def commit_failed(self) -> None:
            _uncommitted.pop(sim.running, None)

    INSTRUMENTS.append(Recorder())
