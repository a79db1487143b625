"""The decoding of a node's JSON replies into records, and the JSON that the tools print."""

import json
import sys
from dataclasses import asdict, replace
from typing import Any

import pytest

from meshc.cli.commands import cluster, cluster_continuity
from meshc.cli.commands.observe import with_backlogs
from meshc.tools.dashboard import observe_client
from meshc.tools.dashboard.metrics import Scalar, ScalarSeries
from meshc.tools.dashboard.observe_client import decode
from meshc.tools.dashboard.replies import Child, ChildSupervisor, Clients, EntityMemory, Overview
from meshrt.cluster.admin.admin_client import AdminRequestError
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import NameStatus
from tests.support.admin_replies import node_status

ROW = {
    "pid": "<0.1>",
    "names": ["till"],
    "definition": "Main.Till",
    "label": "",
    "status": "receiving",
    "mailbox": 2,
    "time": 0,
    "restarts": 0,
    "memory": {"state": 10, "mailbox": 20},
    "file": "main.mpl",
    "line": 3,
}
CHILD = {"name": "till", "pid": None, "restart": "permanent", "restarts": 1}
RULES = {"strategy": "one_for_one", "limit": "3 restarts in 5 s", "left_out": 0}


def overview(*children: object, **row: object) -> dict[str, Any]:
    return {
        "total": 1,
        "runnable": 0,
        "unmeasured": 0,
        "clients": 0,
        "processes": [ROW | row],
        "workers": [{"pid": 7, "kind": "other", "calls": None, "cpu": 0.5, "memory": 1}],
        "entities": [],
        "supervisors": [{"name": "Shop", "pid": "<0.2>", **RULES, "children": list(children)}],
    }


def test_record_prints_the_json_that_it_was_decoded_from() -> None:
    reply = overview(CHILD, CHILD | RULES | {"children": [CHILD]})
    record = decode(Overview, reply, "a")
    assert [type(child) for child in record.supervisors[0].children] == [Child, ChildSupervisor]
    assert json.dumps(asdict(record)) == json.dumps(record, default=vars) == json.dumps(reply)


def test_extra_fields_of_another_build_are_ignored() -> None:
    reply = overview(CHILD | {"backoff": [1]}, priority="high") | {"schedulers": {"count": 2}}
    assert decode(Overview, reply, "a") == decode(Overview, overview(CHILD), "a")


def test_missing_optional_field_is_none() -> None:
    reply = overview()
    del reply["workers"]
    assert decode(Overview, reply, "a").workers is None


@pytest.mark.parametrize("number", [float("nan"), float("inf"), -1e308])
def test_optional_number_that_is_not_finite_is_none(number: float) -> None:
    assert decode(Overview, overview(time=number), "a").processes[0].time is None


def test_file_name_that_is_not_utf_8_is_accepted() -> None:
    assert decode(Overview, overview(file="\udcff.mpl"), "a").processes[0].file == "\udcff.mpl"


@pytest.mark.parametrize(
    ("reply", "problem"),
    [
        ({}, ": `total` is missing"),
        (overview(line="3"), " at `processes[0].line`: expected int, but got str"),
        (overview(line=True), " at `processes[0].line`: expected int, but got bool"),
        (overview(line=10**400), " at `processes[0].line`: the number is out of range"),
        (overview(names="till"), " at `processes[0].names`: expected tuple, but got str"),
        (overview(time={}), " at `processes[0].time`: expected float, but got dict"),
        (overview(memory=[]), " at `processes[0].memory`: expected Memory, but got list"),
        (overview(None), " at `supervisors[0].children[0]`: expected Child, but got NoneType"),
        (overview(CHILD | RULES), " at `supervisors[0].children[0]`: `children` is missing"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_error_locates_the_malformed_field(reply: object, problem: str) -> None:
    with pytest.raises(AdminRequestError) as failure:
        decode(Overview, reply, "a")
    advice = "Check that the node and meshc have the same version"
    assert str(failure.value) == f"a sent an invalid reply{problem}. {advice}"


def test_tree_that_is_nested_too_deeply_is_an_error() -> None:
    child: object = CHILD
    for _ in range(2000):
        child = {**CHILD, **RULES, "children": [child]}
    # A program that ran in this process may have raised the limit.
    limit = sys.getrecursionlimit()
    sys.setrecursionlimit(1000)
    try:
        with pytest.raises(AdminRequestError, match="nested too deeply"):
            decode(Overview, overview(child), "a")
    finally:
        sys.setrecursionlimit(limit)


def test_process_on_another_node_is_queried_there(monkeypatch: pytest.MonkeyPatch) -> None:
    process = {"process": {"pid": "<0.1>"}, "stack": [], "shows_messages": True}
    replies = {
        ("process", "a"): {"home": "b"},
        ("process", "b"): process,
        ("messages", "b"): {"messages": ["Ping"]},
    }
    monkeypatch.setattr(observe_client, "query_subject", lambda *query: replies[query[0], query[3]])
    details = observe_client.query_process("till", "a", "cookie", 1)
    assert (details.node, details.memory, details.messages) == ("b", None, ("Ping",))
    replies["process", "b"] = {"home": "a"}
    with pytest.raises(AdminRequestError, match="till is moving between nodes"):
        observe_client.query_process("till", "a", "cookie", 1)


def test_malformed_statistics_are_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(observe_client, "query_subject", lambda *_: {"Main.Till": {"live": 1}})
    with pytest.raises(AdminRequestError, match=r"at `Main\.Till`: `mailbox` is missing"):
        observe_client.query_definitions("a", "cookie", 1)


@pytest.mark.parametrize(
    ("subject", "key"), [("continuity", ""), ("continuity", "photo"), ("diagnostics", "")]
)
def test_malformed_reply_about_clustered_work_is_an_error(
    monkeypatch: pytest.MonkeyPatch, subject: str, key: str
) -> None:
    monkeypatch.setattr(cluster_continuity, "query_subject", lambda *_: {"record": 7})
    with pytest.raises(AdminRequestError, match="a sent an invalid reply"):
        cluster_continuity.query_continuity(subject, key, 1, "a", "cookie", 1)


def test_entity_type_has_figures_only_if_the_node_reports_them() -> None:
    measured = [EntityMemory(type=name, active=1, state=9, largest=()) for name in "AB"]
    series = ScalarSeries(labels={"entity": "B"}, value=5)
    metric = Scalar(name="mesh_entity_shards", kind="gauge", help="", buckets=(), series=(series,))
    assert [" ".join(asdict(each)) for each in with_backlogs(measured, [metric])] == [
        "type active state largest",
        "type shards active backlog backlog_age failing set_aside state largest",
    ]


def test_status_as_json_has_pids_as_strings() -> None:
    names = (NameStatus("till", PidTriple("b", 9, 4)),)
    status = replace(node_status("a", "b"), names=names, names_total=1)
    document = json.loads(json.dumps(cluster.as_json("a", status, Clients(total=0, entries=()))))
    assert document["names"] == {"total": 1, "entries": [{"name": "till", "pid": "<b.4.9>"}]}
    assert document["membership"]["nodes"] == ["a", "b"]
    assert document["sessions"][0]["state"] == "ready"
