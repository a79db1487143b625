"""The routes and the leases that the dashboard merges from the snapshots of several nodes."""

from dataclasses import replace
from typing import Any

import pytest

from meshc.tools.dashboard import leases, monitor, observe_client
from meshc.tools.dashboard.leases import Contender, LeaseTable
from meshc.tools.dashboard.metrics import metric_of
from meshc.tools.dashboard.replies import LeaseHolder, LeaseReport, Leases, MetricReply
from meshc.tools.dashboard.routes import WINDOW, Counts, RouteHistory, count_routes, merge_routes
from meshrt.process.observe.metrics import Metric
from meshrt.process.observe.runtime_metrics import HTTP_DURATION
from tests.support.admin_replies import node_status

Requests = tuple[str, float, int]


def histogram(*requests: Requests, buckets: tuple[float, ...] = HTTP_DURATION.buckets) -> Any:
    """Return a node's metric after requests, each with its labels, its seconds and a count."""
    metric = Metric("histogram", HTTP_DURATION.name, "", HTTP_DURATION.labels, buckets)
    for labels, seconds, count in requests:
        for _ in range(count):
            metric.observe(tuple(labels.split()), seconds)
    return metric.snapshot()


def totals(*requests: Requests, **options: Any) -> Counts:
    reply = observe_client.decode(MetricReply, histogram(*requests, **options), "a")
    return count_routes([metric_of(reply)])


def counts(history: RouteHistory, now: float) -> dict[str, float]:
    return {row.route: row.count for row in merge_routes(history.recent(now))}


