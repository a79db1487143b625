"""Preparation of the simulator's OS process, and one run in a fork of it."""

import gc
import random
import sys
import threading
from collections.abc import Mapping
from importlib import import_module
from pkgutil import walk_packages
from typing import Final

from greenlet import greenlet

from meshrt import values
from meshrt.cluster.placement import HASHING
from meshrt.sim import failures, machines, patches
from meshrt.sim.code.builds import BUILDS, TEST_BUILD, Build
from meshrt.sim.code.isolates import IMPORTER
from meshrt.sim.code.linking import Copy
from meshrt.sim.harness import stubs
from meshrt.sim.kernel import sim
from meshrt.sim.results import CompiledBuild, Failure, Options, Result, settings_text
from meshrt.sim.world import clocks, files
from meshrt.values import Panic

# The modules that register patches or listeners, in the order in which they are applied.
_SUBJECTS: Final = (
    "world.trio_loop",
    "world.clocks",
    "world.signals",
    "events.process_events",
    "events.node_events",
    "events.key_events",
    "events.entity_events",
    "events.boundary_hooks",
    "scheduling",
    "world.environment",
    "world.network",
    "events.message_events",
    "events.fast_paths",
    "events.step_events",
    "world.guard",
    "world.seccomp",
    "world.files",
    "world.threads",
    "world.stdio",
    "world.servers",
    "world.http_clients",
    "harness.http_dispatch",
    "world.external",
    "world.sqlite",
    "world.store",
    "harness.entity_costs",
    "harness.advancing",
    "harness.stubs",
)

# The recursion limit of processes in production, and the usual size of their C stack.
_DEPTH: Final = 150_000
_STACK_BYTES: Final = 8 << 20


def prepare(test_build: CompiledBuild) -> None:
    """Patch this OS process, and load the test's own build.

    Raises `trio_loop.UnsupportedTrio`, or any exception from importing the program.
    """
    # A shared module must define its types before the first isolate copies them.
    for module in walk_packages(values.__path__, f"{values.__name__}."):
        import_module(module.name)
    # Each run would otherwise import `chaos` and `invariants` again.
    for subject in (*_SUBJECTS, "faults.chaos", "harness.invariants"):
        import_module(f"meshrt.sim.{subject}")
    BUILDS[TEST_BUILD] = Build(TEST_BUILD, test_build)
    IMPORTER.install(BUILDS[TEST_BUILD])
    for patch in patches.PROCESS:
        patch()
    clocks.rebind_imported_names()
    threading.stack_size(_STACK_BYTES)
    # This is enough for the test's machine and three others.
    reserve({TEST_BUILD: 4})


def load(name: str, compiled: CompiledBuild) -> None:
    """Load another build, unless it is loaded. A failure affects only the runs that use it."""
    if name in BUILDS:
        return
    build = BUILDS[name] = Build(name, compiled)
    inherited, sim.failure = sim.failure, None
    try:
        _reserve(build, 1)
    except Panic as panic:
        message = f"{build.title} cannot be loaded: {panic.message}"
        sim.failure = Failure("panic", message, message, None, 0.0)
    build.failure, sim.failure = sim.failure, inherited


def reserve(counts: Mapping[str, int]) -> None:
    """Have isolates of these builds ready, so that the forks do not each have to create them."""
    for name, count in counts.items():
        _reserve(BUILDS[name], count)


def _reserve(build: Build, count: int) -> None:
    spare = machines.SPARE.setdefault(build, [])
    gc.disable()
    while len(spare) < count:
        spare.append(machines.new_isolate(build))
    # A collection in a fork would otherwise copy every page that has an object.
    gc.freeze()
    gc.enable()


def run_seed(function: bytes, fakes: Mapping[str, bytes], options: Options) -> Result:
    """Run a function from `copying.pack` on the test's machine, in any thread.

    `fakes` is `Request.stubs`. An OS process can do this only once. It must then exit without
    finalizing the interpreter, because that would run the `finally` blocks of the machines.
    """
    sim.options = options
    if options.timeouts:
        sim.coverage.short_timeouts = 1
        sim.record("", "clock", f"short timeouts: {settings_text(options.timeouts)}")
    random.seed(options.seed)
    # In production, other node names would place the keys differently. Seed 0 has no salt.
    # Two keys of one shard stay together in every seed.
    HASHING.salt = (options.seed % 2**128).to_bytes(16)
    # The scheduler collects garbage at fixed steps. Older garbage must not be finalized then.
    gc.disable()
    gc.freeze()
    sys.setrecursionlimit(_DEPTH)
    sim.loop = greenlet(_run_events)
    isolate = machines.start_test(function)
    stubs.COPIES.update((step, Copy(fake, isolate)) for step, fake in fakes.items())
    try:
        sim.loop.switch()
    finally:
        sim.current = None
        IMPORTER.host.enter()
    is_confirmed = sim.failure is None and sim.rerun is None
    return files.without_root((is_confirmed and sim.provisional) or sim.result())


def _run_events() -> None:
    """Run the event loop, and fail the run if no event is left."""
    sim.run()
    heading = "deadlock: every process is waiting, and no timer or message is pending"
    failures.fail_with_processes("deadlock", heading)
