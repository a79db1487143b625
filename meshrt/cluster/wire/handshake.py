"""The cookie handshake, as two sans-I/O state machines in the style of h11.

All logic that decides whether a peer is authenticated belongs here or in `reauthentication`.

    I                                                   A
    HELLO      magic, introduction                       →
               ←  CHALLENGE  introduction
               ←  or REFUSE  reason, text
    PROOF      HMAC-SHA256(cookie, "mesh-I" ‖ T), claims →
               ←  PROOF      HMAC-SHA256(cookie, "mesh-A" ‖ T)

An introduction has the version, flags, name, creation, nonce, cluster and features of its sender.

I is the initiator and A is the acceptor. The transcript hash T is the SHA-256 of HELLO and
CHALLENGE as sent, followed by the SHA-256 of A's TLS certificate as each side sees it. The labels
prevent reflection attacks. T prevents a proof from being relayed over another TLS session,
replayed, or used for another introduction. The initiator proves first, so the acceptor reveals
nothing about the cookie to an unauthenticated peer. One risk remains: a dialled host sees one HMAC
and can mount an offline guessing attack on a weak cookie.

During a cookie rotation, A accepts a proof for either of two cookies, and answers with the one that
matched.

A client with a token (`tokens`) puts the token's claims into its PROOF, and both sides use the
token's key in place of the cookie. A reads the claims only after that proof, and rejects them from
any peer but a client.

Both sides must have the same cluster name, or none. The introduction has its hash.

Machine  State           Event              Next            Action
-------  --------------  -----------------  --------------  ------------------------------------
I        START           start()            HELLO_SENT      HELLO
I        HELLO_SENT      CHALLENGE          PROOF_SENT      check version and name; PROOF
I        HELLO_SENT      REFUSE             REFUSED         event Refused
I        PROOF_SENT      valid PROOF        ESTABLISHED     event Established
I        PROOF_SENT      REFUSE             REFUSED         event Refused
A        WAIT_HELLO      HELLO              DECIDING        check version and name; event Hello
A        WAIT_HELLO      invalid HELLO      REFUSED         REFUSE; event Refused
A        DECIDING        accept()           CHALLENGED      CHALLENGE
A        DECIDING        refuse(…)          REFUSED         REFUSE; event Refused
A        CHALLENGED      valid PROOF        ESTABLISHED     PROOF; event Established
A        CHALLENGED      `confirm` rejects  REFUSED         REFUSE; event Refused
both     any             anything else      FAILED          `HandshakeFailed`

Each message is a u32 length of at most 4096, followed by a payload that begins with a tag. Integers
are big-endian, and fields of variable size have a u16 length prefix. A receiver ignores the bytes
after the fields that it knows, so that a later release can append some.

The name in a HELLO is unauthenticated until the state is ESTABLISHED. It is safe to reject a peer
because of it, but not to close an existing session. The acceptor's decision at HELLO may be out of
date when the PROOF arrives, for example if another connection with the same peer has completed. It
can therefore decide again in `confirm`.
"""

import enum
import hashlib
import hmac
import secrets
import struct
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Final

from meshrt.cluster.wire import names, tokens
from meshrt.cluster.wire.connection import CLIENT, PeerInfo
from meshrt.cluster.wire.messages import PROTOCOL_VERSION
from meshrt.cluster.wire.reauthentication import Reauthentication
from meshrt.system.settings import CLUSTER_NAME
from meshrt.system.terminal import escape_controls

MAX_HANDSHAKE_MESSAGE: Final = 4096

_MAGIC: Final = b"MESHDIST"
_HELLO, _CHALLENGE, _PROOF, _REFUSE = 1, 2, 3, 4
_NONCE_SIZE: Final = 32
_CLUSTER_HASH_SIZE: Final = 8
_PROOF_SIZE: Final = 32
_INITIATOR_LABEL: Final = b"mesh-I"
_ACCEPTOR_LABEL: Final = b"mesh-A"
_LENGTH = struct.Struct(">I")


class State(enum.Enum):
    START = enum.auto()
    HELLO_SENT = enum.auto()
    PROOF_SENT = enum.auto()
    WAIT_HELLO = enum.auto()
    DECIDING = enum.auto()
    CHALLENGED = enum.auto()
    ESTABLISHED = enum.auto()
    REFUSED = enum.auto()
    FAILED = enum.auto()


