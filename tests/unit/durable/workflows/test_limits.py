"""The rules of limiters, with a model of the index and of the timers."""

from collections.abc import Callable
from typing import Any

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.store.interface import encode_key
from meshrt.durable.workflows.rules import limits
from meshrt.durable.workflows.rules.backlog import START, Waiter
from meshrt.durable.workflows.rules.limits import Audit, Limiter, LimiterState, NoteMissing, Tick
from meshrt.durable.workflows.rules.record import Limit


class Queue:
    """A limiter with its surroundings. Runs have numbers as ids.

    Attributes:
        granted: The runs in the order of their grants.
        index: The runs that are queued in the store.
    """

    def __init__(self, concurrency: int = 0, rate: int = 0, key: str = "pay", **rest: Any) -> None:
        self.limit = Limit(key, concurrency, rate, **rest)
        self.state = LimiterState().to_term()
        self.now = self.due = self.rows_read = self.pages_requested = 0
        self.controls: dict[str, int] = {}
        self.granted: list[int] = []
        self.permits: dict[int, int] = {}
        self.index: dict[int, Waiter] = {}
        self.audits: dict[int, Audit] = {}
        self.checked: list[int] = []
        self.is_deleted = False
        self.reads_pages = True

    def limit_of(self, step: str) -> None:
        return None

    def is_absent(self, type: str) -> bool:
        return False

    def grant(self, waiter: Waiter, number: int) -> None:
        self.granted.append(run := int(waiter.address.id))
        self.permits[run] = number
        del self.index[run]

    def check(self, holder: Waiter, number: int) -> None:
        self.checked.append(int(holder.address.id))

    def request_page(self) -> None:
        self.pages_requested += 1

    def set_timer(self, request: Audit | Tick, ms: int) -> None:
        if isinstance(request, Audit):
            self.audits[request.number] = request
        else:
            self.due = self.now + ms

    def cancel_audit(self, number: int) -> None:
        self.audits.pop(number, None)

    def delete(self) -> None:
        self.is_deleted = True

    def apply(self, method: Callable[..., None], *arguments: Any) -> None:
        limiter = Limiter(self.limit.limiter, LimiterState.from_term(self.state), self.now, self)
        method(limiter, *arguments)
        self.state = limiter.finish().to_term()
        if self.pages_requested and self.reads_pages:
            self.pages_requested -= 1
            self.apply(self._read_page)

    def _read_page(self, limiter: Limiter) -> None:
        rest = [run for run in self.index.values() if run.rank >= limiter.backlog.cursor]
        page = sorted(rest)[: (size := limiter.page_size)]
        self.rows_read += len(page)
        limiter.take_page(page, size)

    def add(self, *runs: int, priority: int = 5, group: int = 0) -> Queue:
        for run in runs:
            self.index[run] = waiter = Waiter(priority, run, 0, encode_key(str(run)), "type", group)
            self.apply(Limiter.enqueue, limits.Enqueue(waiter, self.limit))
        return self

    def start(self, run: int, revoked: int = 0) -> None:
        self.apply(Limiter.use, limits.UsePermit("type", self.permits[run], self.limit, revoked))

    def release(self, run: int, *, is_used: bool = False) -> None:
        self.apply(Limiter.take_back, limits.ReturnPermit("type", self.permits[run], is_used))

    def tick(self, now: int) -> None:
        self.now = now
        self.apply(Limiter.tick, Tick())

    def drain(self) -> list[int]:
        for run in self.granted:
            self.release(run)
        return self.granted


@pytest.mark.slow
def test_long_queue_keeps_its_order_in_a_small_state_and_reads_each_row_about_once() -> None:
    queue = Queue(3).add(*range(1000))
    assert len(encode_term(queue.state)) < 1500
    for run in range(1000):
        assert queue.granted == [*range(min(run + 3, 1000))]
        queue.release(run)
    assert queue.rows_read < 2000
    assert not queue.audits


