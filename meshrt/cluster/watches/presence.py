"""Presence on the node of a key: the rosters that the subscribers' nodes have announced.

A roster lasts as long as its process, so a monitor reports both that its last subscription has
ended and that its node has disconnected.

Presence neither moves nor is stored. After a move, each node announces its roster again. Its polls
also list the rosters of its last reply, and the key waits for those. Subscribers therefore do not
see the other nodes disappear and return.
"""

from collections.abc import Callable, Generator, Iterable
from dataclasses import dataclass
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.cluster.remote.remote_pid import pid_to_triple, triple_to_pid
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.watches.polls import Stamp
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process, local
from meshrt.process.core.reason import NORMAL, PROGRAM_END
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn_unowned
from meshrt.values.collections.list import List

SETTLING_TIME: Final = 2.0
"""The time for which a key that has moved waits for the presence of a connected node.

Limit (watches, seconds): The presence lacks that node's subscribers until the node answers.
"""


def stamp_of(pid: Pid, revision: int) -> Stamp:
    """Return the stamp for a revision of the roster whose process is `pid`."""
    node: Any = CURRENT_NODE.value
    if node is None:
        assert isinstance(pid, Process)
        return ("", 0, pid.number), revision
    triple = pid_to_triple(pid, node.cluster)
    assert triple is not None
    return (triple.node, triple.creation, triple.number), revision


def _pid_of(stamp: Stamp) -> Pid:
    triple = PidTriple(*stamp[0])
    node: Any = CURRENT_NODE.value
    return local(triple.number) if node is None else triple_to_pid(triple, node)


@dataclass(slots=True)
class _Entry:
    """A roster as the key knows it.

    Attributes:
        revision: The revision of `values`, or 0 if they are unknown.
        expected: The highest revision for which the key has begun to wait.
        monitor: The process that monitors the roster, or None if the roster is gone.
    """

    values: Iterable[object] = ()
    revision: int = 0
    expected: int = 0
    monitor: Process | None = None


class Presence:
    """The presence of one watch on one key. It calls `on_change` when polls must be answered again.

    Attributes:
        values: The `as:` values of all subscribers. It is a new list after each change.
        stamps: The stamps of the rosters in `values`.
        awaited: The rosters for which the key waits before it answers any poll.
    """

    def __init__(self, title: str, on_change: Callable[[], None]) -> None:
        self._title = title
        self.values = List.of()
        self.stamps: tuple[Stamp, ...] = ()
        self.awaited: set[Pid] = set()
        self._entries: dict[Pid, _Entry] = {}
        self._on_change = on_change

    def has(self, stamp: Stamp) -> bool:
        """Return whether the key has this revision of a roster, or a later one."""
        entry = self._entries.get(_pid_of(stamp))
        return entry is not None and entry.revision >= stamp[1]

    def announce(self, stamp: Stamp, values: List) -> bool:
        """Take the values of a roster, of which the key has at most an earlier revision.

        Returns False if the roster's node is not connected. That includes this node under the name
        that it had before it started, whose roster would otherwise be present twice.
        """
        if not _is_reachable(pid := _pid_of(stamp)):
            return False
        entry = self._monitored(pid)
        entry.values, entry.revision = values, stamp[1]
        if entry.revision >= entry.expected:
            self.awaited.discard(pid)
        self._update()
        return True

    def expect(self, stamp: Stamp) -> None:
        """Wait for a revision of a roster, unless the key has it or has already waited for it."""
        pid, revision = _pid_of(stamp), stamp[1]
        known = self._entries.get(pid)
        if known is None or revision > max(known.revision, known.expected):
            self._monitored(pid).expected = revision
            self.awaited.add(pid)
            scheduler.timers.start(monotonic() + SETTLING_TIME, partial(self._give_up, pid))

    def _give_up(self, pid: Pid, _timer: object) -> None:
        if pid in self.awaited:
            self.awaited.remove(pid)
            self._on_change()

    def _monitored(self, pid: Pid) -> _Entry:
        entry = self._entries.setdefault(pid, _Entry())
        if entry.monitor is None:
            entry.monitor = spawn_unowned(_await_exit, pid)
            entry.monitor.label = f"presence monitor of {self._title}"
            entry.monitor.at_exit(partial(self._on_gone, pid))
        return entry

    def _on_gone(self, pid: Pid, monitor: Process) -> None:
        if pid in self._entries and monitor.exit_reason is not PROGRAM_END:
            # The entry stays until a sweep, because a parked poll may still list the roster.
            entry = self._entries[pid]
            self._entries[pid] = _Entry(expected=max(entry.revision, entry.expected))
            self.awaited.discard(pid)
            self._update()

    def _update(self) -> None:
        # A fixed order keeps a move from changing the list.
        rosters = {
            stamp_of(pid, entry.revision): entry.values
            for pid, entry in self._entries.items()
            if entry.revision
        }
        self.stamps = tuple(sorted(rosters))
        self.values = List.adopt([value for stamp in self.stamps for value in rosters[stamp]])
        self._on_change()

    def forget_departed(self) -> None:
        """Free the entries of the rosters that are gone."""
        self._entries = {pid: entry for pid, entry in self._entries.items() if entry.monitor}

    def close(self) -> None:
        """Stop monitoring the rosters."""
        entries, self._entries = self._entries, {}
        self.awaited.clear()
        for entry in entries.values():
            if entry.monitor is not None:
                entry.monitor.interrupt(NORMAL)


def _await_exit(me: Process, pid: Pid) -> Generator[Any, Any]:
    me.watch(pid if _is_reachable(pid) else NULL_PID)
    yield from me.receive()


def _is_reachable(pid: Pid) -> bool:
    """Return False for a process on a node without a connection, which a monitor would dial."""
    if isinstance(pid, Process):
        return True
    node: Any = CURRENT_NODE.value
    return node.cluster.sessions.find(stamp_of(pid, 0)[0][0]) is not None
