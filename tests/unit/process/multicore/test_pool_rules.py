"""Scheduling policy of the worker pool: which batches run in a worker and which run locally."""

from typing import Any

from meshrt.process.multicore.pool import STALL_TIMEOUT, Batch, Pool


def new_batch() -> Batch:
    return Batch(1, b"", b"", lambda _reply: None)


def submitted(pool: Pool, count: int, now: float = 0.0) -> list[Batch]:
    batches = [new_batch() for _ in range(count)]
    for each in batches:
        pool.submit(each, now)
    return batches


def count_taken_locally(pool: Pool, now: float) -> int:
    count = 0
    while pool.take_here(now) is not None:
        count += 1
    return count


def test_workers_take_batches_in_order() -> None:
    pool = Pool()
    pool.workers = 2
    batches = submitted(pool, 3)
    assert [pool.take(0.0) for _ in range(4)] == [*batches, None]


def test_without_workers_batches_run_locally_one_at_a_time() -> None:
    pool = Pool()
    first, second, _ = submitted(pool, 3)
    assert pool.take_here(0.0) is first
    assert pool.take_here(0.0) is None
    pool.done_here()
    assert pool.take_here(0.1) is second


def test_nothing_runs_locally_while_workers_make_progress() -> None:
    pool = Pool()
    pool.workers = 1
    submitted(pool, 100)
    for turn in range(50):
        now = turn * STALL_TIMEOUT / 2
        assert pool.take_here(now) is None
        pool.take(now)


def test_queued_batches_run_locally_when_workers_are_stuck() -> None:
    pool = Pool()
    pool.workers = 2
    submitted(pool, 4)
    pool.take(0.0)
    pool.take(0.0)
    assert pool.next_check() == STALL_TIMEOUT
    assert pool.take_here(STALL_TIMEOUT * 0.99) is None
    assert pool.take_here(STALL_TIMEOUT) is not None
    assert pool.take_here(STALL_TIMEOUT) is None
    # The batch finishes quickly, so the next one starts without a delay.
    pool.done_here()
    assert pool.take_here(STALL_TIMEOUT) is not None
    assert pool.next_check() is None


def test_local_fallback_backs_off_exponentially() -> None:
    """If many batches take minutes each, only a few compete with the actors for the CPU."""
    pool = Pool()
    pool.workers = 2
    submitted(pool, 100)
    pool.take(0.0)
    pool.take(0.0)
    counts: list[Any] = [count_taken_locally(pool, float(second)) for second in range(61)]
    assert sum(counts) == 6
    assert counts[1] == counts[2] == counts[4] == counts[8] == 1


def test_next_poll_is_due_exactly_when_a_batch_can_run_locally() -> None:
    for workers in (0, 2):
        pool = Pool()
        pool.workers = workers
        submitted(pool, 10, 5.0)
        for _ in range(5):
            due = pool.next_check()
            assert due is not None
            assert pool.take_here(due - 0.001) is None
            assert pool.take_here(due) is not None


def test_worker_gets_second_batch_only_if_there_is_one_for_each_worker() -> None:
    pool = Pool()
    pool.workers = 2
    submitted(pool, 2)
    assert pool.has_plenty
    pool.take(0.0)
    assert not pool.has_plenty


def test_unstarted_batches_of_a_lost_worker_are_requeued_first() -> None:
    pool = Pool()
    pool.workers = 1
    first, second, third = submitted(pool, 3)
    pool.take(0.0)
    pool.take(0.0)
    pool.withdraw(second)
    pool.restore_skipped([first, second])
    assert [pool.take(0.0) for _ in range(3)] == [first, third, None]


def test_withdrawn_batch_is_dequeued_or_marked_abandoned() -> None:
    pool = Pool()
    pool.workers = 1
    first, second = submitted(pool, 2)
    assert pool.take(0.0) is first
    assert not pool.withdraw(first)
    assert pool.withdraw(second)
    assert first.abandoned
    assert pool.take(0.0) is None
