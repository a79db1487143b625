"""Changed bodies: durations, accepted changes, stranded runs, and the check at start-up."""

from contextlib import nullcontext
from functools import partial
from typing import Any

import pytest
import trio

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities.admission import BuildRefused
from meshrt.durable.entities.schemas.tasks import complete
from meshrt.durable.schema.versions import ADD_PATCH, Version
from meshrt.durable.store.queries import run_index, run_lists
from meshrt.durable.workflows.admin import build_check
from meshrt.durable.workflows.admin.replay import Checker
from meshrt.durable.workflows.deployment import admission
from meshrt.durable.workflows.deployment.admission import ReplayCheck
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules import commands
from meshrt.durable.workflows.rules.journal import Operation
from meshrt.durable.workflows.rules.requests import SignalRun
from meshrt.process.core.scheduler import scheduler
from meshrt.values import NONE, Err, Ok, Some
from tests.unit.durable.workflows.deploying import (
    Deployer,
    accept_arguments,
    accept_duration,
    deprecate_patch,
    remedies,
)
from tests.unit.durable.workflows.operating import in_trio, send
from tests.unit.durable.workflows.program import (
    CANCELLED,
    HOUR,
    Program,
    RunHandle,
    await_run,
    now,
    panic,
    patched,
    pause,
    receive,
    sleep,
    start,
)


@pytest.fixture
def deploy(program: Program) -> Deployer:
    return Deployer(program)


def advance_on_peer(program: Program, run: RunHandle, wait: commands.Wait, version: str) -> None:
    """Let another member take a run that waits for a slot, and reach a wait."""
    run.request("claim", 7, "peer", 1)
    progress = commands.Progress(7, 1, run.record.position, version=version)
    run.request("advance", *commands.Advance(progress, wait).to_term())


# Waits.


@pytest.mark.parametrize("kind", ["sleep", "receive", "await"])
def test_long_wait_does_not_get_the_deadline_of_a_removed_one(program: Program, kind: str) -> None:
    other = program.run(receive, name="other")
    wait = {"sleep": sleep, "receive": receive, "await": partial(await_run, other.run)}[kind]
    rest = partial(wait, 720 * HOUR), program.step("delete")
    run = program.run(partial(wait, HOUR), program.step("remind"), *rest)
    program.workflow(*rest)
    program.advance(HOUR)
    assert (run.state, program.effects) == ("blocked", [])
    assert "has the duration 2592000000 instead of 3600000" in run.record.error


