"""What a tool does to ask a node how it is: one authenticated connection, one answer."""

from __future__ import annotations

import json
import os
import secrets
from dataclasses import asdict
from typing import Any

import trio

from meshrt.node.wire import names
from meshrt.node.wire.ca_certificates import BadCertificate, authority_from
from meshrt.node.wire.codec import MessageCodec
from meshrt.node.wire.connection import TOOL, Connection
from meshrt.node.wire.dialling import DialFailed, TransportConfig, dial
from meshrt.node.wire.handshake import Identity
from meshrt.node.wire.messages import (
    Call,
    CallReply,
    Message,
    PidTriple,
    StatusReply,
    StatusRequest,
)
from meshrt.node.wire.peer_log import Reporter
from meshrt.node.wire.terms import TermCodec


class AdminRequestError(Exception):
    """No answer; the text says why, for a person."""


def ask_status(target: str, cookie: str, timeout: float) -> dict[str, Any]:
    """How the node `target` is: the fields of a `StatusReply`, records as dictionaries, pids as
    text. `timeout` in seconds. Raises `AdminRequestError`."""
    reply = _ask_node(target, cookie, timeout, StatusRequest(1))
    assert isinstance(reply, StatusReply)
    found = asdict(reply)
    for entry in found["names"]:
        pid = entry["pid"]
        entry["pid"] = f"<{pid['node']}.{pid['number']}.{pid['creation']}>"
    return found


def ask_about(
    subject: str, key: str, limit: int, target: str, cookie: str, timeout: float
) -> dict[str, Any]:
    """What the node `target` says of a part of its runtime (`admin_server.INQUIRIES`). Raises
    `AdminRequestError`."""
    call = Call(1, 0, subject, 2, "(String, Int)", "String", (key, limit))
    reply = _ask_node(target, cookie, timeout, call)
    assert isinstance(reply, CallReply)
    if not reply.ok:
        raise AdminRequestError(f"{target}: {reply.text}")
    found: dict[str, Any] = json.loads(reply.value)
    return found


async def request(
    subject: str, arguments: tuple[Any, ...], target: str, cookie: str, timeout: float
) -> tuple[Any, ...]:
    """The answer of the node `target` to a question of `admin_server.CONVERSATIONS`, from a program
    that runs under Trio. Raises `AdminRequestError`."""
    call = Call(1, 0, subject, len(arguments), "", "", arguments)
    reply = await _ask(*_introduced(target, cookie), timeout, call)
    assert isinstance(reply, CallReply)
    if not reply.ok:
        raise AdminRequestError(f"{target}: {reply.text}")
    found: tuple[Any, ...] = reply.value
    return found


def _ask_node(
    target: str, cookie: str, timeout: float, question: StatusRequest | Call
) -> StatusReply | CallReply:
    return trio.run(_ask, *_introduced(target, cookie), timeout, question)


def _introduced(target: str, cookie: str) -> tuple[Identity, names.NodeName]:
    """Who asks, and whom."""
    try:
        name = names.parse(target)
    except names.InvalidName as error:
        raise AdminRequestError(str(error)) from None
    try:
        identity = Identity(
            f"tool-{secrets.token_hex(8)}@localhost:1", secrets.randbits(32) or 1, cookie, TOOL
        )
    except ValueError as error:
        raise AdminRequestError(str(error)) from None
    return identity, name


async def _ask(
    identity: Identity, name: names.NodeName, timeout: float, question: StatusRequest | Call
) -> StatusReply | CallReply:
    codec = MessageCodec(TermCodec(_no_pid, lambda triple: triple))
    try:
        authority = authority_from(os.environ)
        context = None if authority is None else authority.client_context()
    except BadCertificate as error:
        raise AdminRequestError(str(error)) from None
    report = Reporter(lambda _line: None)
    wire = TransportConfig(identity, None, codec, report, timeout, client_context=context)
    with trio.move_on_after(timeout):
        try:
            connection = await dial(wire, name)
        except DialFailed as failure:
            raise AdminRequestError(_advice(failure, name)) from None
        asker = _Asker()
        connection.send(question)
        await connection.run(asker)
        if asker.reply is not None:
            return asker.reply
        raise AdminRequestError(f"{name} gave no answer: {asker.lost}")
    raise AdminRequestError(f"no answer from {name} within {timeout:g} s")


def _no_pid(_value: object) -> PidTriple | None:
    return None


def _advice(failure: DialFailed, name: names.NodeName) -> str:
    text = str(failure)
    if failure.tcp:
        return f"no node answers there: {text}"
    if failure.cut_off or "CERTIFICATE" in text:
        # With TLS 1.3 the side that dials is done before its certificate has been looked at.
        return f"certificates do not agree (MESH_TLS_CA, MESH_TLS_CERT, MESH_TLS_KEY)? {text}"
    if "TLS error" in text:
        return f"what listens at {name.host} port {name.port} is not a Mesh node: {text}"
    return text


class _Asker:
    """The owner of the tool's end of the connection."""

    def __init__(self) -> None:
        self.reply: StatusReply | CallReply | None = None
        self.lost = ""

    def messages_received(self, connection: Connection, messages: list[Message]) -> None:
        """The answer, if it is one."""
        for message in messages:
            if isinstance(message, StatusReply | CallReply):
                self.reply = message
        connection.abort("answered")

    def message_dropped(self, connection: Connection, message: Message, name: str) -> None:
        """An answer contains no values."""

    def connection_lost(self, connection: Connection, reason: str) -> None:
        """The end."""
        self.lost = reason
