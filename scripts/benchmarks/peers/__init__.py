"""The systems that Mesh actors are compared with: Python libraries and Elixir.

Each module defines `measure(workload, size)`, which returns the operation count and the CPU
seconds. For `idle` it returns the actor count and the bytes used. For `latency` it returns the
result of `scripts.benchmarks.workloads.distribution`. The implementations are idiomatic and tuned
for speed.
"""

import shutil
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass, field
from importlib.metadata import PackageNotFoundError, version

from scripts.benchmarks.workloads import WORKLOADS


@dataclass(frozen=True)
class Peer:
    """A system to compare with.

    Attributes:
        module: Its module in `scripts.benchmarks.peers`.
        distribution: The Python package that it requires, if any.
        share: Its workload size as a fraction of Mesh's.
        shares: Overrides of `share`, by workload.
        unsupported: The reason for each workload that it does not support.
    """

    name: str
    title: str
    module: str
    distribution: str | None = None
    share: float = 0.1
    shares: Mapping[str, float] = field(default_factory=dict)
    unsupported: Mapping[str, str] = field(default_factory=dict)

    def size(self, workload: str, size: int) -> int:
        """Return this peer's size for a workload that Mesh runs at `size`."""
        return max(1, int(size * self.shares.get(workload, self.share)))

    def found(self) -> str | None:
        """Return the installed version, or None if the peer is not installed."""
        if self.name == "beam":
            return _elixir()
        if self.distribution is None:
            return ""
        try:
            return version(self.distribution)
        except PackageNotFoundError:
            return None


def _elixir() -> str | None:
    elixir = shutil.which("elixir")
    if elixir is None:
        return None
    output = subprocess.run([elixir, "--version"], capture_output=True, text=True, check=False)
    words = output.stdout.split()
    if output.returncode != 0 or "Elixir" not in words or "Erlang/OTP" not in words:
        return None
    numbers = [words[words.index(name) + 1] for name in ("Erlang/OTP", "Elixir")]
    return f"(OTP {numbers[0]}, Elixir {numbers[1]})"


PEERS: Mapping[str, Peer] = {
    peer.name: peer
    for peer in (
        Peer("trio", "Trio", "trio_channels", "trio", 0.05, {"fan-in": 0.25, "idle": 0.5}),
        Peer("asyncio", "asyncio", "asyncio_queues", None, 0.05, {"fan-in": 0.25, "idle": 0.5}),
        Peer(
            "pykka",
            "pykka",
            "pykka_actors",
            "pykka",
            0.02,
            # Each pykka actor is a thread, so these workloads must be small.
            {"fan-in": 0.05, "idle": 0.02, "spawn": 0.01},
        ),
        Peer(
            "thespian",
            "thespian",
            "thespian_actors",
            "thespian",
            0.02,
            {"idle": 0.05, "spawn": 0.01},
            {"latency": "runs each handler to completion in a single thread"},
        ),
        Peer("xoscar", "xoscar", "xoscar_actors", "xoscar", 0.03, {"idle": 0.1}),
        Peer(
            "floor",
            "bare generators",
            "bare_generators",
            None,
            1.0,
            unsupported={"latency": "cannot preempt a CPU-bound actor"},
        ),
        Peer("beam", "BEAM", "beam", None, 4.0, {"idle": 1.0, "latency": 0.1}),
    )
}

assert all(set(peer.shares) | set(peer.unsupported) <= set(WORKLOADS) for peer in PEERS.values())
