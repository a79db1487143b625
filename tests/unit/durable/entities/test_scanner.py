"""The pacing of the scans for stored messages."""

import pytest

from meshrt.durable.entities.rules.scanner import MAX_TIMER_POLLS, Scanner
from meshrt.durable.store.interface import Cursor, Queue, Scan

CASTS, TIMERS = Queue("Box", False), Queue("Box", True)


def next_page(scanner: Scanner) -> tuple[Queue, Cursor | None] | None:
    return scanner.next_page(lambda _name: True)


def poll(scanner: Scanner, queues: list[Queue], now: float, has_backlog: bool = True) -> None:
    scanner.on_polled(queues, now, lambda _name: has_backlog)


def after_pass(queue: Queue, rows: int) -> Scanner:
    """Return a scanner that has completed a pass of two pages at time 0 and wall-clock time 7."""
    scanner = Scanner()
    poll(scanner, [queue], 0)
    scanner.on_scanned(queue, Scan([], rows // 2, ("s", b"k")), 0, 6)
    poll(scanner, [queue], 0)
    assert next_page(scanner) == (queue, ("s", b"k"))
    assert (scanner.is_idle, scanner.may_find_casts) == (False, not queue.is_timers)
    scanner.on_scanned(queue, Scan([], rows // 2, None), 0, 7)
    assert scanner.is_idle
    return scanner


@pytest.mark.parametrize(("rows", "rest"), [(1000, 2), (10**6, 8)])
def test_passes_over_casts_rest_in_proportion_to_their_cost(rows: int, rest: float) -> None:
    scanner = after_pass(CASTS, rows)
    poll(scanner, [CASTS], rest - 0.01)
    assert next_page(scanner) is None
    poll(scanner, [CASTS], rest)
    assert next_page(scanner) == (CASTS, None)


@pytest.mark.parametrize(("rows", "rest"), [(10_000, 2), (10**7, 200)])
def test_resting_queue_of_timers_is_scanned_only_for_new_ones(rows: int, rest: float) -> None:
    scanner = after_pass(TIMERS, rows)
    # The first page, at time 6, may have finished some shards.
    for wall in (6, 7):
        poll(scanner, [TIMERS], rest - 0.01)
        assert next_page(scanner) == (TIMERS, wall)
        scanner.on_scanned(TIMERS, Scan([], 1000, None), rest - 0.01, wall + 1)
    poll(scanner, [TIMERS], rest)
    assert next_page(scanner) == (TIMERS, None)


def test_rest_ends_when_the_queue_is_empty() -> None:
    scanner = after_pass(CASTS, 1000)
    poll(scanner, [], 0)
    poll(scanner, [CASTS], 0)
    assert next_page(scanner) == (CASTS, None)


def test_rest_over_casts_ends_when_the_inbox_has_caught_up() -> None:
    for queue, cursor in (CASTS, None), (TIMERS, 6):
        scanner = after_pass(queue, 10_000)
        poll(scanner, [queue], 0, has_backlog=False)
        assert next_page(scanner) == (queue, cursor)


def test_restart_ends_a_rest_and_repeats_a_running_pass() -> None:
    scanner = after_pass(CASTS, 1000)
    for cursor in (None, ("s", b"k")):
        scanner.restart()
        assert scanner.may_find_casts and not scanner.is_idle
        poll(scanner, [CASTS], 0)
        assert next_page(scanner) == (CASTS, cursor)
        scanner.on_scanned(CASTS, Scan([], 1, None if cursor else ("s", b"k")), 0, 0)
    assert next_page(scanner) == (CASTS, None)


def test_queues_take_turns_and_a_full_type_is_skipped() -> None:
    scanner, other = Scanner(), Queue("Other", False)
    poll(scanner, [CASTS, other], 0)
    assert scanner.next_page(lambda name: name != "Box") == (other, None)
    scanner.postpone(CASTS)
    assert next_page(scanner) == (other, None)


def test_only_the_earliest_timers_get_polls_and_close_ones_share_them() -> None:
    scanner = Scanner()
    for due in range(MAX_TIMER_POLLS + 9, 0, -1):
        scanner.expect_timer(due + 0.001)
        scanner.expect_timer(due + 0.002)
    scanner.begin_poll(MAX_TIMER_POLLS - 0.5, 60)
    assert scanner.poll_at == pytest.approx(MAX_TIMER_POLLS + 0.005)
    scanner.begin_poll(MAX_TIMER_POLLS + 0.5, 60)
    assert scanner.poll_at == MAX_TIMER_POLLS + 60.5
