"""A simulated cluster of entity hosts on a real SQLite store in memory.

It replaces `meshrt.durable.entities.driver`. Time is virtual, and a seed determines the
interleaving of store operations, messages and turns.
"""

from collections import deque
from collections.abc import Callable, Coroutine, Generator, Sequence
from inspect import iscoroutinefunction
from random import Random
from types import coroutine
from typing import Any

from meshrt.cluster.terms.stored import decode_state, decode_term, encode_term
from meshrt.durable.entities.admission import Admission, Step
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.caller import Call, ClientOrigin
from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.entities.rules.turn import Behaviour, Handler, Turn
from meshrt.durable.entities.views.hosting import ViewHosting
from meshrt.durable.entities.writer import Writer
from meshrt.durable.store.interface import Message, StoreError, StoreUnavailable, encode_key
from meshrt.durable.store.opening import MemoryStore
from meshrt.durable.store.shards import shard_of
from meshrt.values.panic import Panic

TICK = 0.01
EPOCH = 1_700_000_000_000
LOCKED = StoreUnavailable("the row is locked")


def complete(operation: Coroutine[Any, Any, Any]) -> Any:
    """Return the result of an operation of the in-memory store."""
    try:
        operation.send(None)
    except StopIteration as end:
        return end.value
    raise AssertionError("the in-memory store has suspended")


def behaviour(name: str, initial: object, **handlers: Callable[..., Any]) -> Behaviour:
    """Define an entity type with String keys. A handler takes its turn in place of a process."""
    made = Behaviour(name, lambda _turn, _key: initial, "String", "State", {})
    for handler, function in handlers.items():
        made.handlers[handler] = Handler(function, "", True, False, False)
    return made


def cast(
    turn: Turn,
    target: tuple[str, str],
    handler: str,
    *arguments: Any,
    after: int | None = None,
    timer: bytes | None = None,
) -> None:
    """Store a message for `target`, which is a type and a key, with `turn`."""
    address = target[0], encode_key(target[1])
    data = encode_term(arguments)
    turn.cast(Message(*address, shard_of(*address), 0, timer, handler, "", data), after)


def result(call: Call) -> Any:
    """Return the reply of a call, or the text of its failure."""
    return call.value if call.data is None else decode_term(call.data)


def _is_hint(item: protocol.Item) -> bool:
    return isinstance(item, protocol.Notice) or item == protocol.MESSAGES_STORED


@coroutine
def _pause() -> Generator[None]:
    yield


class StoreConnection:
    """A node's connection to the store. Requests and answers take time.

    Attributes:
        error: The error that every operation raises, or None.
        fault: Takes the name and the arguments of an operation, and returns its error or None.
        loses_answer: Takes the same, and returns whether the operation fails after its effect.
        operations: The names of the operations that have begun.
    """

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self.error: StoreError | None = None
        self.fault: Callable[..., StoreError | None] = lambda *_: None
        self.loses_answer: Callable[..., object] = lambda *_: False
        self.operations: list[str] = []

    def reject(
        self, name: str, condition: Callable[..., object], error: StoreError = LOCKED
    ) -> None:
        """Fail each operation `name` whose arguments meet `condition`, and no other operation."""
        self.fault = lambda kind, *rest: error if kind == name and condition(*rest) else None

    def repair(self) -> None:
        """Remove all faults."""
        self.error, self.fault, self.loses_answer = None, lambda *_: None, lambda *_: False

    def __getattr__(self, name: str) -> Any:
        if not iscoroutinefunction(attribute := getattr(self._cluster.store, name)):
            return attribute

        async def operation(*arguments: Any) -> Any:
            self.operations.append(name)
            await _pause()
            if error := self.error or self.fault(name, *arguments):
                raise error
            answer = complete(getattr(self._cluster.store, name)(*arguments))
            await _pause()
            if self.loses_answer(name, *arguments):
                raise StoreUnavailable("the connection was lost")
            return answer

        return operation


