"""The ballots of a node: its attempts to register names, and removals that others confirm."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from heapq import heappop, heappush

from meshrt.node.wire.messages import Entry

Answer = Callable[[int], None]


class Phase(Enum):
    WAITING = auto()
    BOSS = auto()
    OTHERS = auto()
    PAUSE = auto()
    CONFIRMING = auto()


@dataclass(eq=False, slots=True)
class Ballot:
    """An attempt to register, or a removal to be confirmed. `since`: when it was wanted. `asked`:
    nodes that were sent the request, in order; `awaited`: those that have not answered. A
    repetition has another `number`, so that late votes of the one before do not count."""

    number: int
    entry: Entry
    answer: Answer
    since: float
    phase: Phase = Phase.WAITING
    deadline: float = 0.0
    asked: dict[str, None] = field(default_factory=dict)
    awaited: set[str] = field(default_factory=set)
    attempts: int = 0

    def granted_by_most(self) -> bool:
        """Whether those that granted it are so many that no rival can have as many: more than half
        of the asked, or half of them with the one whose name sorts lowest."""
        for_it, all_votes = len(self.asked) - len(self.awaited), len(self.asked)
        if 2 * for_it == all_votes:
            return min(self.asked) not in self.awaited
        return 2 * for_it > all_votes


class Ballots:
    """The ballots under way."""

    def __init__(self) -> None:
        self._by_number: dict[int, Ballot] = {}
        self._by_process: dict[int, dict[Ballot, None]] = {}
        # When one of them is to be looked at; also of such as have ended.
        self._times: list[tuple[float, int]] = []

    def __len__(self) -> int:
        return len(self._by_number)

    def get(self, number: int) -> Ballot | None:
        """The ballot of that number, if it has not ended or been repeated."""
        return self._by_number.get(number)

    def add(self, ballot: Ballot) -> None:
        """It begins; its deadline is known."""
        self._by_number[ballot.number] = ballot
        self._by_process.setdefault(ballot.entry.pid.number, {})[ballot] = None
        heappush(self._times, (ballot.deadline, ballot.number))

    def remove(self, ballot: Ballot) -> None:
        """It has ended."""
        del self._by_number[ballot.number]
        number = ballot.entry.pid.number
        of_process = self._by_process[number]
        del of_process[ballot]
        if not of_process:
            del self._by_process[number]

    def wake(self, ballot: Ballot, time: float) -> None:
        """It is `due` at that time too."""
        heappush(self._times, (time, ballot.number))

    def running(self) -> Iterator[Ballot]:
        """The ballots of now, without those that end while the caller goes through them."""
        for number in list(self._by_number):
            ballot = self._by_number.get(number)
            if ballot is not None:
                yield ballot

    def of_process(self, number: int) -> Iterator[Ballot]:
        """Those for the local process `number`, without those that end while the caller goes
        through them."""
        ballots = self._by_process.get(number, {})
        for ballot in list(ballots):
            if ballot in ballots:
                yield ballot

    def due(self, now: float) -> Iterator[Ballot]:
        """Those whose deadline has passed, or which were to be woken."""
        while (time := self.next_deadline()) is not None and time <= now:
            yield self._by_number[heappop(self._times)[1]]

    def next_deadline(self) -> float | None:
        """When one will be `due`."""
        times = self._times
        while times and times[0][1] not in self._by_number:
            heappop(times)
        return times[0][0] if times else None
