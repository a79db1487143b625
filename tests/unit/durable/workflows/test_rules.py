"""The rules of slots and records, one at a time."""

from dataclasses import replace

import pytest

from meshrt.durable.workflows.rules import record as states
from meshrt.durable.workflows.rules.commands import (
    PROCEED,
    STOPPED,
    TIMED_OUT,
    AnsweredRequest,
    Finish,
    Note,
    Refuse,
    Wait,
)
from meshrt.durable.workflows.rules.journal import Operation
from meshrt.durable.workflows.rules.record import (
    ISOLATED,
    READY,
    SUSPECT,
    Address,
)
from meshrt.durable.workflows.rules.requests import Notify, NotifyPage
from meshrt.durable.workflows.rules.slots import Lane, Slot, Slots
from tests.unit.durable.workflows.owner import Owner

A, B = Lane("a", READY), Lane("b", READY)


def fill(slots: Slots, lane: Lane) -> list[Slot]:
    taken = []
    while slots.has_room(lane):
        taken.append(slots.take(lane))
    return taken


@pytest.mark.parametrize(
    ("limit", "shares"), [(256, [224, 28, 4]), (16, [14, 1, 1]), (4, [4, 0, 0]), (1, [1, 0, 0])]
)
def test_each_workflow_leaves_room_for_the_others(limit: int, shares: list[int]) -> None:
    slots = Slots(limit, ["a", "b", "c"], [], lambda: None)
    assert slots.room(A) == shares[0]
    assert [len(fill(slots, Lane(name, READY))) for name in "abc"] == shares


def test_only_limited_workflow_gets_all_slots() -> None:
    slots = Slots(256, ["a", "work"], [], lambda: None, is_limited="a".__eq__)
    assert len(fill(slots, A)) == 256


def is_served(lane: Lane) -> bool:
    return lane.type != "paused"


def test_free_slot_goes_to_the_workflow_with_the_fewest() -> None:
    waiting: list[Lane] = []
    slots = Slots(4, ["a", "b"], waiting, lambda: None)
    first, second, *_ = fill(slots, A)
    assert not first.is_unfair
    waiting += [A, B]
    assert first.is_unfair
    first.release()
    assert (slots.next_lane(waiting), slots.admits(A), second.is_unfair) == (B, False, False)


def test_suspects_run_in_smaller_groups() -> None:
    slots = Slots(100, ["a"], [], lambda: None)
    suspects = fill(slots, Lane("a", SUSPECT))
    assert len(suspects) == 16
    for slot in suspects:
        assert not slots.has_room(Lane("a", ISOLATED))
        slot.clear_suspicion()
    assert (len(fill(slots, Lane("a", ISOLATED))), slots.used) == (1, 17)


def test_superseded_attempt_cannot_append() -> None:
    owner = Owner()
    superseded = owner.progress(b"entry")
    owner.rules.lose(1)
    assert (owner.begin(superseded), owner.rows[1:]) == (STOPPED, [])


def test_repeated_advance_appends_once() -> None:
    owner = Owner()
    progress = owner.progress(b"entry")
    assert [owner.begin(progress), owner.begin(progress)] == [PROCEED, STOPPED]
    assert (owner.rows[1:], owner.record.state) == ([b"entry"], states.RUNNING)


def test_reply_is_retained_until_its_entry_is_appended() -> None:
    owner = Owner()
    owner.begin(replace(owner.progress(b"entry"), request=AnsweredRequest("type", b"key", b"id")))
    assert owner.released == [b"id"]


def test_fourth_crash_at_one_operation_blocks_the_run() -> None:
    owner = Owner()
    owner.rules.lose(1)
    owner.begin(owner.progress(b"entry"))
    for _ in range(4):
        owner.rules.lose(1)
    assert owner.lanes == [READY, READY, READY, SUSPECT, ISOLATED]
    assert owner.record.state == states.BLOCKED


