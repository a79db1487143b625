"""`Failure`: the record of a failed call of a service, a key, an entity or a run.

The record is the same on the node where the call fails, on the wire, and in the caller. The runtime
decides by its `Cause`, and never by its text. A program sees the coarser `CallError`.
"""

from enum import IntEnum
from typing import Final, NamedTuple

from meshrt.values import call_error
from meshrt.values.adt import Variant

_MAX_SITE: Final = 4096


class Cause(IntEnum):
    """The cause of a failed call. The numbers are on the wire and in journals.

    They continue the statuses of replies in `meshrt.cluster.wire.statuses`.
    """

    # The handler has not run.

    REFUSED = 3
    """The request is invalid, for example because of its key or its `id:`."""
    INCOMPATIBLE = 7
    """The builds of the sender and the receiver differ."""
    UNAUTHENTICATED = 8
    """The nodes reject the client's cookie, token or certificate."""
    FORBIDDEN = 9
    """The client's token does not permit the request."""
    BLOCKED = 13
    """The receiver's build cannot read the state of the key."""
    INIT_PANICKED = 17
    """The `init` of a key or an entity, or the `upgrade` of an entity, has panicked."""
    OVERLOADED = 4
    """Too many requests are waiting."""
    NO_ROOM = 12
    """The backlog of the client's token is full."""
    UNAVAILABLE = 5
    """No node could take the request in time."""
    NO_PROCESS = 10
    """The process has exited."""
    NO_SERVICE = 11
    """The process is not an instance of the service, or no process has the name."""

    # The handler has begun.

    PANICKED = 2
    """The handler of a key or an entity has panicked, and the earlier state remains."""
    EXITED = 14
    """The service, or the reply address of the call, has exited before the reply."""

    # The handler may have run.

    TIMEOUT = 6
    """The caller has stopped waiting for the reply."""
    NO_CONNECTION = 15
    """The node is unreachable or was lost."""
    NO_REPLY = 16
    """The reply is lost for any other reason, or for one that only a later release knows."""


_CAUSES: Final = {cause.value: cause for cause in Cause}

_REFUSALS: Final = frozenset(
    {
        *(Cause.REFUSED, Cause.INCOMPATIBLE, Cause.UNAUTHENTICATED, Cause.FORBIDDEN),
        *(Cause.BLOCKED, Cause.INIT_PANICKED),
    }
)
_UNHANDLED: Final[dict[Cause, Variant]] = {
    **dict.fromkeys((Cause.OVERLOADED, Cause.NO_ROOM), call_error.Overloaded),
    **dict.fromkeys((Cause.UNAVAILABLE, Cause.NO_PROCESS, Cause.NO_SERVICE), call_error.NoProcess),
}
_TRANSIENT: Final = frozenset(
    {Cause.OVERLOADED, Cause.NO_ROOM, Cause.UNAVAILABLE, Cause.TIMEOUT, Cause.NO_CONNECTION}
)


class Failure(NamedTuple):
    """A failed call.

    Attributes:
        text: The explanation for people.
        crash_site: The position and node of the panic that has failed the call, or "".
    """

    cause: Cause
    text: str
    crash_site: str = ""

    @staticmethod
    def decode(status: int, text: object, crash_site: object = "") -> Failure:
        """Return the failure that a peer or a journal describes, also with an unknown `status`."""
        site = crash_site if isinstance(crash_site, str) and len(crash_site) <= _MAX_SITE else ""
        return Failure(_CAUSES.get(status, Cause.NO_REPLY), str(text), site)

    def __str__(self) -> str:
        is_mismatch = self.cause in (Cause.INCOMPATIBLE, Cause.BLOCKED)
        return f"refused: {self.text}" if is_mismatch else self.text

    @property
    def error(self) -> Variant:
        """The `CallError` that `Service.attempt` returns."""
        match self.cause:
            case cause if cause in _REFUSALS:
                return call_error.Refused(self.text)
            case cause if cause in _UNHANDLED:
                return _UNHANDLED[cause]
            case Cause.PANICKED | Cause.EXITED:
                return call_error.Crashed(self.text)
            case Cause.TIMEOUT:
                return call_error.Timeout
            case Cause.NO_CONNECTION:
                return call_error.NoConnection
        return call_error.NoReply(self.text)

    @property
    def is_refusal(self) -> bool:
        """Whether the handler has not run, and a repetition is likely to be refused too."""
        return self.cause in _REFUSALS

    @property
    def may_have_run(self) -> bool:
        """Whether the handler has begun, or may have."""
        return not self.is_refusal and self.cause not in _UNHANDLED

    @property
    def is_transient(self) -> bool:
        """Whether the same request may succeed later without a change of the program."""
        return self.cause in _TRANSIENT


NO_PROCESS: Final = Failure(Cause.NO_PROCESS, "noproc")
NO_CONNECTION: Final = Failure(Cause.NO_CONNECTION, "noconnection")
MAILBOX_FULL: Final = Failure(Cause.OVERLOADED, "overloaded")
CALLS_ITSELF: Final = Failure(Cause.REFUSED, "calling itself")