class Rejection(enum.IntEnum):
    """The acceptor's reason for rejecting a peer. The values are used on the wire."""

    BAD_VERSION = 1
    BAD_NAME = 2
    OWN_NAME = 3
    ALREADY_CONNECTED = 4
    ALREADY_CONNECTING = 5
    NAME_IN_USE = 6
    UNAVAILABLE = 7
    OTHER_CLUSTER = 8
    BAD_TOKEN = 9


_NAMING = (Rejection.ALREADY_CONNECTED, Rejection.ALREADY_CONNECTING)
"""The rejections whose text is the acceptor's name."""

Inspect = Callable[[PeerInfo], str | None]
"""The initiator's check of a discovered node. It returns None to continue, or a reason to stop."""


class HandshakeFailed(Exception):
    """The handshake failed. `peer` is the name that the peer claimed, if any."""

    def __init__(self, text: str, peer: str = "") -> None:
        super().__init__(text)
        self.peer = peer


@dataclass(frozen=True, slots=True)
class Identity:
    """A node's identity, and the secret that it shares with its peers.

    As an acceptor, the node also admits peers that know `second_cookie`, unless that is empty.
    `cluster` is the name of its cluster, or empty. The `cookie` of a client may be a token.
    `features` are the names to announce, which contain no spaces. See `PeerInfo`.

    Raises ValueError if the cookie is empty, not valid Unicode or an unusable token, the creation
    is not a positive 32-bit number, or the name is invalid.
    """

    name: str
    creation: int
    cookie: str = field(repr=False)
    flags: int = 0
    second_cookie: str = field(default="", repr=False)
    cluster: str = ""
    features: frozenset[str] = frozenset()

    def __post_init__(self) -> None:
        if not self.cookie:
            raise ValueError("the cookie is empty")
        if any("\ud800" <= char <= "\udfff" for char in self.cookie):
            raise ValueError("the cookie is not valid Unicode")
        if tokens.is_token(self.cookie):
            if not self.flags & CLIENT:
                raise ValueError("a token works only for clients. Use the cluster's cookie")
            tokens.parse(self.cookie)
        if not 0 < self.creation < 2**32:
            raise ValueError("the creation is not a positive 32-bit number")
        names.parse(self.name)


@dataclass(frozen=True, slots=True)
class Hello:
    """An unauthenticated peer claims to be `peer`. Respond with `accept` or `refuse`."""

    peer: PeerInfo


@dataclass(frozen=True, slots=True)
class Refused:
    """The acceptor rejected the connection. `reason` may be a code that `Rejection` does not
    define.
    """

    reason: int
    text: str


@dataclass(frozen=True, slots=True)
class Established:
    """Both sides are authenticated. `trailing` holds the bytes received after the handshake."""

    peer: PeerInfo
    trailing: bytes
    reauthentication: Reauthentication


Event = Hello | Refused | Established


class SelfConnection(HandshakeFailed):
    """The peer has this node's name, so the node has probably dialled itself."""


class CookieRejected(HandshakeFailed):
    """The acceptor has closed the connection in response to the initiator's proof."""


class RejectedPeer(HandshakeFailed):
    """The initiator's `inspect` callback rejected the peer."""


class _Fields:
    """A reader of the fields of a message. It raises `HandshakeFailed` if one is incomplete."""

    def __init__(self, data: bytes) -> None:
        self._rest = data

    def take(self, size: int) -> bytes:
        if len(self._rest) < size:
            raise HandshakeFailed("malformed handshake message")
        data, self._rest = self._rest[:size], self._rest[size:]
        return data

    def integer(self, size: int) -> int:
        return int.from_bytes(self.take(size))

    def sized(self) -> bytes:
        return self.take(self.integer(2))

    def text(self) -> str:
        try:
            return self.sized().decode()
        except UnicodeDecodeError:
            raise HandshakeFailed("malformed handshake message") from None


def _sized(data: bytes) -> bytes:
    return len(data).to_bytes(2) + data


def _read_introduction(fields: _Fields, *, dialled: bool) -> tuple[PeerInfo, bytes]:
    """Return the peer and the hash of its cluster's name, from the fields after the version."""
    flags, name, creation = fields.integer(4), fields.text(), fields.integer(4)
    fields.take(_NONCE_SIZE)
    cluster_hash, features = fields.sized(), frozenset(fields.text().split())
    return PeerInfo(name, creation, flags, features, dialled), cluster_hash


