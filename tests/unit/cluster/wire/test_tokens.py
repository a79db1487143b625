"""The text of tokens, and their use in the handshake."""

import base64
import json
from dataclasses import replace

import pytest

from meshrt.cluster.wire import tokens
from meshrt.cluster.wire.connection import CLIENT, TOOL
from meshrt.cluster.wire.handshake import (
    Acceptor,
    Established,
    Event,
    HandshakeFailed,
    Identity,
    Initiator,
    Rejection,
)
from meshrt.cluster.wire.reauthentication import GRACE_CHECKS
from meshrt.cluster.wire.tokens import Claims, InvalidToken

COOKIE = "the cookie of these tests"
OTHER_COOKIE = "another cookie of these tests"
CLAIMS = Claims("web", ("Account.deposit",), 100, 200)
TOKEN = tokens.issue(COOKIE, CLAIMS)
NODE = Identity("node@h:1", 1, COOKIE)


def shake_hands(
    token: str = TOKEN, node: Identity = NODE, flags: int = TOOL | CLIENT
) -> tuple[list[Event], list[Event]]:
    """Return the last events of the client and of the node."""
    client = Identity("client@h", 2, token, CLIENT)
    # A hostile client is not bound by the validation of `Identity`.
    object.__setattr__(client, "flags", flags)
    initiator, acceptor = Initiator(client, b"hash", None), Acceptor(node, b"hash")
    initiator.start()
    acceptor.receive(initiator.data_to_send())
    acceptor.accept()
    if refusals := initiator.receive(acceptor.data_to_send()):
        return refusals, []
    events = acceptor.receive(initiator.data_to_send())
    return initiator.receive(acceptor.data_to_send()), events


def token_with(claims: bytes, key: str) -> str:
    return f"{tokens.PREFIX}{base64.urlsafe_b64encode(claims).decode().rstrip('=')}.{key}"


def test_node_learns_the_claims_from_the_proof() -> None:
    (client,), (node,) = shake_hands()
    assert isinstance(client, Established) and isinstance(node, Established)
    assert (client.peer.claims, node.peer.claims) == (None, CLAIMS)
    assert COOKIE not in TOKEN and tokens.parse(TOKEN).key not in repr(tokens.parse(TOKEN))


def test_changed_claims_are_rejected() -> None:
    token = tokens.parse(TOKEN)
    with pytest.raises(HandshakeFailed, match="mismatch"):
        shake_hands(token_with(token.claims.replace(b".deposit", b""), token.key))


def test_key_of_a_token_is_not_a_cookie() -> None:
    with pytest.raises(HandshakeFailed, match="mismatch"):
        shake_hands(tokens.parse(TOKEN).key)


@pytest.mark.parametrize("flags", [0, TOOL, CLIENT])
def test_token_makes_neither_a_node_nor_an_admin_tool(flags: int) -> None:
    with pytest.raises(HandshakeFailed, match="only a client"):
        shake_hands(flags=flags)


def test_node_cannot_start_with_a_token() -> None:
    with pytest.raises(ValueError, match="only for clients"):
        replace(NODE, cookie=TOKEN)


def test_token_works_while_its_cookie_is_accepted() -> None:
    with pytest.raises(HandshakeFailed, match="mismatch"):
        shake_hands(node=replace(NODE, cookie=OTHER_COOKIE))
    _, (event,) = shake_hands(node=replace(NODE, cookie=OTHER_COOKIE, second_cookie=COOKIE))
    assert isinstance(event, Established)
    for cookies, is_revoked in (([OTHER_COOKIE, COOKIE], False), ([OTHER_COOKIE], True)):
        for _ in range(GRACE_CHECKS + 1):
            assert event.reauthentication.check(cookies) is None
        assert event.reauthentication.is_revoked == is_revoked


def test_absent_second_cookie_issues_no_tokens() -> None:
    claims = tokens.parse(TOKEN).claims
    with pytest.raises(HandshakeFailed, match="mismatch"):
        shake_hands(token_with(claims, tokens.derive_key("", claims)))


def test_unknown_claim_is_not_ignored() -> None:
    claims = json.dumps(CLAIMS._asdict() | {"only_keys": ["ann"]}).encode()
    (event,), _ = shake_hands(token_with(claims, tokens.derive_key(COOKIE, claims)))
    assert event.reason == Rejection.BAD_TOKEN


@pytest.mark.parametrize(
    ("cookie", "claims", "message"),
    [
        ("short", CLAIMS, "shorter than 16"),
        ("a long and random secret", CLAIMS, "published"),
        (TOKEN, CLAIMS, "cannot issue"),
        (COOKIE, CLAIMS._replace(allow=("Account.deposit",) * 200), "too many grants"),
    ],
    ids=["short", "published", "token", "large"],
)
def test_token_is_not_issued(cookie: str, claims: Claims, message: str) -> None:
    with pytest.raises(InvalidToken, match=message):
        tokens.issue(cookie, claims)


def test_damaged_token_is_reported_without_its_text() -> None:
    for damaged in (TOKEN[:-1], TOKEN.replace("eyJ", "ey"), f"{TOKEN} x", tokens.PREFIX):
        with pytest.raises(InvalidToken, match=r"^the token is damaged\. Copy"):
            tokens.parse(damaged)
    assert tokens.parse(f" {TOKEN}\n") == tokens.parse(TOKEN)
