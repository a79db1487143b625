"""Edits of a step at which runs are queued, and changed parameters of a step that has begun."""

from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from meshrt.cluster.terms.stored import decode_term
from meshrt.durable.entities.admission import BuildRefused
from meshrt.durable.workflows.definition import define_step
from meshrt.durable.workflows.engine.execution import current_execution
from meshrt.durable.workflows.rules.limits import LimiterState
from meshrt.process.core.suspending import Suspending
from meshrt.values import Ok, Some
from tests.unit.durable.workflows.deploying import (
    Deployer,
    accept_arguments,
    control,
    deprecate_patch,
    remedies,
)
from tests.unit.durable.workflows.operating import in_trio
from tests.unit.durable.workflows.program import (
    CANCELLED,
    HOUR,
    Program,
    panic,
    patched,
    receive,
    sleep,
)


@pytest.fixture
def deploy(program: Program) -> Deployer:
    return Deployer(program)


def assert_limiters_are_idle(program: Program) -> None:
    states = program.sql(
        "SELECT state FROM _mesh_store_states WHERE type = '@step' AND deleted = 0"
    )
    for state in map(LimiterState.from_term, map(decode_term, states)):
        assert not (state.holders or state.front or state.cursor)
    assert not program.sql("SELECT 1 FROM _mesh_store_runs WHERE queue <> ''")


@pytest.mark.parametrize("paused", ["mail", "flow"])
@pytest.mark.parametrize(
    ("edit", "effect", "state"),
    [
        ("arguments", "mail bob", "completed"),
        ("step", "post", "completed"),
        ("patch", "post", "completed"),
        ("deprecated patch", "post", "completed"),
        ("call", "add", "completed"),
        ("wait", "", "waiting"),
        ("end", "", "completed"),
        ("panic", "", "blocked"),
    ],
)
def test_queued_run_continues_with_the_new_code(
    program: Program, deploy: Deployer, paused: str, edit: str, effect: str, state: str
) -> None:
    pay, post = program.step("pay", is_slow=True), program.step("post", concurrency=1)
    mail, add = program.step("mail", concurrency=1, per=0, total_concurrency=1), program.counter()
    flow = deploy("1", pay, partial(mail, "ann"))
    runs = [program.start(flow, id_) for id_ in "ab"]
    control(program, f"pause Main.{paused}", 1)
    pay.finish()
    pay.finish()
    rest = {
        "arguments": partial(mail, "bob"),
        "step": post,
        "patch": lambda: post() if patched("p") else mail("ann"),
        "deprecated patch": lambda: (deprecate_patch("p"), post()),
        "call": add,
        "wait": partial(sleep, HOUR),
        "end": lambda: None,
        "panic": panic,
    }[edit]
    program.advance(2 * HOUR)
    with pytest.raises(BuildRefused, match="operation 1"):
        deploy("2", post)
    deploy("3", pay, rest)
    assert program.call(in_trio, remedies, program) == []
    control(program, f"pause Main.{paused}", None)
    assert [(run.state, run.record.attempts) for run in runs] == [(state, 0)] * 2
    assert program.effects == ["pay"] * 2 + [effect] * 2 * bool(effect)
    assert_limiters_are_idle(program)


