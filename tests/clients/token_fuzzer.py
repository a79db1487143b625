"""A fuzzer for the gateway: a client with a valid narrow token mutates requests to a real node.

./scripts/check clients --store sqlite --only tokens

The node is a checked build, so a value of a wrong type crashes the code that receives it. No
request may crash anything, reach code or data outside the grants, or stop the other clients.
"""

import json
import random
import re
import subprocess
import time
from ast import literal_eval
from collections import Counter
from dataclasses import replace
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgpack
import trio

from meshrt.cluster.clients.client.target import Dialler, parse_target
from meshrt.cluster.terms.codec import ATOM, DECIMAL, INSTANT, LIST, MAP, PID, SET, STRUCT, VARIANT
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire import messages, statuses, tokens
from meshrt.cluster.wire.messages import ClientReply, ClientRequest, Incarnation, Message
from meshrt.cluster.wire.transport import TlsConnection
from meshrt.durable.schema.call_schema import call_schema
from meshrt.durable.schema.model import Schema
from meshrt.durable.store.interface import encode_key
from meshrt.durable.workflows.rules.named_schedule import RemoveSchedule, SetSchedule
from meshrt.durable.workflows.rules.record import TYPE_PREFIX
from tests.checked_build.launcher import CHECKED_MESHC
from tests.clients.bank_nodes import COOKIE, BankNode
from tests.cluster.mesh_programs import TIMEOUT

GUARDED: Final = Path(__file__).with_name("guarded")

GRANTS: Final = (
    *("Account.deposit", "Account.weigh", "Account.credit", "Prices.quote", "Prices.watch"),
    *("Account.load", "checkout", "review.start", "review.signal:address"),
    *("Group.publish:room/*", "Group.subscribe:room/*"),
)

_BATCH: Final = 50

# The lines that a hostile client may cause in the node's log.
_EXPECTED: Final = re.compile(
    r"mesh node: (client \S+ (connected|refused|disconnected)|connection to \S+ closed)"
    r"|.* (created the store|had finished when a signal arrived|waits for the signal)"
    r"|.* (has finished with unread signals|more unread signals within)"
)

pack = msgpack.packb


def token_for(*grants: str, name: str = "web", cookie: str = COOKIE, ttl: int = 3600) -> str:
    """Return a token that expires in `ttl` seconds."""
    now = int(time.time())
    return tokens.issue(cookie, tokens.Claims(name, grants, min(now, now + ttl), now + ttl))


class RawClient:
    """A client that sends any message, and keeps the replies by their numbers."""

    def __init__(self, connection: TlsConnection) -> None:
        self.connection = connection
        self.replies: dict[int, ClientReply] = {}
        self._changed = trio.Event()

    @classmethod
    async def open(cls, nursery: trio.Nursery, address: str, secret: str) -> RawClient:
        """Connect with a token or the cookie."""
        client = cls(await Dialler(parse_target(address, secret)).dial())
        nursery.start_soon(client.connection.run, client)
        return client

    async def exchange(self, *sent: Message) -> list[ClientReply]:
        """Send messages, and return the replies that arrive before the connection closes."""
        self.replies = {}
        numbers = {message.request for message in sent if isinstance(message, ClientRequest)}
        for message in sent:
            self.connection.send(message)
        with trio.fail_after(TIMEOUT):
            while not (self.connection.closed or numbers <= self.replies.keys()):
                self._changed = trio.Event()
                await self._changed.wait()
        return [*self.replies.values()]

    def messages_received(self, _connection: object, received: list[Message]) -> None:
        for message in received:
            if isinstance(message, ClientReply):
                self.replies[message.request] = message
            elif isinstance(message, messages.ClientEvent):
                self.replies[message.request] = ClientReply(message.request, statuses.OK, None)
        self._changed.set()

    def message_dropped(self, _connection: object, message: Message, _name: str) -> None:
        raise AssertionError(f"the node has sent {message}")

    def connection_lost(self, _connection: object, _reason: str) -> None:
        self._changed.set()


def request(number: int, operation: str, *arguments: object, client: int = 1) -> ClientRequest:
    """Return a request without a call schema, which a hostile client can omit."""
    return ClientRequest(number, operation, arguments, 10_000, client, 0, None, ())


