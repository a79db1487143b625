"""Paged states under the driver, with entities that are defined in Python."""

from meshrt.durable.entities import driver, runtime, testing
from meshrt.values.collections.list import List
from tests.unit.durable.entities.driving import result_of


def fill(_me, _state):
    return List.adopt([bytes(1 << 15) for _ in range(100)]), None


def test_decoding_of_a_large_state_has_time_besides_the_turn_timeout(counter, monkeypatch):
    def time_left(me, state):
        timer = runtime.current_driver()._turn_timers[driver.RUNNING[me]]
        return state, round((timer.due - driver.time.monotonic()) / 1000)

    def body(me):
        yield from store(me, 1)
        yield from testing.restart(me)
        return (yield from ask(me, 1)), (yield from ask(me, 1))

    monkeypatch.setattr(driver, "_DECODING_TIME", 1000.0)
    store, ask = counter.call("fill", fill), counter.call("time_left", time_left)
    assert result_of(body) == (3, 0)
