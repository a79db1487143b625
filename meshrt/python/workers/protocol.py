"""The messages between a node and a Python worker: tuples that start with one of these tags.

`meshrt.process.multicore.protocol` frames them. Mesh values are bytes from `serialization.encode`.
"""

from typing import Any, Final, NamedTuple

# From the node to the worker. The end of the stream asks the worker to stop.

START: Final = "start"
"""`(directory, environment, module path)`. This is the first message."""

CALL: Final = "call"
"""`(number, target, arguments, origin, released)`.

`target` and `origin` have the fields of a `Target` and an `Origin`. `released` has the numbers of
the claims that have been released since the last call.
"""

RESPONSE: Final = "response"
"""`(request number, whether it has succeeded, result or exception)`"""

CANCEL: Final = "cancel"
"""`(number)`. The worker still replies when the call is over."""

PING: Final = "ping"
"""`(monotonic time)`"""

# From the worker to the node.

READY: Final = "ready"
"""`()`"""

SETUP_FAILED: Final = "setup failed"
"""`(message)`"""

IMPORTED: Final = "imported"
"""`(target)`. The worker has imported the packages of a declaration."""

RETURNED: Final = "returned"
"""`(number, result)`"""

RAISED: Final = "raised"
"""`(number, failure)`. `failure` is the result of `exception_mapping.export_failure`."""

CLEANING_UP: Final = "cleaning up"
"""`(number)`. The worker has cancelled the task of an async call."""

OUTPUT: Final = "output"
"""`(descriptor, text)`"""

REQUEST: Final = "request"
"""`(request number, call number or None, function and arguments)`. See `node_calls`."""

WITHDRAW: Final = "withdraw"
"""`(request number)`"""

BLOCK: Final = "block"
"""`(number, error)`. The call has read a key that its step may not read."""

PONG: Final = "pong"
"""`(seconds since the ping was sent)`. With async calls, the asyncio loop sends it."""

BLOCKED: Final = "blocked"
"""`(seconds, numbers, number, place)`. A thread has received a ping that the loop must answer.

The fields are the loop's delay so far, the async calls, the one that is running or 0, and its line.
"""


class Origin(NamedTuple):
    """The data of a `callers.Caller`, and the caller's span as `Span.context` or "".

    `claim` is the same for the calls of one attempt, and 0 for a `:process` call.
    """

    key: tuple[Any, ...] | None
    attempt: int
    log_fields: dict[str, Any]
    trace: str
    claim: int


class Target(NamedTuple):
    """The functions of a `@python` declaration.

    Attributes:
        module: The Python name of its module.
        call: The name of the global function from Mesh arguments to the Python result.
        convert: The name of the global function from the Python result to the Mesh result.
        is_exclusive: Whether it has the option `:process`.
        packages: The dotted names that the two functions import.
    """

    module: str
    call: str
    convert: str
    is_exclusive: bool
    packages: tuple[str, ...]
