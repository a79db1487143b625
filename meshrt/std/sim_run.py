"""`Sim`: the entry point of a simulation. The test runner provides the simulator."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.std.test import SETTINGS, running
from meshrt.values import Panic
lazy from meshrt.process.api import Process


@mesh("Sim.run/1", "(() -> T) -> ()", suspends=True)
def run(me: Process, function: Callable[[], Any]) -> Generator[Any, Any]:
    """Run `function` in a deterministic simulation, once for each of 100 seeds.

    The function runs on a machine of its own, in virtual time, with a copy of the values that it
    captures. The lowest failing seed is recorded as a failure, and the test continues. A panic in
    the 10 virtual seconds after the function's return also counts. Panics outside a test and inside
    another simulation.

    Example: Sim.run(fn do
               Sim.start("a", Node.start_from_env)
               Sim.chaos(1000)
             end)
    """
    return (yield from run_seeds(me, 100, function))


@mesh("Sim.run", "(Int, () -> T) -> ()", suspends=True)
def run_seeds(me: Process, seeds: int, function: Callable[[], Any]) -> Generator[Any, Any]:
    """Run `function` in a deterministic simulation, once for each of `seeds` seeds.

    `meshc test --sim-seeds N` overrides the number. Panics if it is less than 1.

    Example: Sim.run(500, fn do
               Sim.start("a", Node.start_from_env)
               Sim.chaos(1000)
             end)
    """
    record = running()
    if SETTINGS.simulate is None or record is None:
        raise Panic("Sim.run must be called in a test of `meshc test`, outside any other Sim.run")
    if seeds < 1:
        raise Panic(f"Sim.run: the number of seeds must be at least 1, but it is {seeds}")
    yield from SETTINGS.simulate(me, record, seeds, function)
