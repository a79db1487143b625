"""Origin checks and subprotocols in the WebSocket handshake."""

import pytest

from meshrt.values import Panic
from meshrt.web.http.request_parser import NOWHERE, Head, RequestParser
from meshrt.web.websocket import handshake
from meshrt.web.websocket.options import DEFAULTS, Options
from tests.web.websocket_client import handshake as handshake_bytes


def head(**fields: str) -> Head:
    """Return a valid handshake with these additional headers."""
    parsed = RequestParser(lambda _method, _path: NOWHERE).read(handshake_bytes())
    assert parsed is not None
    assert isinstance(parsed[0].fields, dict)
    parsed[0].fields.update((name.replace("_", "-"), value) for name, value in fields.items())
    return parsed[0]


def accepts(origin: str, host: str, options: Options = DEFAULTS, *, is_tls: bool = False) -> bool:
    refusal = handshake.check(head(origin=origin, host=host), options, is_tls)
    assert refusal is None or (refusal.status == 403 and refusal.reason.isprintable())
    return refusal is None


@pytest.mark.parametrize(
    ("origin", "host"),
    [
        ("http://bank.example", "bank.example"),
        ("https://bank.example", "bank.example"),
        ("https://BANK.example", "bank.EXAMPLE:443"),
        ("http://[::1]:8080", "[::1]:8080"),
    ],
)
def test_the_origin_of_the_server_is_accepted(origin: str, host: str) -> None:
    assert accepts(origin, host)


@pytest.mark.parametrize(
    "origin",
    [
        "",
        "null",
        "*",
        "bank.example",
        "ftp://bank.example",
        "https://bank.example:8443",
        "http://bank.example:443",
        "https://bank.example.evil.example",
        "https://evilbank.example",
        "https://www.bank.example",
        "https://bank.example.",
        "https://bank.example@evil.example",
        "https://evil.example/https://bank.example",
        "https://bank.example, https://evil.example",
        "https://ban\N{KELVIN SIGN}.example",
        "https://evil.example\x9b2J",
    ],
)
def test_other_origins_are_rejected(origin: str) -> None:
    assert not accepts(origin, "bank.example")
    assert not accepts(origin, "")


def test_a_tls_server_rejects_pages_without_tls() -> None:
    assert accepts("https://bank.example", "bank.example", is_tls=True)
    assert not accepts("http://bank.example", "bank.example", is_tls=True)


def test_options_allow_exactly_the_listed_origins() -> None:
    options = DEFAULTS.with_origin("https://App.example:443").with_origin("null")
    for origin in ("https://app.example", "null", "http://bank.example"):
        assert accepts(origin, "bank.example", options)
    for origin in ("http://app.example", "https://app.example:444", "https://a.app.example"):
        assert not accepts(origin, "bank.example", options)
    assert accepts("https://any.example", "bank.example", DEFAULTS.with_origin("*"))


@pytest.mark.parametrize("origin", ["app.example", "https://app.example/", "https://*.example"])
def test_allowing_a_malformed_origin_panics(origin: str) -> None:
    with pytest.raises(Panic, match="is not an origin"):
        DEFAULTS.with_origin(origin)


@pytest.mark.parametrize(("offer", "selected"), [("v1, v2", "v2"), ("v1", "v1"), ("V1, v22", None)])
def test_the_server_selects_its_preferred_subprotocol(offer: str, selected: str | None) -> None:
    options = DEFAULTS.with_protocols(("v2", "v1"))
    assert handshake.select_protocol(head(sec_websocket_protocol=offer), options) == selected


@pytest.mark.parametrize("name", ["", "a, b", "a\r\nSet-Cookie: b"])
def test_a_malformed_subprotocol_panics(name: str) -> None:
    with pytest.raises(Panic, match="is not a subprotocol name"):
        DEFAULTS.with_protocols((name,))
