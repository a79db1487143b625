"""Memory estimation for the states of the active entities, for `meshc observe --by memory`.

The stored size of each state is known. It selects the largest entities, which are measured one by
one, and it scales a sample of the others (a ratio estimator; Cochran, "Sampling Techniques", 1977).
"""

from collections.abc import Iterable
from heapq import nlargest
from operator import attrgetter, itemgetter
from typing import Any, Final

from trio.lowlevel import checkpoint

from meshrt.durable.entities.rules.activation import Activation
from meshrt.durable.entities.rules.failure_log import key_text
from meshrt.process.observe.runtime_metrics import batches
lazy from meshrt.process.observe.memory import Meter

# For each type, the number of entities that are listed, and the size of the sample of the others.
_LARGEST: Final = 5
_SAMPLE_SIZE: Final = 200

# The typical bytes that a state takes in memory even if its stored form is tiny or absent.
_OVERHEAD: Final = 50


async def measure_entities(entities: list[Activation], meter: Meter) -> list[dict[str, Any]]:
    """Return the `type`, the `active` count and the `state` bytes of each type, largest first.

    `largest` lists the `key` and the `state` bytes of its largest entities. The key is the text of
    a Mesh literal, which is empty for a type without keys.
    """
    types: dict[str, list[Activation]] = {}
    for batch in batches(entities):
        for entity in batch:
            types.setdefault(entity.behaviour.name, []).append(entity)
        await checkpoint()
    measurements = [
        {"type": name, **await _measure_type(activations, meter)}
        for name, activations in types.items()
    ]
    return sorted(measurements, key=itemgetter("state"), reverse=True)


async def _measure_type(entities: list[Activation], meter: Meter) -> dict[str, Any]:
    largest: list[Activation] = []
    others: list[Activation] = []
    weight = 0
    for batch in batches(entities):
        largest = nlargest(_LARGEST, largest + batch, attrgetter("size"))
        await checkpoint()
    for batch in batches(entities):
        rest = [entity for entity in batch if entity not in largest]
        others += rest
        weight += _weight(rest)
        await checkpoint()
    sample = others[:: len(others) // _SAMPLE_SIZE | 1]
    scale = weight / max(1, _weight(sample))
    total = round(scale * await meter.size(_states(sample), {}))
    listed: list[dict[str, Any]] = []
    for entity in largest:
        size = await meter.size(_states([entity]), {})
        _, key = entity.address
        listed.append({"key": key_text(key), "state": size})
        total += size
    listed.sort(key=itemgetter("state"), reverse=True)
    return {"active": len(entities), "state": total, "largest": listed}


def _weight(entities: list[Activation]) -> int:
    return sum([entity.size for entity in entities]) + _OVERHEAD * len(entities)


def _states(entities: Iterable[Activation]) -> list[object]:
    return [entity.state.value for entity in entities if entity.state is not None]
