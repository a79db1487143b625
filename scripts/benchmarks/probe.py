"""The `Probe` module, through which Mesh benchmark programs communicate with the harness."""

from time import perf_counter, process_time, process_time_ns

from meshrt.library.functions import mesh
from scripts.benchmarks.memory import resident
from scripts.benchmarks.workloads import distribution

# The recorded results: the operation count and the cost.
RECORDED: list[tuple[int, float]] = []

SIZE = [0]

# The time of the last `Probe.lap` call, followed by the intervals between calls, in ns.
_LAPS = [0]


@mesh("Probe.size", "() -> Int")
def size() -> int:
    """Return the workload size."""
    return SIZE[0]


@mesh("Probe.seconds", "() -> Float")
def seconds() -> float:
    """Return the CPU time used so far, in seconds."""
    return process_time()


@mesh("Probe.clock", "() -> Float")
def clock() -> float:
    """Return monotonic wall-clock time in seconds, for workloads that span OS processes."""
    return perf_counter()


@mesh("Probe.text", "(Int) -> String")
def text(size: int) -> str:
    """Return a string of `size` bytes."""
    return "x" * size


@mesh("Probe.memory", "() -> Int")
def memory() -> int:
    """Return the resident memory in bytes."""
    return resident()


@mesh("Probe.record", "(Int, Float) -> ()")
def record(count: int, amount: float) -> None:
    """Record that `count` operations cost `amount` seconds or bytes."""
    RECORDED.append((count, amount))


@mesh("Probe.lap", "() -> ()")
def lap() -> None:
    """Finish the current lap and start the next."""
    now = process_time_ns()
    _LAPS.append(now - _LAPS[0])
    _LAPS[0] = now


@mesh("Probe.record_laps", "() -> ()")
def record_laps() -> None:
    """Record the 99th percentile and the maximum of the lap times."""
    # Skip the timestamp and the first interval, which has no start.
    RECORDED.append(distribution(_LAPS[2:]))
