"""Fuzz targets for the decoders of untrusted bytes: terms, frames and the handshake.

Each target builds one input from a random generator. It raises `Broken` if the input violates an
invariant, and lets unexpected exceptions from the code under test propagate.

A decoder may raise only `ProtocolError`, `HandshakeFailed` or, for a term, `UnknownType`. An audit
hook verifies that no input makes the interpreter compile, import, open or execute anything. Run the
targets with `./scripts/check fuzz --inputs 1000000`. If atheris is installed, `--guided` adds
coverage guidance.
"""

import random
import struct
from collections.abc import Sequence
from typing import Any

import msgpack

from meshrt.cluster.terms.codec import UnknownType
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.framing import (
    LAST,
    MANY,
    MAX_PAYLOAD,
    ONE,
    PIECE,
    FrameReader,
    FrameWriter,
)
from meshrt.cluster.wire.handshake import (
    Acceptor,
    Established,
    HandshakeFailed,
    Hello,
    Identity,
    Initiator,
    Refused,
    Rejection,
)
from meshrt.cluster.wire.messages import MESSAGES, CookieProofs, Message
from meshrt.cluster.wire.reauthentication import Reauthentication
from tests.fuzz import wellformed
from tests.fuzz.mutations import chunks, mutated, noise

LONG = 70_000
_HEADER = struct.Struct(">BI")


class Broken(Exception):
    """An input violated an invariant of the code under test."""


# Terms


def terms(rng: random.Random) -> None:
    """Fuzz the term decoder. Any value that it accepts must survive a round trip."""
    codec = wellformed.codec().terms
    variant = rng.randrange(10)
    if variant == 0:
        data = noise(rng, 60)
    elif variant < 4:
        data = msgpack.packb(wellformed.any_object(rng))
    else:
        data = codec.pack(wellformed.term(rng))
        if variant < 9:
            data = mutated(rng, data, [codec.pack(wellformed.term(rng))])
    if not check_term(data) and variant == 9:
        raise Broken(f"a valid term was rejected: {data!r}")


def check_term(data: bytes) -> bool:
    """Check the term decoder on `data`, and return whether it accepted the input."""
    codec = wellformed.codec().terms
    try:
        value = codec.decode(data)
    except ProtocolError, UnknownType:
        return False
    again = codec.pack(value)
    if codec.pack(codec.decode(again)) != again:
        raise Broken(f"{value!r} changed in a round trip")
    return True


# Frames


def stream(messages: list[Message], senders: Sequence[int | None] = (1,)) -> bytes:
    """Encode messages as a stream of frames, rotating through the processes in `senders`."""
    writer = FrameWriter(wellformed.codec())
    for number, message in enumerate(messages):
        writer.put(message, senders[number % len(senders)])
    data = b""
    while piece := writer.next_write():
        data += piece
    return data


def frames(rng: random.Random) -> None:
    """Fuzz the frame reader with a stream that is split into chunks of random length.

    Every accepted message must have a known type and survive a round trip. The reader must not
    buffer more bytes than it received.
    """
    variant = rng.randrange(10)
    if variant == 0:
        data = noise(rng, 200)
    elif variant < 3:
        payload = noise(rng, 60) if variant == 1 else msgpack.packb(_any_message(rng))
        data = _HEADER.pack(rng.choice((ONE, MANY, PIECE, LAST)), len(payload)) + payload
    else:
        messages = [wellformed.message(rng) for _ in range(rng.choice((1, 1, 2, 5)))]
        if rng.random() < 0.3:
            messages[rng.randrange(len(messages)) :] = wellformed.row(rng)
        if rng.random() < 0.01:
            messages.append(MESSAGES[0x10](1, 1, "x" * LONG))  # type: ignore[call-arg]
        data = stream(messages, rng.choice(((1,), (1, 2), (None, 3))))
        if variant < 9:
            data = mutated(rng, data, [stream([wellformed.message(rng)])])
    if not check_stream(chunks(rng, data)) and variant == 9:
        raise Broken(f"a valid stream was rejected: {data!r}")


def check_stream(parts: list[bytes]) -> bool:
    """Check the frame reader on `parts`, and return whether they are a prefix of a valid stream."""
    codec = wellformed.codec()
    reader = FrameReader(codec, lambda name, message: None)
    accepted: list[Message] = []
    fed = 0
    try:
        for chunk in parts:
            fed += len(chunk)
            accepted += reader.receive(chunk)
            if len(reader._buffer) + len(reader.pieces) > fed:
                raise Broken("the reader buffers more bytes than it received")
            if len(reader._buffer) > MAX_PAYLOAD + _HEADER.size:
                raise Broken("the reader buffers more than one frame")
    except ProtocolError:
        return False
    for message in accepted:
        if MESSAGES.get(message.tag) is not message.__class__:
            raise Broken(f"{message} is not a known message type")
        again = FrameReader(codec, _never_unknown).receive(stream([message]))
        if [codec.encode(one) for one in again] != [codec.encode(message)]:
            raise Broken(f"{message} changed in a round trip")
        if isinstance(message, CookieProofs):
            _check_proofs(message)
    return True


def _check_proofs(message: CookieProofs) -> None:
    acceptor = Reauthentication(PeerInfo(ALICE.name, 1), bytes(32), "old")
    try:
        acceptor.receive(message)
    except ProtocolError:
        return
    if acceptor.check(["new"]) is not None:
        raise Broken(f"{message} was accepted as the proof of a cookie")


