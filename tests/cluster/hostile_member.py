"""A member that knows the cookie, and sends whichever messages a test chooses."""

from collections.abc import Awaitable, Callable
from typing import Any

import trio

from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire import names
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.dialling import DialFailed, TransportConfig, dial
from meshrt.cluster.wire.handshake import Identity, Rejection
from meshrt.cluster.wire.messages import (
    Call,
    CallReply,
    Meshed,
    Message,
    PeerList,
    RegistrySync,
)
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.cluster.wire.transport import TlsConnection
from tests.cluster.mesh_programs import Program

OWN, CREATION = "hostile@127.0.0.1:1", 77


class Hostile:
    """A member that sends arbitrary messages. `names` holds the target node's global names."""

    def __init__(self) -> None:
        self.names: dict[str, PidTriple] = {}
        self.received: list[Message] = []
        self.lost = trio.Event()
        self._changed = trio.Event()
        self.connection: TlsConnection

    def messages_received(self, connection: Any, messages: list[Message]) -> None:
        for message in messages:
            if isinstance(message, RegistrySync):
                self.names |= {entry.name: entry.pid for entry in message.entries}
        self.received += messages
        self._changed.set()
        self._changed = trio.Event()

    def message_dropped(self, connection: Any, message: Message, name: str) -> None:
        raise AssertionError(name)

    def connection_lost(self, connection: Any, reason: str) -> None:
        self.lost.set()

    def send(self, *messages: Message) -> None:
        for message in messages:
            self.connection.send(message)

    async def receive(self, kind: type[Message]) -> Any:
        """Wait for the next message of the given class, discarding earlier messages."""
        while True:
            for at, message in enumerate(self.received):
                if isinstance(message, kind):
                    del self.received[: at + 1]
                    return message
            await self._changed.wait()

    async def call(self, name: str, signature: str, result: str, *args: object) -> CallReply:
        self.send(Call(5, 1, name, len(args), signature, result, args))
        reply: CallReply = await self.receive(CallReply)
        return reply


def against(
    program: Program, test: Callable[[Hostile], Awaitable[None]], *, flags: int = 0
) -> None:
    """Run `test` while connected to `program` as a malicious member or, with `TOOL`, CLI client."""

    async def main() -> None:
        codec = MessageCodec(TermCodec(_triple, lambda triple: triple))
        identity = Identity(OWN, CREATION, "fortress", flags)
        wire = TransportConfig(identity, None, codec, Reporter(lambda line: None))
        hostile = Hostile()
        with trio.fail_after(60):
            hostile.connection = await _connect(wire, program)
            async with trio.open_nursery() as nursery:
                nursery.start_soon(hostile.connection.run, hostile)
                if not flags:
                    hostile.send(PeerList(()), RegistrySync((), True), Meshed())
                    await hostile.receive(RegistrySync)
                await test(hostile)
                nursery.cancel_scope.cancel()

    trio.run(main)


async def _connect(wire: TransportConfig, program: Program) -> TlsConnection:
    """Dial `program`. It refuses while it still has the previous connection, or redials it."""
    while True:
        try:
            return await dial(wire, names.parse(address(program)))
        except DialFailed as failure:
            if failure.rejection not in (Rejection.ALREADY_CONNECTED, Rejection.ALREADY_CONNECTING):
                raise


def address(program: Program) -> str:
    """Return the node name that the program printed at startup."""
    return next(line for line in program.output if "@" in line)


def _triple(value: object) -> PidTriple | None:
    return value if isinstance(value, PidTriple) else None
