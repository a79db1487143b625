"""A later release of Mesh, imitated by patching the encoders of this one.

It announces an unknown feature, and appends a field to everything that it sends. Messages, records
and operations need no entry here, because the patches derive them from the codecs. Its decoders
are those of this release.
"""

import runpy
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import fields, is_dataclass, replace
from typing import Any, Final
from unittest.mock import patch

import msgpack

from meshrt.cluster.clients.gateway.server import ClientServer
from meshrt.cluster.sharding import operation_codec
from meshrt.cluster.terms import functions, key_pids
from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.terms.stored import decode_term, encode_term
from meshrt.cluster.watches import polls
from meshrt.cluster.wire import handshake, statuses
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.framing import FrameWriter
from meshrt.cluster.wire.messages import Call, ClientRequest, Message, Request, Send
from meshrt.durable.entities.rules import protocol
from meshrt.durable.workflows.rules.positional import Positional
from meshrt.durable.workflows.rules.record import Record
from meshrt.durable.workflows.rules.requests import StartRun
from meshrt.process.core.entity_runtime import ENTITY_RECEIVER

FEATURE: Final = "teleportation"
LATER: Final = ("later", 7, b"\xff")
"""The value of each appended field."""

COMMAND: Final = [sys.executable, "-c", f"from {__name__} import main; main()"]
"""A replacement for `python -m meshc` that prints `extended NAME` once for each thing it sends."""

Note = Callable[[str], object]


def extended(value: Any, note: Note = len) -> Any:
    """Return the array for a message or a record, in which each record has a further field."""
    if isinstance(value, tuple):
        return tuple(extended(item, note) for item in value)
    if not (is_dataclass(value) and type(value).__module__.startswith("meshrt.cluster.")):
        return getattr(value, "_value_", value)
    note(type(value).__name__)
    head = (value.tag,) if isinstance(value, Message) else ()
    return *head, *(extended(getattr(value, field.name), note) for field in fields(value)), LATER


def _later(items: tuple[Any, ...]) -> tuple[Any, ...]:
    return *items, LATER


def _later_positional(cls: type[Positional], term: object) -> object:
    """Extend a term that omits its trailing defaults."""
    return replace(cls.from_term(term), unknown_fields=(LATER,)).to_term()


def _with_later_terms(message: Message, note: Note) -> Message:
    """Append a field to the tuples that the runtime passes in the terms of `message`."""
    match message:
        case Send(number=0, message=(key, *rest)):
            note("publication")
            return replace(message, message=(_later(key), *rest, LATER))
        case Send(message=(store, node, items)) if message.number == ENTITY_RECEIVER:
            items = tuple(_later_item(item, note) for item in items)
            return replace(message, message=(store, node, items, LATER))
        case Request(service="Group", args=(key,)):
            note(f"group {message.handler}")
            return replace(message, args=(_later(key), LATER))
        case Request(service="Process", handler="ask", args=(term, *descriptor)):
            note("ask")
            return replace(message, args=(term, *(descriptor or [None]), LATER))
        case Request(service="Process", handler="deliver", args=(tuple(handler), arguments)):
            note("delivery")
            return replace(message, args=(_later(handler), arguments, LATER))
        case Request(args=(key, poll)) if message.handler.startswith("watch "):
            note("poll of a key")
            return replace(message, args=(key, _later(poll)))
        case Call(requester=0):
            return replace(message, args=_later(message.args))
        case ClientRequest():
            note(message.operation)
            return replace(message, args=_later(_client_arguments(message)))
    return message


def _later_item(item: Any, note: Note) -> Any:
    if isinstance(item, str):
        return item
    _, _, (parsed,) = protocol.parse_batch(("", "", (item,)))
    note(f"entity {type(parsed).__name__}")
    if isinstance(parsed, protocol.Request) and parsed.handler.startswith("watch "):
        note("poll of an entity")
        (poll,) = decode_term(parsed.data)
        item = item[0], *parsed._replace(data=encode_term((_later(poll),)))
    return _later(item)