class Node:
    """One run of a program. `name` is "" if it is not a node.

    Attributes:
        skew: The error of its wall clock, in milliseconds.
        holds: Returns whether a turn keeps running for now.
        started: The turns that have started, including those that are held.
        loses_hints: Whether the hints of other nodes about stored messages are lost.
        revision: The revision of its definitions, for the admission.
    """

    def __init__(
        self, cluster: Cluster, name: str, types: dict[str, Behaviour], steps: Sequence[Step] = ()
    ) -> None:
        self.cluster = cluster
        self.name = name
        self.log: list[str] = []
        self.host = Host(types, cluster.settings, self.log.append)
        membership = self.host.membership
        membership.me = membership.me._replace(node=name)
        self.store = StoreConnection(cluster)
        self.revision = 0
        admission = Admission(self.host, steps, lambda: self.revision)
        self.writer = Writer(
            self.host, self.store, self, lambda: cluster.random.getrandbits(62), admission
        )
        self.views = ViewHosting(self.host, self.writer, self.store, self)
        self.links: dict[str, deque[object]] = {}
        self.is_paused = False
        self.skew = 0
        self.holds: Callable[[Turn], bool] = lambda _turn: False
        self.started: dict[Turn, None] = {}
        self.loses_hints = False
        self._opened: dict[str, float] = {}
        self._step: Coroutine[Any, Any, None] | None = None

    def now(self) -> float:
        return self.cluster.now

    def wall(self) -> int:
        return EPOCH + int(self.cluster.now * 1000) + self.skew

    def call(
        self,
        target: tuple[str, str],
        handler: str,
        *arguments: Any,
        id: bytes | None = None,
        timeout: float = 15.0,
        is_read_only: bool = False,
        is_retained: bool = False,
        origin: ClientOrigin | None = None,
    ) -> Call:
        """Start a call of the entity `target`, which is a type and a key."""
        fields = protocol.CallFields(
            target[0], encode_key(target[1]), handler, "", encode_term(arguments), id
        )
        call = Call(fields, arguments, self.now() + timeout, None)
        call.is_read_only, call.is_retained = is_read_only, is_retained
        if origin is not None:
            call.set_origin(origin)
        definition = self.cluster.types.get(target[0])
        if definition is not None and handler in definition.handlers:
            call.is_long_poll = definition.handlers[handler].guard is not None
        self.host.call(call, self.now())
        return call

    def set_link(self, peer: str, is_open: bool) -> None:
        """Open a new connection to `peer`, or close it. Unread messages are lost."""
        self.links.pop(peer, None)
        self._opened.pop(peer, None)
        if is_open:
            self.links[peer], self._opened[peer] = deque(), self.cluster.unique_time()

    def configure(self, **settings: Any) -> None:
        """Change some of the `Settings`."""
        self.host.membership.settings = self.host.settings._replace(**settings)

    def begin_leaving(self) -> None:
        """Start to hand over the shards."""
        self.host.membership.me = self.host.membership.me._replace(leaving=True)
        if self.host.membership.me.id:
            self.host.rebalance(self.now())

    def tick(self) -> None:
        """Do a random part of the work that is due."""
        host, now, random = self.host, self.now(), self.cluster.random
        if self._opened != host.membership.connections:
            host.set_connections(dict(self._opened), now)
        for link in self.links.values():
            while link and random.random() < 0.8:
                host.receive(link.popleft(), now)
        for _ in range(random.randrange(1, 6)):
            self._run_turns()
            if self._step is None and not self.writer.has_left and self.writer.next_due() <= now:
                self._step = self.writer.step()
            if self._step is not None:
                try:
                    self._step.send(None)
                except StopIteration:
                    self._step = None
        host.caller.expire(now, self.writer.error)
        outbox, host.outbox = host.outbox, {}
        for name, items in outbox.items():
            if name in self.links and host.store_id:
                peer = self.cluster.nodes[name]
                kept = [item for item in items if not (peer.loses_hints and _is_hint(item))]
                peer.links[self.name] += protocol.batches(host.store_id, self.name, kept)

    def _run_turns(self) -> None:
        owner, held = self.host.owner, []
        owner.abandoned.clear()
        while owner.ready and owner.has_room():
            turn = owner.ready.popleft()
            if turn not in owner.running:
                continue
            self.started[turn] = None
            if self.holds(turn):
                held.append(turn)
                continue
            try:
                next(turn.run(turn), None)
            except Panic as failure:
                if turn.status == protocol.OK:
                    turn.fail(failure.message)
            owner.finish(turn, self.now())
        owner.ready += held

    def release_turns(self) -> None:
        """Let all turns finish."""
        self.holds = lambda _turn: False

    def leftovers(self) -> list[str]:
        """Return the names of the records that are not empty although they are when idle."""
        host = self.host
        owner, inbox = host.owner, host.inbox
        records = {
            host: "to_claim to_release",
            host.caller: "calls suspects _by_address _resent",
            owner: "closing running uncommitted changed departing barriers _quarantined _attempts",
            owner.long_polls: "_parked count _deadlines",
            owner.bisection: "_groups _failures",
            owner.cache: "_state_loads _id_loads _pinned_loads displaced",
            owner.cache.page_reads: "waiting started",
            owner.quarantine: "suspects interrupted _admitted _recorded",
            inbox: "busy _casts _waiting _fetching _deferred _released has_casts",
            host.membership: "pins",
        }
        values = {name: getattr(part, name) for part in records for name in records[part].split()}
        entities = owner.entities.values()
        values |= {
            "own pins": host.membership.me.pins,
            "busy counts": any(inbox._busy_entities.values()) or any(inbox._busy_bytes.values()),
            "sizes": owner.cache.sizes.total() - sum(entity.size for entity in entities),
            "turns": any(e.pending or e.queue or e.finished or e.ids for e in entities),
            "foreign entities": any(entity.shard not in owner.epochs for entity in entities),
        }
        return [name for name, value in values.items() if value]

    def kill(self) -> None:
        """Stop the program without any cleanup."""
        if self._step is not None:
            self._step.close()
        for peer in list(self.links):
            self.cluster.disconnect(self.name, peer)
        self.cluster.nodes = {n: node for n, node in self.cluster.nodes.items() if node is not self}


