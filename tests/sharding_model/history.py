"""The history of a simulated run, parsed from its trace.

Only the faults, the connections between the nodes and the notes of `program/keys.mpl` count. The
runtime's own events about keys do not, so that the model does not rely on what it checks.

A *life* is the state that one run of `init` creates. It has a unique name, and a version that
each message increases by one, unless its handler panics. These are the notes:

    init = LIFE KEY PID                         `init` has run.
    run = LIFE VERSION PID SENDER NUMBER        The handler of a request has begun.
    ring = LIFE VERSION PID SET_IN_VERSION      A timer or a monitor of the key has fired.
    done = LIFE VERSION PID SET_IN_VERSION      The key's monitor of its worker has fired.
    member = LIFE VERSION PID                   The key has answered a census of its group.
    terminate = LIFE                            `terminate` has run.
    child = LIFE PID                            A linked process has started.
    child_stop = PID, child_exit = PID          Its `terminate` has begun, or has finished.
    issue = SENDER NUMBER TO IS_CALL ACTION MS  A request for a key, a pid or `rooms` is sent next.
    reply = SENDER NUMBER LIFE VERSION          A call has returned.
    failure = SENDER NUMBER ERROR               A call has failed.
    emitted = LIFE VERSION                      A plain process has received a key's message.
    watch = SENDER, down = SENDER               `Room.monitor` has returned, or has fired.
    watch = SENDER PID                          `Process.monitor` is called next.
    page = KEY                                  A subscription to a watch of the key begins.
    moving                                      The next fault meets a move that is not confirmed.
    joined = PID [LIFE], left = PID [LIFE]      The subscriber of a node, or a key, has an event.
    unsubscribed                                A node has no subscriber.
    members = PID...                            `Group.members` has returned.
    health = IS_READY                           The readiness of a node in a census.
    up = ROLE, ready                            A node has joined, or its `main` has returned.
    census, keys = KEY..., counted              A census, with the result of `Room.keys`.
"""

import re
from collections import defaultdict
from dataclasses import dataclass, field
from itertools import pairwise
from math import inf

_LINE = re.compile(r"^ *([\d.]+)  (\S*) +(note|fault|peer|start|exit) +(.*)$", re.MULTILINE)
_TERMINATE_SECONDS = 5.0


@dataclass(eq=False)
class Node:
    """One run of the program on a machine. All times in this module are virtual seconds.

    Attributes:
        ready: The time at which its `main` has returned.
        passed: The time of the first census that has found it ready.
        unready: The time of the last census that has found it not ready.
    """

    name: str
    build: str
    started: float
    is_host: bool = False
    is_subscribed: bool = True
    ready: float = inf
    passed: float = inf
    unready: float = -inf
    stopped: float = inf
    crashed: float = inf
    exited: float = inf

    def __str__(self) -> str:
        return f"node {self.name} (started at {self.started})"


@dataclass(eq=False)
class Request:
    """A call, a cast, a message to the pid of `target`, or a publication to the key `rooms`.

    A sender numbers its requests in ascending order.
    """

    sender: str
    number: int
    key: str
    is_call: bool
    action: str
    ms: int
    node: Node
    time: float
    runs: list[Turn] = field(default_factory=list)
    reply: tuple[str, int] | None = None
    error: str = ""
    finished: float = inf
    target: Life | None = None

    @property
    def is_publication(self) -> bool:
        return self.key == "rooms"

    def __str__(self) -> str:
        return f"request {self.sender} {self.number} to {self.key} (issued at {self.time})"


@dataclass(eq=False)
class Turn:
    """The handling of one message. `kind` is `run`, `ring`, `done` or `member`."""

    kind: str
    life: Life
    version: int
    node: Node
    pid: str
    time: float
    request: Request | None = None
    set_in_version: int = -1

    @property
    def action(self) -> str:
        return self.request.action if self.request else ""

    @property
    def next_version(self) -> int:
        return self.version + (self.action != "panic")


