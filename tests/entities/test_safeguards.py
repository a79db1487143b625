"""The fence, the read gate and the deduplication, each against a fault that is aimed at it.

With the safeguard, the history is correct. Without it, the checker must find the violation, which
shows that both the fault and the checker work. A premature eviction can make a fault miss, so the
tests repeat it if necessary.
"""

from __future__ import annotations

from collections.abc import Callable

import pytest

from tests.entities.cluster import Cluster, Node, wait_until
from tests.entities.faults import ATTEMPTS


def pick_account(cluster: Cluster) -> tuple[str, Node, Node]:
    """Return an account that no rebalancing will move, its owner, and another node."""
    cluster.grow(2)
    cluster.wait_for_messages()

    def placed() -> list[tuple[str, Node]]:
        homes = cluster.homes()
        return [(key, owner) for key, owner in cluster.owners().items() if owner is homes[key]]

    key, owner = wait_until(placed, "an account is on the node where it belongs")[0]
    return key, owner, cluster.others(owner)[0]


def start_call(cluster: Cluster, node: Node, verb: str, key: str) -> Callable[[], str]:
    calls = len(cluster.history.calls)
    result = node.send(verb, key)
    wait_until(lambda: len(cluster.history.calls) > calls, "the call has started")
    return result


def call_replaced_owner(cluster: Cluster, removed: str | None = None) -> list[str]:
    """Read and write on an owner that has been replaced without knowing it. Return the results."""
    key, owner, caller = pick_account(cluster)
    if removed:
        owner.set_flag(removed)
    owner.set_flag("hold-store")
    wait_until(lambda: owner.name not in caller.ask("report", "members"), "the owner is evicted")
    wait_until(lambda: caller.ask("write", key).isdigit(), "the new owner has answered")
    calls = [start_call(cluster, owner, verb, key) for verb in ("read", "write")]
    owner.set_flag("hold-store", False)
    results = [result() for result in calls]
    if removed:
        # The node cannot take part in the audit. The caller must first get what it has published.
        wait_until(lambda: caller.ask("ping", owner.name) == "true", "the nodes are connected")
        owner.kill()
    return results


def lose_reply(cluster: Cluster, removed: str | None = None) -> bool:
    """Kill an owner between a commit and its reply. Return whether a retry got the answer."""
    key, owner, caller = pick_account(cluster)
    if removed:
        caller.set_flag(removed)
    owner.set_flag("die-after-commit")
    joins = cluster.joins()
    is_answered = caller.ask("write", key).isdigit() and cluster.joins() == joins
    owner.kill()
    return is_answered


def test_replaced_owner_answers_nothing_and_publishes_nothing(shared_cluster: Cluster) -> None:
    assert any(call_replaced_owner(shared_cluster) == ["Unknown"] * 2 for _ in range(ATTEMPTS))
    shared_cluster.assert_correct()


def test_retry_after_a_lost_reply_gets_the_first_reply(shared_cluster: Cluster) -> None:
    assert any(lose_reply(shared_cluster) for _ in range(ATTEMPTS))
    shared_cluster.assert_correct()


@pytest.mark.parametrize(
    ("fault", "removed", "expected"),
    [
        (call_replaced_owner, "no-fence", {"duplicate count", "uncommitted turn published"}),
        (call_replaced_owner, "no-read-gate", {"stale read"}),
        (lose_reply, "no-deduplication", {"extra write"}),
    ],
    ids=["fence", "read gate", "deduplication"],
)
def test_history_check_fails_without_a_safeguard(
    private_cluster: Cluster,
    fault: Callable[[Cluster, str], object],
    removed: str,
    expected: set[str],
) -> None:
    for _ in range(ATTEMPTS):
        fault(private_cluster, removed)
        found = {violation.partition(":")[0] for violation in private_cluster.violations()}
        if expected <= found:
            return
    pytest.fail(f"expected {expected}, found {found}")
