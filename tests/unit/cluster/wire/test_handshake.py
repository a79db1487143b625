"""The cookie authentication handshake, tested without sockets."""

import hashlib
import hmac
import struct
from dataclasses import replace
from unittest.mock import ANY

import pytest

from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.handshake import (
    MAX_HANDSHAKE_MESSAGE,
    Acceptor,
    Established,
    HandshakeFailed,
    Hello,
    Identity,
    Initiator,
    Refused,
    RejectedPeer,
    Rejection,
    SelfConnection,
    State,
)
from meshrt.cluster.wire.messages import PROTOCOL_VERSION as VERSION

ALICE = Identity("alice@h:1", 11, "secret", flags=1)
BOB = Identity("bob@h:2", 22, "secret", flags=2)
CERTIFICATE = hashlib.sha256(b"bob's certificate").digest()
OTHER_CERTIFICATE = hashlib.sha256(b"mallory's certificate").digest()


def pair(
    alice: Identity = ALICE, bob: Identity = BOB, expected: str | None = BOB.name
) -> tuple[Initiator, Acceptor]:
    initiator = Initiator(alice, CERTIFICATE, expected)
    acceptor = Acceptor(bob, CERTIFICATE)
    initiator.start()
    return initiator, acceptor


def say_hello(initiator: Initiator, acceptor: Acceptor) -> bytes:
    """Deliver and accept the HELLO message, and return the CHALLENGE."""
    (event,) = acceptor.receive(initiator.data_to_send())
    assert isinstance(event, Hello)
    acceptor.accept()
    return acceptor.data_to_send()


def message(payload: bytes) -> bytes:
    return struct.pack(">I", len(payload)) + payload


def test_handshake_succeeds_with_equal_cookies() -> None:
    initiator, acceptor = pair()
    hello = initiator.data_to_send()
    assert acceptor.receive(hello) == [Hello(PeerInfo("alice@h:1", 11, 1, dialled=False))]
    acceptor.accept()
    assert initiator.receive(acceptor.data_to_send()) == []
    assert acceptor.receive(initiator.data_to_send()) == [
        Established(PeerInfo("alice@h:1", 11, 1, dialled=False), b"", ANY)
    ]
    last = acceptor.data_to_send()
    assert initiator.receive(last + b"first frame") == [
        Established(PeerInfo("bob@h:2", 22, 2, dialled=True), b"first frame", ANY)
    ]
    assert initiator.state is acceptor.state is State.ESTABLISHED
    assert initiator.data_to_send() == acceptor.data_to_send() == b""


def test_a_proof_with_an_empty_key_does_not_match_an_absent_second_cookie() -> None:
    # HMAC pads its key with zero bytes, so this cookie is equivalent to an empty one.
    initiator, acceptor = pair(replace(ALICE, cookie="\0"))
    initiator.receive(say_hello(initiator, acceptor))
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        acceptor.receive(initiator.data_to_send())


@pytest.mark.parametrize(("here", "there"), [("a", "b"), ("a", ""), ("", "b")])
def test_acceptor_rejects_another_cluster(here: str, there: str) -> None:
    initiator, acceptor = pair(replace(ALICE, cluster=here), replace(BOB, cluster=there))
    acceptor.receive(initiator.data_to_send())
    (event,) = initiator.receive(acceptor.data_to_send())
    assert event.reason == Rejection.OTHER_CLUSTER
    assert event.text.endswith(f"`{there}` on that node and `{here}` here".replace("``", "unset"))


def test_handshake_accepts_one_byte_at_a_time() -> None:
    initiator, acceptor = pair(expected=None)
    events = []
    for _ in range(3):
        for sender, receiver in ((initiator, acceptor), (acceptor, initiator)):
            for byte in sender.data_to_send():
                for event in receiver.receive(bytes([byte])):
                    events.append(event)
                    if isinstance(event, Hello):
                        acceptor.accept()
    assert [type(event) for event in events] == [Hello, Established, Established]


def test_proofs_are_hmacs_of_the_transcript() -> None:
    initiator, acceptor = pair()
    hello = initiator.data_to_send()
    acceptor.receive(hello)
    acceptor.accept()
    challenge = acceptor.data_to_send()
    initiator.receive(challenge)
    transcript = hashlib.sha256(hello + challenge + CERTIFICATE).digest()
    proof = initiator.data_to_send()
    assert proof[5:] == hmac.digest(b"secret", b"mesh-I" + transcript, "sha256") + bytes(2)
    acceptor.receive(proof)
    assert acceptor.data_to_send()[5:] == hmac.digest(b"secret", b"mesh-A" + transcript, "sha256")


