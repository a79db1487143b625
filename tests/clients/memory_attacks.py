"""Attacks of one token on the memory of a real node. Measuring it needs Linux.

./scripts/check clients --only memory

A process on the node and a client with another token call an entity during each attack. None of
their calls may fail, and the node may grow by `MAX_GROWTH`.
"""

import time
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from functools import cache
from itertools import count
from pathlib import Path
from typing import Any, Final, NamedTuple

import trio

from meshrt.cluster.clients.client.target import Dialler, parse_target
from meshrt.cluster.terms.codec import LIST
from meshrt.cluster.wire import statuses
from meshrt.cluster.wire.messages import ClientCancel, ClientReply, ClientRequest, Message
from meshrt.durable.entities.definition import CALL_TIMEOUT
from meshrt.durable.store.interface import encode_key
from meshrt.durable.workflows.rules.record import TYPE_PREFIX
from tests.clients.bank_nodes import BankNode
from tests.clients.token_fuzzer import RawClient, pack, request, token_for

EXPOSED: Final = Path(__file__).with_name("exposed")

MAX_GROWTH: Final = 512
"""The megabytes by which one token may raise the peak memory of a node."""

_GRANTS: Final = ("Shelf", "Desk", "Room", "Group", "measure", "count", "produce", "listen")
_LARGEST: Final = 16 << 20
_ROWS: Final = "(List<List<Int>>)"


class Attack(NamedTuple):
    """Requests that each of `connections` sends as fast as the node reads them.

    Attributes:
        make: Returns the request for a number, which is unique among all connections.
        requests: The number of requests of one connection.
        first: The requests that prepare the attack.
        reads, cancels: Whether the attacker reads its replies, and cancels its requests at once.
        is_stalled: Whether it stops in the middle of its first message.
    """

    make: Callable[[int], ClientRequest]
    connections: int
    requests: int
    first: tuple[ClientRequest, ...] = ()
    reads: bool = True
    cancels: bool = False
    is_stalled: bool = False


class Report(NamedTuple):
    """The node's growth in megabytes, the attacker's replies by status, and the other client."""

    growth: float
    replies: Counter[int]
    calls: int
    longest_call: float


@cache
def _text(size: int) -> bytes:
    # One wide character makes Python use four bytes for each.
    return pack("x" * (size - 4) + "\N{PACKAGE}")


@cache
def _rows(item: bytes = pack({LIST: []}), pieces: int = 330) -> bytes:
    """Return a list of lists that takes a megabyte, and 40 times as much once it is decoded."""
    entries = [pack(key) + b"\xdc\x03\xe8" + item * 1000 for key in [LIST, *range(1, pieces)]]
    return b"\xde" + pieces.to_bytes(2) + b"".join(entries)


@cache
def _document() -> bytes:
    return pack(f"[{'[],' * 5_000_000}[]]")


def _change(number: int, name: str, run: object, handler: str, *term: object) -> ClientRequest:
    fields = f"{TYPE_PREFIX}Main.{name}", str(run), handler, pack(term), None
    return request(number, "workflow.change", *fields)


def _start(number: int, name: str, parameters: str, value: bytes) -> ClientRequest:
    result = "String" if name == "produce" else "Int"
    return _change(number, name, number, "start", parameters, result, b"\x91" + value, ())


def _run(number: int, operation: str, name: str, run: int, *fields: object) -> ClientRequest:
    message = request(number, operation, f"{TYPE_PREFIX}Main.{name}", str(run), *fields)
    return replace(message, timeout_ms=60_000)


def _entity(
    number: int,
    handler: str,
    types: str,
    value: bytes,
    *,
    casts: bool = False,
    id_: bytes | None = None,
) -> Any:
    key, delay = encode_key(str(number % 500)), 0 if casts else None
    fields = "Main.Shelf", key, handler, types, b"\x91" + value, id_, delay
    return request(number, "entity.call", *fields)


def _desk(number: int, operation: str, handler: str, types: str, value: bytes) -> ClientRequest:
    return request(number, operation, pack("desk"), ("Main.Desk", handler, types), b"\x91" + value)


def _room(number: int) -> ClientRequest:
    handler = "Main.Room", "hold", "(String) -> Int"
    message = request(number, "service.call", "key", handler, b"\x91" + _text(4 << 20))
    return replace(message, timeout_ms=50)


