"""`Monotonic`: the clock of `Timer.now_ms`, in nanoseconds."""

from meshrt.library.functions import mesh
from meshrt.std.duration import duration_of
from meshrt.system.uptime import uptime_ns
from meshrt.values import Err, Variant

__mesh_preemptible__ = True


@mesh("Monotonic.now_nanos", "() -> Int")
def now_nanos() -> int:
    """Return the nanoseconds since the program started, from the clock of `Timer.now_ms`.

    Example: let started = Monotonic.now_nanos()
    """
    return uptime_ns()


@mesh("Monotonic.elapsed", "(Int, Int) -> Result<Int, String>")
def elapsed(start: int, finish: int) -> Variant:
    """Return the nanoseconds between two results of `Monotonic.now_nanos`.

    Returns `Err` if `finish` precedes `start`, or if the result is outside the range of Int.

    Example: Monotonic.elapsed(100, 350)  # => Ok(250)
    """
    if finish < start:
        return Err("monotonic finish precedes start")
    return duration_of(finish - start)
