"""The replicated record of one unit of work.

Nodes exchange records. Of two records for the same work, the one with the higher version wins, so
all nodes converge regardless of the order of delivery.
"""

from __future__ import annotations

from dataclasses import astuple, dataclass, fields
from typing import Any, Final

SUBMITTED, LOST, REJECTED, COMPLETED = range(4)
"""The phases of an attempt: in progress, executor lost, failed, and succeeded."""


@dataclass(frozen=True, slots=True)
class Record:
    """The state of one unit of work.

    Attributes:
        home: For a request, the node where the caller waits, which is the only node that stores the
            record. Empty for replicated work.
        digest: A hash of the submission, which detects conflicting uses of a key.
        work: The function to call with `payload`. Empty if the program does the work itself.
        copies: The number of nodes that store a replicated record. The key determines the nodes.
        origin: The ticket of the submission.
        ingress: The node that received the submission.
        attempt: The number of the current attempt, starting at 1.
        left: The number of retries that remain.
        executor: The member that runs the work, as `node#creation`.
    """

    home: str
    key: str
    digest: str
    work: str
    payload: Any
    copies: int
    origin: str
    ingress: str
    attempt: int
    left: int
    phase: int
    executor: str
    error: str

    @property
    def id(self) -> tuple[str, str]:
        """The identity of the work."""
        return self.home, self.key

    @property
    def version(self) -> tuple[int, int, str, str, str]:
        """The version. Of two records for the same work, the greater version wins."""
        return self.attempt, self.phase, self.origin, self.executor, self.error

    @property
    def attempt_id(self) -> str:
        """An identifier of the attempt that is unique across submissions."""
        return f"{self.attempt}/{self.origin}"

    @property
    def finished(self) -> bool:
        """Whether the work has completed or has been rejected."""
        return self.phase >= REJECTED


_TYPES: Final = tuple(int if field.type == "int" else str for field in fields(Record))
_PAYLOAD: Final = [field.name for field in fields(Record)].index("payload")


def to_wire(record: Record) -> tuple[Any, ...]:
    """Serialize a record as a tuple."""
    return astuple(record)


def from_wire(values: Any) -> Record | None:
    """Deserialize a record. Return None if `values` is malformed."""
    if values.__class__ is not tuple or len(values) != len(_TYPES):
        return None
    for at, (value, type_) in enumerate(zip(values, _TYPES, strict=True)):
        if value.__class__ is not type_ and at != _PAYLOAD:
            return None
    record = Record(*values)
    return record if SUBMITTED <= record.phase <= COMPLETED and record.copies > 0 else None


def node_of(member: str) -> str:
    """Return the node name of a member identifier."""
    return member.rpartition("#")[0]