def test_refused_run_is_offered_to_each_other_host_before_it_blocks() -> None:
    owner = Owner(hosts=(1, 2))
    owner.rules.advance(owner.progress(), Refuse("a mismatch"))
    assert owner.record.state == states.OFFERED
    assert [owner.rules.claim(1, "first", 7), owner.rules.claim(2, "second", 7)] == [False, True]
    owner.rules.advance(owner.progress(), Refuse("a mismatch"))
    assert (owner.record.state, owner.record.error) == (states.BLOCKED, "a mismatch")


def test_cancellation_needs_a_slot_only_for_compensations() -> None:
    for has_compensations, state in ((False, states.CANCELLED), (True, states.RUNNING)):
        owner = Owner()
        progress = replace(owner.progress(), has_compensations=has_compensations)
        owner.rules.advance(progress, Wait(Operation("sleep"), 5))
        owner.rules.cancel(False, "")
        assert owner.record.state == state


def test_cancellation_between_operations_lets_the_body_register_its_compensation() -> None:
    owner = Owner()
    owner.rules.advance(owner.progress(b"a large result"), Note())
    owner.is_full = True
    owner.rules.lose(1)
    owner.rules.cancel(False, "")
    assert (owner.record.state, owner.record.cancellation) == (states.READY, states.REQUESTED)


def test_receive_takes_only_a_signal_that_has_arrived_before_its_timeout() -> None:
    wait = Wait(Operation("receive", "go", "()"), 5)
    for arrival, verdict in ((4, PROCEED), (5, TIMED_OUT)):
        owner = Owner()
        owner.rules.advance(owner.progress(), wait)
        owner.now = arrival
        owner.rules.signal("go :: ()", b"")
        owner.now = 9
        owner.rules.wake()
        for _ in range(2):
            assert owner.rules.advance(owner.progress(), wait) == verdict
            owner.rules.lose(1)
        assert owner.record.signal_counts == (("go :: ()", 1),)


def test_finished_run_does_not_expire_before_its_last_page_of_watchers() -> None:
    owner = Owner()
    watchers = [Address("type", letter * 60_000) for letter in "ab"]
    for watcher in watchers:
        owner.rules.subscribe(watcher)
    owner.rules.advance(owner.progress(), Finish(b""))
    for watcher in watchers:
        assert owner.casts[-1] == NotifyPage(2)
        owner.now = owner.record.result.expiry
        owner.rules.check_expiry()
        assert not owner.is_deleted
        owner.rules.notify_page([watcher], 2)
    owner.now = owner.record.result.expiry
    owner.rules.check_expiry()
    assert (owner.is_deleted, owner.casts[-1]) == (True, Notify())


def test_new_run_overtakes_only_a_workflow_with_more_slots() -> None:
    waiting = [A]
    slots = Slots(4, ["a", "b"], waiting, lambda: None)
    assert (slots.admits(A), slots.admits(B)) == (False, False)
    slots.take(A)
    assert slots.admits(B)
    waiting.append(Lane("a", SUSPECT))
    assert slots.next_lane(waiting) == Lane("a", SUSPECT)


@pytest.mark.parametrize(
    ("own", "other", "waiting", "is_unfair"),
    [
        (3, 1, B, True),
        (2, 1, B, False),
        (2, 0, A, False),
        (2, 0, Lane("b", SUSPECT), False),
        (2, 0, Lane("paused", READY), False),
    ],
)
def test_slot_is_given_up_only_for_a_workflow_that_gains_by_it(
    own: int, other: int, waiting: Lane, is_unfair: bool
) -> None:
    slots = Slots(own + other, ["a", "b"], [waiting], lambda: None, serves=is_served)
    first, *_ = [slots.take(lane) for lane in [A] * own + [B] * other]
    assert first.is_unfair == is_unfair


def test_slot_is_held_back_again_when_a_workflow_becomes_idle() -> None:
    slots = Slots(16, ["a", "b"], [], lambda: None)
    slots.take(B).release()
    assert len(fill(slots, A)) == 14