def replies(address: str, secret: str, *sent: Message) -> list[ClientReply]:
    """Send each message after the reply to the previous one, on one new connection."""

    async def exchange() -> list[ClientReply]:
        async with trio.open_nursery() as nursery:
            raw = await RawClient.open(nursery, address, secret)
            received = [reply for message in sent for reply in await raw.exchange(message)]
            nursery.cancel_scope.cancel()
        return received

    return trio.run(exchange)


class Packed(NamedTuple):
    """A part of a request that is serialized separately."""

    term: Any


class Template(NamedTuple):
    """A well-formed request. `call` selects its call schema."""

    operation: str
    arguments: list[Any]
    call: tuple[str, ...] = ()


def _templates(schema: Schema) -> list[Template]:
    """Return a request for each operation, with granted targets and with others."""

    def box(item: object) -> dict[Any, Any]:
        struct = schema.structs["Main.Box"]
        return {STRUCT: struct.wire_name, "item": item, struct.fields["note"].key: "note"}

    def some(value: object) -> dict[int, Any]:
        return {VARIANT: "Option", 0: "Some", 1: value}

    def entity(handler: str, *values: object) -> Template:
        signature = schema.entities["Main.Account"].handlers[handler].signature
        fields = ["Main.Account", encode_key("ann"), handler, signature, Packed([*values])]
        return Template("entity.call", [*fields, None, None], ("handler", "Main.Account", handler))

    def service(target: object, handler: str, signature: str, *values: object) -> Template:
        fields = [Packed(target), ["Main.Prices", handler, signature], Packed([*values])]
        return Template("service.call", fields)

    def change(name: str, handler: str, *term: object) -> Template:
        fields = [TYPE_PREFIX + name, "run", handler, Packed([*term]), None]
        return Template("workflow.change", fields, ("workflow", name))

    struct, card = schema.structs["Main.Order"], schema.sums["Main.Payment"].variants["Card"]
    order = {
        STRUCT: struct.wire_name,
        "lines": {MAP: ["tea", box(2)]},
        "sizes": {SET: [1.5]},
        "payment": {VARIANT: "Main.Payment", 0: card.wire_name, 1: "4111", 2: some(3)},
        "total": {DECIMAL: "1.50"},
        struct.fields["due"].key: some({INSTANT: 1500}),
        "extra": "[1]",
        "outcome": {VARIANT: "Result", 0: "Ok", 1: [True, b"x"]},
    }
    pid = {PID: ["guarded@127.0.0.1:1", 1, 2]}
    load = ["Main.Account", "watch load", "(Main.Order) -> Int as Main.Box<String>"]
    hidden = ["Main.Account", "watch hidden", "() -> String"]
    templates = [
        *[entity("weigh", order, {LIST: [{ATOM: "urgent"}]})] * 12,
        entity("deposit", 1),
        entity("credit", 1),
        entity("reveal"),
        *[Template("watch.get", [load, "ann", Packed([order])])] * 2,
        *[Template("watch.subscribe", [load, "ann", Packed([order]), Packed(box("bob"))])] * 2,
        Template("watch.get", [hidden, "ann", Packed([])]),
        Template("watch.next", [1, True]),
        Template("entity.keys", ["Main.Account", b"", 10]),
        service("prices", "quote", "(Int) -> Int", 2),
        service("prices", "watch", "(Pid<Int>) -> String", pid),
        service("prices", "reveal", "() -> String"),
        service("prices", "Service", ""),
        service(pid, "quote", "(Int) -> Int", 2),
        Template("service.cast", [Packed("auth"), None, Packed(["password"])]),
        Template("name.whereis", ["auth"]),
        Template("group.members", ["audit", "String"]),
        Template("group.publish", ["audit", "String", Packed("text")]),
        Template("group.publish", ["room/1", "Main.Box<Int>", Packed(box(1))]),
        Template("subscribe", ["room/1", "Main.Box<Int>", [["Main.Box", "Main.Box#"]]]),
        change("Main.checkout", "signal", "address :: Main.Box<String>", Packed(box("here"))),
        change("Main.review", "signal", "approval :: Bool", Packed(True)),
    ]
    for name, parameters, result, values in (
        ("Main.checkout", "(Int)", "Int", [1]),
        ("Main.payout", "()", "String", []),
        ("Main.review", "()", "String", []),
    ):
        type_, start = TYPE_PREFIX + name, [parameters, result, Packed(values), []]
        timing = [name, "0 0 1 1 *", "UTC", start]
        templates += [
            change(name, "start", *start),
            change(name, "start", *start, [], 3, 5, [["tenant", "ann"]]),
            change(name, "cancel", False, ""),
            change(name, "resume"),
            Template("workflow.read", [type_, "run", None]),
            Template("workflow.read", [type_, "run", 0]),
            Template("workflow.stream", [type_, "run", "progress", 0, 0]),
            Template("workflow.list", [type_, [], "", None, b"", 10]),
            Template("workflow.store", [type_]),
            Template("schedule.change", ["yearly", SetSchedule.TAG, Packed(timing)]),
            Template("schedule.change", ["yearly", RemoveSchedule.TAG, Packed([name])]),
            Template("schedule.list", [name, "", 10]),
        ]
    return templates


