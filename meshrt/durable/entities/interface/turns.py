"""The operations of a running handler, and the rules for its failures. Nothing here performs I/O.

A handler changes the store only through its `Turn`, and delays any other effect until the commit
with `defer_effect`. It rejects a request by raising `Refusal` or `Incompatible`.
"""

from collections.abc import Callable
from typing import Any, Final, Protocol

from meshrt.durable.entities.rules import turn
from meshrt.durable.entities.rules.protocol import MAX_NAME
from meshrt.durable.entities.rules.quarantine import GROUP_SIZE, MAX_CRASHES, group_share
from meshrt.durable.entities.rules.turn import Incompatible, Refusal, defer_effect
from meshrt.durable.store.interface import Address, Key, Message
from meshrt.process.core.process import Process

__all__ = [  # noqa: RUF022 - grouped by subject
    "MAX_NAME", "Incompatible", "Refusal", "Turn", "current_turn", "defer_effect", "turn_of",
    # The isolation of work that crashes its OS process.
    "GROUP_SIZE", "MAX_CRASHES", "group_share",
]  # fmt: skip


class Turn(Protocol):
    """One run of a handler. Its changes are committed with the new state, or not at all.

    An operation raises `Panic` for a name that the store would reject, and if the turn has written
    too much.
    """

    @property
    def address(self) -> Address:
        """The entity's stored type name and its encoded key."""

    @property
    def key(self) -> Key:
        """The entity's decoded key."""

    @property
    def is_for_client(self) -> bool:
        """Whether the request comes from a client of the cluster."""

    @property
    def message(self) -> Message | None:
        """The stored message that the turn handles, or None."""

    def cast(self, message: Message, delay: int | None) -> None:
        """Store a message that is due after `delay` milliseconds, or at once for None."""

    def has_cast(self, address: Address, handler: str) -> bool:
        """Return whether the turn has cast to this handler. Named timers do not count."""

    def cancel(self, timer: str) -> None:
        """Cancel a named timer of the entity."""

    def append(self, stream: str, position: int, data: bytes) -> None:
        """Add a `JournalRow` to the entity's journal."""

    def trim(self, stream: str, before: int) -> None:
        """Delete the rows of a stream below the position `before`."""

    def index(self, state: str, since: int, member: int, parent: str, *details: Any) -> None:
        """Insert or replace the entity's `RunRow`. `details` are its optional fields."""

    def release_request(self, type: str, key: bytes, id: bytes) -> None:
        """Let the stored reply to a call with `is_retained` expire."""

    def delete(self) -> None:
        """Delete the entity's state, named timers, journal and run row."""


current_turn: Final[Callable[[str], Turn]] = turn.current_turn
"""Return the running turn. Outside of a turn, panic with the given name of a Mesh function."""

turn_of: Final[Callable[[Process], Turn | None]] = turn.RUNNING.get
"""Return the turn that a process runs, or None."""