def test_revoked_start_counts_until_one_period_after_its_repetition() -> None:
    queue = Queue(rate=1).add(0, 1)
    queue.now = 10
    queue.start(0)
    queue.start(0, revoked=10)
    queue.tick(4000)
    queue.start(0)
    queue.tick(4999)
    assert queue.granted == [0]
    queue.tick(5000)
    assert queue.granted == [0, 1]


@pytest.mark.parametrize("revoked_at", [600, 1100], ids=["recent", "expired"])
def test_revocation_removes_only_its_own_start(revoked_at: int) -> None:
    queue = Queue(rate=3).add(0, 1)
    for run, queue.now in enumerate([10, 500]):
        queue.start(run)
    queue.now = revoked_at
    queue.start(0, revoked=10)
    queue.start(0)
    assert queue.add(2, 3).granted == [0, 1, 2]


def test_queue_that_only_the_index_has_is_read_to_its_end() -> None:
    queue = Queue(1000).add(0)
    queue.index = {run: Waiter(5, run, 0, encode_key(str(run)), "type") for run in range(1, 600)}
    queue.apply(lambda limiter: setattr(limiter.backlog, "cursor", START))
    assert queue.granted == [*range(600)]


@pytest.mark.slow
def test_state_does_not_grow_with_the_holders_or_the_recent_starts() -> None:
    queue = Queue(10_000, 10_000, period=60_000).add(*range(10_001))
    for queue.now in range(0, 10_000, 5):
        queue.start(queue.now)
    assert len(queue.granted) == len(queue.audits) == 10_000
    assert len(encode_term(queue.state)) < 300


def test_lower_priority_goes_first_from_any_depth() -> None:
    queue = Queue(1).add(*range(200)).add(200, priority=9).add(201, 202, priority=1).add(203)
    assert queue.drain() == [0, 201, 202, *range(1, 200), 203, 200]


def test_groups_take_turns() -> None:
    queue = Queue(1).add(0, 1, 2, 3, 4, group=1).add(5, 6, group=2)
    assert queue.drain() == [0, 1, 5, 2, 6, 3, 4]


def test_page_is_requested_once_and_no_later_run_overtakes_it() -> None:
    queue = Queue(1).add(*range(100))
    queue.reads_pages = False
    assert queue.add(100).drain() == [*range(65)]
    assert (queue.add(101).granted[-1], queue.pages_requested) == (64, 1)


def test_limits_of_a_new_build_apply_to_the_backlog() -> None:
    queue = Queue(1).add(*range(9))
    queue.limit = queue.limit._replace(concurrency=3)
    queue.start(0)
    assert queue.granted == [0, 1, 2]


# The rate.


@pytest.mark.parametrize("period", [1000, 60_000])
def test_rate_counts_from_the_start_of_a_step(period: int) -> None:
    queue = Queue(rate=1, period=period).add(0, 1)
    queue.now = 5000
    queue.start(0)
    assert (queue.granted, queue.due) == ([0], 5000 + period)
    queue.tick(queue.due)
    assert queue.granted == [0, 1]


def test_starts_in_one_bucket_count_until_the_last_has_expired() -> None:
    queue = Queue(rate=2).add(0, 1, 2)
    for queue.now in 0, 1:
        queue.start(queue.now)
    queue.tick(1000)
    assert (queue.granted, queue.due) == ([0, 1], 1001)


def test_start_of_one_holder_does_not_free_the_rate_of_another() -> None:
    queue = Queue(rate=2).add(0, 1, 2, 3)
    queue.start(0)
    queue.release(0, is_used=True)
    queue.tick(1000)
    assert queue.granted == [0, 1, 2]


def test_rate_sets_its_timer_again_after_a_jump_of_the_clock() -> None:
    queue = Queue(rate=2).add(0, 1, 2, 3)
    queue.start(0)
    queue.now = 3_600_000
    queue.start(1)
    assert queue.due == 3_601_000


