"""The pace at which a member gives up the shards of large entities.

The next owner must read and decode each of them. Activations that run together share a core and
all finish late, and their calls may time out. The old owner therefore keeps serving a shard with
large entities until the previous ones have had the time to be activated.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from math import inf
from typing import Final

from meshrt.durable.entities.rules.activation import Activation

# A high estimate of the seconds that an activation takes for each stored byte.
_SECONDS_PER_BYTE: Final = 0.1 / (1 << 20)

# The seconds of activations that may be outstanding when a further shard goes.
_BACKLOG: Final = 1.0


class Handover:
    """The estimate of the activations that a member has caused on others.

    Attributes:
        deadline: The monotonic time from which no shard is held back, because the member stops.
    """

    def __init__(self) -> None:
        self.deadline = inf
        self._done_at = -inf

    def pace(self, shards: Iterable[str], large: Iterable[Activation], now: float) -> Iterator[str]:
        """Yield the `shards` that may go now. The caller must close each one that it takes."""
        sizes: Counter[str] = Counter()
        for entity in large:
            sizes[entity.shard] += entity.size
        for shard in shards:
            if shard not in sizes or now >= self.deadline:
                yield shard
            elif self._done_at - now <= _BACKLOG:
                self._done_at = max(self._done_at, now) + sizes[shard] * _SECONDS_PER_BYTE
                yield shard