@dataclass(eq=False)
class Life:
    """The state of a key from one run of `init`, on all nodes that it moves to.

    It has two copies if a sender has restored it after a move that had arrived. `abandoned` has the
    turns of the copy that has lost.
    """

    name: str
    key: str
    pid: str
    node: Node
    started: float
    turns: list[Turn] = field(default_factory=list)
    abandoned: list[Turn] = field(default_factory=list)
    terminations: list[float] = field(default_factory=list)

    def has_quit(self, by: float = inf) -> bool:
        """Return whether a handler that stops the key has begun by the time `by`."""
        return any(turn.action == "stop" and turn.time <= by for turn in self.turns)

    def may_have_changed(self, by: float) -> bool:
        """Return whether a handler that does not panic has begun by the time `by`."""
        return any(turn.time <= by for turn in (*self.commits, *self.abandoned))

    def has_changed(self, by: float) -> bool:
        """Return whether such a handler has certainly returned by the time `by`."""
        turns = (turn for turn in self.commits if turn.action != "relay")
        return any(t.time + (t.request.ms / 1000 if t.request else 0) <= by for t in turns)

    def prune(self) -> None:
        """Move the turns from which the last one does not descend to `abandoned`."""
        kept: list[Turn] = self.turns[-1:]
        earlier = self.turns[:-1]
        while causes := [turn for turn in earlier if turn.next_version == kept[-1].version]:
            previous = [turn for turn in earlier if turn.node is kept[-1].node][-1:]
            kept.append(previous[0] if previous and previous[0] in causes else causes[-1])
            earlier = earlier[: earlier.index(kept[-1])]
        self.abandoned = [turn for turn in self.turns if turn not in kept]
        self.turns = kept[::-1]

    @property
    def commits(self) -> list[Turn]:
        """The turns that have changed the state. The index of each should be its version."""
        return [turn for turn in self.turns if turn.action != "panic"]

    def __str__(self) -> str:
        return f"{self.name} of {self.key} (started on {self.node.name} at {self.started})"


@dataclass
class Stall:
    """A pause, a partition or a cut. `kind` is that word."""

    kind: str
    names: list[str]
    start: float
    end: float = inf


@dataclass
class Watch:
    """A monitor that a process on `node` has set on `life`, if that is known."""

    life: Life | None
    node: Node
    time: float
    fired: float = inf


@dataclass
class Child:
    """A linked process of `life`. `exited` is infinite until its `terminate` begins."""

    life: Life
    node: Node
    started: float
    exited: float = inf


@dataclass
class GroupEvent:
    """A subscriber's event for the member `life`, which it has got on `node`."""

    life: Life
    has_joined: bool
    node: Node
    time: float


@dataclass
class Listing:
    """A result of `Group.members`."""

    lives: list[Life]
    node: Node
    time: float


@dataclass
class Emission:
    """The arrival of a key's message at the plain process on `node`."""

    life: Life
    version: int
    node: Node


@dataclass
class Phase:
    """The time from one census to the end of the next.

    Attributes:
        census: The time at which the closing census began.
        resets: The times at which connections were broken.
        settled: The time of the last fault or repair, or of the last change of a connection.
        pages: The keys that have had a subscription to their watch.
        aimed_faults: The number of faults that have met a move.
        listed: The result of `Room.keys` in the census.
    """

    start: float
    end: float = inf
    census: float = inf
    stalls: list[Stall] = field(default_factory=list)
    resets: list[float] = field(default_factory=list)
    settled: float = 0.0
    pages: set[str] = field(default_factory=set)
    aimed_faults: int = 0
    listed: list[str] = field(default_factory=list)

    def __contains__(self, time: float) -> bool:
        return self.start < time <= self.end


