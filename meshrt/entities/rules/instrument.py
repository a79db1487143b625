"""The events of entity calls, in the style of `trio.abc.Instrument`."""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import Any, Final

from meshrt.entities.rules.caller import Call
from meshrt.entities.rules.protocol import Item, Request
from meshrt.entities.rules.turn import Turn
from meshrt.process.core.pid import Pid

Steps = Generator[Any, Any, None]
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


INSTRUMENTS: Final[list[EntityInstrument]] = []