def _rooms(number: int) -> ClientRequest:
    return replace(_room(number), args=(str(number), *_room(number).args[1:]))


def _news(number: int) -> ClientRequest:
    if number % 20:
        return request(number, "subscribe", "news", "String", ())
    return request(number, "group.publish", "news", "String", _text(4 << 20))


def _schema(number: int) -> ClientRequest:
    return replace(request(number, "hello"), schema_number=number % 10**6, schema="x" * (4 << 20))


def _results(size: int, connections: int, *, reads: bool = True) -> Attack:
    """Return an attack in which many requests await a few runs, which finish together."""
    first = tuple(_start(run, "produce", "(Int)", pack(size)) for run in range(1, 5))

    def make(number: int) -> ClientRequest:
        return _run(number, "workflow.read", "produce", 1 + number % 4, 50_000)

    return Attack(make, connections, 5000 // connections, first, reads)


_LISTENERS: Final = tuple(_start(run, "listen", "(Int)", pack(200_000)) for run in range(1, 5))

ATTACKS: Final = {
    "starts-wrong-type": Attack(lambda n: _start(n, "measure", _ROWS, _rows()), 4, 60),
    "starts-ill-typed": Attack(lambda n: _start(n, "count", _ROWS, _rows(b"\x90", 1000)), 20, 20),
    "starts-too-many": Attack(lambda n: _start(n, "count", _ROWS, _rows(b"\x90", 2048)), 20, 20),
    "starts-lists": Attack(lambda n: _start(n, "count", _ROWS, _rows()), 20, 20),
    "starts-texts": Attack(lambda n: _start(n, "measure", "(String)", _text(_LARGEST)), 12, 5),
    "starts-cancelled": Attack(
        lambda n: _start(n, "measure", "(String)", _text(_LARGEST)), 12, 5, cancels=True
    ),
    "signals": Attack(
        lambda n: _change(n, "listen", 1 + n % 4, "signal", "note :: String", _text(_LARGEST)),
        *(12, 5, _LISTENERS),
    ),
    "results": _results(900_000, 1),
    "results-largest": _results(_LARGEST, 50),
    "results-unread": _results(_LARGEST, 50, reads=False),
    "statuses": Attack(lambda n: _run(n, "workflow.read", "listen", 1, None), 20, 5000, _LISTENERS),
    "long-polls": Attack(
        lambda n: _run(n, "workflow.read", "listen", 1, 50_000), 20, 5000, _LISTENERS
    ),
    "streams": Attack(
        lambda n: _run(n, "workflow.stream", "listen", 1 + n % 4, "lines", 0, 1000),
        *(20, 500, _LISTENERS, False),
    ),
    "entity-lists": Attack(lambda n: _entity(n, "count", f"{_ROWS} -> Int", _rows()), 20, 20),
    "entity-ids": Attack(
        lambda n: _entity(n, "count", f"{_ROWS} -> Int", _rows(), id_=b"%d" % n), 20, 20
    ),
    "entity-texts": Attack(lambda n: _entity(n, "keep", "(String) -> Int", _text(10**6)), 20, 50),
    "entity-cancelled": Attack(
        lambda n: _entity(n % 4, "keep", "(String) -> Int", _text(10**6)), 20, 50, cancels=True
    ),
    "entity-small-cancelled": Attack(
        lambda n: _entity(n % 40, "keep", "(String) -> Int", _text(1000)), 200, 200, cancels=True
    ),
    "entity-casts": Attack(
        lambda n: _entity(n, "put", "(String)", _text(10**6), casts=True), 20, 50
    ),
    "entity-replies": Attack(lambda n: _entity(n, "text", "(Int) -> String", pack(10**6)), 1, 2000),
    "entity-unread": Attack(
        lambda n: _entity(n, "text", "(Int) -> String", pack(4 * 10**6)), 100, 100, reads=False
    ),
    "service-replies": Attack(
        lambda n: _desk(n, "service.call", "text", "(Int) -> String", pack(4 * 10**6)),
        *(20, 500, (), False),
    ),
    "service-casts": Attack(lambda n: _desk(n, "service.cast", "file", _ROWS, _rows()), 4, 60),
    "service-json": Attack(
        lambda n: _desk(n, "service.call", "parse", "(Json) -> Int", _document()), 4, 5
    ),
    "sharded-timeouts": Attack(_room, 4, 100),
    "sharded-keys": Attack(_rooms, 4, 100),
    "subscriptions": Attack(_news, 100, 40, reads=False),
    "schemas": Attack(_schema, 50, 10),
    "unfinished": Attack(lambda n: request(n, "hello", _text(_LARGEST)), 50, 1, is_stalled=True),
}


class _Attacker:
    """The owner of all connections of an attack. It keeps only the statuses of the replies."""

    def __init__(self, address: str, attack: Attack) -> None:
        self.replies: Counter[int] = Counter()
        self._target = parse_target(address, token_for(*_GRANTS))
        self._attack = attack
        self._dials = trio.Semaphore(8)

    async def run(self, index: int, nursery: trio.Nursery) -> None:
        attack = self._attack
        async with self._dials:
            connection = await Dialler(self._target).dial()
        if not attack.reads:
            connection._read = trio.sleep_forever
        if attack.is_stalled:
            writer, write = connection._writer, connection._writer.next_write
            writer.next_write = lambda: write() if writer.queued_bytes > 100_000 else b""
        nursery.start_soon(connection.run, self)
        for number in range(index * 10**6 + 1, index * 10**6 + 1 + attack.requests):
            message = replace(attack.make(number), request=number, client=index)
            connection.send(message)
            if attack.cancels:
                # The pause lets the request get beyond the gateway.
                await trio.sleep(0.01 if connection.queued_bytes < 1 << 16 else 0.5)
                connection.send(ClientCancel(number))
            while connection.queued_bytes > 1 << 16 and not connection.closed:
                await trio.sleep(0.01)
            await trio.lowlevel.checkpoint()

    def messages_received(self, _connection: object, received: list[Message]) -> None:
        self.replies.update(each.status for each in received if isinstance(each, ClientReply))

    def connection_lost(self, _connection: object, _reason: str) -> None:
        pass


def _peak(node: BankNode) -> float:
    status = Path(f"/proc/{node.process.pid}/status").read_text()
    return int(status.partition("VmHWM:")[2].split()[0]) * 1024 / 1e6


async def _attack(node: BankNode, attack: Attack, seconds: float) -> Report:
    attacker, base, longest = _Attacker(node.address, attack), _peak(node), 0.0
    async with trio.open_nursery() as nursery:
        helper = await RawClient.open(nursery, node.address, token_for(*_GRANTS))
        prepared = await helper.exchange(*attack.first)
        assert all(reply.status == statuses.OK for reply in prepared), prepared
        other = await RawClient.open(nursery, node.address, token_for("Account", name="other"))
        for index in range(1, attack.connections + 1):
            nursery.start_soon(attacker.run, index + 1, nursery)
        end = time.monotonic() + seconds
        fields = "Main.Account", encode_key("bob"), "deposit", "(Int) -> Int", pack([1]), None, None
        for number in count(1):
            started_at = time.monotonic()
            call = replace(request(number, "entity.call", *fields), timeout_ms=CALL_TIMEOUT)
            replies = await other.exchange(call)
            if replies != [ClientReply(number, statuses.OK, pack(number))]:
                raise AssertionError(f"the call of another client has failed: {replies}")
            longest = max(longest, time.monotonic() - started_at)
            is_done = attacker.replies.total() == attack.connections * attack.requests
            if is_done or started_at > end or _peak(node) - base > MAX_GROWTH:
                break
            await trio.sleep(0.02)
        nursery.cancel_scope.cancel()
    return Report(_peak(node) - base, attacker.replies, number, longest)


def check(folder: Path, attack: Attack, seconds: float, **environment: str) -> Report:
    """Attack a new node for at most `seconds`. Raises `AssertionError` if that has harmed it."""
    node = BankNode(folder, "exposed", project=EXPOSED, **environment)
    try:
        report = trio.run(_attack, node, attack, seconds)
    finally:
        node.kill()
    failures = [line for line in node.output if line.startswith("FAILED")]
    assert not failures, f"{len(failures)} calls on the node have failed: {failures[0]}"
    assert report.growth <= MAX_GROWTH, f"the node has grown by {report.growth:.0f} MB"
    return report
