"""What a URL says about a PostgreSQL database: `postgres://user:password@host:port/database`."""

from __future__ import annotations

from urllib.parse import unquote

SCHEMES = ("postgres://", "postgresql://")
_MODES = ("disable", "prefer", "require")


class InvalidAddress(Exception):
    """The text says what is wrong with the URL."""


class Address:
    """`mode`: whether the connection is encrypted: `disable`, `prefer` or `require`."""

    __slots__ = ("database", "host", "mode", "password", "port", "user")

    def __init__(self, url: str) -> None:
        """Raises `InvalidAddress`."""
        scheme = next((scheme for scheme in SCHEMES if url.startswith(scheme)), None)
        if scheme is None:
            raise InvalidAddress("URL must start with postgres:// or postgresql://")
        if "\0" in url or "%00" in url:
            raise InvalidAddress("URL contains null byte")
        main, _, options = url.removeprefix(scheme).partition("?")
        credentials, at, place = main.rpartition("@")
        if not at:
            raise InvalidAddress("URL missing '@' separator")
        user, colon, password = credentials.partition(":")
        server, _, database = place.partition("/")
        self.user = unquote(user)
        self.password = unquote(password) if colon else None
        self.host, self.port = _host_and_port(server)
        self.database = unquote(database) or self.user
        self.mode = "prefer"
        for option in options.split("&"):
            name, _, value = option.partition("=")
            if name == "sslmode" and value in _MODES:
                self.mode = value


def _host_and_port(server: str) -> tuple[str, int]:
    if server.startswith("["):
        host, _, rest = server[1:].partition("]")
        colon, port = rest[:1], rest[1:]
    else:
        host, colon, port = server.partition(":")
    if not colon:
        return host or "localhost", 5432
    if not (port.isascii() and port.isdigit() and 0 < int(port[:6]) < 65536):
        raise InvalidAddress(f"invalid port: {port}")
    return host or "localhost", int(port)