def _subterms(term: Any) -> list[Any]:
    if isinstance(term, dict):
        parts = [*term, *term.values()]
    else:
        parts = term if isinstance(term, list | Packed) else []
    return [term, *(each for part in parts for each in _subterms(part))]


_ODD: Final = (
    *(None, True, 0, -1, 2**31, 2**63 - 1, -(2**63), 1.5, float("nan"), "", "*", "@", "\0"),
    *("é" * 600, b"", b"\xff", [], [[]], {}, {ATOM: "new"}, {LIST: []}, "(A)", "() -> ()", "Any"),
)


def _mutate(rng: random.Random, term: Any, donors: list[Any]) -> Any:
    """Return a copy of `term` with one change at a random place."""
    if isinstance(term, Packed) and rng.random() < 0.95:
        return Packed(_mutate(rng, term.term, donors))
    if isinstance(term, list | dict) and term and rng.random() < 0.9:
        copy = term.copy()
        keys = [*term] if isinstance(term, dict) else [*range(len(term))]
        (key,) = rng.choices(keys, [len(_subterms(term[key])) for key in keys])
        if rng.random() < 0.9:
            copy[key] = _mutate(rng, term[key], donors)
        elif rng.random() < 0.5:
            del copy[key]
        elif isinstance(copy, list):
            copy.insert(key, term[key])
        else:
            copy[rng.choice(["other#AAAAAA", "item", 1, 7])] = rng.choice(donors)
        return copy
    alike = [donor for donor in donors if type(donor) is type(term)]
    return rng.choice(rng.choice([_ODD, donors, alike or donors]))


def _serialized(term: Any) -> Any:
    if isinstance(term, Packed):
        return pack(_serialized(term.term))
    if isinstance(term, dict):
        return {key: _serialized(value) for key, value in term.items()}
    return [*map(_serialized, term)] if isinstance(term, list) else term


