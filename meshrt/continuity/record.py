"""What is known of a piece of work. Nodes exchange records; of two about the same work the later
one holds, on every node alike, in whatever order they come."""

from __future__ import annotations

from dataclasses import astuple, dataclass, fields
from typing import Any, Final

SUBMITTED, LOST, REJECTED, COMPLETED = range(4)
"""The phases of an attempt: under way; its node was lost; over without success; done."""


@dataclass(frozen=True, slots=True)
class Record:
    """`home` is the node that keeps it alone, while somebody waits there for the result; a record
    without one is kept by `copies` nodes, which its key decides. `digest` stands for what was
    asked.

    `work` is the function to be called with `payload`, empty if the program does the work itself.
    `origin` is the submission, at the node `ingress`. `attempt` counts from 1, `left` are those
    that may follow. `executor` is the member that does it: a node's name, and a number of that run
    of its program.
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
        """Which work it is."""
        return self.home, self.key

    @property
    def version(self) -> tuple[int, int, str, str, str]:
        """Of two records about the same work the greater one holds."""
        return self.attempt, self.phase, self.origin, self.executor, self.error

    @property
    def attempt_id(self) -> str:
        """Names the attempt; no other has it, of whatever submission."""
        return f"{self.attempt}/{self.origin}"

    @property
    def finished(self) -> bool:
        """Whether nothing more is to be done."""
        return self.phase >= REJECTED


_TYPES: Final = tuple(int if field.type == "int" else str for field in fields(Record))
_PAYLOAD: Final = [field.name for field in fields(Record)].index("payload")


def to_wire(record: Record) -> tuple[Any, ...]:
    """A record as plain values."""
    return astuple(record)


def from_wire(values: Any) -> Record | None:
    """The record of these values; None if they are none."""
    if values.__class__ is not tuple or len(values) != len(_TYPES):
        return None
    for at, (value, type_) in enumerate(zip(values, _TYPES, strict=True)):
        if value.__class__ is not type_ and at != _PAYLOAD:
            return None
    record = Record(*values)
    return record if SUBMITTED <= record.phase <= COMPLETED and record.copies > 0 else None


def node_of(member: str) -> str:
    """The name of a member's node."""
    return member.rpartition("#")[0]