def test_start_in_the_future_counts_for_only_a_period() -> None:
    queue = Queue(rate=1).add(0, 1)
    queue.now = 3_600_000
    queue.start(0)
    queue.tick(0)
    queue.tick(1000)
    assert queue.granted == [0, 1]


def test_early_tick_sets_the_timer_again() -> None:
    queue = Queue(rate=1).add(0, 1)
    queue.start(0)
    queue.due = 0
    queue.tick(999)
    assert queue.due == 1000


def test_limiter_that_has_missed_a_raised_rate_applies_it_long_before_the_period_is_over() -> None:
    queue = Queue(rate=1, key="~pay ann", period=86_400_000).add(0, 1)
    queue.start(0)
    queue.release(0, is_used=True)
    queue.controls["rate pay"] = 2
    queue.tick(queue.due)
    assert (queue.granted, queue.now) == ([0, 1], 960_000)


# Audits.


def test_missing_permit_is_taken_back_by_its_next_audit() -> None:
    queue = Queue(1).add(0, 1)
    (audit,) = queue.audits.values()
    queue.apply(Limiter.audit, audit)
    queue.apply(Limiter.note_missing, NoteMissing(audit.number))
    assert (queue.checked, queue.granted) == ([0], [0])
    queue.apply(Limiter.audit, audit)
    assert queue.granted == [0, 1]


def test_permit_that_is_returned_during_its_audit_is_not_taken_back_twice() -> None:
    queue = Queue(2).add(0, 1, 2, 3)
    queue.release(0)
    queue.apply(Limiter.note_missing, NoteMissing(queue.permits[0]))
    for audit in [*queue.audits.values()]:
        queue.apply(Limiter.audit, audit)
    assert queue.granted == [0, 1, 2]
    queue.tick(10**7)
    assert not LimiterState.from_term(queue.state).missing


def test_forgotten_permit_frees_no_other() -> None:
    queue = Queue(1).add(0)
    queue.apply(lambda limiter: limiter._holders.clear())
    queue.add(1, 2).release(0)
    assert queue.granted == [0, 1]


# Values.


def test_limiter_of_a_value_is_deleted_when_its_starts_have_expired() -> None:
    queue = Queue(1, 5, key="~pay ann").add(0)
    queue.start(0)
    queue.release(0, is_used=True)
    assert (queue.is_deleted, queue.due) == (False, 1000)
    queue.tick(1000)
    assert queue.is_deleted


def test_value_has_few_permits_beyond_its_running_steps_and_still_reaches_its_limit() -> None:
    queue = Queue(500, key="~pay ann").add(*range(600))
    assert len(queue.granted) == 32
    for run in queue.granted:
        queue.start(run)
    assert len(queue.granted) == 500


def test_different_values_have_different_short_keys() -> None:
    values = ["ann", "", "a b", "\0", "\ud800", "é" * 500, "é" * 501, "#", 7]
    values.append(limits.limiter_of("pay", "#").removeprefix("~pay "))
    keys = {limits.limiter_of("pay", value) for value in values}
    assert len(keys) == len(values)
    assert all(key.isprintable() and len(key.encode()) < 100 for key in keys)


@pytest.mark.parametrize(
    ("key", "is_total", "control", "count"),
    [
        ("pay", False, "concurrency pay", 3),
        ("pay", False, "total_concurrency pay", 3),
        ("pay", False, "concurrency other", 1),
        ("pay", True, "concurrency pay", 1),
        ("pay", True, "total_concurrency pay", 3),
        ("~pay ann", False, "concurrency pay", 3),
        ("~pay ann", False, "total_concurrency pay", 1),
    ],
)
def test_control_replaces_only_its_own_limit(
    key: str, is_total: bool, control: str, count: int
) -> None:
    queue = Queue(1, key=key, is_total=is_total)
    queue.controls[control] = 3
    assert len(queue.add(*range(9)).granted) == count
