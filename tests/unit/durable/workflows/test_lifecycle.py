"""The transitions of a run's record, one at a time."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from meshrt.durable.entities.rules.turn import Refusal
from meshrt.durable.workflows.rules import lifecycle
from meshrt.durable.workflows.rules.commands import (
    CANCEL,
    PROCEED,
    STOPPED,
    SUSPENDED,
    TIMED_OUT,
    Begin,
    Command,
    Fail,
    Finish,
    Note,
    Refuse,
    Release,
    Restart,
    Retry,
    Wait,
)
from meshrt.durable.workflows.rules.journal import Entry, Operation
from meshrt.durable.workflows.rules.limits import ReturnPermit
from meshrt.durable.workflows.rules.record import (
    FORCED,
    NEVER,
    REQUESTED,
    Address,
    Failures,
    Limit,
    Parent,
    Permit,
)
from meshrt.durable.workflows.rules.requests import Notify, ReportWait
from tests.unit.durable.workflows.owner import Owner

OTHER = Address("type", "other")
PAY = Operation("step", "pay", "", b"digest")
STEP = Begin(PAY)
LIMITED = replace(STEP, limits=(Limit("a", 1),))
INTERRUPTIBLE = Begin(PAY, is_interruptible=True)
SLEEP = Wait(Operation("sleep"), 5)
RECEIVE = Wait(Operation("receive", "go", "()"), 5)
AWAIT = Wait(Operation("await", "other"), 5, OTHER)
RETRY = Retry("busy", 5)
FAIL = Fail("a bug")
REFUSE = Refuse("a mismatch")
FINISH = Finish(b"result")
RESTART = Restart(b"\x90")

# The commands that take a new run to each state.
PATHS: dict[str, list[Command]] = {
    "running": [STEP],
    "ready": [Release()],
    "offered": [REFUSE],
    "queued": [LIMITED],
    "retrying": [INTERRUPTIBLE, RETRY],
    "waiting": [SLEEP],
    "blocked": [STEP, FAIL],
    "completed": [FINISH],
    "cancelled": [Finish(None)],
}


def after(*commands: Command, **progress: bool) -> Owner:
    owner = Owner(hosts=(1, 2))
    for command in commands:
        owner.advance(command, **progress)
    return owner


def crash(owner: Owner, times: int) -> None:
    for _ in range(times):
        owner.rules.lose(1)


EVENTS: dict[str, tuple[Callable[[lifecycle.Lifecycle], object], set[str]]] = {
    "claim": (lambda rules: rules.claim(2, "second", 9), {"ready", "offered"}),
    "loss": (lambda rules: rules.lose(1), {"running"}),
    "loss of another member": (lambda rules: rules.lose(2), set()),
    "grant": (lambda rules: rules.grant(permit(1)), {"queued"}),
    "grant of another limiter": (lambda rules: rules.grant(Permit("other", 1)), set()),
    "timer": (lambda rules: rules.wake(), {"waiting", "retrying"}),
    "expiry": (lambda rules: rules.check_expiry(), set()),
    "resume": (lambda rules: rules.resume(), {"blocked"}),
    "notification": (lambda rules: rules.notify(), set()),
    "cancellation by a stranger": (lambda rules: rules.cancel(False, "stranger"), set()),
    "cancellation": (lambda rules: rules.cancel(True, ""), {*PATHS} - {"completed", "cancelled"}),
    "signal": (lambda rules: rules.signal("go :: ()", b""), {*PATHS}),
}


@pytest.mark.parametrize("event", EVENTS)
def test_event_changes_a_run_only_in_its_states(event: str) -> None:
    apply, states = EVENTS[event]
    for state, path in PATHS.items():
        owner = after(*path)
        owner.now = owner.record.result.expiry if owner.record.result else owner.now
        before = replace(owner.record)
        apply(owner.rules)
        assert (before.state, owner.record != before) == (state, state in states)
        assert owner.is_deleted == (event == "expiry" and state in ("completed", "cancelled"))


def test_attempt_of_another_member_with_the_same_number_is_fenced() -> None:
    owner = after()
    assert owner.advance(STEP, b"entry", member=2) == STOPPED
    assert not owner.rules.claim(2, "second", owner.record.fence.attempt)
    assert owner.rows[1:] == []


def test_run_names_its_executor_only_while_it_runs() -> None:
    owner = after(Release())
    assert owner.record.fence is None
    owner.rules.claim(2, "second", 9)
    owner.rules.lose(2)
    assert owner.record.error == "its node second was lost"


def test_member_that_has_refused_a_ready_run_offers_it_instead_of_claiming_it() -> None:
    owner = after(REFUSE)
    owner.rules.claim(2, "second", 9)
    owner.advance(Release())
    for owner.now in 1, 2:
        assert not owner.rules.claim(1, "first", 9)
        assert (owner.record.state, owner.record.since) == ("offered", 1)
    assert owner.record.error == "a mismatch"


@pytest.mark.parametrize("command", [RESTART, FINISH, FAIL])
def test_refusals_do_not_outlast_their_cause(command: Command) -> None:
    owner = after(REFUSE)
    owner.rules.claim(2, "second", 9)
    owner.advance(command)
    assert owner.record.refused == ()


def test_refusals_of_former_members_are_forgotten() -> None:
    owner = after()
    owner.record.failures = Failures(refused=(8, 9))
    owner.advance(REFUSE)
    assert owner.record.refused == (1,)


@pytest.mark.parametrize(("crashes", "since"), [(0, 7), (1, 0)])
def test_only_a_run_that_has_crashed_keeps_its_place_in_the_lane(crashes: int, since: int) -> None:
    owner = after()
    crash(owner, crashes)
    owner.now = 7
    owner.advance(Release())
    assert owner.record.since == since
    owner.rules.claim(1, "first", 9)
    assert owner.record.since == 7


@pytest.mark.parametrize("command", [Release(), Begin(PAY, must_yield=True)])
def test_suspect_that_gives_up_its_slot_stays_a_suspect(command: Command) -> None:
    owner = after()
    crash(owner, 2)
    owner.advance(command)
    assert owner.record.state == "suspect"


@pytest.mark.parametrize(
    ("command", "entries"), [(Note(), [b"entry"]), (RESTART, []), (FINISH, [])]
)
def test_next_operation_inherits_nothing(command: Command, entries: list[bytes]) -> None:
    owner = after()
    owner.now = 1
    owner.advance(STEP)
    owner.advance(RETRY)
    owner.rules.wake()
    crash(owner, 1)
    owner.record.is_notified = True
    owner.advance(command, *entries)
    record = owner.record
    assert (record.failures.failed, record.crashes, record.reached, record.due) == (0, 0, 0, 0)
    assert (record.operation, record.is_protected, record.is_notified) == (None, False, False)


def test_tail_call_uses_no_position_twice_and_has_no_compensations() -> None:
    owner = after(RESTART, RESTART, has_compensations=True)
    assert (owner.record.base, owner.record.position) == (2, 3)
    assert not owner.record.has_compensations


def test_attempt_that_stops_during_its_replay_keeps_the_compensations() -> None:
    owner = after(STEP, has_compensations=True)
    owner.advance(REFUSE)
    assert owner.record.has_compensations


def test_record_has_the_position_of_the_first_compensation() -> None:
    owner = after()
    for is_compensating in False, True, True:
        owner.advance(STEP, b"entry", is_compensating=is_compensating)
    assert owner.record.saga.first_compensation == 3


def test_empty_note_keeps_the_error() -> None:
    assert after(Note("failed"), Note()).record.error == "failed"


def test_resumed_step_fixes_its_new_arguments() -> None:
    owner = after(STEP, FAIL)
    assert (owner.record.operation, owner.record.attempts) == (PAY._replace(digest=b""), 1)
    owner.rules.resume()
    owner.advance(STEP)
    assert (owner.record.operation, owner.record.attempts) == (PAY, 2)


# Waits.


@pytest.mark.parametrize(
    ("ms", "verdict", "timer"),
    [(-1, TIMED_OUT, None), (0, TIMED_OUT, None), (1, SUSPENDED, 1), (2**70, SUSPENDED, None)],
)
def test_wait_has_a_timer_only_for_a_finite_delay(ms: int, verdict: str, timer: int | None) -> None:
    owner = after()
    assert (owner.advance(replace(SLEEP, ms=ms)), owner.timer) == (verdict, timer)
    assert 0 <= owner.record.due <= NEVER


def test_early_timer_is_set_again_for_the_rest_of_the_wait() -> None:
    owner = after(SLEEP)
    owner.now = 4
    owner.rules.wake()
    assert (owner.advance(SLEEP), owner.timer, owner.casts) == (SUSPENDED, 1, [])


@pytest.mark.parametrize(
    ("wait", "name"),
    [(RECEIVE, "stop :: Int"), (Wait(Operation("sleep", "go", "()"), 5), "go :: ()")],
)
def test_other_signal_does_not_end_a_wait(wait: Wait, name: str) -> None:
    owner = after(wait)
    owner.rules.signal(name, b"")
    assert (owner.record.state, owner.warnings) == ("waiting", [])


def test_second_signal_or_notification_begins_no_second_attempt() -> None:
    for wait in RECEIVE, AWAIT:
        owner = after(wait, wait)
        for _ in range(2):
            owner.rules.signal("go :: ()", b"")
            owner.rules.notify()
        assert (owner.record.fence.attempt, owner.advance(wait)) == (2, PROCEED)


def test_names_of_signals_cannot_overflow_the_record() -> None:
    owner = after()
    owner.rules.signal("a" * 60_000, b"")
    with pytest.raises(Refusal, match="too many different signals"):
        owner.rules.signal("b", b"")


@pytest.mark.parametrize("command", [FINISH, FAIL])
def test_watcher_is_notified_once_when_the_run_is_settled(command: Command) -> None:
    owner = after()
    owner.rules.subscribe(OTHER)
    owner.rules.subscribe(OTHER)
    owner.advance(SLEEP)
    owner.rules.wake()
    assert owner.casts == []
    owner.advance(command)
    assert (owner.casts, owner.record.watchers.runs) == ([Notify()], ())
    owner.rules.subscribe(OTHER)
    assert owner.casts == [Notify()] * 2


def test_expiry_is_postponed_while_a_page_of_watchers_is_left() -> None:
    owner = after()
    owner.retention = 0
    owner.rules.subscribe(Address("type", "a" * 60_000))
    owner.rules.wake()
    assert (owner.timer, owner.record.watchers.runs) == (None, ())
    owner.advance(FINISH)
    owner.now = 1
    owner.rules.check_expiry()
    assert (owner.record.result.expiry, owner.is_deleted) == (1001, False)


def test_stale_timer_does_not_expire_an_unfinished_child() -> None:
    owner = after()
    owner.record.start.parent = Parent(*OTHER, "parent", 0)
    owner.rules.wake()
    assert owner.casts == []


# Permits.


def permit(number: int) -> Permit:
    return Permit("a", number, (1,))


def test_run_takes_one_permit_for_each_request_and_rejects_any_other() -> None:
    owner = after(LIMITED)
    assert not owner.rules.grant(permit(1)._replace(limiter="other"))
    assert [owner.rules.grant(permit(1)), owner.rules.grant(permit(2))] == [True, False]
    assert [owner.advance(LIMITED), owner.advance(LIMITED)] == [PROCEED, PROCEED]
    owner.advance(STEP, b"entry")
    assert not owner.rules.grant(permit(3))
    assert owner.advance(LIMITED, b"entry") == SUSPENDED
    tags = [cast.TAG for cast in owner.casts]
    assert tags == ["enqueue", "use_permit", "return_permit", "enqueue"]


def test_step_that_ends_while_it_waits_for_a_worker_counts_as_started() -> None:
    owner = after(LIMITED)
    owner.now += 1
    owner.rules.grant(permit(1))
    owner.advance(LIMITED)
    fence = owner.record.fence
    report = ReportWait(fence.member, fence.attempt, owner.record.position, is_waiting=True)
    for stale in replace(report, attempt=99), replace(report, position=99):
        owner.rules.report_wait(stale)
    assert len(owner.casts) == 2
    for _ in range(2):
        owner.rules.report_wait(report)
    owner.advance(STEP, b"entry")
    assert [cast.revoked for cast in owner.casts[1:-1]] == [0, owner.now, 0]


@pytest.mark.parametrize("is_crash", [False, True])
def test_lost_attempt_exchanges_its_permit_for_its_old_place(is_crash: bool) -> None:
    owner = after(LIMITED)
    owner.now = 5000
    owner.rules.grant(permit(1))
    owner.advance(LIMITED)
    if is_crash:
        owner.rules.lose(1)
    else:
        owner.advance(Release())
    first, _, second, returned = owner.casts
    assert (owner.record.state, second) == ("queued", first)
    assert returned == ReturnPermit("type", 1, is_used=True)


@pytest.mark.parametrize(("limiter", "since"), [("a", 0), ("~a ann", 5000)])
def test_holder_precedes_later_runs_unless_it_takes_turns(limiter: str, since: int) -> None:
    owner = after(replace(LIMITED, limits=(Limit(limiter, 1),)))
    owner.now, owner.is_full = 5000, True
    owner.rules.grant(Permit(limiter, 1))
    assert (owner.record.state, owner.record.since) == ("ready", since)


def test_run_without_a_permit_sends_nothing_to_a_limiter() -> None:
    assert after(STEP, Release()).casts == after(STEP, FINISH).casts == []


# Cancellation.


@pytest.mark.parametrize("state", ["waiting", "retrying", "queued", "blocked"])
def test_cancellation_wakes_a_run_with_compensations(state: str) -> None:
    owner = after(*PATHS[state], has_compensations=True)
    owner.rules.cancel(False, "")
    assert (owner.record.state, owner.timer) == ("running", None)
    assert owner.advance(PATHS[state][0]) == CANCEL


def test_cancelled_run_does_not_overtake_its_lane() -> None:
    owner = after(Release(), has_compensations=True)
    owner.rules.cancel(False, "")
    assert owner.record.state == "ready"


@pytest.mark.parametrize(("commands", "attempts"), [([SLEEP], [1]), ([LIMITED], [1]), ([FAIL], [])])
def test_cancellation_without_compensations_finishes_at_once(
    commands: list[Command], attempts: list[int]
) -> None:
    owner = after(*commands)
    owner.may_compensate = True
    owner.rules.cancel(False, "")
    assert (owner.record.state, owner.record.position) == ("cancelled", len(owner.rows))
    assert [Entry.decode(row).attempts for row in owner.rows[1:]] == attempts


def test_only_the_parent_cancels_a_child() -> None:
    owner = after(SLEEP)
    owner.record.start.parent = Parent(*OTHER, "parent", 0)
    for uid, state in ("stranger", "waiting"), ("parent", "cancelled"):
        assert owner.record.indexed[3] == "parent"
        owner.rules.cancel(False, uid)
        assert owner.record.state == state
    assert owner.record.indexed[3] == ""


def test_only_a_forced_cancellation_stops_compensations() -> None:
    owner = after(SLEEP, has_compensations=True, is_compensating=True)
    owner.rules.cancel(False, "")
    assert (owner.record.state, owner.record.cancellation) == ("waiting", 0)
    owner.rules.cancel(True, "")
    assert owner.record.state == "cancelled"


def test_second_cancellation_does_not_weaken_the_first() -> None:
    owner = after(STEP)
    owner.rules.cancel(True, "")
    owner.rules.cancel(False, "")
    crash(owner, 4)
    assert (owner.record.state, owner.record.cancellation) == ("running", FORCED)


@pytest.mark.parametrize(("step", "verdict"), [(STEP, SUSPENDED), (INTERRUPTIBLE, CANCEL)])
def test_cancellation_prevents_only_the_retry_of_an_interruptible_step(
    step: Begin, verdict: str
) -> None:
    owner = after(step)
    owner.rules.cancel(False, "")
    assert owner.advance(RETRY) == verdict


@pytest.mark.parametrize("command", [FAIL, REFUSE])
def test_cancellation_does_not_hide_a_later_failure(command: Command) -> None:
    owner = Owner()
    owner.rules.cancel(False, "")
    owner.advance(command)
    assert owner.record.state == "blocked"


@pytest.mark.parametrize(("commands", "is_compensating"), [([FAIL], True), ([STEP, FAIL], False)])
def test_abandoned_run_blocks_again_unless_its_body_has_panicked(
    commands: list[Command], is_compensating: bool
) -> None:
    owner = after(*commands, has_compensations=True)
    owner.rules.cancel(False, "")
    assert owner.advance(FAIL, is_compensating=is_compensating) == STOPPED
    owner.rules.resume()
    assert owner.record.cancellation == REQUESTED


def test_abandoned_parent_that_cannot_be_replayed_is_cancelled_by_force() -> None:
    owner = Owner()
    owner.advance(Begin(Operation("start")))
    owner.advance(REFUSE)
    owner.rules.cancel(False, "")
    owner.advance(REFUSE)
    assert (owner.record.cancellation, owner.record.fence.attempt) == (FORCED, 3)


@pytest.mark.parametrize(("crashes", "left"), [(0, 0), (4, 3)])
def test_only_a_culprit_continues_in_isolation(crashes: int, left: int) -> None:
    for unblock in lifecycle.Lifecycle.resume, lambda rules: rules.cancel(False, ""):
        owner = after(STEP, has_compensations=True)
        crash(owner, crashes)
        owner.advance(FAIL)
        unblock(owner.rules)
        assert (owner.record.state, owner.record.crashes) == ("running", left)
