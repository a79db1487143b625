"""The adaptive policy that decides when a connection busy-polls for incoming data."""

from itertools import pairwise

from meshrt.process.sockets.busy_polling import LONGEST, MISSES, RAPID_GAP, Polling


def in_conversation() -> Polling:
    polling = Polling()
    polling.slept(0.0)
    return polling


def rest(polling: Polling, now: float) -> float:
    """Return the length of the backoff that starts at `now`, in seconds, to within 1 ms."""
    began = now
    while polling.end(now) <= now:
        now += 0.001
    return now - began


def miss(polling: Polling, now: float, times: int = MISSES) -> None:
    for _ in range(times):
        assert polling.end(now) == now + LONGEST
        polling.record_miss(now)


def test_polling_lasts_less_than_a_millisecond() -> None:
    assert 0 < LONGEST < 0.001
    assert in_conversation().end(7.0) == 7.0 + LONGEST


def test_polling_continues_while_it_succeeds() -> None:
    polling = in_conversation()
    for now in range(1000):
        assert polling.end(now) > now
        polling.record_hit()


def test_repeated_misses_cause_a_growing_backoff() -> None:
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
    # At the maximum backoff, about three polls per second use 0.1% of a CPU.
    assert 0.9 < rests[-1] < 1.1


def test_successes_offset_misses() -> None:
    polling = in_conversation()
    for _ in range(100):
        miss(polling, 1.0, MISSES - 1)
        for _ in range(MISSES - 1):
            polling.record_hit()
    assert polling.end(1.0) > 1.0


def test_successes_shorten_the_backoff_gradually() -> None:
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


def test_polling_is_disabled_for_infrequent_messages() -> None:
    polling = Polling()
    assert polling.end(7.0) == 7.0
    for wait, worth in ((15.0, False), (RAPID_GAP / 2, True), (RAPID_GAP, False), (0.0, True)):
        polling.slept(wait)
        assert (polling.end(7.0) > 7.0) is worth
