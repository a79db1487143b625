"""The session state machine: connection setup and teardown between two nodes.

Each peer *name* has at most one session, which covers one incarnation (creation) of that node and
one connection. `TRANSITIONS` defines the whole state machine, and `Sessions._step` runs its
actions.

If two nodes dial each other simultaneously, the connection from the node with the lower name wins.
Erlang's `ok_simultaneous` is similar, but prefers the higher name. The acceptor decides in `admit`,
once when the peer claims its name and again when the peer has authenticated. After the second
approval, the acceptor does not dial that peer while the last handshake message is in flight. Only
one of the two connections is therefore admitted, and the other never carries a message. The losing
dialler waits for the peer's connection, and dials again if it does not arrive. A discovery dial
takes part in this from the moment the peer claims a name.

`duplicate_nodes` handles a different incarnation that claims the name of a connected peer.

A session is *synced* once the peer's first snapshot of global names has been merged, and *ready*
once it has passed the barrier of `joins`. Only then does the peer appear in `Node.list()` and
`Node.connect` return.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from enum import Enum
from math import inf
from typing import TYPE_CHECKING, Protocol

from meshrt.cluster.state.effects import Close, Dial, Emit, Report, Resolve
from meshrt.cluster.state.session_links import SessionLinks
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import ShardView

if TYPE_CHECKING:
    from meshrt.cluster.wire.connection import Connection

CONNECTED, NOT_STARTED, NO_ANSWER, REFUSED = 0, -1, -2, -3
"""The return codes of `Node.connect`."""

RETRY_AFTER = 0.25
"""The delay in seconds before retrying a dial that lost to the peer's simultaneous dial."""


class State(Enum):
    """The connection state for one peer name."""

    ABSENT = "absent"
    DIALLING = "dialling"
    MEETING = "meeting"  # a node at a discovered address claims the name
    WAITING = "waiting"  # our dial lost to the peer's simultaneous dial
    SYNCING = "syncing"  # connected, but not ready
    READY = "ready"


class Event(Enum):
    WANTED = "wanted"  # the program, the mesh or healing wants a connection
    MET = "met"  # a discovery dial has learned the peer's name
    NO_ANSWER = "no answer"  # our dial could not reach the peer
    REFUSED = "refused"  # our dial reached the peer, but the handshake failed
    NAME_IN_USE = "name in use"  # ... because the peer is connected to a live node of our name
    SUPERSEDED = "gave way"  # our dial was rejected in favour of another connection
    ADMITTED = "admitted"  # the peer's dial needs only the last handshake message
    RETRY = "retry"  # time to dial again
    EXPIRED = "expired"  # the connect timeout has expired
    CONNECTED = "connected"  # a new connection, with no live session
    DUPLICATE = "duplicate"  # a second connection, with a live session
    SYNCED = "synced"  # the snapshots of the peer and of its peers are merged
    ENDED = "ended"  # the connection was lost or must be closed


A, D, M = State.ABSENT, State.DIALLING, State.MEETING
W, S, R = State.WAITING, State.SYNCING, State.READY