def test_run_that_waits_for_a_role_keeps_its_place_at_another_step(
    program: Program, deploy: Deployer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_NODE_ROLES", "web")
    run = program.start(deploy("1", program.step("embed", on="gpu")))
    reached = run.record.reached
    program.advance(HOUR)
    monkeypatch.setenv("MESH_NODE_ROLES", "gpu")
    deploy("2", program.step("train", on="tpu"))
    record = run.record
    assert (record.queue, str(record.operation), record.reached) == ("tpu", "step train", reached)


@pytest.mark.parametrize("is_interruptible", [False, True])
@pytest.mark.parametrize("attempt", ["running", "failed"])
def test_step_that_has_begun_refuses_an_edit(
    program: Program, deploy: Deployer, attempt: str, is_interruptible: bool
) -> None:
    options: Any = {"concurrency": 1, "interruptible": is_interruptible}
    mail = program.step("mail", is_slow=True, failures=1, **options)
    flow = deploy("1", mail)
    begun, queued = program.start(flow, "b"), program.start(flow, "a")
    control(program, "pause Main.mail", 1)
    if attempt == "failed":
        mail.finish()
        program.advance(1000)
        # The check at start-up may have time for only one run of each cohort.
        assert len(program.sql("SELECT DISTINCT cohort FROM _mesh_store_runs")) == 2
    assert (begun.state, queued.state) == ("queued" if attempt == "failed" else "running", "queued")
    with pytest.raises(BuildRefused, match=r"the run `b` of flow\)"):
        deploy("2", program.step("post"))


@pytest.mark.parametrize("digest", ["1", "2"])
def test_only_another_version_repeats_the_output_before_a_queued_step(
    program: Program, deploy: Deployer, digest: str
) -> None:
    def log() -> None:
        is_muted.append(current_execution("").is_replaying)

    is_muted: list[bool] = []
    body = log, program.step("mail"), log
    flow = deploy("1", *body)
    control(program, "pause Main.mail", 1)
    program.start(flow)
    deploy(digest, *body)
    control(program, "pause Main.mail", None)
    assert is_muted[-2:] == [digest == "1", False]


@pytest.mark.parametrize("has_paid", [False, True])
def test_compensation_of_a_run_that_has_done_nothing_may_change(
    program: Program, deploy: Deployer, has_paid: bool
) -> None:
    first = program.step("pay") if has_paid else lambda: None
    body = first, program.undo(), program.step("mail")
    flow = deploy("1", *body, compensations=["old"])
    control(program, "pause Main.mail", 1)
    run = program.start(flow)
    if has_paid:
        with pytest.raises(BuildRefused, match="removes a compensation"):
            deploy("2", *body, compensations=["new"])
        return
    deploy("2", program.undo("revoke"), program.step("post"), compensations=["new"])
    run.cancel()
    assert (run.result, program.effects) == (CANCELLED, ["revoke"])


def mail_step(program: Program, parameters: str, result: str = "()") -> Callable[..., Any]:
    """Define a step that succeeds only with two arguments."""

    def mail(_me: object, *arguments: object) -> None:
        program.effects.append(f"mail {len(arguments)}")
        if len(arguments) != 2:
            panic()

    return Suspending(define_step("Main.mail", mail, parameters, result, retries=1))


@pytest.mark.parametrize("parameters", ["()", "(Int, Int)", "(Int, String, Bool)"])
def test_accepted_parameters_may_change_but_the_result_type_may_not(
    program: Program, deploy: Deployer, parameters: str
) -> None:
    old = partial(mail_step(program, parameters), *parameters.split(",") * 3)
    run = program.start(deploy("1", old, receive))
    other_result = partial(mail_step(program, "(Int, String)", "Int"), 1, "a")
    with pytest.raises(BuildRefused, match=r"Workflow\.patched"):
        deploy("2", partial(accept_arguments, other_result), receive, structure="1")
    new = partial(mail_step(program, "(Int, String)"), 1, "a")
    with pytest.raises(BuildRefused, match="accept_arguments"):
        deploy("3", new, receive, structure="1", result="3")
    deploy("4", partial(accept_arguments, new), receive)
    program.advance(1000)
    run.signal(7)
    assert (run.result, program.effects[1:]) == (Ok(Some(7)), ["mail 2"])


def test_step_that_has_blocked_its_run_may_get_other_parameters(program: Program) -> None:
    run = program.run(partial(mail_step(program, "(Int)"), 1))
    program.advance(1000)
    assert run.state == "blocked"
    program.workflow(partial(mail_step(program, "(Int, String)"), 1, "a"))
    run.resume()
    assert run.result == Ok(None)