@pytest.mark.parametrize(
    "cookies", [("wrong", "secret"), ("secret", "wrong"), ("secret ", "secret")]
)
def test_different_cookies_fail(cookies: tuple[str, str]) -> None:
    initiator, acceptor = pair(replace(ALICE, cookie=cookies[0]), replace(BOB, cookie=cookies[1]))
    initiator.receive(say_hello(initiator, acceptor))
    with pytest.raises(HandshakeFailed, match="cookie mismatch") as caught:
        acceptor.receive(initiator.data_to_send())
    assert caught.value.peer == "alice@h:1"
    assert acceptor.state is State.FAILED
    assert acceptor.data_to_send() == b""


def test_acceptor_without_the_cookie_is_detected() -> None:
    initiator, acceptor = pair()
    initiator.receive(say_hello(initiator, acceptor))
    initiator.data_to_send()
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        initiator.receive(message(b"\x03" + bytes(32)))
    assert initiator.state is State.FAILED


def test_reflected_proof_is_rejected() -> None:
    initiator, acceptor = pair()
    initiator.receive(say_hello(initiator, acceptor))
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        initiator.receive(initiator.data_to_send())


def test_proof_from_another_connection_is_rejected() -> None:
    # Alice dials Mallory, who dials Bob as Alice and forwards Bob's challenge to her. Alice's proof
    # is useless to Mallory, because it covers the CHALLENGE and the certificate that Alice saw.
    bob = Acceptor(BOB, CERTIFICATE)
    mallory = Initiator(replace(ALICE, cookie="?"), CERTIFICATE, None)
    mallory.start()
    challenge = say_hello(mallory, bob)
    alice = Initiator(ALICE, OTHER_CERTIFICATE, BOB.name)
    alice.start()
    alice.data_to_send()
    alice.receive(challenge)
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        bob.receive(alice.data_to_send())


def test_relay_with_a_different_certificate_is_detected() -> None:
    initiator = Initiator(ALICE, OTHER_CERTIFICATE, BOB.name)
    acceptor = Acceptor(BOB, CERTIFICATE)
    initiator.start()
    initiator.receive(say_hello(initiator, acceptor))
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        acceptor.receive(initiator.data_to_send())


def test_replayed_hello_and_proof_are_rejected() -> None:
    initiator, acceptor = pair()
    hello = initiator.data_to_send()
    acceptor.receive(hello)
    acceptor.accept()
    initiator.receive(acceptor.data_to_send())
    proof = initiator.data_to_send()
    second = Acceptor(BOB, CERTIFICATE)
    second.receive(hello)
    second.accept()
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        second.receive(proof)


@pytest.mark.parametrize("at", ["version", "flags", "name", "creation", "nonce", "features"])
def test_tampered_challenge_is_detected(at: str) -> None:
    initiator, acceptor = pair(bob=replace(BOB, features=frozenset("x")), expected=None)
    challenge = bytearray(say_hello(initiator, acceptor))
    offsets = {"version": 6, "flags": 10, "name": 13, "creation": -38, "nonce": -6, "features": -1}
    challenge[offsets[at]] ^= 1
    try:
        initiator.receive(bytes(challenge))
        proof = initiator.data_to_send()
    except HandshakeFailed as failure:
        assert at == "version"
        assert "version" in str(failure)
        return
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        acceptor.receive(proof)


def test_tampered_hello_is_detected() -> None:
    initiator, acceptor = pair()
    hello = bytearray(initiator.data_to_send())
    hello[5 + 8 + 2 + 3] ^= 4  # flip a flag bit
    acceptor.receive(bytes(hello))
    acceptor.accept()
    initiator.receive(acceptor.data_to_send())
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        acceptor.receive(initiator.data_to_send())


def test_peer_name_must_match_the_dialled_name() -> None:
    initiator, acceptor = pair(expected="carol@h:2")
    with pytest.raises(HandshakeFailed, match="the node at carol@h:2 is bob@h:2"):
        initiator.receive(say_hello(initiator, acceptor))


def test_any_peer_name_is_accepted_at_a_discovered_address() -> None:
    initiator, acceptor = pair(expected=None)
    assert initiator.receive(say_hello(initiator, acceptor)) == []


