"""The floors that clients have acknowledged, which let an entity drop their replies early.

They are only hints. A member that lacks a floor keeps the replies until they expire.
"""

from __future__ import annotations

from collections import OrderedDict

from meshrt.entities.rules.protocol import REPLY_LIFETIME


class ClientFloors:
    """The last floor of each client that has acknowledged within `REPLY_LIFETIME`."""

    def __init__(self) -> None:
        self._floors: OrderedDict[int, tuple[int, float]] = OrderedDict()

    def raise_to(self, client: int, floor: int, now: float) -> None:
        """Record an acknowledgement at the monotonic time `now`."""
        floors = self._floors
        floors[client] = max(floor, self.get(client)), now
        floors.move_to_end(client)
        while now - next(iter(floors.values()))[1] > REPLY_LIFETIME:
            floors.popitem(last=False)

    def get(self, client: int) -> int:
        """Return the floor of a client, or 0."""
        return self._floors.get(client, (0,))[0]
