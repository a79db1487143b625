"""Tags, the flag `failed`, and the lists and counts that programs request."""

from functools import partial
from typing import Any

import msgpack
import pytest

from meshrt.cluster.clients.client.requests import Delivery, Request
from meshrt.cluster.terms import codec
from meshrt.cluster.terms.stored import decode_term, encode_term
from meshrt.cluster.wire import statuses
from meshrt.durable.store.interface import encode_key
from meshrt.durable.workflows.admin import runs as stored_runs
from meshrt.durable.workflows.operations import api, listing
from meshrt.durable.workflows.registry import TailCall, Workflow
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.suspending import Suspending
from meshrt.values import Err, Ok, Panic, workflow_state
from meshrt.values.collections.map import Map
from meshrt.values.structs.workflows import RunStatus
from tests.unit.durable.workflows.fake_gateway import Gateway
from tests.unit.durable.workflows.program import WEEK, Program, receive, start_with, status

ANN = Map({"tenant": "ann"})
TAG_ROWS = "SELECT stream FROM _mesh_store_journal WHERE stream LIKE '#%'"


@pytest.fixture(params=["node", "client"])
def caller(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Search with small reads, on a node or as a client."""
    monkeypatch.setattr(listing, "PAGE_SIZE", 2)
    monkeypatch.setattr(listing, "_COUNT_SIZE", 2)
    monkeypatch.setattr(stored_runs, "BATCH", 3)
    if request.param == "client":
        gateway = Gateway()
        monkeypatch.setattr(listing, "current_client", lambda: gateway)
        monkeypatch.setattr(
            "meshrt.durable.workflows.operations.gateway.exchange", gateway.exchange
        )


def page(program: Program, workflow: Workflow, limit: int = 100, **options: Any) -> dict[str, Any]:
    return dict(program.call(Suspending(partial(listing.runs, **options)), workflow, limit))


def count(program: Program, workflow: Workflow, **options: Any) -> int:
    return program.call(Suspending(partial(listing.count, **options)), workflow)


@pytest.mark.usefixtures("caller")
def test_lists_and_counts_select_by_tags_state_and_failure(program: Program) -> None:
    outcome = {0: lambda: Ok(1), 1: lambda: Err("no"), 2: receive}
    workflow = program.workflow(lambda number: outcome[number % 3]())
    program.start(program.workflow(int, name="other"))
    for number in range(8):
        tags = {"tenant": "ann" if number < 5 else "bob"}
        program.do(start_with(tags=tags), str(number), workflow, number)
    for options, ids in [
        ({}, "01234567"),
        ({"tags": ANN}, "01234"),
        ({"failed": True}, "147"),
        ({"failed": False, "tags": ANN}, "023"),
        ({"failed": True, "state": workflow_state.Waiting}, ""),
        ({"state": workflow_state.Waiting}, "25"),
        ({"state": workflow_state.Completed, "tags": ANN}, "0134"),
    ]:
        assert "".join(page(program, workflow, **options)) == ids
        assert count(program, workflow, **options) == len(ids)
    assert [*page(program, workflow, 3, after_id="1")] == ["2", "3", "4"]
    assert page(program, workflow, 0) == {}
    error = 'the workflow returned Err("no")'
    assert page(program, workflow)["1"] == RunStatus(workflow_state.Completed, "", error, 0, True)


@pytest.mark.usefixtures("caller")
def test_pages_have_each_run_once_while_runs_change_their_states(program: Program) -> None:
    workflow = program.workflow(receive)
    runs = [program.start(workflow, id_) for id_ in ("", "a", "b", "c")]
    first = page(program, workflow, 1)
    runs[0].signal()
    runs[2].cancel()
    assert [*first, *page(program, workflow, after_id="")] == ["", "a", "b", "c"]


@pytest.mark.usefixtures("caller")
def test_damaged_record_does_not_hide_other_runs(program: Program) -> None:
    workflow = program.workflow(receive)
    for id_ in "ab":
        program.start(workflow, id_)
    program.sql("UPDATE _mesh_store_states SET checksum = 0 WHERE key = ?", encode_key("a"))
    damaged, intact = page(program, workflow).values()
    assert "cannot be read" in damaged.error and intact.operation == "receive go"


@pytest.mark.usefixtures("caller")
def test_search_fails_clearly(program: Program) -> None:
    workflow = program.workflow(int)
    program.start(workflow)
    with pytest.raises(Panic, match="must not be negative"):
        page(program, workflow, -1)
    with pytest.raises(Panic, match="NUL"):
        count(program, workflow, tags=Map({"a": "\0"}))
    program.disconnect_store()
    with pytest.raises(CallFailed, match=r"Workflow\.count of flow"):
        count(program, workflow)


@pytest.mark.parametrize(
    "change",
    [
        {"type": "Main.Counter"},
        {"tags": ("ab",)},
        {"tags": (("a", "\0"),)},
        {"status": "ready"},
        {"failed": "1 OR true"},
        {"after": bytes(50_000)},
        {"limit": 101},
        {"limit": -1},
    ],
    ids=lambda change: next(iter(change)),
)
def test_node_rejects_a_malformed_search(program: Program, change: dict[str, Any]) -> None:
    program.counter()
    read = listing._Read(program.workflow(int).type, (), "", None, b"", 1)._replace(**change)
    request = Request("workflow.list", tuple(read), 1, Delivery.REPEATABLE)
    code, text = program.call(Suspending(Gateway().exchange), None, request)
    assert code == statuses.INCOMPATIBLE and "cannot read the request" in text


def test_tags_of_the_first_start_last_until_the_run_expires(program: Program) -> None:
    workflow = program.workflow(lambda _left: receive(), lambda left: left and TailCall((0,)))
    for tenant in "ann", "bob":
        program.do(start_with(tags={"tenant": tenant}), "a", workflow, 1)
    run = program.handle(workflow)
    assert b"ann" not in encode_term(run.record.to_term())
    run.signal()
    run.signal()
    assert (run.state, program.sql(TAG_ROWS)) == ("completed", ["#tenant=ann"])
    program.advance(WEEK)
    program.wait(60_000)
    assert program.sql(TAG_ROWS) == []


def test_program_resumes_a_blocked_run(program: Program) -> None:
    run = program.run(program.step("pay", failures=1, retries=0))
    assert run.state == "blocked"
    for _ in range(2):
        program.do(Suspending(api.resume), run.run)
    assert (run.state, program.effects) == ("completed", ["pay", "pay"])


def test_only_a_run_that_returns_an_error_has_failed(program: Program) -> None:
    workflow = program.workflow(lambda _result: receive(), lambda result: result)
    results = {"ok": Ok(Err(1)), "err": Err(1), "cancelled": Err(1)}
    ok, err, cancelled = (program.start(workflow, *item) for item in results.items())
    ok.signal()
    err.signal()
    cancelled.cancel()
    for run in ok, err, cancelled:
        assert program.call(status, run.run)._0.failed == (run is err)


def test_stored_status_without_its_optional_field_is_readable() -> None:
    current = RunStatus(workflow_state.Waiting, "sleep", "", 1)
    fields = msgpack.unpackb(encode_term(current), strict_map_key=False)
    old = {key: fields[key] for key in (codec.STRUCT, "state", "operation", "error", "attempts")}
    assert decode_term(msgpack.packb(old)) == current
