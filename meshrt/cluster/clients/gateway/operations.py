"""The operations that a node performs for its clients. The layers above register theirs here."""

from collections.abc import Callable, Generator
from math import inf
from typing import Any, Final

from meshrt.cluster.wire.statuses import INCOMPATIBLE
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.messages import ClientRequest
lazy from meshrt.process.core.process import Process

Operation = Callable[["Process", "Connection", "ClientRequest"], Generator[Any, Any, Any]]
"""A function that serves a request in a process of its own, and returns the reply.

It raises `RequestFailed`, and must validate the arguments. The process is killed if the client
cancels the request or loses its connection. The reply must not contain values of the program's
types, except in serialized form.
"""

OPERATIONS: Final[dict[str, Operation]] = {}
"""The operations by name."""

FOR_TOKENS: Final[set[str]] = set()
"""The names of the operations that check a token's permissions. The others need the cookie."""


class RequestFailed(Exception):
    """A client's request has failed with `status`, for the reason `text`."""

    def __init__(self, status: int, text: str) -> None:
        super().__init__(text)
        self.status, self.text = status, text


def operation(name: str, *, for_tokens: bool = False) -> Callable[[Operation], Operation]:
    """Return a decorator that registers an operation.

    With `for_tokens`, the operation must call `permissions.authorize` before it decodes a value or
    has an effect.
    """

    def register(function: Operation) -> Operation:
        OPERATIONS[name] = function
        if for_tokens:
            FOR_TOKENS.add(name)
        return function

    return register


def malformed(request: ClientRequest) -> RequestFailed:
    """Return the failure for a request whose arguments have the wrong shape."""
    text = f"the node cannot read the request `{request.operation}`"
    return RequestFailed(INCOMPATIBLE, f"{text}. Install the same version of Mesh as on the nodes")


def timeout_of(request: ClientRequest) -> float:
    """Return the seconds that a request may take."""
    return inf if request.timeout_ms is None else request.timeout_ms / 1000
