"""`Url`: texts in addresses, and what an address consists of (RFC 3986)."""

from __future__ import annotations

from urllib.parse import quote, unquote_plus, unquote_to_bytes, urlsplit

from meshrt.library import mesh
from meshrt.values import Err, Map, Ok, Variant


@mesh("Url.encode", "(String) -> String")
def encode(text: str) -> str:
    """The text as a part of an address: all but `A`–`Z`, `a`–`z`, `0`–`9` and `-_.~` becomes `%XX`.

    Example: Url.encode("a b/é+") == "a%20b%2F%C3%A9%2B"
    """
    return quote(text, safe="", errors="replace")


@mesh("Url.decode", "(String) -> Result<String, String>")
def decode(text: str) -> Variant:
    """The text that `Url.encode` gives as this. `+` stays what it is.

    Example: Url.decode("a%20b+%C3%A9") == Ok("a b+é")
    """
    # Python leaves what is no percent-encoding as it is.
    for piece in text.split("%")[1:]:
        if len(piece) < 2 or not set(piece[:2]) <= _DIGITS:
            return Err("invalid percent-encoding")
    try:
        return Ok(unquote_to_bytes(text).decode())
    except UnicodeDecodeError:
        return Err("invalid utf-8")


_DIGITS = frozenset("0123456789abcdefABCDEF")


@mesh("Url.encode_query", "(Map<String, String>) -> String")
def encode_query(values: Map) -> str:
    """Names and values as the query of an address.

    Example: Url.encode_query(%{"q" => "a b", "n" => "1"}) == "q=a%20b&n=1"
    """
    return "&".join(f"{encode(name)}={encode(value)}" for name, value in values.items())


@mesh("Url.decode_query", "(String) -> Map<String, String>")
def decode_query(text: str) -> Map:
    """The names and values in the query of an address, or in the body that a form sends: `+` is a
    blank, and the last of a name counts.

    Example: Url.decode_query("q=a+b%26c&n=1") == %{"q" => "a b&c", "n" => "1"}
    """
    pairs = (piece.partition("=") for piece in text.split("&") if piece)
    return Map.from_pairs((unquote_plus(name), unquote_plus(value)) for name, _, value in pairs)


@mesh("Url.parse", "(String) -> Result<Map<String, String>, String>")
def parse(text: str) -> Variant:
    """The parts of an address that are there, as they stand in it: `scheme`, `user`, `password`,
    `host`, `port`, `path`, `query` and `fragment`.

    Example: Url.parse("http://localhost:80/a?b") == Ok(%{"scheme" => "http", "host" => "localhost",
        "port" => "80", "path" => "/a", "query" => "b"})
    """
    try:
        found = urlsplit(text)
        parts = {
            "scheme": found.scheme,
            "user": found.username,
            "password": found.password,
            "host": found.hostname,
            "port": None if found.port is None else str(found.port),
            "path": found.path,
            "query": found.query,
            "fragment": found.fragment,
        }
    except ValueError:
        return Err("invalid URL")
    return Ok(Map.from_pairs((name, part) for name, part in parts.items() if part))
