"""Virtual clocks and seeded entropy, for the runtime and for Python code.

The simulator itself still gets the real values. A module that is being imported gets values that
do not depend on the seed.

Reading a clock takes a little virtual time, so that a polling loop terminates.
"""

import ctypes
import gc
import os
import random
import ssl
import sys
import time
import uuid
from collections.abc import Callable
from datetime import UTC, date, datetime
from typing import Any, Final

from meshrt.sim import patches
from meshrt.sim.code.isolates import IMPORTER
from meshrt.sim.kernel import sim
from meshrt.sim.world import guard

# Reading a clock takes virtual time, so that a loop that waits for the clock terminates.
_READING: Final = 1e-6

# The entropy for the top-level code of the project's Python modules, which runs only once.
_IMPORT_ENTROPY: Final = random.Random(0)

# The replacements, by the identity of the real function.
_replaced: Final[dict[int, Callable[..., Any]]] = {}


def _monotonic() -> float:
    if sim.current is not None:
        sim.now += _READING
    return 0.0 if IMPORTER.depth else sim.now


def _wall() -> float:
    _monotonic()
    return sim.wall_time(None if sim.current is None else sim.current.machine)


def _entropy() -> random.Random:
    if sim.current is not None:
        return sim.current.entropy
    # The copies of a private module must be equal, whenever they are made.
    place, is_library = guard.top_level_code()
    return _IMPORT_ENTROPY if place and not is_library else random.Random(0)


def _read_clock(clock: int) -> float:
    # Linux also has CLOCK_REALTIME_COARSE, which is 5 and has no name in Python.
    if clock in (time.CLOCK_REALTIME, getattr(time, "CLOCK_TAI", None), 5):
        return _wall()
    is_cpu_time = clock < 0 or clock in (
        time.CLOCK_PROCESS_CPUTIME_ID,
        time.CLOCK_THREAD_CPUTIME_ID,
    )
    return 0.0 if is_cpu_time else _monotonic()


def virtualize(owner: object, name: str, virtual: Callable[..., Any]) -> None:
    """Replace a function with `virtual` for all code but the simulator's own."""

    # Like a built-in function, it must not become a method when a class stores it.
    @staticmethod  # type: ignore[misc]
    def read(*arguments: Any, **options: Any) -> Any:
        return (real if IMPORTER.active is IMPORTER.host else virtual)(*arguments, **options)

    real = patches.replace(owner, name, read)
    _replaced[id(real)] = read


def rebind_imported_names() -> None:
    """Apply `virtualize` to the names that modules have bound with `from time import …`."""
    for module in [*sys.modules.values()]:
        names = getattr(module, "__dict__", {})
        for name in [name for name, value in names.items() if id(value) in _replaced]:
            names[name] = _replaced[id(names[name])]


@patches.once
def _patch_clocks() -> None:
    os.environ["TZ"] = "UTC"
    time.tzset()
    clocks = {"monotonic": _monotonic, "perf_counter": _monotonic, "time": _wall}
    virtualize(time, "clock_gettime", _read_clock)
    virtualize(time, "clock_gettime_ns", lambda clock: int(_read_clock(clock) * 1e9))
    virtualize(os, "times", lambda: os.times_result((0.0, 0.0, 0.0, 0.0, _monotonic())))
    for name, clock in (clocks | {"thread_time": float, "process_time": float}).items():
        virtualize(time, name, clock)
        virtualize(time, f"{name}_ns", lambda clock=clock: int(clock() * 1e9))
    for name, convert in ("gmtime", time.gmtime), ("localtime", time.gmtime), ("ctime", time.ctime):
        virtualize(time, name, lambda at=None, f=convert: f(_wall() if at is None else at))
    virtualize(time, "asctime", lambda at=None, f=time.asctime: f(at or time.gmtime()))
    virtualize(
        time, "strftime", lambda text, at=None, f=time.strftime: f(text, at or time.gmtime())
    )


@patches.once
def _patch_datetime() -> None:
    _set_class_method(datetime, "now", lambda cls, tz=None: cls.fromtimestamp(time.time(), tz))
    _set_class_method(datetime, "utcnow", lambda cls: cls.now(UTC).replace(tzinfo=None))
    # The original reads the clock in C instead of calling `time.time`.
    _set_class_method(date, "today", lambda cls: cls.fromtimestamp(time.time()))


def _set_class_method(owner: type, name: str, function: Callable[..., Any]) -> None:
    # The class is immutable, and C extensions would not use a subclass that took its name.
    (attributes,) = gc.get_referents(vars(owner))
    attributes[name] = classmethod(function)
    ctypes.pythonapi.PyType_Modified(ctypes.py_object(owner))


@patches.once
def _patch_entropy() -> None:
    for owner, name in ((os, "urandom"), (os, "getrandom"), (ssl, "RAND_bytes")):
        if hasattr(owner, name):
            virtualize(owner, name, lambda size, flags=0: _entropy().randbytes(size))
    # Without libuuid, `uuid1` uses `time` and `random`.
    patches.replace(uuid, "_generate_time_safe", None)
    # Top-level code must draw the same numbers when another simulator replays a seed.
    random.seed(0)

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