TRANSITIONS: dict[tuple[State, Event], tuple[State, str | None]] = {
    (A, Event.WANTED): (D, "dial"),
    (A, Event.MET): (M, "go_on"),
    (D, Event.WANTED): (D, None),
    (M, Event.WANTED): (M, None),
    (W, Event.WANTED): (W, None),
    (S, Event.WANTED): (S, None),
    (R, Event.WANTED): (R, "succeed"),
    (D, Event.NO_ANSWER): (A, "fail"),
    (D, Event.REFUSED): (A, "fail"),
    (D, Event.NAME_IN_USE): (A, "fail"),
    (D, Event.SUPERSEDED): (W, "pause"),
    (M, Event.NO_ANSWER): (W, "pause"),
    (M, Event.REFUSED): (W, "pause"),
    (M, Event.NAME_IN_USE): (W, "pause"),
    (M, Event.SUPERSEDED): (W, "pause"),
    (A, Event.ADMITTED): (W, "pause"),
    (W, Event.ADMITTED): (W, "pause"),
    (W, Event.RETRY): (D, "dial"),
    (W, Event.EXPIRED): (A, "fail"),
    (A, Event.CONNECTED): (S, "open"),
    (D, Event.CONNECTED): (S, "open"),
    (M, Event.CONNECTED): (S, "open"),
    (W, Event.CONNECTED): (S, "open"),
    (S, Event.CONNECTED): (S, "replace"),
    (R, Event.CONNECTED): (S, "replace"),
    (S, Event.DUPLICATE): (S, "turn_away"),
    (R, Event.DUPLICATE): (R, "turn_away"),
    (S, Event.SYNCED): (R, "announce"),
    (S, Event.ENDED): (A, "lose"),
    (R, Event.ENDED): (A, "lose"),
}
"""The transition table: (state, event) → (next state, action).

Other combinations are ignored, such as the result of a dial that an incoming connection has
superseded, or the loss of a connection that no longer has a session.
"""


class Outcome(Enum):
    """The result of a failed dial."""

    NO_ANSWER = Event.NO_ANSWER
    REFUSED = Event.REFUSED
    NAME_IN_USE = Event.NAME_IN_USE
    SUPERSEDED = Event.SUPERSEDED


class Rejection(Enum):
    """The reason for rejecting an incoming connection."""

    OWN_NAME = "own name"
    CONNECTED = "already connected"
    CONNECTING = "already connecting"
    NAME_IN_USE = "the name is in use by another live node"


class Cause(Enum):
    """The reason why a session closed."""

    LOST = "lost"  # an unexpected failure
    LEFT = "left"  # the peer disconnected from this node only
    STOPPED = "stopped"  # the peer stopped and disconnected from all nodes
    CLOSED = "closed"  # this node closed it
    RESTARTED = "restarted"  # the peer came back as another incarnation


@dataclass(eq=False, slots=True)
class Session:
    """A live connection to one incarnation of a peer.

    Attributes:
        alive_from: The earliest time from which the heartbeat timeout is measured.
        ready: Whether the peer is visible to the program.
        is_synced: Whether the peer's global names have been merged.
        join_order, roles: The fields of the peer's `NodeInfo`.
        is_leaving: Whether the peer has begun a graceful stop.
        has_stopped: Whether the peer has completed that stop, and has closed the session.
        round_trip: The last measured round-trip time, in seconds.
        claims: For each other incarnation that claims the name, the time at which the peer was last
            pinged because of it.
        contested: Whether the peer has responded to such a ping.
        shard_view: The peer's latest marker, while this program has no sharded service.
    """

    connection: Connection
    name: str
    creation: int
    alive_from: float
    opened_at: float
    ready: bool = False
    is_synced: bool = False
    join_order: int = 0
    roles: tuple[str, ...] = ()
    is_leaving: bool = False
    has_stopped: bool = False
    pinged_at: float = 0.0
    round_trip: float | None = None
    links: SessionLinks = field(default_factory=SessionLinks)
    claims: dict[int, float] = field(default_factory=dict)
    contested: bool = False
    shard_view: ShardView | None = None

    @property
    def is_listed(self) -> bool:
        """Whether the peer is in `Node.list()`."""
        return self.ready and not self.is_leaving

    def triple(self, number: int) -> PidTriple:
        """Return the triple of the peer's process `number`."""
        return PidTriple(self.name, self.creation, number)


class Observer(Protocol):
    """The receiver of session events."""

    def session_opened(self, session: Session, now: float) -> None:
        """Handle a new session. It can send messages, and has not received any yet."""

    def session_synced(self, session: Session, now: float) -> None:
        """Handle a session whose global names have been merged, and call `on_joined` later."""

    def session_ready(self, session: Session, now: float) -> None:
        """Handle a session that has become visible to the program."""

    def session_closed(self, session: Session, cause: Cause, now: float) -> None:
        """Handle a closed session, which has already been removed."""

    def dial_failed(self, name: str, now: float, *, name_in_use: bool, was_slow: bool) -> None:
        """Handle a failed attempt to connect to `name`.

        `name_in_use` is set if the peer is connected to another live node with this node's name.
        `was_slow` is set if the peer's host was reachable, but the handshake ran out of time.
        """