def _any_message(rng: random.Random) -> list[Any]:
    fields = [wellformed.any_object(rng, 2) for _ in range(rng.randrange(8))]
    return [rng.choice([*MESSAGES, rng.randrange(256)]), *fields]


def _never_unknown(name: str, message: Message) -> None:
    raise Broken(f"{message} with an unknown {name} was accepted")


# Handshake

ALICE = Identity("alice@h:1", 1, "secret")
BOB = Identity("bob@h:2", 2, "secret")
CERTIFICATE = bytes(range(32))


def _transcript(cookie: str, nonce: int, certificate: bytes) -> list[bytes]:
    """Return the four messages of a successful handshake."""
    alice = Initiator(
        Identity(ALICE.name, 1, cookie), certificate, BOB.name, nonce=bytes([nonce]) * 32
    )
    bob = Acceptor(Identity(BOB.name, 2, cookie), certificate, nonce=bytes([nonce + 1]) * 32)
    alice.start()
    hello = alice.data_to_send()
    bob.receive(hello)
    bob.accept()
    challenge = bob.data_to_send()
    alice.receive(challenge)
    proof = alice.data_to_send()
    bob.receive(proof)
    return [hello, challenge, proof, bob.data_to_send()]


GENUINE = _transcript("secret", 1, CERTIFICATE)
# Handshakes with different nonces, a different cookie and a different TLS connection.
FOREIGN = [
    *_transcript("secret", 7, CERTIFICATE),
    *_transcript("other", 1, CERTIFICATE),
    *_transcript("secret", 1, bytes(32)),
]


def _attacker_message(rng: random.Random, sent: list[bytes]) -> bytes:
    """Return a message from an attacker who has recorded other handshakes.

    The attacker may also reflect the messages in `sent`, which the local side has sent.
    """
    variant = rng.randrange(8)
    if variant < 3:
        return rng.choice(GENUINE)
    if variant == 3:
        return rng.choice(FOREIGN)
    if variant == 4 and sent:
        return rng.choice(sent)
    if variant == 5:
        return mutated(rng, rng.choice(GENUINE), FOREIGN)
    payload = bytes([rng.randrange(6)]) + noise(rng, 120)
    return len(payload).to_bytes(4, "big") + payload if variant == 6 else payload


def handshake(rng: random.Random) -> None:
    """Fuzz one side of the handshake with bytes from an unauthenticated peer.

    Only the genuine message sequence may authenticate, and at most one message may be buffered.
    """
    role = rng.randrange(2)
    machine = _machine(role, rng.choice((BOB.name, None)))
    genuine = b"".join(GENUINE[1 - role :: 2])
    sent = [machine.data_to_send()]
    received = b""
    parts = GENUINE[1 - role :: 2]
    variant = rng.randrange(10)
    if variant < 4:
        parts = [_attacker_message(rng, sent) for _ in range(rng.randint(1, 4))]
    elif variant < 9:
        at = rng.randrange(2)
        parts[at] = mutated(rng, parts[at], FOREIGN)
    established = False
    try:
        for part in parts:
            for chunk in chunks(rng, part) if part else []:
                received += chunk
                for event in machine.receive(chunk):
                    if isinstance(event, Established):
                        established = True
                    elif isinstance(event, Hello):
                        _accept_or_reject(rng, variant, machine)
                if len(machine._buffer) > 4100 + len(chunk):
                    raise Broken("more than one unauthenticated message is buffered")
            sent.append(machine.data_to_send())
            if len(sent[-1]) > 4096:
                raise Broken("the reply to an unauthenticated peer is too long")
    except HandshakeFailed:
        established = False
    if established and not received.startswith(genuine):
        raise Broken(f"{type(machine).__name__} authenticated a peer that sent {received!r}")
    if variant == 9 and not established:
        raise Broken("the genuine handshake failed")


def _machine(role: int, dialled: str | None) -> Initiator | Acceptor:
    if role == 1:
        return Acceptor(BOB, CERTIFICATE, nonce=bytes([2]) * 32)
    initiator = Initiator(ALICE, CERTIFICATE, dialled, nonce=bytes([1]) * 32)
    initiator.start()
    return initiator


def check_handshake(role: int, data: bytes) -> None:
    """Check an initiator (`role` 0) or an acceptor (1) that receives `data` in a single chunk."""
    machine = _machine(role, BOB.name)
    try:
        events = machine.receive(data)
        if isinstance(machine, Acceptor) and any(isinstance(event, Hello) for event in events):
            machine.accept()
    except HandshakeFailed:
        return
    genuine = b"".join(GENUINE[1 - role :: 2])
    if any(isinstance(event, Established) for event in events) and not data.startswith(genuine):
        raise Broken(f"{type(machine).__name__} authenticated a peer that sent {data!r}")


def check_any(data: bytes) -> None:
    """Check one of the decoders on `data`. The first byte selects the decoder."""
    which, rest = data[:1], data[1:]
    match which[0] % 4 if which else 0:
        case 0:
            check_term(rest)
        case 1:
            check_stream([rest])
        case role:
            check_handshake(role - 2, rest)


def _accept_or_reject(rng: random.Random, variant: int, machine: Initiator | Acceptor) -> None:
    assert isinstance(machine, Acceptor)
    if variant != 9 and rng.random() < 0.1:
        event = machine.refuse(rng.choice(list(Rejection)), "no")
        assert isinstance(event, Refused)
    else:
        machine.accept()
