"""Monitors: one-way notification of a process's exit.

Monitor references are positive and unique within a node. A remote watcher supplies a reference from
its own node, so a monitor is identified by the pair (watcher, reference).
"""

from itertools import count

from meshrt.process.core.system_messages import NO_REPLACEMENT
lazy from meshrt.process.core.pid import Pid

_references = count(1)


class Monitors:
    """The monitors on a process (`watchers`), and the monitors that it holds (`targets`).

    `replacements` has the program's own message for each typed monitor in `targets`.
    """

    __slots__ = ("replacements", "targets", "watchers")

    def __init__(self) -> None:
        self.watchers: dict[tuple[Pid, int], None] = {}
        self.targets: dict[int, Pid] = {}
        self.replacements: dict[int, object] = {}

    def watch(self, target: Pid, replacement: object = NO_REPLACEMENT, ref: int = 0) -> int:
        """Record that the process monitors `target`, and return `ref` or else a new reference."""
        ref = ref or next(_references)
        self.targets[ref] = target
        if replacement is not NO_REPLACEMENT:
            self.replacements[ref] = replacement
        return ref

    def unwatch(self, ref: int) -> Pid | None:
        """Remove the process's monitor `ref`. Return its target, or None if `ref` is unknown."""
        self.replacements.pop(ref, None)
        return self.targets.pop(ref, None)
