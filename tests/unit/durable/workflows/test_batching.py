"""`Iter.batch` in processes and in steps, in virtual time."""

import threading
from collections.abc import Iterator
from itertools import count
from typing import Any

import pytest

from meshrt.durable.workflows.operations import api
from meshrt.process.behaviours import batching as _batching  # noqa: F401 - for the virtual clock
from meshrt.process.behaviours import job
from meshrt.process.core.process import current
from meshrt.process.core.reason import KILLED, PROGRAM_END
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.std.iter import batch, collect, take
from meshrt.values import Ok, Panic
from meshrt.values.collections.iter import Iter
from tests.unit.durable.workflows.program import CANCELLED, HOUR, Program, pause


def arrivals(program: Program, *delays: int) -> Iter:
    """Return an iterator that yields 0, 1, 2 and so on after each delay, and notes its closing."""

    def items() -> Iterator[int]:
        try:
            for number, delay in enumerate(delays):
                pause(delay)
                yield number
        finally:
            program.effects.append("closed")

    return Iter(items())


def timeline(program: Program, batches: Iter) -> list[tuple[int, list[int]]]:
    """Return each batch with the milliseconds after which it has arrived."""
    start = program.seconds
    return program.call(  # type: ignore[no-any-return]
        lambda: [(round((program.seconds - start) * 1000), [*items]) for items in batches]
    )


@pytest.fixture(autouse=True)
def start_runtime(program: Program) -> None:
    program.restart()


def test_first_item_starts_the_window_and_the_last_batch_does_not_wait(program: Program) -> None:
    batches = batch(arrivals(program, 100, 30, 40, 45, 500, 10), 50)
    assert timeline(program, batches) == [(150, [0, 1]), (220, [2, 3]), (725, [4, 5])]


def test_stalled_source_does_not_delay_a_batch(program: Program) -> None:
    batches = take(batch(arrivals(program, 10, HOUR), 50), 1)
    assert timeline(program, batches) == [(60, [0])]


def test_window_of_zero_yields_each_item_at_once(program: Program) -> None:
    assert timeline(program, batch(arrivals(program, 10, 10), 0)) == [(10, [0]), (20, [1])]


def test_empty_source_has_no_batch(program: Program) -> None:
    assert timeline(program, batch(arrivals(program), 50)) == []


def test_negative_window_panics(program: Program) -> None:
    with pytest.raises(Panic, match="the window of -1 ms is negative"):
        batch(arrivals(program), -1)


def test_batch_grows_while_the_consumer_is_busy(program: Program) -> None:
    batches = iter(batch(arrivals(program, 0, 60, 60, 60, HOUR), 50))
    program.call(next, batches)
    program.wait(1000)
    assert timeline(program, take(Iter(batches), 1)) == [(0, [1, 2, 3])]


def test_source_is_read_only_on_demand_and_one_full_batch_ahead(program: Program) -> None:
    numbers = iter(range(10_000))
    batches = iter(program.do(batch, Iter(numbers), HOUR))
    assert next(numbers) == 0
    assert [*program.do(next, batches)] == [*range(1, 1001)]
    assert next(numbers) == 2001


def test_endless_source_loses_no_item(program: Program) -> None:
    assert timeline(program, take(batch(Iter(count()), HOUR), 3)) == [
        (0, [*range(first, first + 1000)]) for first in (0, 1000, 2000)
    ]


def test_panic_of_the_source_follows_its_items(program: Program) -> None:
    def items() -> Iterator[int]:
        yield from (1, 2)
        raise Panic("no tea")

    batches = iter(batch(Iter(items()), HOUR))
    assert [*program.call(next, batches)] == [1, 2]
    with pytest.raises(Panic, match="no tea"):
        program.call(next, batches)
    assert program.crashes == []


def test_mailbox_of_the_consumer_is_untouched(program: Program) -> None:
    def consume() -> list[Any]:
        current().trap_exit = True
        current().send("earlier")
        collect(batch(arrivals(program, 10, 100), 50))
        collect(take(batch(arrivals(program, 10, HOUR), 50), 1))
        pause(100)
        return [*current().mailbox]

    assert program.call(consume) == ["earlier"]


def test_dropped_iterator_closes_its_source(program: Program) -> None:
    program.do(lambda: collect(take(batch(arrivals(program, 10, HOUR), 50), 1)))
    assert program.effects == ["closed"]


def test_iterator_can_be_dropped_in_another_thread(program: Program) -> None:
    held = [iter(batch(arrivals(program, 10, HOUR), 50))]
    program.do(lambda: next(held[0]))
    thread = threading.Thread(target=held.clear)
    thread.start()
    thread.join()
    program.wait(30)
    assert program.effects == ["closed"]


def test_killed_consumer_closes_its_source(program: Program) -> None:
    consumer = program.do(spawn, lambda _me: collect(batch(arrivals(program, HOUR), 50)))
    program.do(consumer.interrupt, KILLED)
    assert program.effects == ["closed"]


def test_iterator_that_outlives_its_consumer_is_closed_and_panics(program: Program) -> None:
    batches = iter(batch(arrivals(program, 0, HOUR), 0))
    program.do(lambda: Suspending(job.wait)(job.start(current(), next, batches)))
    assert program.effects == ["closed"]
    with pytest.raises(Panic, match="the job that reads the source was stopped"):
        program.call(next, batches)


def test_shutdown_of_the_reader_stops_the_consumer_without_a_crash(program: Program) -> None:
    def items() -> Iterator[int]:
        current().interrupt(PROGRAM_END)
        yield pause(HOUR)

    consumer = program.do(spawn, lambda _me: collect(batch(Iter(items()), 50)))
    assert (consumer.exit_reason, program.crashes) == (PROGRAM_END, [])


def test_cancelled_step_closes_its_source(program: Program) -> None:
    def stream() -> None:
        collect(batch(arrivals(program, 0, HOUR), 10))

    run = program.run(program.step("stream", stream, interruptible=True))
    run.cancel()
    assert (run.result, program.effects) == (CANCELLED, ["stream", "closed"])


def test_source_belongs_to_the_step_and_can_request_a_retry(program: Program) -> None:
    def items() -> Iterator[int]:
        if api.attempt_number() == 1:
            api.retry("busy", 5)
        yield api.attempt_number()

    run = program.run(program.step("stream", lambda: collect(batch(Iter(items()), 0))[0][0]))
    program.advance(10)
    assert (run.result, program.crashes) == (Ok(2), [])