@pytest.mark.parametrize("hours", [2, 8])
def test_accepted_duration_counts_from_the_start_of_the_wait(
    program: Program, deploy: Deployer, hours: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(run_index, "PAGE_SIZE", 2)
    flow = deploy("1", partial(receive, 4 * HOUR))
    runs = [program.start(flow, id_) for id_ in "abc"]
    program.advance(HOUR)
    wait = partial(accept_duration, 4 * HOUR, partial(receive, hours * HOUR))
    deploy("2", wait, accepts_durations=True)
    program.wait(1000)
    program.requests.clear()
    program.restart()
    program.advance((hours - 1) * HOUR - 1)
    assert ({run.state for run in runs}, program.requests) == ({"waiting"}, [])
    program.advance(1)
    assert [run.result for run in runs] == [Ok(NONE)] * 3


@pytest.mark.parametrize(("hours", "result"), [(2, Some(7)), (4, NONE)])
def test_longer_timeout_receives_a_signal_that_was_late_only_for_the_old_one(
    program: Program, hours: int, result: object
) -> None:
    run = program.run(partial(receive, HOUR))
    with program.without_slots():
        program.advance(hours * HOUR)
        run.signal(7)
        program.advance(9 * HOUR)
        program.workflow(partial(accept_duration, HOUR, partial(receive, 3 * HOUR)))
    assert run.result == Ok(result)


@pytest.mark.parametrize(("hours", "result"), [(1, Some(7)), (3, NONE)])
def test_signal_counts_from_the_time_at_which_it_was_stored(
    program: Program, hours: int, result: object
) -> None:
    run = program.run(partial(receive, 2 * HOUR))
    with program.holding_casts():
        program.advance(hours * HOUR)
        send(program, SignalRun("go :: Int", encode_term(7)), run)
        program.advance(9 * HOUR)
    program.wait(3000)
    assert run.result == Ok(result)


def test_waiting_executor_does_not_restore_an_old_duration(
    program: Program, deploy: Deployer
) -> None:
    run = program.start(deploy("1", *[now] * 16, partial(sleep, 1)))
    with program.without_slots():
        run.request("wake")
        advance_on_peer(program, run, commands.Wait(Operation("sleep", digest=b"9"), 9), "2")
    program.advance(9)
    assert run.state == "blocked"


@pytest.mark.parametrize("change", ["later step", "other duration", "wait", "entity call"])
def test_acceptance_covers_only_what_it_names(program: Program, change: str) -> None:
    mail, add = program.step("mail"), program.counter()
    body = {
        "later step": lambda n: (accept_arguments(partial(mail, n)), mail(n)),
        "other duration": lambda n: accept_duration(5, partial(sleep, n)),
        "wait": lambda n: accept_arguments(partial(sleep, n)),
        "entity call": lambda n: accept_arguments(partial(add, n)),
    }[change]
    run = program.run(partial(body, 0), receive)
    program.workflow(partial(body, 1), receive)
    run.signal()
    assert f"operation {1 + (change == 'later step')} of the journal" in run.record.error


def test_acceptance_covers_the_compensations_that_it_registers(program: Program) -> None:
    refund = program.step("refund", failures=1)
    run = program.run(partial(api.on_failure, partial(refund, 1)), lambda: Err(1))
    register = partial(api.on_failure, partial(refund, 2))
    program.workflow(partial(accept_arguments, register), lambda: Err(1))
    program.advance(1000)
    assert (run.state, program.effects) == ("completed", ["refund 1", "refund 2"])


def test_compensation_does_not_become_a_part_of_the_body(program: Program) -> None:
    refund = program.step("refund", failures=1)
    run = program.run(partial(api.on_failure, refund), lambda: Err(1))
    program.workflow(refund, program.step("ship"))
    program.advance(1000)
    assert (run.state, program.effects) == ("blocked", ["refund"])


def test_panic_can_be_corrected_while_its_run_compensates(
    program: Program, deploy: Deployer
) -> None:
    undo = program.undo(failures=1)
    run = program.start(deploy("1", undo, panic))
    run.cancel()
    deploy("2", undo, program.step("ship"))
    program.advance(1000)
    assert (run.result, program.effects) == (CANCELLED, ["undo", "undo"])


# Stranded runs.


def test_only_a_stranded_run_resumes_by_itself(program: Program, deploy: Deployer) -> None:
    failed = program.run(program.step("pay", failures=1, retries=0), name="other")
    run = program.start(deploy("1", now, receive))
    deploy("2", receive, is_forced=True)
    run.signal(7)
    assert run.state == "blocked" and "with version 1 of" in run.record.error
    deploy("2", receive)
    assert (run.state, run.record.version) == ("blocked", "1")
    deploy("1", now, receive)
    assert (run.result, failed.state) == (Ok(Some(7)), "blocked")


def test_stranded_run_is_offered_to_a_member_after_its_admission(program: Program) -> None:
    run = program.run(now, receive)
    flow = program.workflow(receive)
    run.signal()
    program.add_peer(7)
    assert run.state == "blocked"
    program.sql("UPDATE _mesh_store_members SET types = ? WHERE id = 7", f'["{flow.type}"]')
    program.wait_with_peers(500)
    assert run.state == "offered"


def test_parent_keeps_waiting_for_a_stranded_child(program: Program, deploy: Deployer) -> None:
    flow = deploy("1", now, receive)
    parent = program.run(lambda: await_run(start("a", flow), HOUR), name="parent")
    deploy("2", receive, is_forced=True)
    program.handle(flow).signal(7)
    program.wait(300)
    assert parent.state == "waiting"
    deploy("1", now, receive)
    assert parent.result == Ok(Ok(Some(7)))


def test_cancelled_stranded_run_finishes_its_step_before_it_compensates(
    program: Program, deploy: Deployer
) -> None:
    body = program.undo("release"), program.step("pay", failures=1), program.undo("refund"), receive
    run = program.start(deploy("1", *body))
    deploy("2", receive, is_forced=True)
    program.advance(1000)
    run.cancel()
    assert run.state == "blocked"
    deploy("1", *body)
    assert (run.result, program.effects) == (CANCELLED, ["pay", "pay", "refund", "release"])


def test_failed_step_stays_abandoned_while_its_run_is_stranded(
    program: Program, deploy: Deployer
) -> None:
    body = program.undo(), program.step("pay", failures=1, retries=0)
    run = program.start(deploy("1", *body))
    deploy("2", receive)
    run.cancel()
    assert "cannot be compensated" in run.record.error
    deploy("1", *body)
    assert (run.result, program.effects) == (CANCELLED, ["pay", "undo"])


# Patches.


def deploy_stage(deploy: Deployer, stage: str) -> Workflow:
    """Deploy a stage of a patch that changes a price."""
    price, fields = {
        "old": (lambda: 1500, {}),
        "patched": (lambda: 900 if patched("price") else 1500, {"patches": ["price"]}),
        "deprecated": (
            lambda: deprecate_patch("price") and 900,
            {"deprecated": ["price"], "structure": "removed"},
        ),
        "removed": (lambda: 900, {}),
    }[stage]
    return deploy(stage, lambda: (price(), receive())[0], **fields)


@pytest.mark.parametrize(
    ("first", "prices"),
    [
        ("old", [1500, 1500, None, 900]),
        ("patched", [None, 900, 900, None]),
        ("deprecated", [None, 900, 900, 900]),
        ("removed", [1500, None, 900, 900]),
    ],
)
def test_no_stage_of_a_patch_takes_a_run_along_the_other_path(
    program: Program, deploy: Deployer, first: str, prices: list[int | None]
) -> None:
    stages = ["old", "patched", "deprecated", "removed"]
    for stage in *stages, first:
        flow = deploy_stage(deploy, stage)
    runs = [program.start(flow, stage) for stage in stages]
    for stage, run, price in zip(stages, runs, prices, strict=True):
        deploy_stage(deploy, stage)
        run.signal()
        assert run.result == Ok(price) if price else run.state == "blocked", stage


async def obstacles(program: Program) -> list[int]:
    """Return the number of runs that delay the next stage of each patch."""
    checker = Checker(program.store, {}, 60)
    assert not [verdict async for verdict in checker.verdicts() if verdict.problems]
    return [patch.runs for patch in checker.patches()]


def test_check_counts_the_runs_that_delay_each_stage(program: Program, deploy: Deployer) -> None:
    run = program.start(deploy_stage(deploy, "old"))
    for stage, following, advice in [
        ("patched", "deprecated", "keep `Workflow.patched"),
        ("deprecated", "removed", "write `Workflow.deprecate_patch"),
    ]:
        later = program.start(deploy_stage(deploy, stage), stage)
        assert program.call(in_trio, obstacles, program) == [1]
        with pytest.raises(BuildRefused, match=advice):
            deploy_stage(deploy, following)
        deploy_stage(deploy, stage)
        run.signal()
        assert program.call(in_trio, obstacles, program) == [0]
        run = later
    deploy_stage(deploy, "removed")


@pytest.mark.parametrize("is_new_path", [True, False])
def test_belated_patch_finishes_the_runs_of_both_paths(
    program: Program, deploy: Deployer, is_new_path: bool
) -> None:
    screen, ship, close = map(program.step, ["screen", "ship", "close"])
    rest = ship, receive, receive, close
    # No check refuses the change, because the old build starts its run after the new one's check.
    deploy("1", *rest)
    new = program.start(deploy("2", screen, *rest, newest="2"), "new")
    old = program.start(deploy("1", *rest), "old")
    deploy("2", screen, *rest, newest="2")
    old.signal()
    assert (old.state, program.call(in_trio, remedies, program)) == ("blocked", [ADD_PATCH])
    paths = {"patches": ["p"], "effective": ["p"], "newest": "2" if is_new_path else "other"}
    repair = partial(deploy, "3", lambda: patched("p") and screen(), *rest, **paths)
    if not is_new_path:
        with pytest.raises(BuildRefused):
            repair()
        return
    repair()
    for run in (new, new, old):
        assert program.call(in_trio, obstacles, program) == [1]
        run.signal()
    assert program.effects == ["screen", "ship", "ship", "close", "close"]


def test_belated_patch_keeps_the_path_of_a_failed_step(program: Program, deploy: Deployer) -> None:
    def pay_patched() -> None:
        pay(900 if patched("p") else 1500)

    pay = program.step("pay", failures=1, retries=0)
    run = program.start(deploy("2", partial(pay, 900), receive, newest="2"))
    deploy("3", pay_patched, receive, patches=["p"], effective=["p"], newest="2")
    run.resume()
    deploy("4", partial(deprecate_patch, "p"), partial(pay, 900), receive, deprecated=["p"])
    run.signal()
    assert (run.state, program.effects) == ("completed", ["pay 900", "pay 900"])


# Schedules.


def test_schedule_that_outlasts_a_build_without_it_runs_a_missed_slot(
    program: Program, deploy: Deployer
) -> None:
    report = program.step("report")
    deploy("1", report)
    program.advance(HOUR)
    deploy("1", report, cron="0 * * * *")
    program.leave()
    program.advance(3 * HOUR)
    program.restart()
    program.wait(1000)
    assert len(program.effects) == 1


def test_restored_schedule_starts_no_run_for_the_past(program: Program, deploy: Deployer) -> None:
    hourly = "0 * * * *"
    report = program.step("report")
    deploy("1", report, cron=hourly)
    deploy("1", report)
    program.advance(3 * HOUR)
    deploy("1", report, cron=hourly)
    assert program.effects == []
    program.advance(HOUR)
    assert len(program.effects) == 1


# The check at start-up.


@pytest.mark.parametrize(
    ("fields", "advice"),
    [
        ({"structure": "1", "arguments": ["c", "b"]}, "accept_arguments"),
        ({"structure": "1", "arguments": ["b", "a"]}, "Workflow.patched"),
        ({"structure": "2", "arguments": ["c", "b"]}, "Workflow.patched"),
    ],
)
def test_acceptance_is_proposed_only_for_the_same_operations(
    program: Program, deploy: Deployer, fields: Any, advice: str
) -> None:
    mail = program.step("mail", lambda: "x" * 5000)
    program.start(deploy("1", partial(mail, "a"), receive, arguments=["a", "b"]))
    for _ in range(2):
        with pytest.raises(BuildRefused, match=advice):
            deploy("2", partial(mail, "c"), receive, **fields)
    assert program.effects == ["mail a"]


@pytest.mark.parametrize("past", ["step", "compensation", "old path"])
def test_start_warns_of_a_change_that_may_contradict_the_past(
    program: Program, deploy: Deployer, past: str
) -> None:
    first = program.undo() if past == "compensation" else program.step("charge")
    program.start(deploy("1", first, receive))
    deploy("2", lambda: past == "old path" and patched("p"), first, receive, patches=["p"])
    assert ("1 unfinished run of Main.flow" in "".join(deploy.log)) == (past != "step")


@pytest.mark.parametrize("is_registered", [False, True])
def test_start_refuses_a_changed_compensation(
    program: Program, deploy: Deployer, is_registered: bool
) -> None:
    parts = (program.undo(), receive)[:: 1 if is_registered else -1]
    program.start(deploy("1", *parts, compensations=["1500"]))
    if is_registered:
        with pytest.raises(BuildRefused, match=r"would change runs(.|\n)*removes a compensation"):
            deploy("2", *parts, compensations=["900"])
        deploy("3", *parts, compensations=["900"], accepted_compensations=["900"])
    deploy("4", *parts, compensations=["900"])


@pytest.mark.parametrize("case", ["split", "passed both", "nested", "separate deployments"])
def test_start_refuses_two_new_patches_that_split_a_run(
    program: Program, deploy: Deployer, case: str
) -> None:
    first, second, charge = partial(patched, "p"), partial(patched, "q"), program.step("charge")
    program.start(deploy("1", charge, receive))
    if case == "separate deployments":
        deploy("2", first, charge, receive, patches=["p"], effective=["p"], newest="2")
    rest = (second, receive) if case == "passed both" else (receive, second)
    companions = [[] if case == "nested" else ["q"], ["p"]]
    fields: Any = {
        "patches": ["p", "q"],
        "effective": ["p", "q"],
        "companions": companions,
        "newest": "3",
    }
    refusal = pytest.raises(BuildRefused, match="old path of `p` and the new path of `q`")
    with refusal if case == "split" else nullcontext():
        deploy("3", first, charge, *rest, **fields)


def test_admitted_version_reads_no_run(
    program: Program, deploy: Deployer, monkeypatch: pytest.MonkeyPatch
) -> None:
    deploy("1", receive)
    program.start(deploy("2", now, receive))
    monkeypatch.delattr(run_lists, "samples")
    for digest in "121":
        deploy(digest, receive)


def test_blocked_and_damaged_runs_refuse_no_build(program: Program, deploy: Deployer) -> None:
    flow = deploy("1", now, receive, panic)
    program.start(flow, "blocked").signal()
    uid = program.start(flow, "damaged").record.uid
    program.sql("UPDATE _mesh_store_journal SET data = x'01' WHERE stream = ?", uid)
    deploy("2", receive)


@pytest.mark.parametrize("is_other_position", [True, False])
def test_check_begins_with_each_position_and_finishes_in_the_background(
    program: Program, deploy: Deployer, monkeypatch: pytest.MonkeyPatch, is_other_position: bool
) -> None:
    def body(rare_text: str, id_: str) -> None:
        (rare if id_ == "d" and is_other_position else mail)(rare_text * (id_ == "d"))
        receive()

    async def slow_page(*arguments: Any) -> Any:
        monkeypatch.setattr(build_check, "_BUDGET", 0)
        return await of_type(*arguments)

    mail, rare, of_type = program.step("mail"), program.step("rare"), run_lists.of_type
    flow = deploy("1", partial(body, "old"))
    for id_ in "abcd":
        program.start(flow, id_, id_)
    monkeypatch.setattr(build_check, "BATCH", 2)
    monkeypatch.setattr(run_lists, "of_type", slow_page)
    if is_other_position:
        with pytest.raises(BuildRefused, match="the run `d` of flow"):
            deploy("2", partial(body, "new"))
        return
    deploy("2", partial(body, "new"))
    program.call(in_trio, complete, deploy.check.rest)
    assert "the run `d` of flow" in deploy.log[-2] and "check of 4 runs" in deploy.log[-1]
    assert program.handle(flow, "d").state == "waiting"


def test_check_during_the_lets_admits_no_version(
    program: Program, deploy: Deployer, monkeypatch: pytest.MonkeyPatch
) -> None:
    program.start(deploy("1", receive))
    with monkeypatch.context() as patch:
        patch.setattr(admission, "EVALUATING_LETS", [None])
        deploy("2", panic)
    with pytest.raises(BuildRefused, match="panics before it"):
        deploy("2", panic)


def test_refactoring_starts_after_a_rollback(program: Program, deploy: Deployer) -> None:
    deploy("1", receive)
    program.start(deploy("2", now, receive))
    with pytest.raises(BuildRefused):
        deploy("3", receive, structure="1")
    deploy("1", receive)
    deploy("3", receive, structure="1")


def test_slow_replays_refuse_a_build_before_their_batch_has_finished(
    program: Program, deploy: Deployer
) -> None:
    flow = deploy("1", sleep)
    for ms in range(1, 9):
        program.start(flow, str(ms), ms)
    with pytest.raises(BuildRefused, match="write the expression that computed it"):
        deploy("2", lambda ms: (pause(1000), sleep(2 * ms)), structure="1", result="other")


def test_shutdown_during_the_check_admits_no_version(program: Program, deploy: Deployer) -> None:
    async def check_while_exiting() -> object:
        with pytest.MonkeyPatch.context() as patch, trio.move_on_after(2):
            patch.setattr(scheduler, "exiting", True)
            return await complete(ReplayCheck(program.store, print).run([], only_warns=False))
        return None

    program.start(deploy("1", now, receive))
    program.workflow(receive, version=Version("2").to_json())
    assert program.call(in_trio, check_while_exiting) is None