class _Inputs:
    """The source of the requests of one run."""

    def __init__(self, schema: Schema, seed: int) -> None:
        self.rng = random.Random(seed)
        self._schema = schema
        self._templates = _templates(schema)
        self._donors = [part for each in self._templates for part in _subterms(each.arguments)]
        self.schema_count = 0

    def request(self, number: int) -> ClientRequest:
        rng = self.rng
        operation, arguments, call = rng.choice(self._templates)
        for _ in range(rng.choice([0, 1, 1, 1, 2, 4])):
            arguments = _mutate(rng, arguments, self._donors)
        if rng.random() < 0.02:
            operation = rng.choice(self._templates).operation
        fields = _serialized(arguments if isinstance(arguments, list) else [arguments])
        if any(isinstance(part, dict) for part in _subterms(fields)) and rng.random() < 0.98:
            # Outside the serialized parts, a map only closes the connection.
            return self.request(number)
        # A short timeout ends the requests that wait for a run or for a name.
        message = replace(request(number, operation, *fields), timeout_ms=rng.choice([0, 500, 500]))
        if call and rng.random() < 0.3:
            found = call_schema(self._schema, *call)
            assert found is not None
            tree = json.loads(found.to_json())
            parts = [part for part in _subterms(tree) if part != tree]
            text = json.dumps(_mutate(rng, tree, parts), default=str)
            self.schema_count += 1
            message = replace(message, schema_number=self.schema_count, schema=text)
        if rng.random() < 0.1:
            lost = (Incarnation("gone@host:1", rng.choice([0, 1, 2**32 - 1])),) * rng.randrange(4)
            age = rng.choice([0, 2**63 - 1])
            message = replace(message, age_ms=age, lost_nodes=lost, floor=number, trace="00-x")
        return message

    def intrusion(self) -> Message:
        """Return a message that only a node or an admin tool may send."""
        me = PidTriple("fuzzer@host:1", 1, 1)
        return self.rng.choice(
            [
                *(messages.Send(number, 1, "password") for number in range(4)),
                messages.Spawn(1, me, False, "Main.auth", 0, "()", ()),
                messages.Call(1, 1, "Main.breach", 0, "()", "String", ()),
                messages.RegisterAtHome(1, "auth", 1),
                messages.UnregisterAtHome(1, "auth", 1),
                messages.StatusRequest(1),
                messages.NodeInfo(1, 1, ()),
                messages.CookieProofs(("0" * 64,)),
                messages.ClientAcknowledgement(2, messages.FINAL_FLOOR),
            ]
        )


class Report(NamedTuple):
    """The replies by their status, the connections, and the longest call of the other client."""

    replies: Counter[int]
    connections: int
    longest_call: float


def fuzz(folder: Path, count: int, seed: int) -> Report:
    """Send `count` requests to a new node. Raises `AssertionError` for a finding."""
    meshc = [*CHECKED_MESHC, "build", GUARDED / "main.mpl"]
    source = subprocess.run([*meshc, "--emit", "python"], capture_output=True, text=True).stdout
    (text,) = re.findall(r"define_schema\(__name__, (.*)\)", source)
    (folder / "guarded").mkdir()
    (folder / "guarded" / "main.mpl").write_text((GUARDED / "main.mpl").read_text())
    subprocess.run([*meshc[:-1], folder / "guarded"], capture_output=True, check=True)
    node = BankNode(folder, "guarded", project=folder / "guarded" / "guarded")
    try:
        inputs = _Inputs(Schema.from_json(literal_eval(text)), seed)
        report = trio.run(_attack, node.address, inputs, count)
    finally:
        node.kill()
    unexpected = [line for line in node.errors if not _EXPECTED.match(line)]
    assert not unexpected, f"seed {seed}: the node has logged:\n" + "\n".join(unexpected[:60])
    assert "BREACH" not in node.output, f"seed {seed}: a request has reached forbidden code"
    return report


async def _attack(address: str, inputs: _Inputs, count: int) -> Report:
    seen: Counter[int] = Counter()
    durations = [0.0]
    connections = 0
    token = token_for(*GRANTS)
    async with trio.open_nursery() as nursery:
        bystander = await RawClient.open(nursery, address, COOKIE)
        attacker = None
        for first in range(1, count + 1, _BATCH):
            if attacker is None or attacker.connection.closed:
                attacker = await RawClient.open(nursery, address, token)
                connections += 1
                inputs.schema_count = 0
            batch = [inputs.request(number) for number in range(first, first + _BATCH)]
            async with trio.open_nursery() as both:
                both.start_soon(_deposit, bystander, len(durations), durations)
                for reply in await attacker.exchange(*batch):
                    seen[reply.status] += 1
                    assert "the secret" not in str(reply.value), batch[reply.request - first]
            if inputs.rng.random() < 0.3:
                await attacker.exchange(inputs.intrusion(), request(0, "hello"))
        nursery.cancel_scope.cancel()
    return Report(seen, connections, max(durations))


async def _deposit(client: RawClient, number: int, durations: list[float]) -> None:
    """Make a call with the attacker's own id, which must neither fail nor get another reply."""
    fields = "Main.Account", encode_key("bob"), "deposit", "(Int) -> Int", pack([1]), None, None
    started_at = trio.current_time()
    replies = await client.exchange(request(number, "entity.call", *fields))
    durations.append(trio.current_time() - started_at)
    assert replies == [ClientReply(number, statuses.OK, pack(number))], replies
