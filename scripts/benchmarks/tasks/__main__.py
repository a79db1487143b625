"""Benchmark of `Node.map` beside Ray and Dask: ./scripts/bench tasks [--quick] [--rounds N]

Each system has a driver and two workers on this machine. A measurement lasts from the inputs in the
driver's Python code until all results are there, and the results are checked afterwards. Rates are
per second of wall-clock time, so the machine should be idle. Ray and Dask get all tasks at once,
and run the same Python function for both kinds of empty task.
"""

import json
import statistics
import sys
from contextlib import ExitStack
from dataclasses import dataclass
from importlib.metadata import PackageNotFoundError, version
from pathlib import Path
from secrets import token_hex

from scripts.benchmarks.local import amount, markdown, ratio, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import SIDES, Failed, ray_python, run_for_json, running
from tests.support.free_ports import free_ports

MESH = "Mesh"
PEERS = ("Ray", "Dask")
PROGRAM = Path(__file__).with_name("tasks.mpl")


@dataclass(frozen=True, slots=True)
class Workload:
    """A batch of `count` tasks, of which Ray and Dask run `peer_count`."""

    title: str
    count: int
    peer_count: int
    goal: str = ""


WORKLOADS = {
    "empty": Workload("empty tasks", 40_000, 1_500, "≥ 10 Ray"),
    "empty-python": Workload("empty tasks, in Mesh as Python calls", 4_000, 1_500),
    "compute": Workload("tasks of 10 ms", 300, 300),
    "arrays": Workload("arrays of 10 MB, in and out", 30, 30),
}

Results = dict[str, list[list[float]]]
"""For each system and round, the rate of each workload."""


def installed_version(peer: str) -> str | None:
    """Return the version of a peer, or None if it is not installed."""
    if peer == "Ray":
        return SIDES["ray"].found()
    try:
        return version("distributed")
    except PackageNotFoundError:
        return None


def measure(system: str, counts: dict[str, int]) -> list[float]:
    """Start a system, and return its tasks per second for each workload. Raises `Failed`."""
    arguments = [f"{workload}={count}" for workload, count in counts.items()]
    if system == MESH:
        output = _run_mesh(arguments)
    else:
        python = ray_python() if system == "Ray" else sys.executable
        module = "scripts.benchmarks.tasks.peers"
        output = run_for_json([python, "-m", module, system.lower(), *arguments])
    return list(json.loads(output))


def _run_mesh(arguments: list[str]) -> str:
    names = [f"n{port}@127.0.0.1:{port}" for port in free_ports(3)]
    cookie = token_hex(16)

    def command(number: int, role: str) -> list[str]:
        variables = {
            "MESH_NODE_NAME": names[number],
            "MESH_NODE_ROLES": role,
            "MESH_PEERS": ",".join(names[: number + 1]),
            "MESH_CLUSTER_COOKIE": cookie,
            # Each node then computes in one Python worker at a time.
            "MESH_CORES": "1",
            "MESH_WORKERS": "always",
        }
        environment = [f"{name}={value}" for name, value in variables.items()]
        return ["env", *environment, sys.executable, "-m", "meshc", "run", str(PROGRAM), "--"]

    with ExitStack() as stack:
        for number in range(2):
            stack.enter_context(running(command(number, "worker")))
        return run_for_json([*command(2, "driver"), *arguments])


def table(results: Results) -> list[list[str]]:
    """Return the median rates, and Mesh's median divided by each peer's, with a header."""
    medians = {
        system: [statistics.median(rates) for rates in zip(*rounds, strict=True)]
        for system, rounds in results.items()
    }
    peers = [system for system in medians if system != MESH]
    lines = [["tasks per second", *medians, *(f"Mesh ÷ {peer}" for peer in peers), "goal"]]
    for at, workload in enumerate(WORKLOADS.values()):
        rates = [amount(rates[at]) for rates in medians.values()]
        ratios = [ratio(medians[MESH][at] / medians[peer][at]) for peer in peers]
        lines.append([workload.title, *rates, *ratios, workload.goal])
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    parser = Parser(
        "tasks",
        "Compare Node.map on two workers with Ray and Dask. Results are medians over the rounds.",
        "a tenth of the tasks",
        rounds=3,
    )
    options = parser.options(arguments)
    versions = {peer: found for peer in PEERS if (found := installed_version(peer))}
    print(setting(options.rounds, [f"{peer} {found}" for peer, found in versions.items()]))
    systems = [MESH, *versions]
    results: Results = {system: [] for system in systems}
    divisor = 10 if options.quick else 1
    for number in range(options.rounds):
        for system in systems[:: -1 if number % 2 else 1]:
            counts = {
                name: (workload.count if system == MESH else workload.peer_count) // divisor
                for name, workload in WORKLOADS.items()
            }
            try:
                results[system].append(measure(system, counts))
            except Failed as failure:
                print(f"bench tasks: {system} failed: {failure}", file=sys.stderr)
                return 1
    print("\n" + (markdown if options.markdown else text)(table(results)))
    for peer in PEERS:
        if peer not in versions:
            print(f"{peer} is not installed.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
