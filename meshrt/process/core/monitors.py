"""Monitors: one-way notification of a process's exit.

Monitor references are positive and unique within a node. A remote watcher supplies a reference from
its own node, so a monitor is identified by the pair (watcher, reference).
"""

from __future__ import annotations

from itertools import count
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from meshrt.process.core.pid import Pid

_references = count(1)


class Monitors:
    """The monitors on a process (`watchers`), and the monitors that it holds (`targets`)."""

    __slots__ = ("targets", "watchers")

    def __init__(self) -> None:
        self.watchers: dict[tuple[Pid, int], None] = {}
        self.targets: dict[int, Pid] = {}

    def watch(self, target: Pid) -> int:
        """Record that the process monitors `target`, and return a new reference."""
        ref = next(_references)
        self.targets[ref] = target
        return ref

    def unwatch(self, ref: int) -> Pid | None:
        """Remove the process's monitor `ref`. Return its target, or None if `ref` is unknown."""
        return self.targets.pop(ref, None)

    def add(self, ref: int, watcher: Pid) -> None:
        """Record that `watcher` monitors the process."""
        self.watchers[watcher, ref] = None

    def remove(self, ref: int, watcher: Pid) -> None:
        """Remove the monitor `ref` that `watcher` holds on the process."""
        self.watchers.pop((watcher, ref), None)
