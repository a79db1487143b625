"""Preparation of the simulator's OS process, and one run in a fork of it."""

from __future__ import annotations

import gc
import random
import threading
from collections.abc import Mapping
from importlib import import_module
from pkgutil import walk_packages
from types import CodeType
from typing import Final

from greenlet import greenlet

from meshrt import loader, values
from meshrt.sim import clocks, failures, files, machines, patches, stubs
from meshrt.sim.isolates import IMPORTER
from meshrt.sim.kernel import Machine, sim
from meshrt.sim.results import TEST, Options, Result, settings_text
from meshrt.system.recursion_limit import allow_recursion

# The modules of this package that register patches, in the order in which they are applied.
_SUBJECTS: Final = (
    "trio_loop",
    "clocks",
    # A send must be recorded before a fault or a preemption can follow it.
    "loss_events",
    "entity_events",
    "boundary_hooks",
    "scheduling",
    "environment",
    "network",
    "message_events",
    "fast_paths",
    "step_events",
    "guard",
    "seccomp",
    "files",
    "threads",
    "stdio",
    "servers",
    "http_clients",
    "http_dispatch",
    "external",
    "sqlite",
    "advancing",
    "stubs",
)

# The recursion limit of processes in production, and a thread's stack that is large enough for it.
_DEPTH: Final = 150_000
_STACK_BYTES: Final = 640 << 20


def prepare(codes: Mapping[str, CodeType]) -> None:
    """Patch this OS process, and load a program (Python name to code, dependencies first).

    Raises `trio_loop.UnsupportedTrio`, or any exception from importing the program.
    """
    # A shared module must define its types before the first isolate copies them.
    for module in walk_packages(values.__path__, f"{values.__name__}."):
        import_module(module.name)
    # Each run would otherwise import `chaos` and `invariants` again.
    for subject in (*_SUBJECTS, "chaos", "invariants"):
        import_module(f"meshrt.sim.{subject}")
    loader.install(codes)
    IMPORTER.install()
    for patch in patches.PROCESS:
        patch()
    clocks.rebind_imported_names()
    machines.PROGRAM.extend(name for name in codes if name.startswith(f"{loader.PACKAGE}."))
    threading.stack_size(_STACK_BYTES)
    # This is enough for the test's machine and three others.
    reserve(4)


def reserve(count: int) -> None:
    """Have at least `count` isolates ready, so that the forks do not each have to create them."""
    gc.disable()
    while len(machines.SPARE) < count:
        machines.SPARE.append(machines.new_isolate())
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
    stubs.COPIES.update(fakes)
    random.seed(options.seed)
    # The scheduler collects garbage at fixed steps. Older garbage must not be finalized then.
    gc.disable()
    gc.freeze()
    allow_recursion(_DEPTH, least=_DEPTH)
    sim.loop = greenlet(_run_events)
    machines.boot(Machine(TEST, function, {}))
    try:
        sim.loop.switch()
    finally:
        sim.current = None
        IMPORTER.host.enter()
    return files.without_root(sim.result())


def _run_events() -> None:
    sim.run()
    failures.fail_with_deadlock()
