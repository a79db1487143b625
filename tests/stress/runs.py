"""Long-running, self-checking stress tests.

Each test is a function that runs in this process and raises `StressFailure` if a check fails.
"""

import random
import sys
import time
from contextlib import redirect_stderr
from io import StringIO
from pathlib import Path
from types import ModuleType

HERE = Path(__file__).parent


class StressFailure(Exception):
    """A stress test failure."""


def _program(name: str, *arguments: str) -> None:
    from meshc.build.pipeline import compile_program
    from meshc.build.program import ENTRY_MODULE
    from meshc.discovery import discover
    from meshrt.program.startup import start
    from meshrt.system.loading.loader import install

    path = str(HERE / f"{name}.mpl")
    program, _warnings = compile_program(discover(path))
    install(program.codes)
    sys.argv = [path, *arguments]
    status = start(ENTRY_MODULE, uses_processes=program.uses_processes)
    if status != 0:
        raise StressFailure(f"{name} exited with status {status}")


def fire(seconds: float, tick: float) -> None:
    """Run busy actors, a service, messages, timers and jobs, preempting every `tick` seconds."""
    from meshrt.process.scheduling import preemption

    preemption.TICK, preemption.GRACE = tick, 0.0
    _program("fire", str(int(seconds)))


def storm(seconds: float, seed: int, tick: float) -> None:
    """Run a supervision tree while killing its processes at random."""
    from meshrt.process.scheduling import preemption

    preemption.TICK, preemption.GRACE = tick, 0.0
    _program("storm", str(int(seconds)), str(seed))


class Clock:
    """A mock clock that advances by half a second on every read, so timers expire immediately.

    It also samples the number of allocated memory blocks every 5,000 reads.
    """

    def __init__(self) -> None:
        self.now = 0.0
        self.reads = 0
        self.blocks: list[int] = []

    def __call__(self) -> float:
        self.now += 0.5
        self.reads += 1
        if self.reads % 5_000 == 0:
            self.blocks.append(sys.getallocatedblocks())
        return self.now

    def install(self, *modules: ModuleType) -> None:
        """Replace `monotonic` in these modules with this clock."""
        for module in modules:
            assert hasattr(module, "monotonic"), module.__name__
            module.monotonic = self


def tickers(ticks: int) -> list[int]:
    """Run timers for days of mock time. Return samples of the number of allocated blocks."""
    from meshrt.process.behaviours import delayed_messages, job, service, supervisor
    from meshrt.process.core import carrier, process
    from meshrt.process.scheduling import dispatcher

    clock = Clock()
    # Patch every module that starts timers. A deadline from another clock would expire immediately
    # or never.
    clock.install(dispatcher, job, process, carrier, service, supervisor, delayed_messages)
    _program("tickers", str(ticks))
    check_no_growth(clock.blocks)
    return clock.blocks


def check_no_growth(blocks: list[int]) -> None:
    """Raise `StressFailure` if peak memory usage is higher in the second half than in the first.

    Comparing peaks tolerates fluctuation from garbage collection, but still detects a leak.
    """
    half = len(blocks) // 2
    early, late = blocks[1:half], blocks[half:]
    if not early or max(late) > max(early) + 2_000:
        raise StressFailure(f"memory grows; allocated blocks: {blocks}")


def web(seconds: float, seed: int, connections: int = 1000) -> tuple[int, int]:
    """Load an HTTP server whose handlers sometimes panic and whose clients sometimes disconnect.

    Return the number of completed requests and the number of abrupt disconnects.
    """
    import trio

    from tests.stress.vanishing import BadResponse, Clients, Server

    server = Server()
    clients = Clients(server.port, seed)
    memory = []
    try:
        for _ in range(4):
            trio.run(clients.run, connections, max(seconds / 4, 0.2))
            memory.append(server.memory())
    except* BadResponse as wrong:
        raise StressFailure(str(wrong.exceptions[0])) from None
    finally:
        unexpected = server.end()
    if not clients.answered:
        raise StressFailure("no request received a response")
    if unexpected:
        raise StressFailure(f"unexpected server output: {unexpected[:5]}")
    # The first quarter fills caches and pools.
    if max(memory[2:]) > 1.2 * memory[1] + 5_000:
        raise StressFailure(f"memory grows; resident KiB: {memory}")
    return clients.answered, clients.vanished


def signals(seconds: float, seed: int) -> int:
    """Check random process trees that link, monitor, trap exits and kill against a model.

    Use consecutive seeds starting at `seed`, and return the number of trees checked.
    """
    from meshrt.program.startup import run
    from tests.unit.process.model_driver import ACTORS, Driver
    from tests.unit.process.prelude import load

    until = time.monotonic() + seconds
    first = seed
    while seed == first or time.monotonic() < until:
        names = load(ACTORS)
        names["drive"] = Driver(seed, random.Random(seed).randrange(20, 200))
        # Capture stderr, because processes crash constantly.
        with redirect_stderr(StringIO()) as reports:
            status = run(names["main"])
        if status != 0 or "internal error" in reports.getvalue():
            raise StressFailure(f"seed {seed} of signals: {reports.getvalue()}")
        seed += 1
    return seed - first