@pytest.mark.parametrize(
    ("reason", "text"),
    [(Rejection.ALREADY_CONNECTED, BOB.name), (Rejection.NAME_IN_USE, ""), (99, "x\x1b[31m")],
)
def test_rejection_reaches_the_initiator_with_its_text_escaped(reason: int, text: str) -> None:
    initiator, acceptor = pair()
    acceptor.receive(initiator.data_to_send())
    event = acceptor.refuse(reason, text)  # type: ignore[arg-type]
    assert event == Refused(reason, text)
    shown = text.replace("\x1b", "\\u001b")
    assert initiator.receive(acceptor.data_to_send()) == [Refused(reason, shown)]
    assert initiator.state is acceptor.state is State.REFUSED


def test_already_connected_rejection_reveals_a_name_mismatch() -> None:
    initiator, acceptor = pair(expected="bob@alias:2")
    acceptor.receive(initiator.data_to_send())
    acceptor.refuse(Rejection.ALREADY_CONNECTED, BOB.name)
    with pytest.raises(HandshakeFailed, match="the node at bob@alias:2 is bob@h:2"):
        initiator.receive(acceptor.data_to_send())


def test_confirm_callback_can_reject_an_authenticated_peer() -> None:
    asked = []

    def confirm(peer: PeerInfo) -> tuple[Rejection, str]:
        asked.append(peer)
        return (Rejection.ALREADY_CONNECTED, "meanwhile")

    initiator = Initiator(ALICE, CERTIFICATE, BOB.name)
    initiator.start()
    acceptor = Acceptor(BOB, CERTIFICATE, confirm=confirm)
    initiator.receive(say_hello(initiator, acceptor))
    assert asked == []
    rejection = Refused(Rejection.ALREADY_CONNECTED, "meanwhile")
    assert acceptor.receive(initiator.data_to_send()) == [rejection]
    assert asked == [PeerInfo("alice@h:1", 11, 1, dialled=False)]
    assert initiator.receive(acceptor.data_to_send()) == [rejection]
    assert initiator.state is acceptor.state is State.REFUSED


def test_confirm_callback_is_not_called_for_an_unauthenticated_peer() -> None:
    def confirm(peer: PeerInfo) -> None:
        raise AssertionError("confirm was called for an unauthenticated peer")

    initiator = Initiator(replace(ALICE, cookie="wrong"), CERTIFICATE, BOB.name)
    initiator.start()
    acceptor = Acceptor(BOB, CERTIFICATE, confirm=confirm)
    initiator.receive(say_hello(initiator, acceptor))
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        acceptor.receive(initiator.data_to_send())


def refused(acceptor: Acceptor, hello: bytes) -> Refused:
    (event,) = acceptor.receive(hello)
    assert isinstance(event, Refused)
    answer = acceptor.data_to_send()
    assert answer[4] == 4
    assert answer[5] == event.reason
    return event


def test_own_name_is_rejected() -> None:
    initiator, acceptor = pair(alice=BOB)
    assert refused(acceptor, initiator.data_to_send()).reason == Rejection.OWN_NAME
    initiator, acceptor = pair(alice=replace(ALICE, name=BOB.name))
    assert refused(acceptor, initiator.data_to_send()).reason == Rejection.NAME_IN_USE


@pytest.mark.parametrize("version", [VERSION - 1, VERSION + 1])
def test_different_protocol_version_is_rejected(version: int) -> None:
    initiator, acceptor = pair()
    hello = bytearray(initiator.data_to_send())
    hello[5 + 8 + 1] = version
    event = refused(acceptor, bytes(hello))
    assert event == Refused(
        Rejection.BAD_VERSION,
        f"the versions of Mesh differ: the connecting side has protocol version {version}, "
        f"and the listening node has version {VERSION}",
    )


def extended(data: bytes) -> bytes:
    """Return a message with a further field."""
    return message(data[4:] + b"\0later")


def test_each_side_learns_the_features_of_the_other() -> None:
    initiator, acceptor = pair(replace(ALICE, features=frozenset({"tracing", "unknown"})))
    initiator.receive(say_hello(initiator, acceptor))
    (accepted,) = acceptor.receive(initiator.data_to_send())
    (dialled,) = initiator.receive(acceptor.data_to_send())
    assert (accepted.peer.features, dialled.peer.features) == ({"tracing", "unknown"}, set())


def test_field_that_a_relay_appends_to_hello_is_detected() -> None:
    initiator, acceptor = pair()
    acceptor.receive(extended(initiator.data_to_send()))
    acceptor.accept()
    initiator.receive(acceptor.data_to_send())
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        acceptor.receive(initiator.data_to_send())