class SessionInstrument(Protocol):
    """A passive listener. `meshrt.cluster.remote.instrument` describes the events."""

    def peer_joined(self, name: str) -> None: ...

    def peer_lost(self, name: str, reason: str) -> None: ...


@dataclass(slots=True)
class _Relation:
    """The connection state for one peer name, with its session and pending connects.

    Attributes:
        waiters: The key and deadline of each pending `Node.connect`.
        failure: The return code and reason of the last failed dial.
        name_in_use: Whether that dial failed because another node has this node's name.
    """

    name: str
    state: State = State.ABSENT
    session: Session | None = None
    waiters: list[tuple[int, float]] = field(default_factory=list)
    attempt: int = 0
    dialled_at: float = inf
    retry_at: float = 0.0
    expires: float = 0.0
    failure: tuple[int, str] = (REFUSED, "")
    name_in_use: bool = False
    cause: Cause = Cause.LOST
    reason: str = ""
    arriving: Connection | None = None


class Sessions:
    """The sessions with all peers. `connect_time` is the overall connect timeout in seconds."""

    def __init__(self, emit: Emit, observer: Observer, connect_time: float) -> None:
        self.own_name = ""
        self.instruments: Sequence[SessionInstrument] = ()
        self._emit = emit
        self._observer = observer
        self._connect_time = connect_time
        self._relations: dict[str, _Relation] = {}
        self._by_connection: dict[Connection, Session] = {}
        # The relations that have deadlines. Entries are removed lazily.
        self._timed: dict[str, _Relation] = {}
        self._attempts = 0
        self._reported_duplicate = False

    # ------------------------------------------------------------------- queries

    def find(self, name: str) -> Session | None:
        """Return the session with `name`, even if it is not ready, or None."""
        relation = self._relations.get(name)
        return relation.session if relation is not None else None

    def of(self, connection: Connection) -> Session | None:
        """Return the session that uses `connection`, or None."""
        return self._by_connection.get(connection)

    def all(self) -> list[Session]:
        """Return all sessions, oldest first."""
        return list(self._by_connection.values())

    def state(self, name: str) -> State:
        """Return the connection state for the peer `name`."""
        relation = self._relations.get(name)
        return State.ABSENT if relation is None else relation.state

    def is_dialling(self, name: str, attempt: int) -> bool:
        """Return whether the dial `attempt` is current: no session has opened since it began."""
        return self.state(name) is State.DIALLING and self._relations[name].attempt == attempt

    def connecting(self) -> list[str]:
        """Return the sorted names of the peers to which a connection is being set up."""
        return sorted(
            relation.name
            for relation in self._relations.values()
            if relation.state in (State.DIALLING, State.MEETING, State.WAITING)
        )

    def admit(self, name: str, creation: int) -> Rejection | None:
        """Return the reason to reject a peer that has dialled this node, or None to admit it.

        Call this when the peer claims its name, and again when it has authenticated (see
        `on_admitted`).
        """
        if name == self.own_name:
            return Rejection.OWN_NAME
        relation = self._relations.get(name)
        if relation is None:
            return None
        session = relation.session
        if session is not None and not session.connection.closed and session.creation == creation:
            return Rejection.CONNECTED
        if relation.state in (State.DIALLING, State.MEETING) and self.own_name < name:
            return Rejection.CONNECTING
        return None

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        if not self._timed:
            return None
        deadlines: list[float] = []
        for relation in list(self._timed.values()):
            if relation.state is State.WAITING:
                deadlines += (relation.retry_at, relation.expires)
            elif not relation.waiters:
                del self._timed[relation.name]
            deadlines += (deadline for _, deadline in relation.waiters)
        return min(deadlines, default=None)

    # ---------------------------------------------------------------------- events

    def on_admitted(self, name: str, now: float) -> None:
        """Record that the second `admit` succeeded, so that `on_connected` comes next."""
        relation = self._relations.setdefault(name, _Relation(name))
        relation.expires = max(relation.expires, now + RETRY_AFTER)
        self._step(relation, Event.ADMITTED, now)

    def want(self, name: str, now: float, waiter: int | None = None) -> None:
        """Connect to `name` if necessary, and resolve the key `waiter` with the result."""
        relation = self._relations.setdefault(name, _Relation(name))
        relation.expires = now + self._connect_time
        if waiter is not None:
            relation.waiters.append((waiter, relation.expires))
            self._timed[name] = relation
        self._step(relation, Event.WANTED, now)

    def meet(self, name: str, now: float) -> int | None:
        """Record that a discovery dial has reached a node that claims to be `name`.

        Returns the dial's attempt number, or None if a session exists or is being set up.

        The claim is unauthenticated. If the handshake fails, the address in `name` is dialled only
        if a connection to that node was requested during the attempt.
        """
        if self.state(name) is not State.ABSENT:
            return None
        relation = self._relations.setdefault(name, _Relation(name))
        relation.expires = now
        self._step(relation, Event.MET, now)
        return relation.attempt

    def dial_failed(self, name: str, attempt: int, outcome: Outcome, text: str, now: float) -> None:
        """Record that the dial `attempt` failed with the reason `text`."""
        relation = self._relations.get(name)
        if relation is None or relation.attempt != attempt:
            return
        code = NO_ANSWER if outcome is Outcome.NO_ANSWER else REFUSED
        relation.failure = (code, text)
        relation.name_in_use = outcome is Outcome.NAME_IN_USE
        self._step(relation, outcome.value, now)

    def on_connected(self, connection: Connection, now: float) -> None:
        """Handle a connection that has completed the handshake."""
        peer = connection.peer
        relation = self._relations.setdefault(peer.name, _Relation(peer.name))
        session = relation.session
        relation.arriving = connection
        same = session is not None and session.creation == peer.creation
        relation.cause = Cause.LOST if same else Cause.RESTARTED
        alive = session is not None and not session.connection.closed
        self._step(relation, Event.DUPLICATE if alive else Event.CONNECTED, now)

    def on_synced(self, session: Session, now: float) -> None:
        """Record that the peer's snapshot of global names has been merged."""
        if not session.is_synced:
            session.is_synced = True
            relation = self._relations[session.name]
            # The connection has succeeded, and the remaining wait has a shorter timeout of its own.
            relation.waiters = [(key, now + self._connect_time) for key, _ in relation.waiters]
            self._observer.session_synced(session, now)

    def on_joined(self, session: Session, now: float) -> None:
        """Make a synced session ready."""
        self._step(self._relations[session.name], Event.SYNCED, now)

    def end(self, session: Session, cause: Cause, reason: str, now: float) -> None:
        """Close `session`. The connection is aborted unless `cause` is `Cause.CLOSED`."""
        relation = self._relations.get(session.name)
        if relation is None or relation.session is not session:
            return
        relation.cause, relation.reason = cause, reason
        self._step(relation, Event.ENDED, now)

    def clear(self) -> None:
        """Fail all pending connects when the node stops. Its sessions must already be closed."""
        for relation in self._relations.values():
            self._resolve_waiters(relation, NOT_STARTED)
        self._relations.clear()
        self._timed.clear()

    def tick(self, now: float) -> None:
        """Process connect timeouts and dial retries."""
        for relation in list(self._timed.values()):
            expired_keys = [key for key, deadline in relation.waiters if deadline <= now]
            if expired_keys:
                relation.waiters = [w for w in relation.waiters if w[1] > now]
                self._emit(Report(f"cannot connect to {relation.name}: timed out"))
                for key in expired_keys:
                    self._emit(Resolve(key, REFUSED))
            if relation.state is State.WAITING:
                if relation.expires <= now:
                    self._step(relation, Event.EXPIRED, now)
                elif relation.retry_at <= now:
                    self._step(relation, Event.RETRY, now)

    # --------------------------------------------------------------------- actions

    def _step(self, relation: _Relation, event: Event, now: float) -> None:
        entry = TRANSITIONS.get((relation.state, event))
        if entry is None:
            self._forget_if_idle(relation)
            return
        relation.state, action = entry
        match action:
            case "dial":
                relation.dialled_at = min(relation.dialled_at, now)
                self._dial(relation)
            case "go_on":
                self._attempt(relation)
            case "pause":
                relation.retry_at = now + RETRY_AFTER
                self._timed[relation.name] = relation
            case "fail":
                self._fail(relation, now)
            case "succeed":
                self._resolve_waiters(relation, CONNECTED)
            case "open":
                self._open(relation, now)
            case "replace":
                self._lose(relation, now)
                self._open(relation, now)
            case "announce":
                self._announce(relation, now)
            case "turn_away":
                assert relation.arriving is not None
                self._emit(Close(relation.arriving, Rejection.CONNECTED.value, abort=True))
            case "lose":
                self._lose(relation, now)
                self._fail_waiters(relation)

    def _attempt(self, relation: _Relation) -> None:
        self._attempts += 1
        relation.attempt = self._attempts
        relation.failure = (REFUSED, "timed out")
        relation.name_in_use = False

    def _dial(self, relation: _Relation) -> None:
        self._attempt(relation)
        self._emit(Dial(relation.name, relation.attempt))

    def _fail(self, relation: _Relation, now: float) -> None:
        self._fail_waiters(relation)
        # The peer's timeout can expire first, and then looks like any other closed connection.
        is_late = now - relation.dialled_at >= self._connect_time / 2
        was_slow = is_late and relation.failure[0] == REFUSED
        self._observer.dial_failed(
            relation.name, now, name_in_use=relation.name_in_use, was_slow=was_slow
        )

    def _fail_waiters(self, relation: _Relation) -> None:
        code, text = relation.failure
        # Log a duplicate name only once, because every member rejects every retry.
        news = relation.name_in_use and not self._reported_duplicate
        if relation.waiters or news:
            self._emit(Report(f"cannot connect to {relation.name}: {text}"))
        self._reported_duplicate |= relation.name_in_use
        self._resolve_waiters(relation, code)
        self._forget_if_idle(relation)

    def _open(self, relation: _Relation, now: float) -> None:
        connection, relation.arriving = relation.arriving, None
        assert connection is not None
        peer = connection.peer
        session = Session(connection, peer.name, peer.creation, alive_from=now, opened_at=now)
        relation.session = session
        self._by_connection[connection] = session
        relation.failure = (REFUSED, "the connection was lost")
        relation.name_in_use = self._reported_duplicate = False
        self._observer.session_opened(session, now)

    def _announce(self, relation: _Relation, now: float) -> None:
        session = relation.session
        assert session is not None
        session.ready = True
        for instrument in self.instruments:
            instrument.peer_joined(session.name)
        self._observer.session_ready(session, now)
        self._resolve_waiters(relation, CONNECTED)

    def _lose(self, relation: _Relation, now: float) -> None:
        session = relation.session
        assert session is not None
        relation.session = None
        del self._by_connection[session.connection]
        reason = relation.reason or relation.cause.value
        if session.ready:
            for instrument in self.instruments:
                instrument.peer_lost(relation.name, reason)
        self._emit(Close(session.connection, reason, abort=relation.cause is not Cause.CLOSED))
        self._observer.session_closed(session, relation.cause, now)
        relation.reason = ""

    def _resolve_waiters(self, relation: _Relation, code: int) -> None:
        waiters, relation.waiters = relation.waiters, []
        for key, _ in waiters:
            self._emit(Resolve(key, code))

    def _forget_if_idle(self, relation: _Relation) -> None:
        if relation.state is State.ABSENT and not relation.waiters:
            self._relations.pop(relation.name, None)
