"""An operator's requests to runs, and the check of a build against the store."""

from functools import partial
from math import inf

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.workflows.admin import requests as admin
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.durable.workflows.rules import requests
from meshrt.durable.workflows.rules.record import signal_name
from meshrt.durable.workflows.rules.requests import CancelRun, SignalRun, StartRun
from meshrt.process.offline import CpuTimeout
from tests.unit.durable.workflows.operating import addresses, in_trio, outcomes, problems, send
from tests.unit.durable.workflows.program import (
    CANCELLED,
    HOUR,
    Program,
    now,
    patched,
    pause,
    receive,
    sleep,
)


def go(data: bytes) -> SignalRun:
    return SignalRun(signal_name("go", "Int"), data)


def test_failed_request_is_reported_and_never_applied(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(admin, "BATCH", 2)
    flow = program.workflow(receive)
    runs = [program.start(flow, id_) for id_ in "abc"]
    with program.holding_casts():
        sent = send(program, CancelRun(), *runs)
        sql = "UPDATE _mesh_store_messages SET attempts = 1, error = 'a fault' WHERE id = ?"
        program.sql(sql, min(sent))
    failed, *applied = addresses(*runs)
    assert outcomes(program, sent) == (applied, [], {failed: "a fault"})
    assert [run.state for run in runs] == ["waiting", "cancelled", "cancelled"]


@pytest.mark.parametrize("is_hosted", [False, True])
def test_unhandled_request_stays_in_the_store(program: Program, is_hosted: bool) -> None:
    run = program.run(receive)
    if not is_hosted:
        program.leave()
    with program.holding_casts():
        sent = send(program, CancelRun(), run)
        deadline = program.seconds + 0.5
        assert outcomes(program, sent, 0.5) == ([], addresses(run), {})
        assert (program.seconds > deadline) == is_hosted
    program.restart()
    assert run.result == CANCELLED


def test_operator_waits_until_a_run_rests_or_the_deadline_passes(program: Program) -> None:
    run = program.run(program.step("pay", partial(pause, 500)), receive)
    for seconds, state in (0.1, "running"), (inf, "waiting"):
        (found,) = program.call(
            in_trio, admin.await_rest, program.store, addresses(run), program.seconds + seconds
        )
        assert found.state == state


@pytest.mark.parametrize(
    ("change", "problem"),
    [
        (StartRun("()", "()", encode_term(())), ""),
        (StartRun("(Int)", "()", encode_term((1,))), "(Int)"),
        (go(encode_term(1)), ""),
        (go(b"\xc1"), "cannot be read"),
        (SignalRun("go", 1), "is damaged"),
        (CancelRun(), ""),
    ],
)
def test_check_reads_the_stored_requests(
    program: Program, change: requests.Change, problem: str
) -> None:
    run = program.run(int)
    program.leave()
    send(program, change, run)
    assert [problem in text for text in problems(program)] == ([True] if problem else [])


def test_check_finds_an_unread_signal_of_another_type(program: Program) -> None:
    program.run(partial(sleep, HOUR)).signal()
    assert problems(program, go=["Int"]) == []
    assert problems(program, go=["String"]) == [
        "the unread signal `go` has the type Int, but this build has String"
    ]


def test_check_finds_the_runs_and_requests_of_a_removed_workflow(program: Program) -> None:
    run = program.run(receive)
    program.leave()
    send(program, go(encode_term(1)), run)
    WORKFLOWS.clear()
    assert problems(program) == ["this build has no workflow Main.flow"] * 2


def test_check_gives_up_on_a_workflow_that_loops(program: Program) -> None:
    def loop() -> None:
        raise CpuTimeout("too long")

    flow = program.workflow(receive)
    for id_ in "abcd":
        program.start(flow, id_)
    program.workflow(loop)
    assert ["was skipped" in text for text in problems(program)] == [False, False, False, True]


def test_check_reports_a_removed_patch(program: Program) -> None:
    program.run(partial(patched, "fix"), now, receive)
    program.workflow(now, receive)
    assert "is `patch fix`" in problems(program)[0]


def test_check_ignores_a_run_whose_cancellation_is_forced(program: Program) -> None:
    run = program.run(program.step("pay", is_slow=True))
    program.workflow(receive)
    assert problems(program)
    run.force_cancel()
    assert (run.state, problems(program)) == ("running", [])


def test_check_finds_a_damaged_signal(program: Program) -> None:
    run = program.run(partial(sleep, HOUR))
    run.signal()
    program.sql("UPDATE _mesh_store_journal SET data = x'01' WHERE stream <> ?", run.record.uid)
    assert problems(program) == ["the unread signal `go` is damaged"]