@pytest.mark.parametrize("newer", [0, 1], ids=["initiator", "acceptor"])
def test_additional_fields_of_a_newer_peer_are_ignored(newer: int) -> None:
    alice, bob = replace(ALICE, cluster="shop"), replace(BOB, cluster="shop")
    initiator, acceptor = sides = Initiator(alice, b"", BOB.name), Acceptor(bob, b"")
    send = sides[newer]._send
    sides[newer]._send = lambda payload: send(payload + b"\0later")
    initiator.start()
    initiator.receive(say_hello(initiator, acceptor))
    (accepted,) = acceptor.receive(initiator.data_to_send())
    (dialled,) = initiator.receive(acceptor.data_to_send())
    assert accepted == Established(PeerInfo(ALICE.name, 11, 1), b"", ANY)
    assert dialled == Established(PeerInfo(BOB.name, 22, 2, dialled=True), b"", ANY)


def test_additional_fields_of_a_refusal_are_ignored() -> None:
    initiator, acceptor = pair()
    acceptor.receive(initiator.data_to_send())
    refusal = acceptor.refuse(Rejection.ALREADY_CONNECTED, BOB.name)
    assert initiator.receive(extended(acceptor.data_to_send())) == [refusal]


def hello_with(name: bytes, creation: int = 1) -> bytes:
    body = (
        struct.pack(">HIH", VERSION, 0, len(name)) + name + struct.pack(">I", creation) + bytes(36)
    )
    return message(b"\x01MESHDIST" + body)


@pytest.mark.parametrize("name", [b"plain", b"a@h:0", b"a\n@h", b"", b"a" * 252 + b"@h:1"])
def test_invalid_names_are_rejected(name: bytes) -> None:
    event = refused(Acceptor(BOB, CERTIFICATE), hello_with(name))
    assert event.reason == Rejection.BAD_NAME


def test_creation_zero_is_rejected() -> None:
    event = refused(Acceptor(BOB, CERTIFICATE), hello_with(b"a@h", creation=0))
    assert event.reason == Rejection.BAD_NAME


@pytest.mark.parametrize("data", [
    b"",
    b"\x00\x00\x00\x00",
    b"\xff\xff\xff\xff",
    struct.pack(">I", MAX_HANDSHAKE_MESSAGE + 1),
    message(b"\x01NOTAMESH" + bytes(50)),
    message(b"\x01MESHDIST"),
    message(b"\x01MESHDIST\x00"),
    message(b"\x01MESHDIST" + VERSION.to_bytes(2) + bytes(20)),
    message(b"\x02" + bytes(50)),
    message(b"\x03" + bytes(32)),
    message(b"\x04\x01no"),
    hello_with(b"\xff@h"),
    hello_with(b"a@h")[:-1] + b"",
    message(hello_with(b"a@h")[4:-1]),
])  # fmt: skip
def test_acceptor_fails_on_malformed_input(data: bytes) -> None:
    acceptor = Acceptor(BOB, CERTIFICATE)
    if data == hello_with(b"a@h")[:-1]:
        assert acceptor.receive(data) == []
        data = b""
    with pytest.raises(HandshakeFailed):
        acceptor.receive(data)
    assert acceptor.state is State.FAILED
    assert acceptor.data_to_send() == b""


@pytest.mark.parametrize("data", [
    b"",
    b"\x00\x00\x10\x01",
    message(b"\x02"),
    message(b"\x02" + bytes(39)),
    message(b"\x01" + bytes(50)),
    message(b"\x03" + bytes(32)),
    message(b"\x04"),
    hello_with(b"a@h"),
])  # fmt: skip
def test_initiator_fails_on_malformed_input(data: bytes) -> None:
    initiator, _ = pair()
    initiator.data_to_send()
    with pytest.raises(HandshakeFailed):
        initiator.receive(data)
    assert initiator.data_to_send() == b""


def test_initiator_sends_no_proof_for_an_invalid_challenge() -> None:
    for identity in (replace(BOB, name=ALICE.name), replace(BOB, name="bob@h:3")):
        initiator, acceptor = pair(bob=identity)
        if identity.name == ALICE.name:
            challenge = say_hello(initiator_as("carol@h:9"), acceptor)
        else:
            challenge = say_hello(initiator, acceptor)
        initiator.data_to_send()
        with pytest.raises(HandshakeFailed):
            initiator.receive(challenge)
        assert initiator.data_to_send() == b""


