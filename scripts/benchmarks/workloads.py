"""Workloads of `./scripts/bench local`, with their sizes and performance targets."""

import os
from collections.abc import Mapping
from dataclasses import dataclass, field

RATE, BYTES, TIME = "rate", "bytes", "µs"

# The number of loop iterations (about 0.1 ms) after which a CPU-bound task yields, in peers that
# have no preemption.
YIELD_INTERVAL = 2_000


@dataclass(frozen=True)
class Workload:
    """An actor workload.

    Attributes:
        metric: A description of the measured quantity.
        size: The workload size for Mesh. Peers run a fraction of it to keep rounds short.
        kind: The unit: operations per CPU second, bytes per actor, or microseconds (99th percentile
            and maximum).
        goals: The minimum ratio of Mesh's result to a peer's, by peer name.
        has_peers: Whether the peers implement it. Otherwise its baseline is `queued-calls`.
        max_cost: The maximum cost of an operation, as a multiple of that baseline.
    """

    metric: str
    size: int
    kind: str = RATE
    goals: Mapping[str, float] = field(default_factory=dict)
    has_peers: bool = True
    max_cost: float | None = None


_MESSAGE_GOALS = {"trio": 15, "beam": 0.9}

WORKLOADS: Mapping[str, Workload] = {
    "ping-pong": Workload("round trips/s between two actors", 400_000, goals=_MESSAGE_GOALS),
    "ring": Workload("hops/s in a ring of 1,000 actors", 400, goals=_MESSAGE_GOALS),
    "fan-in": Workload("messages/s from 100 senders to one", 4_000, goals=_MESSAGE_GOALS),
    "calls": Workload("service calls/s, run in the caller", 400_000, goals=_MESSAGE_GOALS),
    "queued-calls": Workload("service calls/s, through the mailbox", 200_000, goals=_MESSAGE_GOALS),
    "later-replies": Workload(
        "service calls/s, with a reply address", 100_000, has_peers=False, max_cost=3
    ),
    "asks": Workload("requests/s with Process.ask", 50_000, has_peers=False),
    "spawn": Workload("actors spawned and exited/s", 200, goals={"beam": 0.65}),
    "idle": Workload("bytes per idle actor", 100_000, BYTES),
    "latency": Workload("µs per round trip next to a CPU-bound actor", 40_000, TIME),
}

# The table row for the maximum round-trip time.
LONGEST = "longest"


def distribution(times: list[int]) -> tuple[float, float]:
    """Return the 99th percentile and the maximum, in µs, of times given in ns."""
    times.sort()
    return times[len(times) * 99 // 100] / 1000, times[-1] / 1000


def pin_to_one_cpu() -> None:
    """Pin this process to one CPU.

    The GIL serializes its threads anyway, and pinning avoids cache traffic between CPUs.
    """
    if hasattr(os, "sched_setaffinity"):
        os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
