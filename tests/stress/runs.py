"""Programs that run for long and check themselves. Each function makes one run in this process.

Raises `Broken` when something is not as it must be.
"""

from __future__ import annotations

import random
import sys
import time
from contextlib import redirect_stderr
from io import StringIO
from pathlib import Path
from types import ModuleType

HERE = Path(__file__).parent


class Broken(Exception):
    """What was found."""


def _program(name: str, *arguments: str) -> None:
    from meshc.build.pipeline import compile_program
    from meshc.build.program import ENTRY_MODULE
    from meshc.discovery import discover
    from meshrt.loader import install, start

    path = str(HERE / f"{name}.mpl")
    program, _warnings = compile_program(discover(path))
    install(program.codes)
    sys.argv = [path, *arguments]
    status = start(ENTRY_MODULE, uses_processes=program.uses_processes)
    if status != 0:
        raise Broken(f"{name} ended with status {status}")


def fire(seconds: float, tick: float) -> None:
    """Computing actors, a service, messages, timers and jobs, pre-empted every `tick` seconds."""
    from meshrt.process.scheduling import preemption

    preemption.TICK = tick
    _program("fire", str(int(seconds)))


def storm(seconds: float, seed: int, tick: float) -> None:
    """A supervision tree whose processes are killed at random."""
    from meshrt.process.scheduling import preemption

    preemption.TICK = tick
    _program("storm", str(int(seconds)), str(seed))


class Clock:
    """A clock that is half a second later whenever somebody looks: what sleeps until then is due
    at once. Notes how many blocks of memory are in use as the ticks go by."""

    def __init__(self) -> None:
        self.now = 0.0
        self.looks = 0
        self.blocks: list[int] = []

    def __call__(self) -> float:
        self.now += 0.5
        self.looks += 1
        if self.looks % 5_000 == 0:
            self.blocks.append(sys.getallocatedblocks())
        return self.now

    def govern(self, *modules: ModuleType) -> None:
        """Be the clock of these modules."""
        for module in modules:
            assert hasattr(module, "monotonic"), module.__name__
            module.monotonic = self


def tickers(ticks: int) -> list[int]:
    """Tickers, for hours and days of a mock clock: the blocks of memory in use, at intervals."""
    from meshrt.process.behaviours import job, service, supervisor
    from meshrt.process.core import carrier, process
    from meshrt.process.scheduling import dispatcher
    from meshrt.std import timer

    clock = Clock()
    # All that start timers: a time of another clock would be due at once, or never.
    clock.govern(dispatcher, job, process, carrier, service, supervisor, timer)
    _program("tickers", str(ticks))
    flat(clock.blocks)
    return clock.blocks


def flat(blocks: list[int]) -> None:
    """Whether memory does not grow: in the later half as little is in use as in the earlier.

    What is collected only now and then may come and go; growth goes on."""
    half = len(blocks) // 2
    early, late = blocks[1:half], blocks[half:]
    if not early or max(late) > max(early) + 2_000:
        raise Broken(f"blocks of memory: {blocks}")


def web(seconds: float, seed: int, connections: int = 1000) -> tuple[int, int]:
    """A server whose handlers panic and whose clients vanish: how many requests were answered, and
    how many clients vanished."""
    import trio

    from tests.stress.vanishing import Clients, Server, Wrong

    server = Server()
    clients = Clients(server.port, seed)
    memory = []
    try:
        for _ in range(4):
            trio.run(clients.run, connections, max(seconds / 4, 0.2))
            memory.append(server.memory())
    except* Wrong as wrong:
        raise Broken(str(wrong.exceptions[0])) from None
    finally:
        said = server.end()
    if not clients.answered:
        raise Broken("nobody was answered")
    if said:
        raise Broken(f"the server said {said[:5]}")
    # The first quarter fills caches and pools.
    if max(memory[2:]) > 1.2 * memory[1] + 5_000:
        raise Broken(f"KiB of memory: {memory}")
    return clients.answered, clients.vanished


def signals(seconds: float, seed: int) -> int:
    """Random trees of processes that link, monitor, trap and kill, against a model of the rules:
    how many, with seeds from `seed` on."""
    from meshrt.process import run
    from tests.unit.process.conftest import load
    from tests.unit.process.test_process_model import ACTORS, Drive

    until = time.monotonic() + seconds
    first = seed
    while seed == first or time.monotonic() < until:
        names = load(ACTORS)
        names["drive"] = Drive(seed, random.Random(seed).randrange(20, 200))
        # Processes crash all the time.
        with redirect_stderr(StringIO()) as reports:
            status = run(names["main"])
        if status != 0 or "internal error" in reports.getvalue():
            raise Broken(f"seed {seed} of signals: {reports.getvalue()}")
        seed += 1
    return seed - first