def _client_arguments(request: ClientRequest) -> tuple[Any, ...]:
    """Return the arguments of a request, with all optional ones and with extended parts."""
    match request.operation, *request.args:
        case "service.call" | "service.cast", target, tuple(handler), data, *options:
            return target, _later(handler), data, *(options or (None, None))
        case "watch.get" | "watch.subscribe", name, *rest:
            return _later(name), *rest
        case "workflow.change", type_, run, handler, data, id_:
            term = decode_term(data)
            term = _later_positional(StartRun, term) if handler == StartRun.TAG else _later(term)
            return type_, run, handler, encode_term(term), id_
        case "schedule.change", name, handler, data:
            return name, handler, encode_term(_later(decode_term(data)))
    return request.args


def _later_reply(operation: str, data: bytes) -> bytes:
    match operation, decode_term(data):
        case "workflow.list", (tuple(runs), after):
            return encode_term((tuple(map(_later, runs)), after, LATER))
        case "workflow.list", counted:
            return encode_term(_later(counted))
        case "schedule.list", rows:
            return encode_term(tuple(map(_later, rows)))
        case "workflow.stream", (state, error, type_, rows, offset):
            return encode_term((state, error, type_, tuple(map(_later, rows)), offset, LATER))
        case _, term:
            return encode_term(_later_positional(Record, term))


@contextmanager
def pretending(note: Note) -> Iterator[None]:
    """Let this OS process send like a later release. `note` gets the name of each extended part."""
    with ExitStack() as patches:

        def around(owner: Any, name: str, wrapper: Callable[..., Any]) -> None:
            original = getattr(owner, name)
            modules = [m for name, m in sys.modules.items() if name.startswith("meshrt.")]
            for each in {owner, *(m for m in modules if vars(m).get(name) is original)}:
                patches.enter_context(patch.object(each, name, lambda *a: wrapper(original, *a)))

        def introduction(original: Any, machine: Any) -> bytes:
            identity = machine._identity
            machine._identity = replace(identity, features=identity.features | {FEATURE})
            return original(machine)

        def encode(_original: Any, codec: MessageCodec, message: Message) -> bytes:
            return codec.terms.pack(extended(_with_later_terms(message, note), note))

        def term_of(_original: Any, codec: MessageCodec, message: Send, _data: bytes) -> bytes:
            return codec.terms.pack(_with_later_terms(message, note).message)

        def take_batches(original: Any, writer: FrameWriter, queue: Any, room: int) -> bytes:
            field = msgpack.packb(LATER)
            if data := original(writer, queue, room - len(field)):
                note("SendMany")
                # The first byte is the header of the array, and ends with its length.
                return bytes([data[0] + 1]) + data[1:] + field
            return b""

        def tagged_term(original: Any, *arguments: Any) -> dict[int, Any]:
            ((code, parts),) = original(*arguments).items()
            note(f"term {code}")
            return {code: [*parts, LATER]}

        def operation(original: Any, value: Any) -> tuple[str, tuple[Any, ...]]:
            kind, values = original(value)
            note(f"operation {kind}")
            return kind, _later(values)

        def reply(original: Any, server: Any, client: Any, request: Any, *outcome: Any) -> None:
            status, value = outcome
            has_tuples = request.operation.endswith((".list", ".stream", ".read"))
            if status == statuses.OK and has_tuples and value is not None:
                note(f"reply to {request.operation}")
                value = _later_reply(request.operation, value)
            original(server, client, request, status, value)

        around(handshake._Machine, "_introduction", introduction)
        around(handshake._Machine, "_send", lambda send, me, data: send(me, data + b"\0later"))
        around(MessageCodec, "encode", encode)
        around(MessageCodec, "term_of", term_of)
        around(FrameWriter, "_take_batches", take_batches)
        around(TermCodec, "_encode_pid", tagged_term)
        around(key_pids, "encode_key_pid", tagged_term)
        around(functions, "_encode", tagged_term)
        around(operation_codec, "encode_operation", operation)
        around(polls, "encode_reply", lambda original, value: _later(original(value)))
        around(ClientServer, "_reply", reply)
        yield


def main() -> None:
    """Run `meshc` as the later release."""
    noted: set[str] = set()

    def note(name: str) -> None:
        if name not in noted:
            noted.add(name)
            sys.__stdout__.write(f"extended {name}\n")
            sys.__stdout__.flush()

    with pretending(note):
        runpy.run_module("meshc", run_name="__main__", alter_sys=True)
