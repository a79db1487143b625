"""Who does which piece of work."""

from __future__ import annotations

from typing import Any

from meshrt.multicore.pool import STALL_TIMEOUT, Batch, Pool


def piece() -> Batch:
    return Batch(1, b"", b"", lambda _reply: None)


def submitted(pool: Pool, count: int, now: float = 0.0) -> list[Batch]:
    pieces = [piece() for _ in range(count)]
    for each in pieces:
        pool.submit(each, now)
    return pieces


def taken_here(pool: Pool, now: float) -> int:
    count = 0
    while pool.take_here(now) is not None:
        count += 1
    return count


def test_workers_take_pieces_in_order() -> None:
    pool = Pool()
    pool.workers = 2
    pieces = submitted(pool, 3)
    assert [pool.take(0.0) for _ in range(4)] == [*pieces, None]


def test_without_workers_one_is_done_here_after_the_other() -> None:
    pool = Pool()
    first, second, _ = submitted(pool, 3)
    assert pool.take_here(0.0) is first
    assert pool.take_here(0.0) is None
    pool.done_here()
    assert pool.take_here(0.1) is second


def test_nothing_is_done_here_while_workers_make_progress() -> None:
    pool = Pool()
    pool.workers = 1
    submitted(pool, 100)
    for turn in range(50):
        now = turn * STALL_TIMEOUT / 2
        assert pool.take_here(now) is None
        pool.take(now)


def test_behind_endless_jobs_others_get_their_turn() -> None:
    pool = Pool()
    pool.workers = 2
    submitted(pool, 4)
    pool.take(0.0)
    pool.take(0.0)
    assert pool.next_check() == STALL_TIMEOUT
    assert pool.take_here(STALL_TIMEOUT * 0.99) is None
    assert pool.take_here(STALL_TIMEOUT) is not None
    assert pool.take_here(STALL_TIMEOUT) is None
    # It is short: the next one need not wait.
    pool.done_here()
    assert pool.take_here(STALL_TIMEOUT) is not None
    assert pool.next_check() is None


def test_long_jobs_do_not_all_come_here() -> None:
    """Of many that take minutes each, few are done beside the actors."""
    pool = Pool()
    pool.workers = 2
    submitted(pool, 100)
    pool.take(0.0)
    pool.take(0.0)
    counts: list[Any] = [taken_here(pool, float(second)) for second in range(61)]
    assert sum(counts) == 6
    assert counts[1] == counts[2] == counts[4] == counts[8] == 1


def test_the_next_check_is_when_there_is_something_to_take() -> None:
    for workers in (0, 2):
        pool = Pool()
        pool.workers = workers
        submitted(pool, 10, 5.0)
        for _ in range(5):
            due = pool.next_check()
            assert due is not None
            assert pool.take_here(due - 0.001) is None
            assert pool.take_here(due) is not None


def test_a_second_piece_is_for_a_worker_if_the_others_have_one() -> None:
    pool = Pool()
    pool.workers = 2
    submitted(pool, 2)
    assert pool.has_plenty
    pool.take(0.0)
    assert not pool.has_plenty


def test_what_a_lost_worker_had_not_begun_comes_first() -> None:
    pool = Pool()
    pool.workers = 1
    first, second, third = submitted(pool, 3)
    pool.take(0.0)
    pool.take(0.0)
    pool.withdraw(second)
    pool.restore_skipped([first, second])
    assert [pool.take(0.0) for _ in range(3)] == [first, third, None]


def test_what_nobody_wants() -> None:
    pool = Pool()
    pool.workers = 1
    first, second = submitted(pool, 2)
    assert pool.take(0.0) is first
    assert not pool.withdraw(first)
    assert pool.withdraw(second)
    assert first.abandoned
    assert pool.take(0.0) is None
