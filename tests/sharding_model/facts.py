"""The facts of a phase that all checks use: its faults, and the lives that have survived it."""

from collections.abc import Iterator
from math import inf

from tests.sharding_model.history import History, Life, Node, Phase, Request, Stall, Turn

TICK_TIME = 4.0
"""The tick time of all nodes, in seconds."""

TAKEOVER_TIME = 1.25 * TICK_TIME + 2.5
"""The time after which both sides of a partition have noticed it and serve all keys."""

PRECISION = 0.002
"""The time by which a note can follow its event. It is a few steps of the scheduler."""

PROMPT = 1.0
"""Many round trips of the simulated network, and longer than the handlers of a burst."""

KEYS_FOR_EACH_HOST = 5
"""With this many keys for each host, the hashes of the scripts' names leave no host without one."""

_SAFE_STALL = 5 / 8 * TICK_TIME
_PROBED = ("desk", "den", "hall", "yard")


def is_long(stall: Stall) -> bool:
    """Return whether nodes may have lost each other during `stall`."""
    return stall.end - stall.start >= _SAFE_STALL


class Facts:
    """The facts of one phase.

    Attributes:
        requests: The requests of the phase, without its `publications`.
        is_connected: Whether no connection between two running nodes can have closed.
        is_calm: Whether no node has crashed either.
        lives: The lives that have existed during the phase.
        inherited: Those that have answered the previous census, each with its last turn.
        survivors: Those that have answered this census, each with its last turn.
        blocked: The keys that have refused this census, because they are blocked.
        hidden: The lives that one of those keys may have.
        split: The long pause or partition, if that is all that happened.
    """

    def __init__(self, history: History, phase: Phase, previous: Facts | None) -> None:
        self.history = history
        self.phase = phase
        self.inherited: dict[Life, Turn] = previous.survivors if previous else {}
        issued = [each for each in history.requests.values() if each.time in phase]
        self.requests = [each for each in issued if not each.is_publication]
        self.publications = [each for each in issued if each.is_publication]
        self.turns = [turn for turn in history.turns if turn.time in phase]
        self.nodes = [n for n in history.nodes if n.started <= phase.end and n.exited > phase.start]
        self.crashed = [node for node in self.nodes if node.crashed in phase]
        self.long_stalls = [*filter(is_long, phase.stalls)]
        self.is_connected = not (self.long_stalls or phase.resets)
        self.is_calm = self.is_connected and not self.crashed
        self.has_only_stalls = not (self.crashed or phase.resets)
        self.split = self._find_split()
        new = (life for life in history.lives.values() if life.started in phase)
        self.lives = [*self.inherited, *(previous.hidden if previous else ()), *new]
        # Rooms answer the census. Other keys are called just before it, and booths have stopped.
        probes = {each.key: each for each in self.requests if each.key.startswith(_PROBED)}
        members = (turn for turn in self.turns if turn.kind == "member")
        probed = (turn for probe in probes.values() for turn in probe.runs)
        self.survivors = {turn.life: turn for turn in (*members, *probed)}
        self.blocked = {key for key, probe in probes.items() if "is blocked" in probe.error}
        self.hidden = [
            life for life in self.lives if life.key in self.blocked and not self._is_replaced(life)
        ]

    @classmethod
    def of(cls, history: History) -> Iterator[Facts]:
        """Yield the facts of each phase."""
        facts = None
        for phase in history.phases:
            facts = cls(history, phase, facts)
            yield facts

    def _is_replaced(self, life: Life) -> bool:
        """Return whether the key of `life` has started again while all nodes were connected."""
        latest = max(other.started for other in self.lives if other.key == life.key)
        return self.is_connected and latest > life.started and latest in self.phase

    def _find_split(self) -> Stall | None:
        if not self.has_only_stalls or len(self.long_stalls) != 1:
            return None
        (stall,) = self.long_stalls
        if stall.kind == "cut" or any(node.stopped in self.phase for node in self.nodes):
            return None
        # Keys can move away from a paused node unobserved, but then they get no rivals.
        is_join_harmless = all(
            stall.kind == "pause" and node.started < stall.start and node.name not in stall.names
            for node in self.nodes
            if node.started in self.phase
        )
        is_last = all(each is stall or each.end <= stall.start + 0.1 for each in self.phase.stalls)
        return stall if is_join_harmless and is_last else None

    def receives(self, crashed: Node) -> bool:
        """Return whether keys may have been moving to a node when it crashed."""
        others = (node for node in self.nodes if node is not crashed)
        return crashed.is_host and (
            crashed.started in self.phase
            or any(node.stopped <= crashed.crashed + PROMPT for node in others)
        )

    def is_attached(self, request: Request) -> bool:
        """Return whether the sender of `request` has had the time to send it."""
        if request.time not in self.phase or request.node.crashed in self.phase:
            return False
        # Only keys outlive the graceful stop of their node.
        is_cut_short = request.time >= request.node.stopped and request.finished == inf
        return not is_cut_short or request.sender in self.history.lives
