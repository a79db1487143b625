"""The history of a simulated run, parsed from its trace.

Only the faults, the connections between the nodes and the notes of `program/keys.mpl` count. The
runtime's own events about keys do not, so that the model does not rely on what it checks.

A *life* is the state that one run of `init` creates. It has a unique name, and a version that
each message increases by one, unless its handler panics. These are the notes:

    init = LIFE KEY                             `init` has run.
    run = LIFE VERSION PID SENDER NUMBER        The handler of a request has begun.
    ring = LIFE VERSION PID SET_IN_VERSION      A timer or a monitor of the key has fired.
    member = LIFE VERSION PID                   The key has answered a census of its group.
    terminate = LIFE                            `terminate` has run.
    issue = SENDER NUMBER KEY IS_CALL ACTION MS A request is about to be sent.
    reply = SENDER NUMBER LIFE VERSION          A call has returned.
    failure = SENDER NUMBER ERROR               A call has failed.
    emitted = LIFE VERSION                      A plain process has received a key's message.
    watch = SENDER, down = SENDER               `Room.monitor` has returned, or has fired.
    up = ROLE, ready                            A node has joined, or its `main` has returned.
    census, keys = KEY..., counted              A census, with the result of `Room.keys`.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from math import inf

_LINE = re.compile(r"^ *([\d.]+)  (\S*) +(note|fault|peer|start|exit) +(.*)$", re.MULTILINE)


@dataclass(eq=False)
class Node:
    """One run of the program on a machine. All times in this module are virtual seconds."""

    name: str
    build: str
    started: float
    is_host: bool = False
    ready: float = inf
    stopped: float = inf
    crashed: float = inf
    exited: float = inf


@dataclass(eq=False)
class Request:
    """A call or a cast. A sender numbers its requests in ascending order."""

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

    def __str__(self) -> str:
        return f"request {self.sender} {self.number} to {self.key} (issued at {self.time})"


@dataclass(eq=False)
class Turn:
    """The handling of one message. `kind` is `run`, `ring` or `member`."""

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


@dataclass(eq=False)
class Life:
    """The state of a key from one run of `init`, on all nodes that it moves to."""

    name: str
    key: str
    node: Node
    started: float
    turns: list[Turn] = field(default_factory=list)
    terminations: list[float] = field(default_factory=list)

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
    """A call of `Room.monitor`, with the calls of its key just before and after it."""

    before: Request
    after: Request
    fired: float = inf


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
        listed: The result of `Room.keys` in the census.
    """

    start: float
    end: float = inf
    census: float = inf
    stalls: list[Stall] = field(default_factory=list)
    resets: list[float] = field(default_factory=list)
    settled: float = 0.0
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
        self.phases: list[Phase] = []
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
            case "init", [life, key]:
                self.lives[life] = Life(life, key, node, time)
            case "run" | "ring" | "member", [life, version, pid, *rest]:
                turn = Turn(name, self.lives[life], int(version), node, pid, time)
                if name == "run":
                    turn.request = self.requests[rest[0], int(rest[1])]
                    turn.request.runs.append(turn)
                elif name == "ring":
                    turn.set_in_version = int(rest[0])
                turn.life.turns.append(turn)
                self.turns.append(turn)
            case "terminate", [life]:
                self.lives[life].terminations.append(time)
            case "issue", [sender, number, key, is_call, action, ms]:
                self.requests[sender, int(number)] = Request(
                    sender, int(number), key, is_call == "true", action, int(ms), node, time
                )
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
                self.watches[sender] = Watch(self.requests[sender, 0], self.requests[sender, 1])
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
