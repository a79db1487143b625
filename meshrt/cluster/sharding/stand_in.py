"""Stand-in handlers, which decide in the key's process whether a request runs.

The decision cannot be made when the request arrives, because the requests before it in the mailbox
may still record its `id:` or cancel its timer. Only such a request gets a stand-in, so the message
loop needs no check of its own.
"""

from collections.abc import Generator
from typing import Any

from meshrt.cluster.sharding.protocol.entries import Operation
from meshrt.process.behaviours.service import Handler
from meshrt.process.core.process import Process
from meshrt.values.failure import Cause, Failure
from meshrt.values.preemption_marks import preemptible_in_callback


class Rejection(Exception):
    """Fails the current call without a crash."""

    def __init__(self, cause: Cause, text: str) -> None:
        super().__init__(text)
        self.failure = Failure(cause, text)


class StandIn(Handler):
    """The handler of one request for `plain`. A subclass overrides `function`.

    Attributes:
        operation: The operation that repeats an unread request in the key's next process, or None
            if that needs none.
    """

    operation: Operation | None = None

    def __init__(self, plain: Handler) -> None:
        # `Handler.__init__` would store a bound method, and that cycle would keep the arguments.
        self.plain, self.service, self.name = plain, plain.service, plain.name
        self.full_name, self.arity, self.hidden = plain.full_name, plain.arity, plain.hidden
        self.replies, self.defers, self.suspends = plain.replies, plain.defers, True

    @preemptible_in_callback
    def function(self, me: Process, state: object, *arguments: Any) -> Generator[Any, Any, Any]:
        """Run the plain handler, and return its result."""
        result = self.plain.function(me, state, *arguments)
        return (yield from result) if self.plain.suspends else result

    def record_failure(self, arguments: tuple[Any, ...], reason: str) -> None:
        self.plain.record_failure(arguments, reason)

    def record_reply(self, arguments: tuple[Any, ...]) -> None:
        self.plain.record_reply(arguments)

    def record_requeue(self, arguments: tuple[Any, ...]) -> str:
        return self.plain.record_requeue(arguments)
