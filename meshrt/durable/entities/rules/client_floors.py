"""The floors that clients have acknowledged, which let an entity drop their replies early.

They are only hints. A member that lacks a floor keeps the replies until they expire.
"""

from collections import OrderedDict
from typing import NamedTuple

from meshrt.durable.entities.rules.protocol import REPLY_LIFETIME


class _Floor(NamedTuple):
    number: int
    raised_at: float


class ClientFloors:
    """The last floor of each client that has acknowledged within `REPLY_LIFETIME`."""

    def __init__(self) -> None:
        self._floors: OrderedDict[int, _Floor] = OrderedDict()

    def raise_to(self, client: int, floor: int, now: float) -> None:
        """Record an acknowledgement at the monotonic time `now`."""
        floors = self._floors
        floors[client] = _Floor(max(floor, self.get(client)), now)
        floors.move_to_end(client)
        while now - next(iter(floors.values())).raised_at > REPLY_LIFETIME:
            floors.popitem(last=False)

    def get(self, client: int) -> int:
        """Return the floor of a client, or 0."""
        return self._floors[client].number if client in self._floors else 0