def initiator_as(name: str) -> Initiator:
    initiator = Initiator(replace(ALICE, name=name), CERTIFICATE, None)
    initiator.start()
    return initiator


@pytest.mark.parametrize("extra", [b"\x00", message(b"\x03" + bytes(32))])
def test_data_before_the_handshake_completes_is_rejected(extra: bytes) -> None:
    initiator, acceptor = pair()
    initiator.receive(say_hello(initiator, acceptor))
    with pytest.raises(HandshakeFailed, match="before the end"):
        acceptor.receive(initiator.data_to_send() + extra)
    assert acceptor.data_to_send() == b""


def test_proof_before_the_challenge_is_rejected() -> None:
    initiator, acceptor = pair()
    with pytest.raises(HandshakeFailed, match="unexpected handshake message"):
        acceptor.receive(initiator.data_to_send() + message(b"\x03" + bytes(32)))


def test_eof_before_the_final_proof_suggests_a_cookie_mismatch() -> None:
    initiator, acceptor = pair()
    initiator.receive(say_hello(initiator, acceptor))
    # An acceptor rejects a wrong proof by closing the connection without a response.
    with pytest.raises(HandshakeFailed, match="do the cookies differ") as caught:
        initiator.receive(b"")
    assert caught.value.peer == "bob@h:2"


def test_eof_before_the_challenge_is_reported() -> None:
    initiator, _ = pair()
    with pytest.raises(HandshakeFailed, match="closed during the handshake"):
        initiator.receive(b"")


def test_methods_raise_in_the_wrong_state() -> None:
    initiator, acceptor = pair()
    with pytest.raises(RuntimeError):
        initiator.start()
    with pytest.raises(RuntimeError):
        acceptor.accept()
    with pytest.raises(RuntimeError):
        acceptor.refuse(Rejection.BAD_VERSION, "")


@pytest.mark.parametrize(
    "wrong",
    [{"cookie": ""}, {"cookie": "\ud800"}, {"creation": 0}, {"creation": 2**32}, {"name": "x"},
     {"name": "x@h:0"}],
)  # fmt: skip
def test_identities_are_validated(wrong: dict[str, object]) -> None:
    with pytest.raises(ValueError):
        replace(ALICE, **wrong)  # type: ignore[arg-type]


def test_nonces_are_fresh() -> None:
    hellos = set()
    for _ in range(10):
        initiator, _ = pair()
        hellos.add(initiator.data_to_send())
    assert len(hellos) == 10


def test_proofs_are_compared_in_constant_time(monkeypatch: pytest.MonkeyPatch) -> None:
    compared: list[tuple[bytes, bytes]] = []

    def compare(one: bytes, other: bytes) -> bool:
        compared.append((one, other))
        return False

    monkeypatch.setattr(hmac, "compare_digest", compare)
    initiator, acceptor = pair()
    initiator.receive(say_hello(initiator, acceptor))
    # The proof is correct, so the failure shows that only `compare_digest` decides the result.
    with pytest.raises(HandshakeFailed, match="cookie mismatch"):
        acceptor.receive(initiator.data_to_send())
    ((one, other),) = compared
    assert one == other and len(one) == 32


def test_inspect_callback_can_abort_before_the_proof_is_sent() -> None:
    met: list[PeerInfo] = []

    def inspect(peer: PeerInfo) -> str | None:
        met.append(peer)
        return "already connected" if len(met) > 1 else None

    for _ in range(2):
        initiator = Initiator(ALICE, CERTIFICATE, None, inspect=inspect)
        acceptor = Acceptor(BOB, CERTIFICATE)
        initiator.start()
        challenge = say_hello(initiator, acceptor)
        if not met:
            initiator.receive(challenge)
            acceptor.receive(initiator.data_to_send())
            assert acceptor.state is State.ESTABLISHED
            continue
        with pytest.raises(RejectedPeer, match="already connected"):
            initiator.receive(challenge)
        assert initiator.data_to_send() == b""
    assert [peer.name for peer in met] == [BOB.name] * 2


def test_dialling_the_own_address_raises_self_connection() -> None:
    initiator = Initiator(ALICE, CERTIFICATE, None, inspect=lambda peer: None)
    acceptor = Acceptor(replace(BOB, name="carol@h:3"), CERTIFICATE)
    initiator.start()
    challenge = say_hello(initiator, acceptor)
    with pytest.raises(SelfConnection):
        initiator.receive(challenge.replace(b"carol@h:3", ALICE.name.encode()))
