"""Client tokens: their text, their claims and the derivation of their keys, without I/O.

    token = "mesh_token_" ‖ base64url(claims) ‖ "." ‖ key
    key   = hex(HMAC-SHA256(cookie, "mesh-T" ‖ claims))

In the `handshake`, a client sends the claims, and proves the key in place of the cookie. A node
derives the same key, so it needs no table of tokens. Other claims have another key, and a key does
not reveal the cookie. This is the root of a macaroon (Birgisson et al., "Macaroons: Cookies with
Contextual Caveats for Decentralized Authorization in the Cloud", 2014).
"""

import base64
import hmac
import json
import re
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Final, NamedTuple

from meshrt.cluster.wire.cookies import MAX_BYTES, weakness

PREFIX: Final = "mesh_token_"

_MAX_NAME_LENGTH: Final = 64
"""The length of a token's name.

Limit (clients, characters): `meshc token` rejects the `--name`.
"""

NAME: Final = re.compile(rf"[A-Za-z0-9][A-Za-z0-9_.-]{{0,{_MAX_NAME_LENGTH - 1}}}")
"""The form of a token's name."""

# The labels of the handshake and of reauthentication differ from this one in their sixth byte.
_LABEL: Final = b"mesh-T"
_TEXT: Final = re.compile(rf"{PREFIX}([A-Za-z0-9_-]+)\.([0-9a-f]{{64}})")

# The last second that `datetime` can show.
_MAX_TIME: Final = 253_402_300_799


class InvalidToken(ValueError):
    """A token cannot be issued or read. The message does not contain a secret."""


class Claims(NamedTuple):
    """The statements of a token.

    Attributes:
        name: The name in logs and in the list of revoked tokens.
        allow: The grants. See `meshrt.cluster.clients.gateway.permissions`.
        issued, expires: Unix times in seconds.
    """

    name: str
    allow: tuple[str, ...]
    issued: int
    expires: int

    @property
    def expiry_text(self) -> str:
        """The time of expiry in the format of RFC 3339."""
        return f"{datetime.fromtimestamp(self.expires, UTC):%Y-%m-%dT%H:%M:%SZ}"


@dataclass(frozen=True, slots=True)
class Token:
    """The encoded claims of a token, and its secret key."""

    claims: bytes
    key: str = field(repr=False)


def is_token(secret: str) -> bool:
    """Return whether `secret` is meant as a token, and not as a cookie."""
    return secret.lstrip().startswith(PREFIX)


def derive_key(cookie: str, claims: bytes) -> str:
    """Return the key of the token with the encoded `claims`."""
    return hmac.digest(cookie.encode(), _LABEL + claims, "sha256").hex()


def issue(cookie: str, claims: Claims) -> str:
    """Return the text of a token. Raises `InvalidToken`."""
    if is_token(cookie):
        raise InvalidToken("a token cannot issue tokens. Use the cluster's cookie")
    if (reason := weakness(cookie)) is not None:
        raise InvalidToken(
            f"the cookie {reason}, so the holder of a token could guess it. Give the nodes a "
            "cookie from `openssl rand -hex 32`"
        )
    data = json.dumps(claims._asdict(), separators=(",", ":")).encode()
    decode_claims(data)
    encoded = base64.urlsafe_b64encode(data).decode().rstrip("=")
    text = f"{PREFIX}{encoded}.{derive_key(cookie, data)}"
    # A file has room for the text and a line break.
    if len(text) + 2 > MAX_BYTES:
        raise InvalidToken(
            "the token has too many grants. Allow whole entities, workflows or services instead"
        )
    return text


def parse(text: str) -> Token:
    """Invert `issue`. Raises `InvalidToken`."""
    match = _TEXT.fullmatch(text.strip()) if len(text) <= MAX_BYTES else None
    try:
        claims = base64.urlsafe_b64decode(f"{match[1]}===") if match else b""
        json.loads(claims)
    except ValueError, RecursionError:
        match = None
    if match is None:
        raise InvalidToken("the token is damaged. Copy the whole line that `meshc token` prints")
    return Token(claims, match[2])


def decode_claims(data: bytes) -> Claims:
    """Return the claims in a token whose key is valid. Raises `InvalidToken`."""
    try:
        fields = json.loads(data)
    except ValueError:
        fields = None
    match fields:
        # A later release may add a restriction, which this one must not ignore.
        case {"name": str(name), "allow": [*allow], "issued": int(), "expires": int(), **rest} if (
            not rest and NAME.fullmatch(name) and all(isinstance(grant, str) for grant in allow)
        ):
            if 0 <= fields["issued"] <= fields["expires"] <= _MAX_TIME:
                return Claims(name, tuple(allow), fields["issued"], fields["expires"])
    raise InvalidToken("the token has claims that this version of Mesh does not support")
