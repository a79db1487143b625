"""A model of a process as the cluster sees it: links, monitors, messages and an exit reason."""

from collections.abc import Callable
from typing import Any

from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import WireReason


class Violation(AssertionError):
    """A violation of one of the cluster's invariants."""


class SimulatedProcess:
    """The state of a simulated process. `send` is the callback for incoming messages."""

    def __init__(self, number: int, send: Callable[[Any], None], *, trap: bool) -> None:
        self.number = number
        self.send = send
        self.trap = trap
        self.alive = True
        self.mailbox: list[tuple[Any, ...]] = []
        self.links: set[PidTriple] = set()
        self.monitors: dict[int, PidTriple] = {}
        self.watchers: set[tuple[PidTriple, int]] = set()
        self.reason: WireReason | None = None

    def send_all(self, messages: tuple[Any, ...]) -> None:
        for message in messages:
            self.send(message)
