"""Tests of the placement of Python calls and the life cycle of their workers."""

from math import inf

import pytest

from meshrt.process.behaviours.running_step import WorkerUse
from meshrt.python.workers.policy import TICK, Call, Claim, Kind, Limits, Pool, Worker

MB = 1 << 20


class World:
    """A pool whose workers start at once, and answer pings unless they are in `stuck`."""

    def __init__(self, cores: int = 1, each: float = inf) -> None:
        self.pool = Pool(Limits(cores, each * MB, short=3200 * MB, total=4000 * MB), self)
        self.now = 0.0
        self.started: list[Worker] = []
        self.stopped: list[tuple[Worker, str, bool]] = []
        self.failed: list[Call] = []
        self.stuck: set[Worker] = set()
        self.pong_delay = 0.0

    def start(self, worker: Worker) -> None:
        self.started.append(worker)

    def send(self, worker: Worker, call: Call) -> None:
        assert worker.is_ready

    def ping(self, worker: Worker) -> None:
        assert worker.is_ready

    def stop(self, worker: Worker, reason: str, *, kill: bool) -> None:
        self.stopped.append((worker, reason, kill))

    def fail(self, call: Call) -> None:
        self.failed.append(call)

    def submit(self, kind: Kind = "shared", timeout: float = inf, target: str = "f") -> Call:
        call = Call(0, Claim(kind, WorkerUse()), target)
        call.claim.use.timeout = timeout
        self.pool.submit(call, self.now)
        return call

    def run(self, kind: Kind = "shared", timeout: float = inf) -> tuple[Call, Worker]:
        call = self.submit(kind, timeout)
        self.wait(TICK)
        assert call.claim.worker is not None
        return call, call.claim.worker

    def finish(self, call: Call) -> None:
        assert call.claim.worker is not None
        self.pool.finished(call.claim.worker, call, self.now)
        self.pool.release(call.claim, self.now)

    def time_out(self, call: Call) -> None:
        self.pool.abandon(call, self.now)
        self.pool.release(call.claim, self.now)

    def wait(self, seconds: float) -> None:
        for _ in range(round(seconds / TICK)):
            self.now += TICK
            self.pool.tick(self.now)
            for worker in [w for w in self.pool.workers if w not in self.stuck]:
                if not worker.is_ready:
                    self.pool.ready(worker, self.now)
                    worker.imported.add("f")
                elif worker.tasks:
                    worker.lag = None
                    worker.loop_lag += TICK
                elif worker.lag is not None:
                    self.pool.pong(worker, self.pong_delay, self.now)


def test_burst_is_spread_over_one_worker_for_each_core() -> None:
    world = World(cores=2)
    for _ in range(256):
        world.submit()
    world.wait(2)
    assert [len(worker.calls) for worker in world.started] == [128, 128]


def test_sequential_attempts_need_one_worker_that_never_idles_out() -> None:
    world = World(cores=8)
    for _ in range(3):
        world.finish(world.run()[0])
        world.wait(40)
    assert len(world.started) == 1


def test_stuck_worker_gets_little_of_a_burst_and_is_replaced() -> None:
    world = World()
    world.stuck.add(world.run()[1])
    for _ in range(50):
        world.submit()
    world.wait(3)
    assert [len(worker.calls) for worker in world.started] == [4, 47]


def test_single_attempt_may_hold_the_gil_and_gets_no_neighbours() -> None:
    world = World()
    call, worker = world.run(timeout=100)
    world.wait(TICK)
    delay = call.claim.use.delay(world.now)
    world.stuck.add(worker)
    world.wait(0.5)
    world.submit()
    world.wait(60)
    assert worker.calls == {call} and not world.stopped
    assert call.claim.use.delay(world.now) == delay and not call.claim.use.is_obstructed


@pytest.mark.parametrize(("timeout", "patience"), [(0.1, 5), (9, 9), (inf, 30)])
def test_stuck_worker_with_several_attempts_is_killed(timeout: float, patience: int) -> None:
    world = World()
    _, worker = world.run(timeout=timeout)
    victim, _ = world.run()
    world.stuck.add(worker)
    world.wait(patience)
    assert victim.claim.use.is_obstructed and not world.stopped
    world.wait(1)
    assert world.stopped == [(worker, "unresponsive", True)]


def test_stall_of_the_node_does_not_count_against_a_worker() -> None:
    world = World()
    world.run()
    _, worker = world.run()
    world.pool.tick(world.now)
    world.pool.tick(world.now + 100)
    assert worker.is_responsive


@pytest.mark.parametrize(("pong_delay", "delay"), [(0.001, 0), (0.04, 7.5)])
def test_timeout_runs_at_the_share_of_a_contended_worker(pong_delay: float, delay: float) -> None:
    world = World()
    world.pong_delay = pong_delay
    calls = [world.run(timeout=5)[0] for _ in range(4)]
    world.wait(10)
    assert calls[-1].claim.use.delay(world.now) == pytest.approx(delay, abs=0.1)


def test_import_has_its_own_deadline_instead_of_the_timeout() -> None:
    world = World()
    call = world.submit(timeout=1, target="slow")
    world.wait(10)
    assert call.claim.use.delay(world.now) == pytest.approx(10) and call.claim.use.is_waiting
    world.pool.tick(1000)
    assert world.stopped == [(call.claim.worker, "start_timeout", True)]


def test_worker_with_an_overdue_call_stops_after_its_other_calls() -> None:
    world = World()
    overdue, worker = world.run()
    other, _ = world.run()
    world.time_out(overdue)
    later = world.submit()
    world.wait(10)
    assert later.claim.worker is world.started[1] and not world.stopped
    world.finish(other)
    world.wait(TICK)
    assert world.stopped == [(worker, "overdue", False)]


