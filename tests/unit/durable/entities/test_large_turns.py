"""Paged states under the driver, with entities that are defined in Python."""

from meshrt.durable.entities import driver, runtime, testing
from meshrt.process.observe.runtime_metrics import ENTITY_PAGES
from meshrt.process.scheduling.gc_pacer import pacer
from meshrt.values.collections.list import List
from tests.unit.durable.entities.driving import result_of


def fill(_me, _state):
    return List.adopt([bytes(1 << 15) for _ in range(100)]), None


def change_one(_me, state):
    return List.adopt([b"x" * len(item) if n == 50 else item for n, item in enumerate(state)]), None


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


def test_collector_knows_the_memory_of_large_entities(counter):
    def body(me):
        yield from store(me, 1)
        return pacer.known() >> 20

    store = counter.call("fill", fill)
    assert result_of(body) == 25


def test_metric_counts_the_written_pages(counter):
    def body(me):
        counts = []
        for call in store, change:
            yield from call(me, 1)
            counts.append(ENTITY_PAGES.series["Main.Counter",])
        return counts

    store = counter.call("fill", fill)
    change = counter.call("change", change_one)
    assert result_of(body) == [100, 101]
