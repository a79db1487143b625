"""The rules of slots, limiters and records, one at a time."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest

from meshrt.entities.admin.verification import StoredEntity
from meshrt.store.interface import JournalRow
from meshrt.terms.stored import encode_term
from meshrt.workflows.admin import integrity
from meshrt.workflows.rules import limits
from meshrt.workflows.rules import record as states
from meshrt.workflows.rules.commands import (
    PROCEED,
    STOPPED,
    TIMED_OUT,
    AnsweredRequest,
    Begin,
    Finish,
    Note,
    Refuse,
    Wait,
)
from meshrt.workflows.rules.journal import Operation
from meshrt.workflows.rules.limits import Limiter, Waiter
from meshrt.workflows.rules.record import ISOLATED, READY, SUSPECT, Address, PageRange
from meshrt.workflows.rules.requests import Notify, NotifyPage
from meshrt.workflows.rules.slots import Lane, Slot, Slots
from tests.unit.workflows.owner import Owner

A, B = Lane("a", READY), Lane("b", READY)


def fill(slots: Slots, lane: Lane) -> list[Slot]:
    taken = []
    while slots.has_room(lane):
        taken.append(slots.take(lane))
    return taken


def test_one_workflow_leaves_a_slot_for_each_idle_one() -> None:
    slots = Slots(16, ["a", "b"], [], lambda: None)
    assert (len(fill(slots, A)), len(fill(slots, B))) == (15, 1)


def test_free_slot_goes_to_the_workflow_with_the_fewest() -> None:
    waiting: list[Lane] = []
    slots = Slots(4, ["a", "b"], waiting, lambda: None)
    first, second, *_ = fill(slots, A)
    assert not first.is_unfair
    waiting += [A, B]
    assert first.is_unfair
    first.release()
    assert (slots.next_lane(), slots.admits(A), second.is_unfair) == (B, False, False)


def test_suspects_run_in_smaller_groups() -> None:
    slots = Slots(100, ["a"], [], lambda: None)
    suspects = fill(slots, Lane("a", SUSPECT))
    assert len(suspects) == 16
    for slot in suspects:
        assert not slots.has_room(Lane("a", ISOLATED))
        slot.clear_suspicion()
    assert (len(fill(slots, Lane("a", ISOLATED))), slots.used) == (1, 17)


class Queue:
    """A limiter with its surroundings. `granted` has the tickets in the order of their grants."""

    def __init__(self) -> None:
        self.state = limits.LimiterState().to_term()
        self.now = 0
        self.granted: list[str] = []
        self.pages: dict[int, tuple[Waiter, ...]] = {}
        self.requested: list[int] = []

    def grant(self, waiter: Waiter) -> None:
        self.granted.append(waiter.ticket)

    def is_absent(self, type: str) -> bool:
        return False

    def write_page(self, number: int, waiters: tuple[Waiter, ...]) -> None:
        self.pages[number] = waiters

    def request_page(self, number: int) -> None:
        self.requested.append(number)

    def set_timer(self, ms: int) -> None:
        self.due = self.now + ms

    def apply(self, method: Callable[..., None], *arguments: Any) -> None:
        limiter = Limiter(limits.LimiterState.from_term(self.state), self.now, self)
        method(limiter, *arguments)
        self.state = limiter.finish().to_term()
        if self.requested:
            self.apply(Limiter.refill, self.pages.pop(self.requested.pop()))

    def fill(self, count: int, concurrency: int, rate: int) -> list[str]:
        tickets = [str(number) for number in range(count)]
        for ticket in tickets:
            self.apply(Limiter.acquire, Waiter(ticket, "type", ticket), concurrency, rate)
        return tickets


def test_long_queue_keeps_its_order_in_a_small_state() -> None:
    queue = Queue()
    tickets = queue.fill(1000, 3, 0)
    assert len(encode_term(queue.state)) < 3000
    for count, ticket in enumerate(tickets):
        assert queue.granted == tickets[: count + 3]
        queue.apply(Limiter.release, ticket)
    assert not queue.pages


def test_rate_counts_from_the_start_of_a_step() -> None:
    queue = Queue()
    queue.fill(2, 0, 1)
    queue.now = 5000
    queue.apply(Limiter.start, "0", 0, 1)
    assert (queue.granted, queue.due) == (["0"], 6000)
    queue.now = 6000
    queue.apply(Limiter.tick)
    assert queue.granted == ["0", "1"]


def test_limits_of_a_new_build_apply_to_the_backlog() -> None:
    queue = Queue()
    queue.fill(9, 1, 0)
    queue.apply(Limiter.start, "0", 3, 0)
    assert queue.granted == ["0", "1", "2"]


def test_rate_sets_its_timer_again_after_a_jump_of_the_clock() -> None:
    queue = Queue()
    queue.fill(2, 0, 1)
    queue.now = 3_600_000
    queue.apply(Limiter.start, "0", 0, 1)
    assert queue.due == 3_601_000


def test_holder_that_may_have_been_deleted_gets_its_grant_again() -> None:
    queue = Queue()
    queue.fill(2, 1, 0)
    queue.now = queue.due
    queue.apply(Limiter.tick)
    assert queue.granted == ["0", "0"]


def test_renewed_permit_goes_before_the_queue() -> None:
    queue = Queue()
    queue.fill(100, 1, 0)
    queue.apply(Limiter.renew, "0", Waiter("again", "type", "0"))
    assert queue.granted == ["0", "again"]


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


def test_holder_of_a_permit_keeps_its_places_through_a_crash() -> None:
    owner = Owner()
    owner.rules.advance(owner.progress(), Begin(Operation("step", "a"), concurrency=1))
    owner.now, owner.is_full = 5000, True
    owner.rules.grant("uid/1", (1,))
    assert (owner.record.state, owner.record.since) == (READY, 0)
    owner.rules.claim(1, "first", 7)
    owner.rules.lose(1)
    assert owner.casts[-1] == limits.Renew("uid/1", Waiter("uid/2", "type", "id"))
    assert [owner.rules.grant("uid/1", (1,)), owner.rules.grant("uid/2", (1,))] == [False, True]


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
        assert owner.record.signals == (("go :: ()", 1),)


def test_finished_run_does_not_expire_before_its_last_page_of_watchers() -> None:
    owner = Owner()
    watchers = [Address("type", letter * 60_000) for letter in "ab"]
    for watcher in watchers:
        owner.rules.subscribe(watcher)
    owner.rules.advance(owner.progress(), Finish(b""))
    for watcher in watchers:
        assert owner.casts[-1] == NotifyPage(2)
        owner.rules.wake()
        assert not owner.is_deleted
        owner.rules.notify_page([watcher], 2)
    owner.rules.wake()
    assert (owner.is_deleted, owner.casts[-1]) == (True, Notify())


@pytest.mark.parametrize(("stored", "findings"), [([0, 1], 0), ([1], 1), ([], 1)])
def test_verification_finds_a_missing_page_of_watchers(stored: list[int], findings: int) -> None:
    record = replace(Owner().record, position=0, watcher_pages=PageRange(0, 2))
    rows = (JournalRow("type", b"", record.watcher_stream, page, b"page") for page in stored)
    entity = StoredEntity(("type", b""), b"", None, rows)
    assert len(list(integrity._check_streams(entity, record, decodes=True))) == findings


def test_start_of_one_holder_does_not_free_the_rate_of_another() -> None:
    queue = Queue()
    queue.fill(4, 0, 2)
    queue.apply(Limiter.start, "0", 0, 2)
    queue.apply(Limiter.start, "unknown", 0, 2)
    queue.now = 500
    queue.apply(Limiter.start, "0", 0, 2)
    queue.now = 1000
    queue.apply(Limiter.tick)
    assert queue.granted == ["0", "1", "2"]
    queue.apply(Limiter.start, "1", 0, 3)
    assert queue.granted == ["0", "1", "2", "3"]


def test_start_in_the_future_counts_for_only_a_second() -> None:
    queue = Queue()
    queue.now = 3_600_000
    queue.fill(2, 0, 1)
    queue.apply(Limiter.start, "0", 0, 1)
    for queue.now in 0, 1000:
        queue.apply(Limiter.tick)
    assert queue.granted == ["0", "1"]


def test_early_tick_sets_the_timer_again() -> None:
    queue = Queue()
    queue.fill(2, 0, 1)
    queue.apply(Limiter.start, "0", 0, 1)
    queue.now = queue.due = 999
    queue.apply(Limiter.tick)
    assert queue.due == 1000


def test_new_requests_do_not_postpone_the_audit_of_the_holders() -> None:
    queue = Queue()
    queue.now = 100_000
    queue.fill(2, 1, 0)
    queue.apply(Limiter.tick)
    queue.now += 1
    queue.apply(Limiter.acquire, Waiter("late", "type", "late"), 1, 0)
    assert (queue.granted, queue.due) == (["0"], 160_000)
    queue.now = queue.due
    queue.apply(Limiter.tick)
    queue.apply(Limiter.tick)
    assert queue.granted == ["0", "0"]


def test_page_is_requested_once_and_no_later_run_overtakes_it() -> None:
    queue = Queue()
    state = limits.LimiterState(next_page=1, back=(Waiter("late", "type", "late"),))
    for _ in range(2):
        state = Limiter(state, 0, queue).finish()
    assert (queue.requested, queue.granted) == ([0], [])


def test_names_of_holders_cannot_overflow_the_state() -> None:
    queue = Queue()
    for ticket in "abc":
        queue.apply(Limiter.acquire, Waiter(ticket, "type", "x" * 75_000), 9, 0)
    assert queue.granted == ["a", "b"]


def test_new_run_overtakes_only_a_workflow_with_more_slots() -> None:
    waiting = [A]
    slots = Slots(4, ["a", "b"], waiting, lambda: None)
    assert (slots.admits(A), slots.admits(B)) == (False, False)
    slots.take(A)
    assert slots.admits(B)
    waiting.append(Lane("a", SUSPECT))
    assert slots.next_lane() == Lane("a", SUSPECT)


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
    slots = Slots(own + other, ["a", "b"], [waiting], lambda: None)
    slots.paused.add("paused")
    first, *_ = [slots.take(lane) for lane in [A] * own + [B] * other]
    assert first.is_unfair == is_unfair


def test_slot_is_held_back_again_when_a_workflow_becomes_idle() -> None:
    slots = Slots(16, ["a", "b"], [], lambda: None)
    slots.take(B).release()
    assert len(fill(slots, A)) == 15
