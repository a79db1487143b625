"""The runs that wait for a slot, and their exchange between nodes by work stealing.

The owner of a run's shard has the run in the backlog of its lane. If the owner has no room for the
lane, or lacks its role, it *advertises* the first run to the other members. A member with room then
requests some runs, and adds them to its own backlog. Nodes thus do not compete for the same rows,
and an idle node reads nothing (Blumofe and Leiserson, "Scheduling Multithreaded Computations by
Work Stealing", 1999).

The messages are only hints, because a run's record decides each claim. If one is lost with its
runs, the owner finds them again in its next survey. All times of this module are monotonic seconds.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from math import inf
from typing import Final, NamedTuple

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.store.interface import decode_key
from meshrt.durable.workflows.rules.backlog import START, Backlog, Waiter
from meshrt.durable.workflows.rules.positional import Positional
from meshrt.durable.workflows.rules.record import LANES
from meshrt.durable.workflows.rules.slots import Lane

# The number of runs that a backlog has at most, and that one message hands over.
_MAX_FRONT: Final = 512
_MAX_HANDOVER: Final = 256

# The time between two advertisements of a lane, and for which the receiver believes one.
_ADVERTISEMENT_INTERVAL: Final = 1.0
_ADVERTISEMENT_LIFETIME: Final = 3.0

# The time for which a lane waits for the reply to a request.
_REPLY_TIMEOUT: Final = 0.5

# The milliseconds by which another node's run must be older than this node's to go first. A run
# costs less on its owner.
_LOCALITY: Final = 1000


class Supply(Positional, tag="supply"):
    """The sender's first remaining run in a lane or None, and the runs that it hands over."""

    lane: Lane
    head: Waiter | None
    runs: tuple[Waiter, ...] = ()


class Demand(Positional, tag="demand"):
    """A request for at most `count` runs of a lane."""

    lane: Lane
    count: int


def parse_hint(data: bytes) -> Supply | Demand | None:
    """Return the message in the serialized pair of its tag and its term, or None."""
    with suppress(UnreadableState, TypeError):
        match decode_term(data):
            case Supply.TAG, ((str(), state, str(), *_), *_) as term, *_ if state in LANES:
                supply = Supply.from_term(term)
                runs = (*supply.runs, supply.head) if supply.head else supply.runs
                if all(_is_valid(run, supply.lane) for run in runs):
                    return supply
            case Demand.TAG, ((str(), state, str(), *_), int(), *_) as term, *_ if state in LANES:
                return Demand.from_term(term)
    return None


def _is_valid(run: Waiter, lane: Lane) -> bool:
    with suppress(ValueError):
        has_types = tuple(map(type, run)) == (int, int, int, bytes, str, int)
        return has_types and run.type == lane.type and isinstance(decode_key(run.key), str)
    return False


class _Advertisement(NamedTuple):
    head: Waiter
    expiry: float


class _Waiting:
    """The runs of one lane.

    Attributes:
        donors: The advertisements of other nodes.
        asked, reply_due: The node whose reply the lane awaits, and the end of that wait or `inf`.
        advertised: This node's last advertisement, until it must be repeated.
    """

    def __init__(self) -> None:
        self.backlog = Backlog()
        self.donors: dict[str, _Advertisement] = {}
        self.asked = ""
        self.reply_due = inf
        self.advertised: _Advertisement | None = None


