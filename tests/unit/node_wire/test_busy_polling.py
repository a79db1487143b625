"""When it is worth while to poll for what a peer sends, and when not."""

from __future__ import annotations

from itertools import pairwise

from meshrt.node.wire.busy_polling import LONGEST, MISSES, RAPID_GAP, Polling


def in_conversation() -> Polling:
    polling = Polling()
    polling.slept(0.0)
    return polling


def rest(polling: Polling, now: float) -> float:
    """How long it rests from `now` on, by looking every millisecond."""
    began = now
    while polling.end(now) <= now:
        now += 0.001
    return now - began


def miss(polling: Polling, now: float, times: int = MISSES) -> None:
    for _ in range(times):
        assert polling.end(now) == now + LONGEST
        polling.record_miss(now)


def test_it_lasts_a_fraction_of_a_millisecond() -> None:
    assert 0 < LONGEST < 0.001
    assert in_conversation().end(7.0) == 7.0 + LONGEST


def test_a_peer_that_answers_in_time_is_looked_out_for_always() -> None:
    polling = in_conversation()
    for now in range(1000):
        assert polling.end(now) > now
        polling.record_hit()


def test_after_some_misses_there_is_a_rest_that_grows() -> None:
    polling = in_conversation()
    rests = []
    now = 100.0
    for _ in range(10):
        miss(polling, now)
        rests.append(rest(polling, now))
        now += rests[-1]
    assert 0.005 < rests[0] < 0.02
    assert all(later >= earlier for earlier, later in pairwise(rests))
    assert rests[-1] == rests[-2]
    # Three times in a second at the most: a thousandth of a processor.
    assert 0.9 < rests[-1] < 1.1


def test_answers_in_time_make_misses_good() -> None:
    polling = in_conversation()
    for _ in range(100):
        miss(polling, 1.0, MISSES - 1)
        for _ in range(MISSES - 1):
            polling.record_hit()
    assert polling.end(1.0) > 1.0


def test_answers_in_time_shorten_the_rest_little_by_little() -> None:
    polling = in_conversation()
    now = 100.0
    for _ in range(8):
        miss(polling, now)
        now += rest(polling, now)
    polling.record_hit()
    miss(polling, now)
    assert rest(polling, now) > 0.5
    now += 10
    for _ in range(500):
        polling.record_hit()
    miss(polling, now)
    assert rest(polling, now) < 0.02


def test_there_is_none_for_who_speaks_now_and_then() -> None:
    polling = Polling()
    assert polling.end(7.0) == 7.0
    for wait, worth in ((15.0, False), (RAPID_GAP / 2, True), (RAPID_GAP, False), (0.0, True)):
        polling.slept(wait)
        assert (polling.end(7.0) > 7.0) is worth
