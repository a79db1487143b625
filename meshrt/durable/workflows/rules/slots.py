"""The limit on the runs that one node executes, and its division among the workflows.

A run that has a process holds a *slot*. The others wait in the store, in a *lane*.

No step can be preempted, so a workflow must leave room for the others in advance. It may have at
most seven slots for each free one (Choudhury and Hahne, "Dynamic Queue Length Thresholds for
Shared-Memory Packet Switches", 1998). Of 256 slots, one workflow gets 224, and the next one 28.

A crash leaves no record of its cause, so it counts against each run that had a slot. As for stored
messages (`meshrt.durable.entities.rules.quarantine`), further crashes narrow the group of suspects
that run together. A step that kills its OS process is thus alone when it does so for the last time:

| Crashes at one operation | Lane | The run executes |
|---|---|---|
| 0 or 1 | `READY` | with any others |
| 2 | `SUSPECT` | with at most 15 other suspects |
| 3 | `ISOLATED` | without any other suspect |
| 4 | | no more, because it is blocked |

A free slot goes to the workflow that has the fewest. A run also releases its slot between two
operations if another workflow waits, and has none or at least two fewer. Within a workflow, the
priority decides between the lanes, then the need for a role, and then the time.

In a program with a `per:` step, a new run that finds no slot gets a *brief* one beyond the limit,
in which it only reaches its first queue. A burst of starts would otherwise fill the lane before
their values are known.

An attempt also releases its slot before a step for a role that its node does not serve, and before
any operation while its workflow is paused.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable
from typing import Final, NamedTuple

from meshrt.durable.entities.interface.turns import GROUP_SIZE, MAX_CRASHES, group_share
from meshrt.durable.workflows.rules.record import LANES, READY, LaneState

MAX_RUN_CRASHES: Final = MAX_CRASHES + 1
"""The times that a run is tried if its node crashes or stalls during the same operation, such as a
step.

Limit (workflows, crashes): The run is blocked, because it may be the cause of these crashes.

