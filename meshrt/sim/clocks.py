"""Virtual clocks and seeded entropy, for the runtime and for Python code.

The simulator itself still gets the real values. A module that is being imported gets constants.
"""

from __future__ import annotations

import ctypes
import gc
import os
import random
import time
from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any, Final

from meshrt.sim import patches
from meshrt.sim.isolates import IMPORTER
from meshrt.sim.kernel import sim

# Reading a clock takes virtual time, so that a loop that waits for the clock terminates.
_READING: Final = 1e-6


def _monotonic() -> float:
    if sim.current is not None:
        sim.now += _READING
    return 0.0 if IMPORTER.depth else sim.now


def _wall() -> float:
    _monotonic()
    return sim.wall_time(None if sim.current is None else sim.current.machine)


def _entropy() -> random.Random:
    return random.Random(0) if sim.current is None else sim.current.entropy


def _virtualize(owner: object, name: str, virtual: Callable[..., Any]) -> None:
    def read(*arguments: Any) -> Any:
        return (real if IMPORTER.active is IMPORTER.host else virtual)(*arguments)

    real = patches.replace(owner, name, read)


@patches.once
def _patch_clocks() -> None:
    os.environ["TZ"] = "UTC"
    time.tzset()
    clocks = {"monotonic": _monotonic, "perf_counter": _monotonic, "time": _wall}
    for name, clock in (clocks | {"thread_time": float, "process_time": float}).items():
        _virtualize(time, name, clock)
        _virtualize(time, f"{name}_ns", lambda clock=clock: int(clock() * 1e9))
    for name, convert in ("gmtime", time.gmtime), ("localtime", time.gmtime), ("ctime", time.ctime):
        _virtualize(time, name, lambda at=None, f=convert: f(_wall() if at is None else at))
    _virtualize(time, "asctime", lambda at=None, f=time.asctime: f(at or time.gmtime()))
    _virtualize(
        time, "strftime", lambda text, at=None, f=time.strftime: f(text, at or time.gmtime())
    )


@patches.once
def _patch_datetime() -> None:
    # The class is immutable, and C extensions would not use a subclass that took its name.
    (attributes,) = gc.get_referents(vars(datetime))
    attributes["now"] = classmethod(lambda cls, tz=None: cls.fromtimestamp(time.time(), tz))
    attributes["utcnow"] = classmethod(lambda cls: cls.now(UTC).replace(tzinfo=None))
    ctypes.pythonapi.PyType_Modified(ctypes.py_object(datetime))


@patches.once
def _patch_entropy() -> None:
    # `secrets` reads `random._urandom`, and `uuid` reads `os.urandom`.
    for owner, name in ((os, "urandom"), (random, "_urandom")):
        _virtualize(owner, name, lambda size: _entropy().randbytes(size))

    def seed(self: random.Random, a: Any = None, version: int = 2) -> None:
        # Without an argument, the C code would read the entropy of the operating system.
        plain_seed(self, os.urandom(32) if a is None else a, version)

    plain_seed = patches.replace(random.Random, "seed", seed)


class _MachineEntropy:
    """A proxy for the entropy of the running incarnation."""

    def __getattr__(self, name: str) -> Any:
        return getattr(_entropy(), name)


@patches.each_copy("meshrt.std.random")
def _patch_random(module: Any) -> None:
    patches.replace(module, "_shared", _MachineEntropy())
