"""What a handler answers.

A program that only makes responses loads nothing else of the server: this imports next to nothing.
"""

from __future__ import annotations

from meshrt.values import Panic

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Generator
    from typing import Any

    from meshrt.process.core.process import Process
    from meshrt.web.http.request_parser import Request


Fields = tuple[tuple[str, str], ...]
"""Names and values, in order."""


class WrongResponse(Panic):
    """A response that cannot be sent. The message says why."""


def encoded(text: str) -> bytes:
    """Return `text` in UTF-8. Raises `WrongResponse` if it contains a lone surrogate."""
    try:
        return text.encode()
    except UnicodeEncodeError:
        raise WrongResponse("the response contains a string that is not valid Unicode") from None


class Response:
    """What a handler answers. `fields` are names and values, in order; the body's type among them
    if it is not `JSON`."""

    __slots__ = ("body", "fields", "status")

    def __init__(self, status: int, body: str | bytes, fields: Fields = ()) -> None:
        self.status = status
        self.body = body
        self.fields = fields

    def with_field(self, name: str, value: str) -> Response:
        """With one more field."""
        from copy import copy

        made = copy(self)
        made.fields = (*self.fields, (name, value))
        return made

    def mesh_display(self) -> str:
        """Its text form."""
        return f"#Response<{self.status}>"


class Deferred(Response):
    """A response that is more than its text. The process `me` of the connection iterates
    `follow(me, connection, request)`, which sends it."""

    __slots__ = ()

    def follow(self, me: Process, connection: Any, request: Request) -> Generator[Any, Any, object]:
        """Send it. True: the connection has been taken over, or must end."""
        raise NotImplementedError