class Cluster:
    """The store, the network and the clock. `skew` moves the store's clock, in milliseconds."""

    def __init__(self, *types: Behaviour, seed: int = 0, max_entities: int = 1000) -> None:
        self.types = {each.name: each for each in types}
        self.random = Random(seed)
        self.settings = Settings(1.0, max_entities)
        self.store = MemoryStore(lambda: EPOCH + int(self.now * 1000) + self.skew)
        self.skew = 0
        self.nodes: dict[str, Node] = {}
        self.now = 1.0

    def unique_time(self) -> float:
        """Return the time, which differs from all earlier results."""
        self.now += 1e-6
        return self.now

    def start(self, name: str, *types: Behaviour, steps: Sequence[Step] = ()) -> Node:
        """Start a program with these types or the cluster's. A node connects to all others."""
        node = Node(self, name, {each.name: each for each in types} or self.types, steps)
        peers = [peer for peer, other in self.nodes.items() if other.name and name]
        self.nodes[name or f"program {self.unique_time()}"] = node
        for peer in peers:
            self.connect(name, peer)
        return node

    def connect(self, one: str, other: str, is_open: bool = True) -> None:
        """Open a new connection between two nodes, if both are running."""
        if one in self.nodes and other in self.nodes:
            self.nodes[one].set_link(other, is_open)
            self.nodes[other].set_link(one, is_open)

    def disconnect(self, one: str, other: str) -> None:
        self.connect(one, other, is_open=False)

    def tick(self, seconds: float = TICK) -> None:
        """Advance the clock, and let each node work."""
        self.now += seconds
        for node in self.random.sample(list(self.nodes.values()), len(self.nodes)):
            if not node.is_paused:
                node.tick()

    def run(self, seconds: float) -> None:
        for _ in range(round(seconds / TICK)):
            self.tick()

    def until(self, condition: Callable[[], object], seconds: float = 30.0) -> None:
        """Run until `condition()` holds."""
        end = self.now + seconds
        while not condition():
            if self.now > end:
                raise TimeoutError("the cluster makes no progress")
            self.tick()

    def outcome(self, call: Call) -> tuple[int | None, Any]:
        """Run until the call is complete, and return its status and its result."""
        self.until(lambda: call.status is not None)
        return call.status, result(call)

    def stored(self, target: tuple[str, str]) -> Any:
        """Return the committed state of an entity, or None."""
        rows = complete(self.store.load([(target[0], encode_key(target[1]))], [])).states
        return decode_state(rows[0].state) if rows and rows[0].state is not None else None

    def select(self, sql: str) -> list[Any]:
        """Run a statement as an operator would."""
        return list(complete(self.store.select(sql)))

    def messages(self, columns: str = "handler") -> list[Any]:
        """Return some columns of the stored messages."""
        return self.select(f"SELECT {columns} FROM _mesh_store_messages ORDER BY id")

    def members(self) -> list[int]:
        """Return the ids of the members in the store."""
        return [member.id for member in complete(self.store.view(None)).members]

    def settle(self) -> None:
        """Run until no message is stored and no node has any record of unfinished work."""
        try:
            self.until(
                lambda: not (any(map(Node.leftovers, self.nodes.values())) or self.messages())
            )
        except TimeoutError as error:
            error.add_note(
                f"{[node.leftovers() for node in self.nodes.values()]} {self.messages()}"
            )
            raise

    def owner_of(self, target: tuple[str, str]) -> Node:
        """Run until a node accepts requests for an entity, and return it."""
        shard = shard_of(target[0], encode_key(target[1]))

        def owners() -> list[Node]:
            return [node for node in self.nodes.values() if shard in node.host.owner.epochs]

        self.until(owners)
        return owners()[0]

    def close(self) -> None:
        for node in list(self.nodes.values()):
            node.kill()
        complete(self.store.aclose())
