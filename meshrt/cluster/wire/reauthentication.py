"""Reauthentication of an open connection after a change of the cookies, without I/O.

    I                                                            A
    CookieProofs  HMAC-SHA256(cookie, "mesh-RI" ‖ T), …           →
                  ←  CookieProofs  HMAC-SHA256(cookie, "mesh-RA" ‖ T), …

The roles and the transcript hash T are those of the `handshake`. T binds a proof to this
connection, as in RFC 5056, and the labels prevent reflection. A peer whose cookie is about to be
removed learns no more about the new one than from a handshake: the initiator proves first, and the
acceptor proves only the cookies that the initiator has proved.

Each message replaces the previous one, and the receiver keeps it. The two sides can therefore
learn a cookie in either order.
"""

import hmac
import re
from collections.abc import Sequence
from typing import Final

from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.messages import CookieProofs
from meshrt.cluster.wire.tokens import derive_key

GRACE_CHECKS: Final = 5
"""The number of successive checks that a connection survives without a shared cookie.

They cover the exchange of proofs, and a swap of two files that is not atomic. A deadline would
instead expire while this program is suspended, before it has read the peer's proofs.
"""

_MAX_PROOFS: Final = 2
_PROOF: Final = re.compile("[0-9a-f]{64}")
_LABELS: Final = (b"mesh-RI", b"mesh-RA")


class Reauthentication:
    """One side of a connection to `peer`, whose handshake had `transcript` and proved `cookie`.

    If the peer has sent the encoded `claims` of a token, `cookie` is that token's key.

    Attributes:
        has_old_cookie: Whether, at the last check, the peer had not proved this side's first
            cookie.
    """

    def __init__(self, peer: PeerInfo, transcript: bytes, cookie: str, claims: bytes = b"") -> None:
        self._peer = peer
        self._claims = claims
        self._transcript = transcript
        self._handshake_cookie = cookie
        self._own_label, self._peer_label = _LABELS if peer.dialled else _LABELS[::-1]
        self._sent: tuple[str, ...] = ()
        self._received: tuple[str, ...] = ()
        self._failed_checks = 0
        self.has_old_cookie = False

    @property
    def is_revoked(self) -> bool:
        """Whether the connection must close, because the peer has proved no current cookie."""
        return self._failed_checks > GRACE_CHECKS

    def receive(self, message: CookieProofs) -> None:
        """Keep the peer's proofs for the next check. Raises `ProtocolError`.

        An immediate answer would let the peer guess cookies at the speed of the connection.
        """
        if len(message.proofs) > _MAX_PROOFS or not all(map(_PROOF.fullmatch, message.proofs)):
            raise ProtocolError("malformed CookieProofs")
        self._received = message.proofs

    def check(self, cookies: Sequence[str]) -> CookieProofs | None:
        """Compare the proofs with the one or two current `cookies`. Return a message to send."""
        if self._claims:
            cookies = [derive_key(cookie, self._claims) for cookie in cookies]
        new = [cookie for cookie in cookies if cookie != self._handshake_cookie]
        proved = [cookie for cookie in new if self._is_proved(cookie)]
        is_shared = proved or self._handshake_cookie in cookies
        self._failed_checks = 0 if is_shared else self._failed_checks + 1
        self.has_old_cookie = cookies[0] not in (self._handshake_cookie, *proved)
        offered = new if self._peer.dialled else proved
        proofs = tuple(self._proof(self._own_label, cookie) for cookie in offered)
        if proofs == self._sent:
            return None
        self._sent = proofs
        return CookieProofs(proofs)

    def _is_proved(self, cookie: str) -> bool:
        expected = self._proof(self._peer_label, cookie)
        return any(hmac.compare_digest(proof, expected) for proof in self._received)

    def _proof(self, label: bytes, cookie: str) -> str:
        return hmac.digest(cookie.encode(), label + self._transcript, "sha256").hex()
