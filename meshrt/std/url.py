"""`Url`: URL parsing, percent-encoding and query strings (RFC 3986)."""

import re
from string import ascii_letters, digits, hexdigits
from urllib.parse import urlsplit

from meshrt.library.functions import mesh
from meshrt.std.bytes import bytes_of, to_string
from meshrt.std.string import replace
from meshrt.std.string_lazy_split import each_split
from meshrt.values import Err, Map, Ok, Variant
from meshrt.values.collections.chunked import join, translate_text

# urllib's encoders and decoders are not used, because a process cannot be preempted in them.
__mesh_preemptible__ = True

_UNRESERVED = f"{ascii_letters}{digits}-_.~"
_ESCAPES = {byte: chr(byte) if chr(byte) in _UNRESERVED else f"%{byte:02X}" for byte in range(256)}
_BYTES = {a + b: bytes.fromhex(a + b) for a in hexdigits for b in hexdigits}
# The error handler `surrogateescape` turns the invalid byte N into the character U+DC00 + N.
_INVALID_BYTES = {0xDC00 + byte: _ESCAPES[byte] for byte in range(128, 256)}

# The scheme and the authority. urlsplit normalizes the host, which can take quadratic time.
_HEAD = re.compile(r"(?:[^/?#]*//)?[^/?#]*")

_MAX_HEAD = 4096
"""The part of a URL before its path.

Limit (library, characters): `Url.parse` returns an `Err`.
"""

_INVALID_URL = "invalid URL"


@mesh("Url.encode", "(String) -> String")
def encode(text: str) -> str:
    """Percent-encode every UTF-8 byte of `text` except ASCII letters, digits and `-_.~`.

    Example: Url.encode("a b/é+")  # => "a%20b%2F%C3%A9%2B"
    """
    return translate_text(bytes_of(text).decode("latin-1"), _ESCAPES)


@mesh("Url.decode", "(String) -> Result<String, String>")
def decode(text: str) -> Variant:
    """Decode percent-encoded UTF-8, leaving `+` unchanged. Return `Err` if it is invalid.

    Example: Url.decode("a%20b+%C3%A9")  # => Ok("a b+é")
    """
    data, is_valid = _percent_decode(text)
    return to_string(data) if is_valid else Err("invalid percent-encoding")


def _percent_decode(text: str) -> tuple[bytes, bool]:
    """Return the bytes that `text` encodes, and whether every `%` starts an escape."""
    pieces = iter(each_split(text, "%"))
    data = bytearray(bytes_of(next(pieces)))
    is_valid = True
    for piece in pieces:
        if byte := _BYTES.get(piece[:2]):
            data += byte + bytes_of(piece[2:])
        else:
            data += b"%" + bytes_of(piece)
            is_valid = False
    return bytes(data), is_valid


@mesh("Url.encode_query", "(Map<String, String>) -> String")
def encode_query(values: Map) -> str:
    """Encode a map as a query string, percent-encoding the names and values.

    Example: Url.encode_query(%{"q" => "a b", "n" => "1"})  # => "q=a%20b&n=1"
    """
    return join([f"{encode(name)}={encode(value)}" for name, value in values.items()], "&")


@mesh("Url.decode_query", "(String) -> Map<String, String>")
def decode_query(text: str) -> Map:
    """Decode a query string or the body of a form.

    `+` is a space, and the last value of a name wins. An escape that is malformed or is not UTF-8
    stays in the text, as in `100%` or `%FF`.

    Example: Url.decode_query("q=a+b%26c&n=1")  # => %{"q" => "a b&c", "n" => "1"}
    """
    entries = {}
    for field in each_split(replace(text, "+", " "), "&"):
        if field:
            name, _, value = field.partition("=")
            entries[_form_text(name)] = _form_text(value)
    return Map(entries)


def _form_text(text: str) -> str:
    if "%" not in text:
        return text
    data = _percent_decode(text)[0]
    try:
        return data.decode()
    except UnicodeDecodeError:
        return translate_text(data.decode("utf-8", "surrogateescape"), _INVALID_BYTES)


@mesh("Url.parse", "(String) -> Result<Map<String, String>, String>")
def parse(text: str) -> Variant:
    """Parse a URL into a map of its components, without decoding them.

    The keys are `scheme`, `user`, `password`, `host`, `port`, `path`, `query` and `fragment`;
    absent components are omitted. Returns `Err` if the URL is malformed, contains a tab or a line
    break, or has more than 4,096 characters before its path.

    Example: Url.parse("http://localhost:80/a?b")?.take(["host", "port", "query"])
             # => %{"host" => "localhost", "port" => "80", "query" => "b"}
    """
    text = text.strip("\t\r\n")
    match = _HEAD.match(text, 0, _MAX_HEAD + 1)
    assert match is not None
    head = match[0]
    # urlsplit would delete these characters, and so turn `java\nscript:` into another scheme.
    if len(head) > _MAX_HEAD or "\t" in text or "\r" in text or "\n" in text:
        return Err(_INVALID_URL)
    rest, _, fragment = text[len(head) :].partition("#")
    path, _, query = rest.partition("?")
    try:
        head_parts = urlsplit(head)
        parts = {
            "scheme": head_parts.scheme,
            "user": head_parts.username,
            "password": head_parts.password,
            "host": head_parts.hostname,
            "port": None if head_parts.port is None else str(head_parts.port),
            "path": head_parts.path + path,
            "query": query,
            "fragment": fragment,
        }
    except ValueError:
        return Err(_INVALID_URL)
    return Ok(Map.from_pairs((name, part) for name, part in parts.items() if part))