class _Machine:
    """The framing and transcript handling that both roles share."""

    def __init__(self, identity: Identity, certificate_hash: bytes, nonce: bytes | None) -> None:
        self.state = State.START
        self._identity = identity
        self._certificate_hash = certificate_hash
        digest = hashlib.sha256(identity.cluster.encode()).digest()
        self._cluster_hash = digest[:_CLUSTER_HASH_SIZE] if identity.cluster else b""
        self._nonce = nonce if nonce is not None else secrets.token_bytes(_NONCE_SIZE)
        self._buffer = b""
        self._out = b""
        self._transcript = hashlib.sha256()
        self._peer: PeerInfo | None = None

    def receive(self, data: bytes) -> list[Event]:
        """Consume bytes from the peer and return the resulting events.

        Raises `HandshakeFailed`, also for empty `data`, which signals the end of the stream.
        """
        try:
            if not data:
                raise HandshakeFailed("connection closed during the handshake")
            self._buffer += data
            events: list[Event] = []
            while (payload := self._next_payload()) is not None:
                events += self._on_message(payload)
            return events
        except HandshakeFailed as failure:
            self.state = State.FAILED
            if not failure.peer and self._peer is not None:
                failure.peer = self._peer.name
            raise

    def data_to_send(self) -> bytes:
        """Remove and return the bytes that the caller must send."""
        data, self._out = self._out, b""
        return data

    def _next_payload(self) -> bytes | None:
        if self.state in (State.ESTABLISHED, State.REFUSED) or len(self._buffer) < 4:
            return None
        (size,) = _LENGTH.unpack_from(self._buffer)
        if not 0 < size <= MAX_HANDSHAKE_MESSAGE:
            raise HandshakeFailed("not a handshake message")
        if len(self._buffer) < 4 + size:
            return None
        payload = self._buffer[4 : 4 + size]
        self._buffer = self._buffer[4 + size :]
        return payload

    def _on_message(self, payload: bytes) -> list[Event]:
        raise HandshakeFailed("unexpected handshake message")

    def _send(self, payload: bytes) -> bytes:
        data = _LENGTH.pack(len(payload)) + payload
        self._out += data
        return data

    def _note(self, payload: bytes) -> None:
        """Add a received HELLO or CHALLENGE to the transcript, exactly as it was sent."""
        self._transcript.update(_LENGTH.pack(len(payload)) + payload)

    def _introduction(self) -> bytes:
        identity = self._identity
        return (
            PROTOCOL_VERSION.to_bytes(2)
            + identity.flags.to_bytes(4)
            + _sized(identity.name.encode())
            + identity.creation.to_bytes(4)
            + self._nonce
            + _sized(self._cluster_hash)
            + _sized(" ".join(sorted(identity.features)).encode())
        )

    def _transcript_hash(self) -> bytes:
        transcript = self._transcript.copy()
        transcript.update(self._certificate_hash)
        return transcript.digest()

    def _proof(self, label: bytes, cookie: str) -> bytes:
        return hmac.digest(cookie.encode(), label + self._transcript_hash(), "sha256")

    def _establish(self, peer: PeerInfo, cookie: str, claims: bytes = b"") -> Established:
        self.state = State.ESTABLISHED
        trailing, self._buffer = self._buffer, b""
        reauthentication = Reauthentication(peer, self._transcript_hash(), cookie, claims)
        return Established(peer, trailing, reauthentication)

    def _check_proof(self, proof: bytes, label: bytes, *cookies: str) -> str:
        """Return the one of `cookies` that the proof is for."""
        for cookie in cookies:
            if hmac.compare_digest(proof, self._proof(label, cookie)):
                return cookie
        raise HandshakeFailed("cookie mismatch")


