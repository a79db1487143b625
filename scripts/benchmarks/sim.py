"""Benchmark of deterministic simulation, in seeds per second on one core.

    ./scripts/bench sim [--quick] [--rounds N] [--markdown]

It runs each test in the folder `sim_programs` with `meshc test -j 1`. The rates include the
start of the simulator and the repeated runs of the reproducibility check, but not the compilation.
They are in wall-clock time, so the machine must be idle.
"""

import json
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting

PROGRAMS = sorted((Path(__file__).parent / "sim_programs").glob("*.test.mpl"))

WORKLOADS = {
    "one node, a race": 400,
    "three nodes, 180 virtual s of faults": 100,
    "three nodes, SQLite lease, 120 virtual s": 20,
    "three nodes with entities, 10 virtual s of faults": 40,
    "three nodes, 2 virtual hours": 10,
    "five nodes with many calls, 180 virtual s": 20,
}
"""The number of seeds of each test."""


def seconds(name: str, seeds: int) -> float:
    """Run one test in a new project, and return its duration. Raises RuntimeError if it fails."""
    with tempfile.TemporaryDirectory() as directory:
        program = next(path for path in PROGRAMS if f'test("{name}")' in path.read_text())
        shutil.copy(program, directory)
        (Path(directory) / "main.mpl").write_text("fn main() = ()\n")
        options = ["-k", name, "--sim-seeds", str(seeds), "-j", "1", "--json", "--strict"]
        command = [sys.executable, "-m", "meshc", "test", directory, *options]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        raise RuntimeError(f"{name} failed:\n{done.stdout}{done.stderr}")
    events = map(json.loads, done.stdout.splitlines())
    return float(next(each["seconds"] for each in events if each["action"] == "pass"))


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    parser = Parser("sim", "Measure the speed of simulation.", "a tenth of the seeds", rounds=3)
    options = parser.options(arguments)

    def median(name: str, seeds: int) -> float:
        return statistics.median(seconds(name, seeds) for _ in range(options.rounds))

    table = [["workload", "measured"]]
    for name, seeds in WORKLOADS.items():
        count = seeds // 10 if options.quick else seeds
        table.append([name, f"{count / median(name, count):.2f} seeds/s"])
    start = median(next(iter(WORKLOADS)), 1)
    table.append(["start, without compiling", f"{start:.2f} s"])
    print(setting(options.rounds))
    print((markdown if options.markdown else text)(table))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
