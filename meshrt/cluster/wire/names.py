"""Node names: `PART@HOST[:PORT]`.

The string is the node's identity. It is compared byte for byte and never normalized, so
`app@localhost` and `app@localhost:9000` are different nodes even though they have the same address.
"""

import ipaddress
import re
from dataclasses import dataclass
from typing import Final

DEFAULT_PORT: Final = 9000
MAX_NAME_BYTES: Final = 255
"""The size of a node name.

Limit (clusters, bytes): The name is invalid, so the node does not start.
"""

_USE_BRACKETS: Final = "Put an IPv6 address in brackets before its port, as in [fd00::1]:4370"


class InvalidName(ValueError):
    """A string is not a valid node name."""


@dataclass(frozen=True, slots=True)
class NodeName:
    """A parsed node name. `text` is the identity, and `host` and `port` are the address to dial."""

    text: str
    part: str
    host: str
    port: int

    def __str__(self) -> str:
        return self.text

    @property
    def address(self) -> tuple[str, int]:
        """Host and port to bind or to dial."""
        return (self.host, self.port)

    def with_port(self, port: int) -> NodeName:
        """Return the name with port 0 replaced by the `port` that the OS assigned."""
        head, _, zero = self.text.rpartition(":")
        if self.port != 0 or zero.strip("0"):
            raise InvalidName(f"{self.text} does not have port 0")
        return NodeName(f"{head}:{port}", self.part, self.host, port)


def parse(text: str, *, allow_port_zero: bool = False) -> NodeName:
    """Parse a node name. Raises `InvalidName`.

    `allow_port_zero` permits port 0, which a starting node uses to request any free port.
    """
    if len(text.encode("utf-8", "surrogatepass")) > MAX_NAME_BYTES:
        raise InvalidName(f"node name longer than {MAX_NAME_BYTES} bytes")
    if any(ord(char) < 32 or 0x7F <= ord(char) < 0xA0 for char in text):
        raise InvalidName("control character in node name")
    if any(0xD800 <= ord(char) < 0xE000 for char in text):
        raise InvalidName("node name is not valid Unicode")
    part, at, address = text.partition("@")
    if not at:
        raise InvalidName(f"node name without @: {text}")
    if not part:
        raise InvalidName(f"node name without a part before the @: {text}")
    if "@" in address:
        raise InvalidName(f"node name with more than one @: {text}")
    host, port = _split_address(address, text)
    number = DEFAULT_PORT if port is None else _port_number(port, text)
    if number == 0 and not allow_port_zero:
        raise InvalidName(f"port 0 in node name: {text}")
    return NodeName(text, part, host, number)


def is_valid(text: str) -> bool:
    """Return whether `text` is a node name that can be dialled."""
    try:
        parse(text)
    except InvalidName:
        return False
    return True


def bound_to(name: NodeName, address: str) -> NodeName:
    """Return `name` with the `HOST[:PORT]` on which its node listens. Raises `InvalidName`.

    The port defaults to that of `name`.
    """
    try:
        parsed = parse(f"bind@{address}")
    except InvalidName:
        raise InvalidName("expected HOST or HOST:PORT, with a port from 1 to 65535") from None
    port = parsed.port if has_port(address) else name.port
    return NodeName(name.text, name.part, parsed.host, port)


def has_port(text: str) -> bool:
    """Return whether a node name or an address ends with a port."""
    return re.fullmatch(r"(\[.*\]|[^:]*):[0-9]+", text.rpartition("@")[2]) is not None


def port_advice(text: str) -> str:
    """Return a sentence to append to an error about a name or an address that lacks a port, or "".

    `app@host` and `app@fd00::1:4370` are valid names with the default port, so only a failure
    shows that the user meant another port.
    """
    address = text.rpartition("@")[2]
    if address.count(":") > 1 and not address.startswith("["):
        return f". {_USE_BRACKETS}"
    if "@" in text and not has_port(text):
        return f". A node name without a port means port {DEFAULT_PORT}. Write NAME@HOST:PORT"
    return ""


def is_host(text: str) -> bool:
    """Return whether `text` can be a host name or an IP address, without a name or a port."""
    return "@" not in text and (":" not in text or _is_ipv6(text))


def is_loopback(host: str) -> bool:
    """Return whether `host` is a loopback address or a `localhost` name (RFC 6761, section 6.3)."""
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host.lower().rstrip(".").rpartition(".")[2] == "localhost"


def _split_address(address: str, text: str) -> tuple[str, str | None]:
    """Split an address into the host and the port's digits, which are None if there is no port."""
    if address.startswith("["):
        host, bracket, rest = address[1:].partition("]")
        if not bracket or (rest and not rest.startswith(":")) or not _is_ipv6(host):
            raise InvalidName(f"malformed IPv6 address in node name: {text}")
        return host, rest[1:] if rest else None
    if address.count(":") > 1:
        if not _is_ipv6(address):
            raise InvalidName(f"malformed IPv6 address in node name: {text}. {_USE_BRACKETS}")
        return address, None
    host, colon, port = address.partition(":")
    if not host or any(char in " []/" for char in host):
        raise InvalidName(f"node name without a valid host: {text}")
    return host, port if colon else None


def _port_number(digits: str, text: str) -> int:
    if not (digits.isascii() and digits.isdigit() and len(digits) <= 5) or int(digits) > 65535:
        raise InvalidName(f"port is not a number from 1 to 65535 in node name: {text}")
    return int(digits)


def _is_ipv6(host: str) -> bool:
    try:
        ipaddress.IPv6Address(host)
    except ValueError:
        return False
    return True
