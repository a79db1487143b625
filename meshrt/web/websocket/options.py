"""`WsOptions`: the options of WebSocket servers, routes and clients."""

from copy import copy
from typing import Any, Final

from meshrt.values import Panic
from meshrt.web.http.request_parser import TOKEN
from meshrt.web.websocket import origins
from meshrt.web.websocket.frames import MESSAGE


class Options:
    """An immutable set of options.

    Attributes:
        max_message_size: The limit for a received message, in bytes.
        origins: The normalized origins that may connect, besides the server's own.
        protocols: The subprotocols, the preferred one first.
    """

    __slots__ = ("max_message_size", "origins", "protocols")

    def __init__(self) -> None:
        self.max_message_size = MESSAGE
        self.origins: frozenset[str] = frozenset()
        self.protocols: tuple[str, ...] = ()

    def with_max_message_size(self, size: int) -> Options:
        """Return a copy with this limit. Panics unless it is from 1 to `MESSAGE`."""
        if not 1 <= size <= MESSAGE:
            raise Panic(
                f"Ws.max_message_size: the size must be from 1 to {MESSAGE} bytes, but it is {size}"
            )
        changed = copy(self)
        changed.max_message_size = size
        return changed

    def with_origin(self, origin: str) -> Options:
        """Return a copy that also allows `origin`. Panics if it is malformed."""
        normalized = origin if origin == origins.ANY else origins.normalize(origin)
        if normalized is None:
            raise Panic(
                f"Ws.allow_origin: {origin!r} is not an origin. Write a scheme, a host and an "
                'optional port, without a path: "https://example.com:8443"'
            )
        changed = copy(self)
        changed.origins = self.origins | {normalized}
        return changed

    def with_protocols(self, names: tuple[str, ...]) -> Options:
        """Return a copy with these subprotocols. Panics if a name is not an HTTP token."""
        for name in names:
            if TOKEN.fullmatch(name) is None:
                raise Panic(
                    f"Ws.protocols: {name!r} is not a subprotocol name. Use ASCII letters, "
                    "digits, `.`, `-` and `_`"
                )
        changed = copy(self)
        changed.protocols = tuple(dict.fromkeys(names))
        return changed

    def mesh_contents(self) -> dict[str, Any]:
        """Return the parts that a snapshot shows."""
        return {
            "origins": tuple(sorted(self.origins)),
            "protocols": self.protocols,
            "max_message_size": self.max_message_size,
        }

    def mesh_display(self) -> str:
        """Return the display string."""
        return "#WsOptions"


DEFAULTS: Final = Options()