def test_cancelled_call_that_stops_costs_no_worker() -> None:
    world = World()
    call, worker = world.run()
    world.time_out(call)
    world.wait(TICK)
    world.pool.finished(worker, call, world.now)
    assert world.run()[1] is worker


def test_cancelled_task_has_time_to_clean_up_while_another_worker_serves() -> None:
    world = World()
    call, worker = world.run()
    world.time_out(call)
    call.is_cleaning_up = True
    later = world.submit()
    world.wait(4)
    assert later.claim.worker is world.started[1] and not world.stopped
    world.wait(2)
    assert world.stopped == [(worker, "overdue", False)]


def test_abandoned_process_call_is_killed_at_once() -> None:
    world = World()
    call, worker = world.run("process")
    world.time_out(call)
    world.wait(TICK)
    assert world.stopped == [(worker, "overdue", True)]


def test_abandoned_call_leaves_the_queue() -> None:
    world = World()
    world.time_out(world.submit())
    world.wait(1)
    assert not (world.started[0].calls or world.started[0].claims)


def test_attempt_never_continues_in_another_worker() -> None:
    world = World()
    first, worker = world.run()
    world.pool.finished(worker, first, world.now)
    world.pool.exited(worker, "crashed", world.now)
    world.pool.submit(second := Call(1, first.claim, "f"), world.now)
    assert world.failed == [second] and first.claim.loss == "crashed"


def test_computing_attempts_take_turns_in_exclusive_workers() -> None:
    world = World(cores=2)
    for call in [world.submit("alone") for _ in range(128)]:
        world.wait(0.2)
        world.finish(call)
    assert len(world.started) == 2
    world.wait(31)
    assert [reason for _, reason, _ in world.stopped] == ["idle", "idle"]


@pytest.mark.parametrize(("memory", "workers"), [(0, 32), (700, 4)])
def test_waiting_calls_get_more_exclusive_workers_up_to_a_limit(memory: int, workers: int) -> None:
    world = World(cores=2)
    for _ in range(128):
        world.submit("process")
    for _ in range(50):
        world.wait(TICK)
        for worker in world.started:
            worker.is_computing = False
            worker.memory = memory * MB
    assert [len(worker.calls) for worker in world.started] == [1] * workers


def test_endless_computation_does_not_stop_the_exclusive_queue() -> None:
    world = World()
    world.run("alone")
    call = world.submit("alone")
    world.wait(31)
    assert call.claim.worker is not None


def test_large_worker_is_replaced_only_after_its_attempts() -> None:
    world = World(each=100)
    call, worker = world.run()
    world.pool.finished(worker, call, world.now)
    worker.memory = 101 * MB
    world.wait(TICK)
    assert world.run()[1] is not worker
    world.wait(60)
    assert not world.stopped
    world.pool.release(call.claim, world.now)
    world.wait(TICK)
    assert world.stopped == [(worker, "memory", False)]


@pytest.mark.parametrize(
    ("each", "sizes"), [(100, (0, 201)), (inf, (1900, 2200))], ids=["own limit", "total"]
)
def test_growing_worker_is_killed(each: float, sizes: tuple[int, int]) -> None:
    world = World(cores=2, each=each)
    _, small = world.run()
    _, large = world.run()
    small.memory, large.memory = (size * MB for size in sizes)
    world.wait(1)
    assert world.stopped == [(large, "memory", True)]


@pytest.mark.parametrize(("model", "workers"), [(150, 21), (500, 6), (3000, 1)])
def test_only_as_many_workers_load_a_model_as_fit_into_the_memory(model: int, workers: int) -> None:
    world = World(cores=32)
    world.run()[1].memory = model * MB
    for _ in range(60):
        world.submit()
        world.wait(TICK)
        for worker in world.started:
            worker.memory = model * MB
    assert len(world.started) == workers and not (world.stopped or world.pool.queues["shared"])


def test_cold_burst_leaves_room_for_the_imports_of_each_worker() -> None:
    world = World(cores=32)
    for _ in range(100):
        world.submit()
    assert len(world.started) == 6


def test_largest_worker_is_replaced_after_its_attempts_if_memory_is_short() -> None:
    world = World(cores=2)
    _, small = world.run()
    call, large = world.run()
    small.memory = 1000 * MB
    large.memory = 2300 * MB
    world.wait(1)
    assert world.run()[1] is small and not world.stopped
    world.finish(call)
    world.wait(TICK)
    assert world.stopped == [(large, "memory", False)]


def test_blocked_loop_is_killed_only_after_the_attempts_in_threads() -> None:
    world = World()
    (thread, worker), (victim, _), (blocker, _) = (world.run(timeout=5) for _ in range(3))
    worker.tasks = {victim, blocker}
    worker.blocker = blocker
    world.wait(0.5)
    later = world.submit()
    world.wait(100)
    delays = [call.claim.use.delay(world.now) for call in (thread, victim, blocker)]
    assert delays == pytest.approx([0, 100.5, 0], abs=0.2) and not victim.claim.use.is_waiting
    assert later.claim.worker is world.started[1]
    # The attempt can make another call.
    world.pool.finished(worker, thread, world.now)
    world.wait(40)
    assert not world.stopped
    world.pool.release(thread.claim, world.now)
    world.wait(TICK)
    assert world.stopped == [(worker, "unresponsive", True)]


def test_failing_start_fails_the_queue_and_pauses() -> None:
    world = World()
    call = world.submit()
    world.pool.exited(world.started[0], "an accident", world.now)
    world.now += 1.1
    world.pool.tick(world.now)
    assert not world.failed
    world.pool.exited(world.started[1], "no database", world.now)
    later = world.submit()
    assert world.failed == [call] and len(world.started) == 2
    world.wait(1.1)
    assert later.claim.worker is not None
