"""The decision to offload jobs, with a simulated CPU clock and without workers."""

from collections.abc import Callable
from typing import Any

import pytest

from meshrt.process.multicore import cost_model, jobs, parallel_map

Program = Callable[..., Any]

# `log` gets the number of jobs that had started locally when the first one was offloaded.
JOBS = """
from meshrt.process.multicore import jobs, parallel_map
from meshrt.process.behaviours import job

started = []

def stall(me):
    # Stay runnable for longer than a batch without using CPU time, as on a busy machine.
    until = monotonic() + 0.03
    while monotonic() < until:
        yield me.yield_turn()

def long(me, count):
    started.append(me)
    clock.step = 0.02
    while not log and len(started) < count:
        yield me.yield_turn()

def map_jobs(me, items, work):
    class Mapping(parallel_map._Mapping):
        def share(self):
            log.append(len(started))
            self.next = len(self.items)
            yield me.yield_turn()
    yield from Mapping(me, items, Suspending(work)).run()
"""


class Clock:
    """A CPU clock that advances by `step` seconds whenever it is read."""

    def __init__(self) -> None:
        self.now = 0.0
        self.step = 0.00001

    def __call__(self) -> float:
        self.now += self.step
        return self.now


@pytest.fixture
def started_locally(program: Program, monkeypatch: pytest.MonkeyPatch) -> Program:
    clock = Clock()
    monkeypatch.setenv("MESH_CORES", "2")
    monkeypatch.setattr(cost_model, "_estimates", {})
    monkeypatch.setattr(jobs, "is_portable", lambda _function: True)
    # A test program replaces `_run_in_worker`. This restores it afterwards.
    monkeypatch.setattr(jobs, "_run_in_worker", jobs._run_in_worker)
    for module in (cost_model, jobs, parallel_map):
        monkeypatch.setattr(module, "thread_time", clock)
    return lambda source: program(JOBS + source, clock=clock).log


def test_map_does_not_mistake_a_stalled_job_for_a_short_one(started_locally: Program) -> None:
    assert started_locally("""
def work(me, item):
    started.append(me)
    yield from stall(me)
    clock.now += 0.1

def main(me):
    yield from map_jobs(me, [0] * 24, work)
""") == [1]


def test_map_offloads_a_few_long_jobs(started_locally: Program) -> None:
    assert started_locally("""
def main(me):
    yield from map_jobs(me, [4] * 4, long)
""") == [1]


def test_map_offloads_long_jobs_after_a_short_one(started_locally: Program) -> None:
    assert started_locally("""
def work(me, seconds):
    started.append(me)
    clock.now += seconds
    yield me.yield_turn()

def main(me):
    yield from map_jobs(me, [0] + [0.1] * 23, work)
""") == [2]


def test_async_jobs_wait_until_the_cost_of_the_first_is_known(started_locally: Program) -> None:
    assert (
        started_locally("""
def run_in_worker(me, *_arguments):
    log.append(len(started))
    yield me.yield_turn()
    return (None,)

def work(me):
    yield from stall(me)
    yield from long(me, 4)

def main(me):
    jobs._run_in_worker = run_in_worker
    clock.step = 0
    for pid in [jobs.start(me, Suspending(work)) for _ in range(4)]:
        yield from job.wait(me, pid)
""")[0]
        == 1
    )


def test_map_offloads_long_jobs_after_many_short_ones(started_locally: Program) -> None:
    (count,) = started_locally("""
def work(me, seconds):
    if seconds:
        started.append(me)
        clock.now += seconds
        # The time for the batch runs out during this job.
        parallel_map.scheduler.timers.fire(monotonic() + 0.03)
        yield me.yield_turn()

def main(me):
    clock.step = 0.0000001
    yield from map_jobs(me, [0] * 64 + [0.1] * 64, work)
""")
    assert count < 64
