"""The events of entities and leases, in the style of `trio.abc.Instrument`."""

from collections.abc import Callable, Generator
from typing import Any, Final

from meshrt.durable.entities.rules.batch import Batch
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.protocol import Item, Request
from meshrt.durable.entities.rules.turn import Turn
from meshrt.process.core.pid import Pid

Steps = Generator[Any, Any]
"""A call or a turn that has not started yet."""


class EntityInstrument:
    """A listener, such as tracing or the simulator. It overrides only the events that it needs."""

    def call_started(self, me: Pid, call: Call, steps: Steps) -> Steps:
        """Return `steps`, or a generator that delegates to it. Afterwards, `call` has a status."""
        return steps

    def local_request_sent(self, request: Request, call: Call) -> Request:
        """Return `request`, or an equal one of a subclass. It becomes the `request` of the turn."""
        return request

    def remote_request_sent(self, request: Request, call: Call) -> str | None:
        """Return a hint to send directly before `request`, or None. Nodes ignore unknown hints."""
        return None

    def batch_received(self, node: str, items: list[Item]) -> None:
        """Handle the items from another node before the host does. Requests may be replaced."""

    def turn_started(self, turn: Turn, run: Callable[[Pid], Steps]) -> Callable[[Pid], Steps]:
        """Return the generator function that the turn's process runs: `run`, or a wrapper."""
        return run

    def inline_turn_started(self, turn: Turn, run: Callable[[], None]) -> Callable[[], None]:
        """Return the function that runs a turn without a process: `run`, or a wrapper."""
        return run

    def turn_finished(self, turn: Turn) -> None:
        """Handle a turn that has run or failed. It has a status, but is not committed yet."""

    def commit_started(self, batch: Batch) -> None:
        """Handle the contents of the next commit. A member has one commit at a time."""

    def commit_confirmed(self) -> None:
        """Handle the store's confirmation of a commit, before its turns are answered."""

    def commit_failed(self) -> None:
        """Handle a commit without a confirmation. The store may still confirm it later."""

    def membership_lost(self) -> None:
        """Handle an eviction or a stop, which discards all uncommitted turns."""

    def lease_acquired(self, name: str, token: int) -> None:
        """Handle the start of the body of a lease."""

    def lease_released(self, name: str, token: int, is_lost: bool) -> None:
        """Handle the exit of that body. `is_lost` is true if the runtime has killed it."""


INSTRUMENTS: Final[list[EntityInstrument]] = []