A stored message does not count its first crash.
"""

# The slots that a workflow may have for each free one, and the greatest part of all slots that is
# held back for the workflows that have none.
_THRESHOLD: Final = 7
_RESERVE: Final = 8

# The number of brief slots. It exceeds that of the stored starts which a node handles at once.
_MAX_BRIEF: Final = 4096


class Lane(NamedTuple):
    """The runs with one entity type that wait for a slot in one state, on a node with `role`."""

    type: str
    state: LaneState
    role: str = ""


def lane_of(crashes: int) -> LaneState:
    """Return the lane of a run whose operation has been lost in so many crashes."""
    return LANES[min(max(crashes - 1, 0), len(LANES) - 1)]


def is_culprit(crashes: int, limit: int, is_alone: bool) -> bool:
    """Return whether a run must not execute again after so many crashes.

    A `limit` below `MAX_RUN_CRASHES` applies only if the run was alone on its node in the last
    crash. Otherwise another run may be the cause, and the isolation of the suspects continues.
    """
    return crashes >= (limit if is_alone else max(limit, MAX_RUN_CRASHES))


class Slots:
    """The slots of a node.

    Args:
        workflows: The entity types of the workflows that the node hosts. They may change.
        waiting: The lanes that have a run for this node. They may change.
        on_release: A function that is called when there is more room.
        is_limited: A function that returns whether a workflow's runs count towards `limit`.
        serves: A function that returns whether the node may execute a lane now, if there is room.

    Attributes:
        limit: The number of slots.
        used: The number of slots that are taken, including those beyond the limit.
    """

    def __init__(
        self,
        limit: int,
        workflows: Collection[str],
        waiting: Collection[Lane],
        on_release: Callable[[], None],
        is_limited: Callable[[str], bool] = lambda _workflow: True,
        serves: Callable[[Lane], bool] = lambda _lane: True,
    ) -> None:
        self.limit = limit
        self._workflows = workflows
        self._waiting = waiting
        self._on_release = on_release
        self._is_limited = is_limited
        self._serves = serves
        self.used = self._limited = self._brief = self._suspects = self._attempts = 0
        self._running: Counter[str] = Counter()

    def used_by(self, workflow: str) -> int:
        """Return the slots within the limit that the runs with this entity type have."""
        return self._running[workflow] if self._is_limited(workflow) else 0

    def has_room(self, lane: Lane) -> bool:
        """Return whether a run of this lane may take a slot."""
        return self._serves(lane) and (not self._is_limited(lane.type) or self.room(lane) > 0)

    def room(self, lane: Lane) -> int:
        """Return the number of slots that the runs of a lane can take, if the node serves it."""
        own = self._running[lane.type]
        room = free = self.limit - self._limited
        if len(self._workflows) > 1 and (others := sum(map(self._is_limited, self._workflows)) - 1):
            busy = sum(map(self._is_limited, self._running)) - (1 if own else 0)
            reserved = min(others - busy, self.limit // _RESERVE)
            # Each slot that it takes raises `own` and lowers `free`.
            room = min(free - reserved, (_THRESHOLD * (free + 1) - own) // (_THRESHOLD + 1))
            room = max(room, min(free, 0 if own else 1))
        if share := _share(lane):
            room = min(room, (GROUP_SIZE - self._suspects) // share)
        return max(room, 0)

    def next_lane(self, lanes: Iterable[Lane]) -> Lane | None:
        """Return the first lane with room among those whose workflows have the fewest slots."""
        return min(filter(self.has_room, lanes), key=self._rank, default=None)

    def admits(self, lane: Lane) -> bool:
        """Return whether a newly ready run may take a slot before those that wait."""
        if not self.has_room(lane) or lane in self._waiting:
            return False
        first = self.next_lane(self._waiting) if self._waiting else None
        return first is None or self._rank(lane) < self._rank(first)

    def _rank(self, lane: Lane) -> tuple[int, int]:
        # A suspect has waited longer than the others, and needs more room.
        return self._running[lane.type], -_share(lane)

    def is_unfair(self, workflow: str) -> bool:
        """Return whether a run of `workflow` should release its slot for another workflow."""
        count = self._running[workflow]
        return any(
            not _share(lane)
            and lane.type != workflow
            and self._serves(lane)
            and self._running[lane.type] < max(count - 1, 1)
            and not self.has_room(lane)
            for lane in self._waiting
        )

    def take(self, lane: Lane | None) -> Slot:
        """Take a slot for a lane, or a brief one for None."""
        self._attempts += 1
        self._count(lane, 1)
        return Slot(self, lane, self._attempts)

    def take_brief(self) -> Slot | None:
        """Return a slot beyond the limit, in which a run only finds its first queue, or None."""
        return self.take(None) if self._brief < _MAX_BRIEF else None

    def _count(self, lane: Lane | None, change: int) -> None:
        self.used += change
        if lane is None:
            self._brief += change
        else:
            if self._is_limited(lane.type):
                self._limited += change
                self._suspects += change * _share(lane)
            self._running[lane.type] += change
            if not self._running[lane.type]:
                del self._running[lane.type]
        if change < 0:
            self._on_release()


class Slot:
    """A slot that is taken for a lane, or a brief one for None.

    Attributes:
        attempt: A number that no other slot of the node has had.
        state: The state of the lane for which it was taken.
    """

    def __init__(self, slots: Slots, lane: Lane | None, attempt: int) -> None:
        self._slots = slots
        self._lane = lane
        self._is_taken = True
        self.attempt = attempt
        self.state = READY if lane is None else lane.state

    @property
    def is_unfair(self) -> bool:
        """Whether the run should give up the slot."""
        return self._lane is None or self._slots.is_unfair(self._lane.type)

    def serves(self, role: str) -> bool:
        """Return whether the run may continue here with an operation that needs `role`."""
        return self._lane is not None and self._slots._serves(self._lane._replace(role=role))

    def clear_suspicion(self) -> None:
        """Record that the run has passed the operation at which its node has crashed."""
        if (lane := self._lane) is not None and self._is_taken and _share(lane):
            self._lane = lane._replace(state=READY)
            self._slots._count(self._lane, 1)
            self._slots._count(lane, -1)

    def release(self) -> None:
        """Free the slot. Further calls do nothing."""
        if self._is_taken:
            self._is_taken = False
            self._slots._count(self._lane, -1)


def _share(lane: Lane) -> int:
    return group_share(LANES.index(lane.state))
