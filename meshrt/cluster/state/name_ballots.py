"""Ballots: this node's pending registrations and removals of global names."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from heapq import heappop, heappush

from meshrt.cluster.wire.messages import Entry

ResultCallback = Callable[[int], None]


class Phase(Enum):
    WAITING = auto()
    COORDINATOR = auto()
    OTHERS = auto()
    PAUSE = auto()
    CONFIRMING = auto()


@dataclass(eq=False, slots=True)
class Ballot:
    """A registration attempt, or a removal that awaits confirmation.

    Attributes:
        number: The ballot number. It changes on each retry, so that stale votes are ignored.
        since: The time at which the operation was requested.
        voters: The nodes that were sent the request, in order.
        awaited: The nodes that have not replied yet.
    """

    number: int
    entry: Entry
    on_result: ResultCallback
    since: float
    phase: Phase = Phase.WAITING
    deadline: float = 0.0
    voters: dict[str, None] = field(default_factory=dict)
    awaited: set[str] = field(default_factory=set)
    attempts: int = 0

    def has_quorum(self) -> bool:
        """Return whether a quorum has granted the lock.

        A quorum is more than half of the nodes in `voters`, or exactly half including the node with
        the lowest name. Two rivals cannot both have one.
        """
        for_it, all_votes = len(self.voters) - len(self.awaited), len(self.voters)
        if 2 * for_it == all_votes:
            return min(self.voters) not in self.awaited
        return 2 * for_it > all_votes


class Ballots:
    """The active ballots."""

    def __init__(self) -> None:
        self._by_number: dict[int, Ballot] = {}
        self._by_process: dict[int, dict[Ballot, None]] = {}
        # A heap of (wakeup time, ballot number). Finished ballots are removed lazily.
        self._times: list[tuple[float, int]] = []

    def __len__(self) -> int:
        return len(self._by_number)

    def get(self, number: int) -> Ballot | None:
        """Return the ballot with this number, or None if it has finished or been retried."""
        return self._by_number.get(number)

    def add(self, ballot: Ballot) -> None:
        """Add a ballot whose deadline has been set."""
        self._by_number[ballot.number] = ballot
        self._by_process.setdefault(ballot.entry.pid.number, {})[ballot] = None
        heappush(self._times, (ballot.deadline, ballot.number))

    def remove(self, ballot: Ballot) -> None:
        """Remove a ballot."""
        del self._by_number[ballot.number]
        number = ballot.entry.pid.number
        of_process = self._by_process[number]
        del of_process[ballot]
        if not of_process:
            del self._by_process[number]

    def wake(self, ballot: Ballot, time: float) -> None:
        """Schedule an additional wakeup for `ballot` at `time`."""
        heappush(self._times, (time, ballot.number))

    def running(self) -> Iterator[Ballot]:
        """Iterate over the current ballots, skipping any that finish during the iteration."""
        for number in list(self._by_number):
            ballot = self._by_number.get(number)
            if ballot is not None:
                yield ballot

    def of_process(self, number: int) -> Iterator[Ballot]:
        """Like `running`, but only for ballots of the local process `number`."""
        ballots = self._by_process.get(number, {})
        for ballot in list(ballots):
            if ballot in ballots:
                yield ballot

    def due(self, now: float) -> Iterator[Ballot]:
        """Yield the ballots whose deadline or wakeup time has passed."""
        while (time := self.next_deadline()) is not None and time <= now:
            yield self._by_number[heappop(self._times)[1]]

    def next_deadline(self) -> float | None:
        """Return the earliest deadline or wakeup time, or None."""
        times = self._times
        while times and times[0][1] not in self._by_number:
            heappop(times)
        return times[0][0] if times else None
