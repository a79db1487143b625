"""Admission: the steps that a member passes before it hosts its entity types.

A member joins without types. Until it is admitted, it sends no call and commits only its own row,
so it claims no shard or lease. The admission is repeated after each join, and whenever the program
loads further definitions. The writer runs one round of a step at a time between its other
operations, so the member keeps committing during a long step.

A call's default timeout restarts while a step makes progress, so that a script can outlast a long
search. A member that imports a module late keeps its shards, and its finished turns wait. A program
does not exit normally before its admission is decided. The store of a test has only one build, so
it skips the check of the schema.

A program that exits before its entity runtime starts is not checked, and has written nothing.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from math import inf
from typing import Final, NamedTuple

from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.rules.turn import Behaviour

# The seconds between two restarts of the timeouts of the waiting calls.
_RESTART_INTERVAL: Final = 0.5


class BuildRefused(Exception):
    """The build must not use the store. The text is a message for the user."""


class Candidate(NamedTuple):
    """A member that waits for its admission. Its row is already in the store.

    Attributes:
        member: Its id.
        node: Its node name, or "".
        types: The entity types that it will host, by stored name.
        log: A function that writes a warning.
    """

    member: int
    node: str
    types: Mapping[str, Behaviour]
    log: Callable[[str], None]


Round = Callable[[], Awaitable[float | None]]
"""A short part of a step. It returns the seconds until the next one, or None after the last.

A result of 0 means that the step makes progress, so the waiting calls do not time out. A round
may raise `BuildRefused`. After a `StoreError`, it is called again.
"""

Step = Callable[[Candidate], Round]
"""A function that begins a step. It is called for each admission, when the step's turn has come."""


class Admission:
    """The admission of `host` by `steps`, in their order.

    `revision()` returns a number that changes whenever the program loads further definitions.

    Attributes:
        completed_at: The monotonic time at which the last admission was completed, or `-inf`.
    """

    def __init__(
        self, host: Host, steps: Sequence[Step] = (), revision: Callable[[], int] = int
    ) -> None:
        self._host = host
        self._steps = list(steps)
        self._revision = revision
        # The member id and the revision of the last complete admission, and of the running one.
        self._admitted_id = self._admitted_revision = -1
        self._running = (-1, -1)
        self._types: Mapping[str, Behaviour] = {}
        self._remaining: list[Step] = []
        self._round: Round | None = None
        self.completed_at = self._round_at = self._restarted_at = -inf
        host.caller.may_send = self.is_complete

    def add(self, step: Step) -> None:
        """Append a step, before the first admission."""
        self._steps.append(step)

    def repeat(self) -> None:
        """Admit the member again. It keeps its shards, but commits no turn until then."""
        self._admitted_id = -1
        self._running = (-1, -1)

    def is_complete(self) -> bool:
        """Return whether the member is admitted with all definitions that are loaded now."""
        is_same_member = self._admitted_id == self._host.membership.me.id
        return is_same_member and self._admitted_revision == self._revision()

    def due(self) -> float:
        """Return the monotonic time from which `advance` has work."""
        return inf if self.is_complete() else self._round_at

    async def advance(self, now: Callable[[], float]) -> None:
        """Run the next round, and admit the member after the last one.

        Raises `BuildRefused` and `StoreError`.
        """
        host = self._host
        me = self._host.membership.me
        if self._running != (current := (me.id, self._revision())):
            self._running = current
            self._types = dict(host.types)
            self._remaining = list(self._steps)
            self._round = None
        if self._remaining:
            if self._round is None:
                self._round = self._remaining[0](Candidate(me.id, me.node, self._types, host.log))
            if (delay := await self._round()) is not None:
                self._round_at = now() + delay
                if not delay and now() - self._restarted_at >= _RESTART_INTERVAL:
                    # A script whose first call timed out during each search could never start.
                    self._restarted_at = now()
                    host.caller.restart_default_timeouts(now())
                return
            self._remaining = self._remaining[1:]
            self._round = None
        self._round_at = -inf
        if not self._remaining:
            self._admitted_id, self._admitted_revision = self._running
            self.completed_at = now()
            host.on_admitted(tuple(sorted(self._types)), now())