class Lanes:
    """The lanes of a node. `send(node, message)` sends a message, to all others for None.

    Attributes:
        waiting: The lanes that may have a run, here or on another node.
    """

    def __init__(self, send: Callable[[str | None, Supply | Demand], None]) -> None:
        self._send = send
        self.waiting: dict[Lane, _Waiting] = {}

    def backlog(self, lane: Lane) -> Backlog:
        """Return the backlog of a lane. Call `settle` after removing runs."""
        return self._lane(lane).backlog

    def _lane(self, lane: Lane) -> _Waiting:
        if lane not in self.waiting:
            self.waiting[lane] = _Waiting()
        return self.waiting[lane]

    def add(self, lane: Lane, waiter: Waiter) -> None:
        """Add a run whose row this node has committed."""
        backlog = self.backlog(lane)
        backlog.add(waiter)
        if len(backlog.front) > _MAX_FRONT:
            backlog.truncate(_MAX_FRONT // 2)

    def rewind(self, lane: Lane) -> None:
        """Read a lane from its start, because an earlier owner may have left runs."""
        self.backlog(lane).cursor = START

    def settle(self, lane: Lane) -> None:
        """Forget a lane if it has no runs."""
        waiting = self._lane(lane)
        if not waiting.backlog.head:
            waiting.advertised = None
        if not (waiting.backlog or waiting.donors):
            del self.waiting[lane]

    def unread(self) -> Iterator[Lane]:
        """Yield the lanes whose next run is only in the index."""
        for lane, waiting in self.waiting.items():
            if waiting.backlog.cursor and not waiting.backlog.head:
                yield lane

    def ready(self) -> list[Lane]:
        """Return the lanes that allow `take`, in the order of their runs. None may be `unread`."""
        lanes = [lane for lane, waiting in self.waiting.items() if waiting.reply_due == inf]
        return sorted(lanes, key=self._rank) if len(lanes) > 1 else lanes

    def _rank(self, lane: Lane) -> tuple[int, bool, Waiter]:
        waiting = self.waiting[lane]
        head = min([*waiting.backlog.front[:1], *[donor.head for donor in waiting.donors.values()]])
        # Fewer nodes can take a run that needs a role.
        return head.priority, not lane.role, head

    def take(self, lane: Lane, room: int, now: float) -> Waiter | None:
        """Return the first run of a lane, or request up to `room` from the node that has it."""
        waiting = self.waiting[lane]
        own = waiting.backlog.head
        donors = waiting.donors
        if donors:
            node = min(donors, key=lambda node: donors[node].head)
            head = donors[node].head
            if own is None or (head.priority, head.since + _LOCALITY) < (own.priority, own.since):
                waiting.asked = node
                waiting.reply_due = now + _REPLY_TIMEOUT
                self._send(node, Demand(lane, room))
                return None
        waiter = waiting.backlog.pop()
        self.settle(lane)
        return waiter

    def advertise(self, is_surplus: Callable[[Lane], bool], now: float) -> None:
        """Tell the other nodes of the lanes for which `is_surplus`, unless they know them."""
        for lane, waiting in self.waiting.items():
            head = waiting.backlog.head
            last = waiting.advertised
            is_known = head and last and last.expiry > now and last.head.priority <= head.priority
            if head and not is_known and is_surplus(lane):
                waiting.advertised = _Advertisement(head, now + _ADVERTISEMENT_INTERVAL)
                self._send(None, Supply(lane, head))

    def on_demand(self, node: str, demand: Demand) -> None:
        """Hand over the runs that another node requests."""
        backlog = self.backlog(demand.lane)
        runs: list[Waiter] = []
        while backlog.head and len(runs) < min(demand.count, _MAX_HANDOVER):
            runs.append(backlog.pop())
        self._send(node, Supply(demand.lane, backlog.head, tuple(runs)))
        self.settle(demand.lane)

    def on_supply(self, node: str, supply: Supply, now: float) -> None:
        """Take an advertisement, or the reply to a request."""
        waiting = self._lane(supply.lane)
        waiting.backlog.insert(supply.runs)
        if supply.head is None:
            waiting.donors.pop(node, None)
        else:
            waiting.donors[node] = _Advertisement(supply.head, now + _ADVERTISEMENT_LIFETIME)
        if node == waiting.asked and (supply.runs or supply.head is None):
            waiting.reply_due = inf
        self.settle(supply.lane)

    def expire(self, now: float) -> None:
        """Forget the nodes that have not repeated their advertisements, or have not replied."""
        for lane, waiting in [*self.waiting.items()]:
            if now >= waiting.reply_due:
                waiting.reply_due = inf
                waiting.donors.pop(waiting.asked, None)
            waiting.donors = {
                node: donor for node, donor in waiting.donors.items() if donor.expiry > now
            }
            self.settle(lane)
