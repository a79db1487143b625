"""The rules for the record of one unit of clustered work."""

from __future__ import annotations

import pytest

from meshrt.continuity import record as rules
from meshrt.continuity.record import COMPLETED, LOST, REJECTED, RUNNING, WAITING, Record

RETENTION = 1000


def work(origin: str = "first", *, limit: int = 2, life: int = 0) -> Record:
    return Record("digest", "resize", "cat", limit, limit, origin, "a", life)


def begun(record: Record, member: int = 7, life: int = 1) -> Record:
    return rules.begin(record, record.attempt_id, member, f"node {member}", life)


def checked(record: Record, *members: int, is_hosted: bool = True, now: int = 0) -> Record:
    return rules.check(record, members, is_hosted, now, RETENTION)


def evicted(record: Record) -> Record:
    """Return the record one lease time after its executor was evicted."""
    lost = checked(record)
    assert lost.phase == LOST and begun(lost, 8) is lost
    return checked(lost)


def finished(record: Record, error: str = "") -> Record:
    return rules.finish(record, record.attempt_id, error)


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


def test_attempt_has_one_executor() -> None:
    running = begun(work(), 7)
    assert begun(running, 8) is running
    assert checked(running, 7, 8, now=10 * RETENTION) is running


def test_lost_attempts_count_towards_the_limit() -> None:
    second = evicted(begun(work()))
    assert (second.phase, second.attempt, second.payload) == (WAITING, 2, "cat")
    last = evicted(begun(second))
    assert (last.phase, last.error) == (REJECTED, "noconnection")


def test_released_attempts_do_not_count_unless_work_runs_at_most_once() -> None:
    record = work()
    for _ in range(5):
        record = rules.release(begun(record), record.attempt_id, True, 0)
    assert evicted(begun(record)).phase == WAITING
    once = begun(work(limit=1))
    assert rules.release(once, once.attempt_id, True, 0).phase == REJECTED
    assert rules.release(once, once.attempt_id, False, 0).phase == WAITING


def test_superseded_attempt_changes_nothing() -> None:
    stale = work().attempt_id
    waiting = evicted(begun(work()))
    assert rules.begin(waiting, stale, 7, "a", 1) is waiting
    for record in (waiting, begun(waiting, 8), begun(work("second"))):
        assert rules.finish(record, stale, "") is record
        assert rules.release(record, stale, True, 0) is record


def test_lost_attempt_that_finishes_in_time_is_not_repeated() -> None:
    lost = checked(begun(work()))
    assert finished(lost).phase == COMPLETED
    assert checked(lost, 7).phase == RUNNING


def test_work_without_a_node_waits_for_the_retention_time() -> None:
    assert checked(work(), is_hosted=False, now=RETENTION).phase == WAITING
    assert checked(work(), now=RETENTION + 1).phase == WAITING
    assert checked(work(), is_hosted=False, now=RETENTION + 1).error == "no node defines resize"


def test_submitter_holds_its_key_until_its_node_is_lost_or_the_key_expires() -> None:
    held = Record("digest", "", "", 1, 0, "first", "a", phase=RUNNING, member=7)
    assert checked(held, 7, now=RETENTION) is held
    assert checked(held, 7, now=RETENTION + 1).error == "expired"
    assert evicted(held).error == "noconnection"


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
    last = begun(work(limit=limit, life=1))._replace(left=0)
    renewed, outcome = rules.submit(last, work("second", limit=limit, life=life))
    assert outcome == "duplicate"
    assert evicted(renewed).phase == phase