def test_monitor_adds_up_recent_requests_across_nodes_and_statuses(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    watcher = monitor.Monitor(lambda: "cookie", 1)
    watcher._nodes = {name: monitor.Node(name, 0) for name in "ab"}
    monkeypatch.setattr(monitor, "query_status", lambda *_: node_status("a"))

    def poll(name: str, *requests: Requests) -> None:
        none = {"total": 0, "entries": []}
        reply = {"metrics": [histogram(*requests)], "crashes": [], "leases": none, "clients": none}
        monkeypatch.setattr(observe_client, "query_subject", lambda *_: reply)
        watcher._poll(watcher._nodes[name])

    earlier = ("GET /a 500", 9.0, 7), ("GET /idle 200", 9.0, 1)
    poll("a", *earlier)
    poll("b")
    poll("a", *earlier, ("GET /a 200", 0.5, 6), ("GET /a 404", 0.5, 2), ("PUT /a 200", 1.0, 1))
    poll("b", ("GET /a 503", 16.0, 2))
    get, put = watcher.recent_routes(None)
    assert (get.method, get.count, get.errors, get.sum) == ("GET", 10, 2, 36)
    assert [count for bound, count in get.buckets if bound in (0.25, 0.5, 10)] == [0, 8, 8]
    assert (put.method, put.count, put.errors) == ("PUT", 1, 0)
    assert [row.count for row in watcher.recent_routes("b")] == [2]
    assert [node.samples[-1].server_errors for node in watcher._nodes.values()] == [7, 2]


def test_requests_expire_and_those_of_a_long_pause_are_not_recent() -> None:
    history = RouteHistory()
    for now, count in (0, 1), (1, 3), (2, 8):
        history.record(now, 1, totals(("GET /a 200", 1, count)))
    assert [counts(history, WINDOW + late) for late in (0, 1, 2)] == [{"/a": 7}, {"/a": 5}, {}]
    history.record(WINDOW + 3, 1, totals(("GET /a 200", 1, 100)))
    assert counts(history, WINDOW + 3) == {} and not history._intervals


@pytest.mark.parametrize(("creation", "count"), [(2, 9), (1, 4), (1, 0)])
def test_restart_keeps_earlier_requests_and_subtracts_nothing(creation: int, count: int) -> None:
    history = RouteHistory()
    history.record(0, 1, {})
    history.record(1, 1, totals(("GET /a 200", 1, 5)))
    history.record(2, creation, totals(("GET /a 200", 1, count)))
    history.record(3, creation, totals(("GET /a 200", 1, count + 1)))
    assert counts(history, 3) == {"/a": 6}


def test_other_buckets_never_make_a_route_look_faster() -> None:
    [row] = merge_routes([totals(("GET /a 200", 0.02, 1), buckets=(0.01, 0.3))])
    assert [bound for bound, count in row.buckets if count] == [0.5, 1, 2.5, 5, 10]


def report(name: str = "export", *, held: float | None = None, **fields: Any) -> LeaseReport:
    holder = None if held is None else LeaseHolder(pid="<0.7>", seconds=held, has_exited=False)
    waiters = int(held is None)
    usual = LeaseReport(
        name=name, token=1, owner="a", holder=holder, waiters=waiters, waited_seconds=3
    )
    return replace(usual, **fields)


def node(name: str, *reports: LeaseReport, unlisted: int = 0) -> dict[str, Leases]:
    return {name: Leases(total=len(reports) + unlisted, entries=reports)}


EXITED = LeaseHolder(pid="<0.7>", seconds=9, has_exited=True)


@pytest.mark.parametrize(
    ("owner", "state", "seconds"),
    [
        (node("a", report(held=9)), "held", 9),
        (node("a", report(holder=EXITED, waiters=0)), "releasing", 9),
        (node("a", report(waiters=0), unlisted=1), "vacant", 0),
        (node("a"), "vacant", 0),
        (node("a", unlisted=1), "claimed", None),
        (node("another"), "claimed", None),
    ],
)
def test_owner_of_the_claim_decides_whether_a_lease_is_held(
    owner: dict[str, Leases], state: str, seconds: float | None
) -> None:
    [lease] = LeaseTable().merge(node("b", report(waiters=2)) | owner, 0).entries
    assert (lease.state, lease.node, lease.seconds) == (state, "a", seconds)
    assert lease.contenders == [Contender(node="b", count=2, seconds=3)]


def test_last_report_of_a_node_that_is_down_is_ignored(monkeypatch: pytest.MonkeyPatch) -> None:
    watcher = monitor.Monitor(lambda: "cookie", 1)
    monkeypatch.setattr(watcher, "_resume", lambda _name: None)
    for name, listing in (node("a", report(held=9)) | node("b", report(waiters=2))).items():
        snapshot = replace(monitor._NO_SNAPSHOT, leases=listing)
        watcher._nodes[name] = monitor.Node(name, 0, snapshot=snapshot, last_seen=0)
    watcher._nodes["a"].error = "node is unreachable"
    [lease] = watcher.view(0).leases.entries
    assert (lease.state, lease.node, lease.seconds) == ("claimed", "a", None)
    assert lease.contenders == [Contender(node="b", count=2, seconds=3)]


def test_holder_with_the_greater_token_is_shown_during_a_handover() -> None:
    nodes = node("a", report(held=9)) | node("b", report(held=0, token=2))
    assert [lease.node for lease in LeaseTable().merge(nodes, 0).entries] == ["b"]


def test_vacancy_lasts_until_the_token_changes_or_a_holder_appears() -> None:
    table = LeaseTable()
    free, claimed = report(owner=None), report(token=2)
    durations = [
        table.merge(node("a", current), now).entries[0].seconds
        for now, current in enumerate([free, free, claimed, claimed, report(held=9), claimed])
    ]
    assert durations == [0, 1, 0, 1, 9, 0]


def test_vacant_and_contended_leases_survive_the_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    nodes = node("a", report("x", held=1), report("y", held=1, waiters=1), report("z"))
    assert LeaseTable().merge(nodes, 0).is_complete
    assert not LeaseTable().merge(node("a", unlisted=1), 0).is_complete
    monkeypatch.setattr(leases, "MAX_LEASES", 2)
    merged = LeaseTable().merge(nodes, 0)
    assert [lease.name for lease in merged.entries] == ["z", "y"]
    assert not merged.is_complete
