"""The leases of a cluster, merged from the reports of its nodes.

A node reports only the leases that it holds or waits for, and the owner of each claim as it last
read it from the store. The owner's own report takes precedence, because a claim outlasts its holder
during a failover or an outage of the store.
"""

from __future__ import annotations

from typing import Any

MAX_LEASES = 200
"""The number of leases that the page receives."""


class LeaseTable:
    """The merged leases, and the time for which each has had contenders but no holder."""

    def __init__(self) -> None:
        # The token is part of the key, because a lease with short holders can look vacant at every
        # poll although it makes progress.
        self._vacant_since: dict[tuple[str, int], float] = {}

    def merge(self, nodes: list[dict[str, Any]], now: float) -> dict[str, Any]:
        """Return the `entries`, vacant and contended leases first, and whether they are complete.

        `nodes` are described as in `Monitor.view`, and `now` is a monotonic time in seconds.
        """
        by_name = {node["name"]: node for node in nodes}
        reporters = [node for node in nodes if node["state"] == "up"]
        reports: dict[str, dict[str, dict[str, Any]]] = {}
        for node in reporters:
            for report in node["leases"]["entries"]:
                reports.setdefault(report["name"], {})[node["name"]] = report
        entries = [_merge_reports(name, group, by_name) for name, group in reports.items()]
        before, self._vacant_since = self._vacant_since, {}
        for entry in entries:
            if entry["state"] == "vacant":
                key = entry["name"], entry["token"]
                self._vacant_since[key] = before.get(key, now)
                entry["seconds"] = now - self._vacant_since[key]
        entries.sort(key=_rank)
        is_complete = len(entries) <= MAX_LEASES and all(map(_lists_all_leases, reporters))
        return {"entries": entries[:MAX_LEASES], "is_complete": is_complete}


def _merge_reports(
    name: str, reports: dict[str, dict[str, Any]], nodes: dict[str, dict[str, Any]]
) -> dict[str, Any]:
    """Return one lease. Its `node` has the holder, or else the claim, and is None without both.

    Its `state` is `held`, `releasing` after the holder's exit, `vacant`, or `claimed` if the owner
    of the claim does not say whether it has a holder.
    """
    # The nodes answer at different times, so two of them can report a holder.
    node, latest = max(
        reports.items(), key=lambda item: (item[1]["holder"] is not None, item[1]["token"])
    )
    lease = {
        "name": name,
        "token": latest["token"],
        "contenders": [
            {"node": contender, "count": report["waiters"], "seconds": report["waited_seconds"]}
            for contender, report in reports.items()
            if report["waiters"]
        ],
    }
    if (holder := latest["holder"]) is not None:
        state = "releasing" if holder["has_exited"] else "held"
        return lease | {
            "state": state,
            "node": node,
            "pid": holder["pid"],
            "seconds": holder["seconds"],
        }
    owner = latest["owner"]
    state = "vacant" if owner is None or owner in reports else _claim_state(nodes.get(owner))
    return lease | {"state": state, "node": owner, "pid": None, "seconds": None}


def _claim_state(owner: dict[str, Any] | None) -> str:
    """Return the state of a lease that `owner` has claimed but has not listed."""
    if owner is not None and owner["state"] == "up" and _lists_all_leases(owner):
        return "vacant"
    # A node that the dashboard cannot reach may still reach the store, and run the holder.
    return "claimed"


def _lists_all_leases(node: dict[str, Any]) -> bool:
    leases = node["leases"]
    return bool(len(leases["entries"]) >= leases["total"])


def _rank(lease: dict[str, Any]) -> tuple[bool, bool, str]:
    return lease["state"] != "vacant", not lease["contenders"], lease["name"]
