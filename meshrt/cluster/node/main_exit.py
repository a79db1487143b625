"""The warning about a `main` that returns while other processes can still address it.

A node outlives `main`, so it is easy to assume that the names and subscriptions of `main` do too.
"""

from typing import Final, Protocol

from meshrt.cluster.state.cluster import Cluster
from meshrt.process.behaviours.subscriptions import FEEDS, NODES
from meshrt.process.core.process import NAMES, Process
from meshrt.process.core.reason import NORMAL
from meshrt.process.core.scheduler import scheduler
from meshrt.process.groups import MEMBERS, Key

_MAX_LISTED: Final = 3


class Host(Protocol):
    """The part of the node that the warning uses."""

    cluster: Cluster
    monitor_messages: dict[int, dict[str, object]]

    def report(self, text: str, /) -> None:
        """Write a line to the node's log."""


def report_losses(node: Host, main: Process) -> None:
    """Log the registrations that end with `main`. Call this before any of them is released."""
    if main.exit_reason is not NORMAL or not node.cluster.is_started or scheduler.draining:
        return
    topics = [topic for topic, feed in FEEDS.items() if main in feed.subscriptions]
    losses = [
        *(f"global name `{name}`" for name in node.cluster.names.table.names_of(main.number)),
        *(f"local name `{name}`" for name in NAMES.of(main)),
        *(f"monitor of {name}" for name in node.monitor_messages.get(main.number, ())),
        *(f"membership of {_describe(key)}" for key, members in MEMBERS.items() if main in members),
        *(f"subscription to {_describe(topic)}" for topic in topics),
    ]
    if losses:
        listed = ", its ".join(losses[:_MAX_LISTED]) + (", …" if losses[_MAX_LISTED:] else "")
        node.report(
            f"`main` has returned, so the node continues without its {listed}. "
            "Keep `main` waiting in `receive`, or use a spawned actor"
        )


def _describe(key: Key) -> str:
    return "node events" if key == NODES else f"the group `{key[0]}`"