class Initiator(_Machine):
    """The dialling side of the handshake.

    Args:
        certificate_hash: The hash of the certificate that the server presented on this connection.
        expected_name: The name that was dialled, or None for a discovered address.
        inspect: A check of the peer's identity, which runs before this node sends its proof.
    """

    def __init__(
        self,
        identity: Identity,
        certificate_hash: bytes,
        expected_name: str | None,
        *,
        nonce: bytes | None = None,
        inspect: Inspect | None = None,
    ) -> None:
        super().__init__(identity, certificate_hash, nonce)
        self._inspect = inspect
        self._expected_name = expected_name
        self._secret, self._claims = identity.cookie, b""
        if tokens.is_token(identity.cookie):
            token = tokens.parse(identity.cookie)
            self._secret, self._claims = token.key, token.claims

    def start(self) -> None:
        """Send HELLO."""
        if self.state is not State.START:
            raise RuntimeError(f"start() in state {self.state.name}")
        self._transcript.update(self._send(bytes([_HELLO]) + _MAGIC + self._introduction()))
        self.state = State.HELLO_SENT

    def receive(self, data: bytes) -> list[Event]:
        if not data and self.state is State.PROOF_SENT:
            # The acceptor sends no reason, but the cause is almost always a cookie mismatch.
            name = self._peer.name if self._peer is not None else ""
            self.state = State.FAILED
            raise CookieRejected("authentication failed: do the cookies differ?", name)
        return super().receive(data)

    def _on_message(self, payload: bytes) -> list[Event]:
        tag = payload[0]
        if self.state is State.HELLO_SENT and tag == _CHALLENGE:
            return self._on_challenge(payload)
        if self.state in (State.HELLO_SENT, State.PROOF_SENT) and tag == _REFUSE:
            return self._on_refuse(payload)
        if self.state is State.PROOF_SENT and self._peer is not None:
            proof, _ = _read_proof(payload)
            self._check_proof(proof, _ACCEPTOR_LABEL, self._secret)
            return [self._establish(self._peer, self._secret)]
        return super()._on_message(payload)

    def _on_challenge(self, payload: bytes) -> list[Event]:
        fields = _Fields(payload[1:])
        if (version := fields.integer(2)) != PROTOCOL_VERSION:
            raise HandshakeFailed(_other_version(PROTOCOL_VERSION, version))
        peer, _ = _read_introduction(fields, dialled=True)
        _check_peer_name(peer)
        if peer.name == self._identity.name:
            raise SelfConnection("the peer has this node's own name", peer.name)
        self._check_name(peer.name)
        self._peer = peer
        rejected_locally = self._inspect(peer) if self._inspect is not None else None
        if rejected_locally is not None:
            raise RejectedPeer(rejected_locally, peer.name)
        self._note(payload)
        proof = self._proof(_INITIATOR_LABEL, self._secret)
        self._send(bytes([_PROOF]) + proof + _sized(self._claims))
        self.state = State.PROOF_SENT
        return []

    def _on_refuse(self, payload: bytes) -> list[Event]:
        if len(payload) < 2:
            raise HandshakeFailed("malformed refusal")
        # The text has no length prefix, because peers of all protocol versions must read it.
        text = payload[2:].partition(b"\0")[0].decode(errors="backslashreplace")
        if self.state is State.HELLO_SENT and payload[1] in _NAMING:
            self._check_name(text)
        self.state = State.REFUSED
        if payload[1] == Rejection.OTHER_CLUSTER:
            text += f" and {_show_cluster(self._identity.cluster)} here"
        return [Refused(payload[1], escape_controls(text))]

    def _check_name(self, name: str) -> None:
        """Check that the name that the acceptor reports is the one that was dialled."""
        if self._expected_name is not None and name != self._expected_name:
            raise HandshakeFailed(f"the node at {self._expected_name} is {name}", name)


