"""Benchmark of `meshc run --nodes`: ./scripts/bench nodes [--quick]

It compares the HTTP throughput of two nodes with that of one program without the launcher. The
handler computes for 1 ms. The load generator runs on the same machine and keeps 32 connections.
A plain Python loop in one and two OS processes shows the speedup that the machine allows.

Both servers keep running, and the cases alternate every half second. The speed of a shared machine
changes within seconds, so longer samples would mostly measure those changes.
"""

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from multiprocessing import Pool
from pathlib import Path
from statistics import mean, median
from time import perf_counter

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.web.load import run_persistent
from tests.support.free_ports import consecutive_ports

_RUN = [sys.executable, "-m", "meshc", "run", str(Path(__file__).with_suffix(".mpl"))]
_SAMPLE_SECONDS = 0.5


@contextmanager
def serving(nodes: int, steps: str) -> Iterator[int]:
    """Run `nodes` nodes whose handler computes `steps` steps, and yield their HTTP port."""
    port, first, _ = consecutive_ports(3)
    variables = {"MESH_NODES": str(nodes), "MESH_CLUSTER_PORT": str(first)} if nodes > 1 else {}
    command = [*_RUN, "--", str(port), steps]
    with subprocess.Popen(command, env=os.environ | variables, stderr=subprocess.PIPE) as server:
        try:
            assert server.stderr is not None
            listening = (line for line in server.stderr if b"listening" in line)
            if not all(next(listening, None) for _ in range(nodes)):
                raise SystemExit("bench nodes: the server did not start")
            yield port
        finally:
            server.terminate()
            server.communicate()


def requests(port: int) -> int:
    """Return the number of requests that the server on `port` answers in one sample."""
    return len(run_persistent(port, 32, _SAMPLE_SECONDS, "hello"))


def loops(_: int) -> int:
    """Return how often this OS process completes a plain Python loop in one sample."""
    count, end = 0, perf_counter() + _SAMPLE_SECONDS
    while perf_counter() < end:
        sum(n % 7 for n in range(10_000))
        count += 1
    return count


def main(arguments: list[str]) -> None:
    """Run the benchmark and print the medians."""
    parser = Parser("nodes", "Measure the speedup of two nodes.", "1 second for each case")
    options = parser.options(arguments)
    steps = subprocess.check_output(_RUN, text=True).strip()
    samples = 2 if options.quick else 20
    with Pool(2) as pool, serving(1, steps) as single, serving(2, steps) as shared:

        def sample() -> list[int]:
            plain = [sum(pool.map(loops, range(processes))) for processes in (1, 2)]
            return [requests(single), requests(shared), *plain]

        def rates() -> list[float]:
            cases = zip(*(sample() for _ in range(samples)), strict=True)
            return [mean(counts) / _SAMPLE_SECONDS for counts in cases]

        rounds = [rates() for _ in range(options.rounds)]
    one, two, plain_one, plain_two = map(median, zip(*rounds, strict=True))
    rows = [
        ["per second", "1 OS process", "2 OS processes", "speedup"],
        ["requests", f"{one:.0f}", f"{two:.0f}", f"{two / one:.2f}"],
        ["loops", f"{plain_one:.0f}", f"{plain_two:.0f}", f"{plain_two / plain_one:.2f}"],
    ]
    print(setting(options.rounds))
    print((markdown if options.markdown else text)(rows))


if __name__ == "__main__":
    main(sys.argv[1:])
