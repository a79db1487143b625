"""Flow control for large requests.

An owner rejects small requests when it has too many. A few large ones would reach any such limit,
and would cross the network again with each retry. They therefore wait in the calling member, which
has them in memory anyway, until the owner has answered earlier ones.

A request competes only with those of a similar size, so a burst of uploads delays no smaller call.
The calls of handlers have windows of their own, because the requests in flight may wait for them.

A request keeps its room until it is answered or its route is gone, even if its caller has given up.
"""

from collections import Counter
from collections.abc import Callable, Hashable
from typing import Final, NamedTuple

from meshrt.durable.entities.rules.protocol import CallFields

WINDOW: Final = 16 << 20
"""The unanswered large requests, with arguments of 1 KiB or more, that a node has sent to the
entities of one node. One entity can have half of this size.

Limit (entities, bytes): Further requests of a similar size wait on the calling node, until their
timeout. Much smaller or larger ones still pass.

The limit for one entity keeps a stuck handler from delaying the calls of other entities.
"""

Route = tuple[str | None, int, float]
"""The owner's node or None for this member, the owner's id, and the connection's start time."""


class _InFlight(NamedTuple):
    route: Route
    size: int
    owner_window: Hashable
    entity_window: Hashable


class Windows:
    """The large requests that a member has sent, and that their owners have not answered.

    A request counts even if its caller has given up, because the owner still has it.

    Attributes:
        in_flight: The requests, by the numbers of the call and of the attempt.
    """

    def __init__(self) -> None:
        self.in_flight: dict[tuple[int, int], _InFlight] = {}
        self._bytes: Counter[Hashable] = Counter()

    def reserve(
        self, attempt: tuple[int, int], fields: CallFields, route: Route, *, is_nested: bool
    ) -> bool:
        """Count a request as in flight, unless it must wait. Return whether it may be sent."""
        size = len(fields.data)
        # The sizes in one class differ by a factor of less than 16.
        owner_window = route, size.bit_length() // 4, is_nested
        entity_window = owner_window, fields.type, fields.key
        if self._bytes[owner_window] >= WINDOW or self._bytes[entity_window] >= WINDOW // 2:
            return False
        self.in_flight[attempt] = _InFlight(route, size, owner_window, entity_window)
        self._bytes[owner_window] += size
        self._bytes[entity_window] += size
        return True

    def release(self, attempt: tuple[int, int]) -> bool:
        """Record the answer to an attempt, and return whether that was a large one."""
        if (request := self.in_flight.pop(attempt, None)) is not None:
            for window in (request.owner_window, request.entity_window):
                self._bytes[window] -= request.size
                if not self._bytes[window]:
                    del self._bytes[window]
        return request is not None

    def release_lost(self, is_open: Callable[[Route], bool]) -> None:
        """Forget the requests whose answers cannot arrive, because their routes are gone."""
        for attempt, request in list(self.in_flight.items()):
            if not is_open(request.route):
                self.release(attempt)