class Acceptor(_Machine):
    """The accepting side of the handshake.

    `certificate_hash` is the hash of this node's certificate. `confirm` is called once the peer has
    authenticated, and may still reject it.
    """

    def __init__(
        self,
        identity: Identity,
        certificate_hash: bytes,
        *,
        nonce: bytes | None = None,
        confirm: Callable[[PeerInfo], tuple[Rejection, str] | None] | None = None,
    ) -> None:
        super().__init__(identity, certificate_hash, nonce)
        self._confirm = confirm
        self.state = State.WAIT_HELLO

    def accept(self) -> None:
        """Continue the handshake after a `Hello` event."""
        if self.state is not State.DECIDING:
            raise RuntimeError(f"accept() in state {self.state.name}")
        self._transcript.update(self._send(bytes([_CHALLENGE]) + self._introduction()))
        self.state = State.CHALLENGED

    def refuse(self, reason: Rejection, text: str) -> Refused:
        """Reject the peer after a `Hello` event."""
        if self.state is not State.DECIDING:
            raise RuntimeError(f"refuse() in state {self.state.name}")
        return self._refuse(reason, text)

    def _on_message(self, payload: bytes) -> list[Event]:
        if self.state is State.WAIT_HELLO and payload[0] == _HELLO:
            return self._on_hello(payload)
        if self.state is State.CHALLENGED and self._peer is not None:
            return self._on_proof(self._peer, payload)
        return super()._on_message(payload)

    def _on_proof(self, peer: PeerInfo, payload: bytes) -> list[Event]:
        proof, rest = _read_proof(payload)
        claims = rest.sized()
        cookies = [each for each in (self._identity.cookie, self._identity.second_cookie) if each]
        if claims:
            if not peer.is_client:
                raise HandshakeFailed("only a client can use a token")
            cookies = [tokens.derive_key(cookie, claims) for cookie in cookies]
        cookie = self._check_proof(proof, _INITIATOR_LABEL, *cookies)
        if self._buffer:
            raise HandshakeFailed("data before the end of the handshake")
        try:
            peer = replace(peer, claims=tokens.decode_claims(claims)) if claims else peer
        except tokens.InvalidToken as error:
            return [self._refuse(Rejection.BAD_TOKEN, str(error))]
        rejection = self._confirm(peer) if self._confirm is not None else None
        if rejection is not None:
            return [self._refuse(*rejection)]
        self._send(bytes([_PROOF]) + self._proof(_ACCEPTOR_LABEL, cookie))
        return [self._establish(peer, cookie, claims)]

    def _on_hello(self, payload: bytes) -> list[Event]:
        if payload[1:9] != _MAGIC:
            raise HandshakeFailed("not a Mesh node")
        # The version field has the same offset in all protocol versions. The rest may change.
        fields = _Fields(payload[9:])
        if (version := fields.integer(2)) != PROTOCOL_VERSION:
            return [self._refuse(Rejection.BAD_VERSION, _other_version(version, PROTOCOL_VERSION))]
        peer, cluster_hash = _read_introduction(fields, dialled=False)
        try:
            _check_peer_name(peer)
        except HandshakeFailed as failure:
            return [self._refuse(Rejection.BAD_NAME, str(failure))]
        if cluster_hash != self._cluster_hash:
            return [self._refuse(Rejection.OTHER_CLUSTER, _other_cluster(self._identity.cluster))]
        if peer.name == self._identity.name and peer.creation == self._identity.creation:
            return [self._refuse(Rejection.OWN_NAME, "a node cannot connect to itself")]
        if peer.name == self._identity.name:
            return [self._refuse(Rejection.NAME_IN_USE, "both nodes have the same name")]
        self._peer = peer
        self._note(payload)
        self.state = State.DECIDING
        return [Hello(peer)]

    def _refuse(self, reason: Rejection, text: str) -> Refused:
        self._send(bytes([_REFUSE, reason]) + text.encode()[:1024])
        self.state = State.REFUSED
        return Refused(reason, text)


def _read_proof(payload: bytes) -> tuple[bytes, _Fields]:
    """Return the HMAC in a PROOF, and the fields after it."""
    if payload[0] != _PROOF or len(payload) <= _PROOF_SIZE:
        raise HandshakeFailed("proof expected")
    fields = _Fields(payload[1:])
    return fields.take(_PROOF_SIZE), fields


def _other_version(initiator: int, acceptor: int) -> str:
    # Both sides show this text, so it must not say "here" or "this node".
    return (
        f"the versions of Mesh differ: the connecting side has protocol version {initiator}, "
        f"and the listening node has version {acceptor}"
    )


def _other_cluster(name: str) -> str:
    return f"the cluster names differ: {CLUSTER_NAME} is {_show_cluster(name)} on that node"


def _show_cluster(name: str) -> str:
    return f"`{name}`" if name else "unset"


def _check_peer_name(peer: PeerInfo) -> None:
    if not names.is_valid(peer.name):
        raise HandshakeFailed("the peer's name is not a node name")
    if peer.creation == 0:
        raise HandshakeFailed("the peer's creation is 0")
