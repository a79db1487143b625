"""Failed entity calls, and their conversion to `CallError`."""

from typing import Final

from meshrt.cluster.wire.statuses import FORBIDDEN, INCOMPATIBLE, UNAUTHENTICATED
from meshrt.durable.entities.rules import protocol
from meshrt.values import call_error
from meshrt.values.panic import RequestPanic

_REFUSALS: Final = (protocol.REFUSED, INCOMPATIBLE, UNAUTHENTICATED, FORBIDDEN)

_WITH_TEXT: Final[dict[int, type[call_error.Crashed | call_error.Refused]]] = {
    protocol.PANICKED: call_error.Crashed,
    **dict.fromkeys(_REFUSALS, call_error.Refused),
}
_WITHOUT_TEXT: Final = {
    protocol.OVERLOADED: call_error.Overloaded,
    protocol.UNAVAILABLE: call_error.NoProcess,
    protocol.UNKNOWN: call_error.Timeout,
}
_SUMMARIES: Final = {
    protocol.PANICKED: "panicked",
    **dict.fromkeys(_REFUSALS, "was refused"),
    protocol.OVERLOADED: "is overloaded",
    protocol.UNAVAILABLE: "is unavailable",
    protocol.UNKNOWN: "may or may not have taken effect",
}


class EntityCallFailed(RequestPanic):
    """The panic of a process whose call of `target`, such as `Account.balance`, failed.

    Attributes:
        status, text: The `protocol` status and the reason.
        error: The `CallError` for them.
    """

    status: int

    def __init__(self, target: str, status: int, text: str) -> None:
        # A later version of Mesh may have further statuses.
        status = status if status in _SUMMARIES else protocol.UNKNOWN
        self.status = status
        self.text = str(text)
        variant = _WITH_TEXT.get(status)
        self.error = _WITHOUT_TEXT[status] if variant is None else variant(str(text))
        self.is_undone = status == protocol.PANICKED
        self.is_transient = not self.is_permanent
        self.crash_site = getattr(text, "crash_site", "")
        target = target.removeprefix("Main.")
        super().__init__(f"entity call failed: {target} {_SUMMARIES[status]}: {text}")

    @property
    def is_permanent(self) -> bool:
        """Whether the call has panicked or was refused, so that waiting does not help."""
        return self.status in _WITH_TEXT
