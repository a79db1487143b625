"""Bisection of failed commits, which finds the entities whose writes the store rejects.

A commit can fail because of a single entity: its row is locked, or its writes exceed a limit of the
database. The error does not tell which one. The entities of a failed commit are therefore committed
in halves, apart from all other work, until the failing ones are alone.
"""

from collections.abc import Iterable
from math import inf
from typing import Final

from meshrt.durable.entities.rules.activation import Activation

# The seconds before an entity is committed alone again. They double up to the maximum.
_FIRST_DELAY: Final = 0.01
_MAX_DELAY: Final = 1.0

_MAX_POSTPONEMENT: Final = 30.0
"""The delay between the attempts to commit a stored cast or timer that a lock or a full disk
blocks. It is a quarter of the time since the first failure.

Limit (entities, seconds): The delay stops growing. The attempts continue without a limit.
"""

_MIN_ATTEMPTS: Final = 3
"""The attempts to commit an entity's turns while the store rejects them, as when another session
locks its row. They continue for at least `MESH_LEASE_MS`.

Limit (entities, attempts): The turns fail. A stored cast or timer does not fail if a lock or a full
disk is the cause.
"""


class Bisection:
    """The groups of entities that wait for a commit of their own.

    Attributes:
        due_at: The monotonic time at which the next group is due.
    """

    def __init__(self) -> None:
        self.due_at = inf
        self._groups: list[tuple[float, list[Activation]]] = []
        # For each entity that has failed alone, the number of failures and the time of the first.
        self._failures: dict[Activation, tuple[int, float]] = {}

    def retry(self, entities: list[Activation], now: float, patience: float) -> bool:
        """Schedule the entities of a failed commit.

        Returns false instead if there is only one, and it has failed for `patience` seconds.
        """
        if len(entities) > 1:
            middle = len(entities) // 2
            self.schedule(now, entities[:middle])
            self.schedule(now, entities[middle:])
            return True
        failures, since = self._failures.get(entities[0], (0, now))
        self._failures[entities[0]] = failures + 1, since
        if failures + 1 >= _MIN_ATTEMPTS and now - since >= patience:
            return False
        self.schedule(now + min(_FIRST_DELAY * 2 ** min(failures, 16), _MAX_DELAY), entities)
        return True

    def postpone(self, entity: Activation, now: float) -> None:
        """Schedule an entity for which `retry` has returned false, but whose turns can wait."""
        _, since = self._failures[entity]
        self.schedule(now + min((now - since) / 4, _MAX_POSTPONEMENT), [entity])

    def schedule(self, due: float, entities: list[Activation]) -> None:
        """Give `entities` a commit of their own at the monotonic time `due`."""
        for entity in entities:
            entity.is_bisected = True
        self._groups.append((due, entities))
        self.due_at = min(self.due_at, due)

    def take(self) -> list[Activation]:
        """Remove and return the group that is due first."""
        index = [due for due, _ in self._groups].index(self.due_at)
        _, entities = self._groups.pop(index)
        self.due_at = min((due for due, _ in self._groups), default=inf)
        for entity in entities:
            entity.is_bisected = False
        return entities

    def forget(self, entities: Iterable[Activation]) -> None:
        """Forget the failures of `entities`."""
        if self._failures:
            for entity in entities:
                self._failures.pop(entity, None)