class History:
    """The events of one trace, up to its last census."""

    def __init__(self, trace: str) -> None:
        self.nodes: list[Node] = []
        self.requests: dict[tuple[str, int], Request] = {}
        self.lives: dict[str, Life] = {}
        self.turns: list[Turn] = []
        self.watches: dict[str, Watch] = {}
        self.emissions: list[Emission] = []
        self.children: dict[tuple[Node, str], Child] = {}
        self.events: defaultdict[Node | Life, list[GroupEvent]] = defaultdict(list)
        self.listings: list[Listing] = []
        self.phases: list[Phase] = []
        self._by_pid: dict[str, Life] = {}
        self._phase = Phase(-inf)
        self._running: dict[str, Node] = {}
        for rounded, machine, kind, text in _LINE.findall(trace[: trace.rfind("counted =") + 9]):
            # A fault can follow a census within the same microsecond.
            time = max(float(rounded), self._phase.start + 1e-7)
            if kind == "note":
                name, _, *words = text.split()
                self._add_note(time, self._running.get(machine), name, words)
            else:
                self._add_event(time, machine, kind, text)
        for life in self.lives.values():
            if any(old.next_version != new.version for old, new in pairwise(life.turns)):
                life.prune()

    def _add_event(self, time: float, machine: str, kind: str, text: str) -> None:
        phase = self._phase
        phase.settled = time
        verb, *names = re.findall(r"\w+", text)
        match kind, verb:
            case "start", _:
                self._running[machine] = Node(machine, " ".join(names), time)
                self.nodes.append(self._running[machine])
            case "exit", _:
                self._running[machine].exited = time
            case "fault", "stop" | "deploy":
                node = self._running[names[-1]]
                node.stopped = min(node.stopped, time)
            case "fault", "crash" | "restart" if self._running[names[0]].exited == inf:
                node = self._running[names[0]]
                node.crashed = node.exited = time
            case "fault", "reset":
                phase.resets.append(time)
            case "fault", "pause" | "partition" | "cut":
                phase.stalls.append(Stall(verb, names, time))
            case "fault", "resume" | "heal":
                for stall in phase.stalls:
                    if (stall.kind == "pause") == (verb == "resume") and names in ([], stall.names):
                        stall.end = min(stall.end, time)

    def _add_note(self, time: float, node: Node, name: str, words: list[str]) -> None:
        match name, words:
            case "up", roles:
                node.is_host = "host" in roles
            case "ready", []:
                node.ready = time
            case "init", [life, key, pid]:
                self.lives[life] = self._by_pid[pid] = Life(life, key, pid, node, time)
            case "run" | "ring" | "done" | "member", [life, version, pid, *rest]:
                turn = Turn(name, self.lives[life], int(version), node, pid, time)
                if name == "run":
                    turn.request = self.requests[rest[0], int(rest[1])]
                    turn.request.runs.append(turn)
                elif name != "member":
                    turn.set_in_version = int(rest[0])
                turn.life.turns.append(turn)
                self.turns.append(turn)
            case "terminate", [life]:
                self.lives[life].terminations.append(time)
            case "child", [life, pid]:
                self.children[node, pid] = Child(self.lives[life], node, time)
            case "child_stop", [pid]:
                # If its node pauses, the child is killed before it can note its exit.
                self.children[node, pid].exited = time + _TERMINATE_SECONDS
            case "child_exit", [pid]:
                self.children[node, pid].exited = time
            case "issue", [sender, number, key, is_call, action, ms]:
                request = self.requests[sender, int(number)] = Request(
                    sender, int(number), key, is_call == "true", action, int(ms), node, time
                )
                if key in self._by_pid:
                    request.target = self._by_pid[key]
                    request.key = request.target.key
            case "reply", [sender, number, life, version]:
                request = self.requests[sender, int(number)]
                request.reply = life, int(version)
                request.finished = time
            case "failure", [sender, number, *error]:
                request = self.requests[sender, int(number)]
                request.error = " ".join(error)
                request.finished = time
            case "emitted", [life, version]:
                self.emissions.append(Emission(self.lives[life], int(version), node))
            case "watch", [sender]:
                # The calls before and after `Room.monitor` show which life it has reached.
                before, after = self.requests[sender, 0].reply, self.requests[sender, 1].reply
                is_known = before and after and before[0] == after[0]
                self.watches[sender] = Watch(self.lives[after[0]] if is_known else None, node, time)
            case "watch", [sender, pid]:
                self.watches[sender] = Watch(self._by_pid[pid], node, time)
            case "joined" | "left", [pid, *subscriber]:
                event = GroupEvent(self._by_pid[pid], name == "joined", node, time)
                self.events[self.lives[subscriber[0]] if subscriber else node].append(event)
            case "page", [key]:
                self._phase.pages.add(key)
            case "moving", []:
                self._phase.aimed_faults += 1
            case "unsubscribed", []:
                node.is_subscribed = False
            case "members", pids:
                self.listings.append(Listing([self._by_pid[pid] for pid in pids], node, time))
            case "health", ["true"]:
                node.passed = min(node.passed, time)
            case "health", ["false"]:
                node.unready = time
            case "down", [sender]:
                self.watches[sender].fired = time
            case "census", []:
                self._phase.census = time
            case "keys", keys:
                self._phase.listed = keys
            case "counted", []:
                self._phase.end = time
                self.phases.append(self._phase)
                self._phase = Phase(time)
            case _:
                raise ValueError(f"unknown note {name} = {words}")
