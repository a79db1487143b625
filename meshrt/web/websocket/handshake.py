"""The HTTP request that a WebSocket connection begins with (RFC 6455, section 4.2)."""

from __future__ import annotations

import re
from base64 import b64encode
from hashlib import sha1
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from meshrt.web.http.request_parser import Head

_GUID: Final = b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11"

# 16 bytes in base64.
_KEY: Final = re.compile(r"[A-Za-z0-9+/]{22}==")


def validation_error(head: Head) -> str:
    """Why the request is no handshake; empty if it is one."""
    fields = head.fields
    if head.method != "GET" or head.length:
        return "method must be GET"
    if "websocket" not in _options(fields.get("upgrade", "")):
        return "missing or invalid Upgrade header"
    if "upgrade" not in _options(fields.get("connection", "")):
        return "missing or invalid Connection header"
    if _KEY.fullmatch(fields.get("sec-websocket-key", "")) is None:
        return "missing Sec-WebSocket-Key header"
    if fields.get("sec-websocket-version") != "13":
        return "missing or invalid Sec-WebSocket-Version (must be 13)"
    return ""


def _options(value: str) -> list[str]:
    return [option.strip(" \t").lower() for option in value.split(",")]


def accept_response(head: Head) -> bytes:
    """The answer to a handshake."""
    key = head.fields["sec-websocket-key"].encode()
    return (
        b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
        b"Sec-WebSocket-Accept: %b\r\n\r\n"
    ) % b64encode(sha1(key + _GUID).digest())


def refusal(reason: str) -> bytes:
    """The answer to what is no handshake."""
    body = b"Bad Request: " + reason.encode()
    return (
        b"HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n"
        b"Content-Length: %d\r\n\r\n%b"
    ) % (len(body), body)
