"""The rules for the record of one unit of clustered work."""

import pytest

from meshrt.durable.continuity import record as rules
from meshrt.durable.continuity.record import COMPLETED, LOST, REJECTED, RUNNING, WAITING, Record

RETENTION = 1000


def work(origin: str = "first", *, limit: int = 2, life: int = 0) -> Record:
    return Record("digest", "resize", "cat", limit, limit, origin, "a", life, runs=1)


def begun(record: Record, member: int = 7, life: int = 1) -> Record:
    return rules.begin(record, record.run_uid, member, f"node {member}", record.limit, life)


def checked(record: Record, *members: int, now: int = 0) -> Record:
    return rules.check_member(record, members, now, RETENTION)


def evicted(record: Record) -> Record:
    """Return a record without a run one lease time after its member was evicted."""
    lost = checked(record)
    assert lost.phase == LOST
    return checked(lost)


def finished(record: Record, error: str = "") -> Record:
    return rules.settle(record, record.run_uid, error)


def test_key_is_accepted_once() -> None:
    for known in (work(), begun(work()), finished(begun(work()))):
        assert rules.submit(known, work("second")) == (known, "duplicate")
        assert rules.submit(known, work("second")._replace(digest="other")) == (known, "conflict")
        assert rules.submit(known, work()) == (known, "accepted")


def test_failed_work_is_not_retried_but_can_be_submitted_again() -> None:
    failed = finished(begun(work()), "panic: too small")
    assert (failed.phase, failed.error, failed.payload) == (REJECTED, "panic: too small", "")
    assert rules.submit(failed, work()) == (failed, "accepted")
    assert rules.submit(failed, work("second")) == (work("second"), "accepted")


def test_record_mirrors_the_attempts_of_its_run() -> None:
    second = begun(begun(work(), 7), 8)
    assert (second.phase, second.attempt, second.node) == (RUNNING, 2, "node 8")
    last = finished(second, "noconnection")
    assert (last.phase, last.error) == (REJECTED, "noconnection")


def test_work_with_the_limit_1_begins_once() -> None:
    once = begun(work(limit=1))
    assert begun(once, 8) is once
    # The limit is that of the executor's build.
    once = rules.begin(work(limit=2), work().run_uid, 7, "a", 1, 1)
    assert once.limit == 1 and begun(once, 8) is once


def test_run_that_is_lost_before_the_work_has_begun_is_replaced() -> None:
    replaced = finished(work(limit=1), "noconnection")
    assert (replaced.phase, replaced.attempt, replaced.runs) == (WAITING, 1, 2)


def test_superseded_run_changes_nothing() -> None:
    stale = work().run_uid
    for record in (finished(work(), "noconnection"), rules.abandon(work()), work("second")):
        assert rules.begin(record, stale, 7, "a", 2, 1) is record
        assert rules.settle(record, stale, "") is record


def test_submitter_cannot_complete_a_function() -> None:
    running = begun(work())
    assert rules.finish(running, running.attempt_id, "") is running


def test_work_without_a_node_waits_for_at_least_the_retention_time() -> None:
    assert rules.abandon(work()).error == "no node defines resize"
    lost = rules.abandon(begun(work()))
    assert lost.phase == LOST and begun(lost).phase == RUNNING
    assert rules.abandon(lost).error == "no node defines resize"


def test_work_of_an_earlier_schema_gets_a_run_if_it_has_an_attempt_left() -> None:
    running = work()._replace(runs=0, phase=RUNNING, member=7, left=1)
    assert checked(running, 7, now=RETENTION + 1) is running
    assert evicted(running) == work()._replace(left=1, attempt=2)
    assert evicted(running._replace(left=0)).error == "noconnection"


def test_submitter_holds_its_key_until_its_node_is_lost_or_the_key_expires() -> None:
    held = Record("digest", "", "", 1, 0, "first", "a", phase=RUNNING, member=7)
    assert checked(held, 7, now=RETENTION) is held
    assert checked(held, 7, now=RETENTION + 1).error == "expired"
    assert evicted(held).error == "noconnection"
    # An attempt that finishes in time, or whose member appears, is not lost.
    assert rules.finish(checked(held), held.attempt_id, "").phase == COMPLETED
    assert checked(checked(held), 7).phase == RUNNING
    assert rules.finish(held, "1/second", "") is held


def test_startup_function_runs_once_in_each_life() -> None:
    done = finished(begun(work(life=1)))
    assert rules.submit(done, work("second", life=1)) == (done, "duplicate")
    assert rules.submit(done, work("second", life=2)) == (work("second", life=2), "accepted")
    # An attempt that is left over from the previous life counts as the run for this one.
    resumed = finished(begun(work(life=1), life=2))
    assert rules.submit(resumed, work("second", life=2))[1] == "duplicate"


@pytest.mark.parametrize(
    ("limit", "life", "phase"), [(2, 1, WAITING), (1, 2, WAITING), (1, 1, REJECTED)]
)
def test_starting_node_renews_the_attempts_of_a_startup_function(
    limit: int, life: int, phase: int
) -> None:
    last = begun(work(limit=limit, life=1))
    renewed, outcome = rules.submit(last, work("second", limit=limit, life=life))
    assert outcome == "duplicate"
    assert finished(renewed, "noconnection").phase == phase
