"""Runner for the actor workloads in Elixir (`beam.exs`), on one scheduler."""

import subprocess
from pathlib import Path

Result = tuple[float, float]

# Use one scheduler, and disable its busy waiting.
_COMMAND = ("elixir", "--erl", "+S 1:1 +sbwt none", str(Path(__file__).with_name("beam.exs")))


def measure(workload: str, size: int) -> Result:
    """Run one workload."""
    done = subprocess.run(
        [*_COMMAND, workload, str(size)], capture_output=True, text=True, check=False
    )
    if done.returncode != 0:
        raise RuntimeError(done.stderr or done.stdout)
    count, took = done.stdout.split()
    return float(count), float(took)
