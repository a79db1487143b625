"""The leases of a cluster, merged from the reports of its nodes.

A node reports only the leases that it holds or waits for, and the owner of each claim as it last
read it from the store. The owner's own report takes precedence, because a claim outlasts its holder
during a failover or an outage of the store.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Literal

from meshc.tools.dashboard.replies import LeaseReport, Leases

MAX_LEASES = 200
"""The leases of all nodes that the dashboard lists.

Limit (operating, leases): The list is incomplete.
"""


type LeaseState = Literal["held", "releasing", "vacant", "claimed"]


@dataclass(frozen=True, kw_only=True)
class Contender:
    """A node with `count` waiting processes, of which the first has waited for `seconds`."""

    node: str
    count: int
    seconds: float


@dataclass(frozen=True, kw_only=True)
class Lease:
    """A lease of the cluster.

    Attributes:
        state: `held`, `releasing` after the holder's exit, `vacant`, or `claimed` if the owner of
            the claim does not say whether it has a holder.
        node: The node that has the holder, or else the claim. It is None without both.
        seconds: The time for which the lease has been held or vacant, or None if it is claimed.
    """

    name: str
    token: int
    contenders: list[Contender]
    state: LeaseState
    node: str | None
    pid: str | None
    seconds: float | None


@dataclass(frozen=True, kw_only=True)
class MergedLeases:
    """The leases of the cluster, vacant and contended ones first."""

    entries: list[Lease]
    is_complete: bool


class LeaseTable:
    """The merged leases, and the time for which each has had contenders but no holder."""

    def __init__(self) -> None:
        # The token is part of the key, because a lease with short holders can look vacant at every
        # poll although it makes progress.
        self._vacant_since: dict[tuple[str, int], float] = {}

    def merge(self, nodes: Mapping[str, Leases], now: float) -> MergedLeases:
        """Merge the leases of the `nodes` that are up. `now` is a monotonic time in seconds."""
        reports: dict[str, dict[str, LeaseReport]] = {}
        for node, leases in nodes.items():
            for report in leases.entries:
                reports.setdefault(report.name, {})[node] = report
        entries = [_merge_reports(name, group, nodes) for name, group in reports.items()]
        before, self._vacant_since = self._vacant_since, {}
        for at, entry in enumerate(entries):
            if entry.state == "vacant":
                key = entry.name, entry.token
                self._vacant_since[key] = before.get(key, now)
                entries[at] = replace(entry, seconds=now - self._vacant_since[key])
        entries.sort(key=_rank)
        is_complete = len(entries) <= MAX_LEASES and all(map(_lists_all, nodes.values()))
        return MergedLeases(entries=entries[:MAX_LEASES], is_complete=is_complete)


def _merge_reports(
    name: str, reports: dict[str, LeaseReport], nodes: Mapping[str, Leases]
) -> Lease:
    # The nodes answer at different times, so two of them can report a holder.
    node, latest = max(
        reports.items(), key=lambda item: (item[1].holder is not None, item[1].token)
    )
    holder, owner = latest.holder, latest.owner
    state: LeaseState
    if holder is not None:
        state = "releasing" if holder.has_exited else "held"
    elif owner is None or owner in reports or (owner in nodes and _lists_all(nodes[owner])):
        state = "vacant"
    else:
        # A node that the dashboard cannot reach may still reach the store, and run the holder.
        state = "claimed"
    return Lease(
        name=name,
        token=latest.token,
        contenders=[
            Contender(node=contender, count=report.waiters, seconds=report.waited_seconds)
            for contender, report in reports.items()
            if report.waiters
        ],
        state=state,
        node=node if holder else owner,
        pid=holder.pid if holder else None,
        seconds=holder.seconds if holder else None,
    )


def _lists_all(leases: Leases) -> bool:
    return len(leases.entries) >= leases.total


def _rank(lease: Lease) -> tuple[bool, bool, str]:
    return lease.state != "vacant", not lease.contenders, lease.name
