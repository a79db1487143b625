"""The pacing of the cycle collector: the objects that it scans, and the cycles that it frees.

Each test has its own OS process, because the collector belongs to the interpreter.
"""

import subprocess
from collections.abc import Callable

import pytest

Check = Callable[..., None]

COMMON = """
import gc, os, weakref
from meshrt.process.scheduling import gc_pacer
from meshrt.process.scheduling.gc_pacer import pacer
from meshrt.system import heap as heaps
from meshrt.system.run_mode import RUN_MODE

MB = 1 << 20
RUN_MODE.is_standalone = True
gc_pacer._INTERVAL = gc_pacer._NOTICE = 0
cycles = weakref.WeakSet()

class Cycle:
    def __init__(self, size=0):
        self.data, self.me = b"x" * size, self
        cycles.add(self)

def collections(kind):
    return sum(pacer.pauses[kind][:-1])

def fake_heap(**options):
    # The test assigns `memory` and `now`.
    global memory, now
    memory, now = 100 * MB, 0
    gc.disable()
    return heaps.Heap(lambda: memory, lambda: now, **options)
"""


@pytest.fixture
def check(in_own_process: Callable[..., subprocess.Popen[str]]) -> Check:
    """Return a function that runs the assertions of a source, and its `main` if it has one."""

    def run(source: str) -> None:
        with in_own_process(COMMON + source, "run(main)" if "def main" in source else "0") as child:
            assert (child.communicate(timeout=300)[1], child.returncode) == ("", 0)

    return run


@pytest.mark.slow
def test_collections_scan_few_objects_while_states_are_replaced(check: Check) -> None:
    check("""
def main(me):
    states = [None] * 10
    for turn in range(20):
        states[turn % 10] = [[] for _ in range(5000)]
        yield from me.sleep(1)
        assert len(gc.get_objects()) < 25_000
    assert collections("full") == 0
""")


@pytest.mark.slow
def test_collector_runs_while_only_trio_tasks_step_processes(check: Check) -> None:
    check("""
async def serve():
    while scheduler.parked is None:
        await trio.lowlevel.checkpoint()
    scheduler.hooks.in_turn(Cycle)
    return len(cycles)

def main(me):
    assert (yield from me.trio(serve)) == 0
""")


def test_recent_cycle_is_freed_when_the_memory_grows_or_after_100_steps(check: Check) -> None:
    check("""
heap = fake_heap()
for growth, steps in (0, 100), (9 * MB, 1), (0, 10):
    cycle = Cycle()
    heap.step(0)
    del cycle
    memory += growth
    assert not any([heap.step(0) for _ in range(steps)])
    assert not cycles
""")


@pytest.mark.slow
def test_full_collection_is_due_only_if_processes_do_not_explain_the_memory(check: Check) -> None:
    check("""
heap = fake_heap()
memory = 250 * MB
assert not heap.step(0)
memory = 6000 * MB
assert not heap.step(1_000_000)
memory += 10 * MB
assert not heap.step(500_000)
memory = 9000 * MB
assert heap.step(1_000_000)
""")


def test_known_live_data_postpones_a_full_collection_only_once(check: Check) -> None:
    check("""
known = 0
heap = fake_heap(known=lambda: known)
known, memory = 500 * MB, 700 * MB
assert not heap.step(0)
memory = 800 * MB
assert heap.step(0)
heap.collect_all(0)
memory = 1700 * MB
assert heap.step(0)
""")


@pytest.mark.slow
def test_limit_doubles_for_live_data_but_not_for_memory_that_the_allocator_keeps(
    check: Check,
) -> None:
    check("""
Cycle()
heap = fake_heap()
memory = 300 * MB
heap.collect_all(0)
assert not cycles
memory = 310 * MB
assert not heap.step(0), "a rest follows each full collection"
memory, now = 320 * MB, 100
assert heap.step(0)
while gc.unfreeze() or gc.collect():
    pass
heap.collect_all(0)
memory, now = 640 * MB, 200
assert not heap.step(0)
""")


@pytest.mark.slow
def test_frozen_cycles_with_large_buffers_are_freed_after_an_announcement(check: Check) -> None:
    check("""
def main(me):
    pacer.announce = lambda seconds: log.append(collections("full")) or True
    for count in range(1, 30):
        Cycle(20 * MB)
        pacer.heap.freeze()
        yield from me.sleep(1)
        if len(cycles) < count:
            break
    assert (log[0], len(cycles)) == (0, 0)
""")


@pytest.mark.slow
def test_old_cycles_of_a_thread_are_freed_while_the_dispatcher_sleeps(check: Check) -> None:
    check("""
import threading
from meshrt.python.calls.thread import CallSite, in_thread
heaps._RECENT_STEPS = 1

def work():
    while scheduler.parked is None:
        os.sched_yield()
    cycle, freed = Cycle(), threading.Event()
    weakref.finalize(cycle, freed.set)
    gc.collect(1)
    del cycle
    # Each round starts an automatic collection, which does not reach the old cycle itself.
    for _ in range(100):
        log.append([[] for _ in range(2000)])
        log.clear()
        if freed.wait(0.5):
            return True

def main(me):
    assert (yield from in_thread(me, CallSite(False), work))
    assert gc.get_threshold()[0] == 100_000
""")


@pytest.mark.slow
def test_explicit_collection_frees_frozen_cycles_and_is_exported(check: Check) -> None:
    check("""
from meshrt.process.observe.collection import collect
cycle = [Cycle()]

def main(me):
    cycle.clear()
    gc.collect()
    assert not cycles
    yield from me.sleep(1)
    assert len(gc.get_objects()) < 10_000
    metrics = {metric["name"]: metric["series"] for metric in (yield from me.trio(collect))}
    pauses = {kind: value["counts"][-1] for (kind,), value in metrics["mesh_gc_pause_seconds"]}
    assert pauses["full"] == 1 and pauses["partial"] > 0
""")


@pytest.mark.slow
def test_disabled_collector_stays_off_and_pacing_needs_no_timer(check: Check) -> None:
    check("""
def main(me):
    yield from me.sleep(1)
    assert len(scheduler.timers) == 0
    gc.disable()
    Cycle()
    yield from me.sleep(1)
    assert cycles
""")


@pytest.mark.slow
def test_hosts_forked_children_and_finished_runs_are_not_paced(check: Check) -> None:
    check("""
before = list(gc.callbacks)

def fork(me):
    assert gc.callbacks != before
    if not (child := os.fork()):
        os._exit(gc.callbacks != before)
    assert os.waitpid(child, 0)[1] == 0

def main(me):
    assert gc.callbacks == before
    assert any(each is before for each in gc.get_objects()), "it is still frozen"

assert run(fork) == 0
RUN_MODE.is_standalone = False
""")


def test_free_threaded_build_is_not_paced_even_with_the_gil(check: Check) -> None:
    check("""
sys.version = sys.version.replace(" ", " free-threading build ", 1)
before = list(gc.callbacks)

def main(me):
    yield from me.sleep(1)
    assert (pacer.heap, pacer.pauses, gc.callbacks) == (None, {}, before)
    assert gc.isenabled() and gc.get_threshold()[0] == 100_000
""")
