"""Benchmark of calls between Mesh and Python, compared with pure Python equivalents.

    ./scripts/bench python [--quick] [--rounds N] [--markdown]

`calls.mpl` calls Python, and `from_python.py` calls `called.mpl`. The baselines are in
`by_hand.py`. Each result is the minimum over all rounds. `ticker.mpl` measures how much blocking
calls delay other actors.
"""

import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.pairs import ROOT
from scripts.benchmarks.python.by_hand import PEERS, nanoseconds

HERE = Path(__file__).parent
RUN = [sys.executable, "-P", str(ROOT / "meshc" / "__main__.py"), "run"]
SIDES: Sequence[list[str]] = (
    [*RUN, f"{HERE / 'calls.mpl'}", "--"],
    [sys.executable, "-m", "scripts.benchmarks.python.from_python"],
)
"""The commands for both directions: Mesh calls Python, and Python calls Mesh."""

CALLS = 20_000, 200
"""The calls per measurement in a full run and with `--quick`. Slow calls use fewer."""


def measure(rounds: int, calls: int) -> dict[str, float]:
    """Return the nanoseconds per call between Mesh and Python, by measurement name."""
    found: dict[str, float] = {}
    for command in SIDES:
        done = subprocess.run(
            [*command, str(rounds), str(calls)],
            cwd=ROOT,
            stdout=subprocess.PIPE,
            text=True,
            check=True,
        )
        for line in done.stdout.splitlines():
            name, time = line.split()
            found[name] = min(float(time), found.get(name, float("inf")))
    return found


def longest_tick(rounds: int) -> list[int]:
    """Return the longest timer duration of each run of `ticker.mpl`, sorted, in ms."""
    command = [*RUN, str(HERE / "ticker.mpl")]
    return sorted(int(subprocess.check_output(command, text=True)) for _ in range(rounds))


def table(mesh: Mapping[str, float], python: Mapping[str, float]) -> list[list[str]]:
    """Return a table of both times in microseconds, and their ratio."""
    lines = [["with Mesh", "µs", "pure Python", "µs", "ratio"]]
    for name, (title, peer, *_) in PEERS.items():
        times = [f"{each[name] / 1000:.2f}" for each in (mesh, python)]
        ratio = mesh[name] / python[name]
        shown = f"{ratio:.1f}" if ratio >= 0.05 else "< 0.1"
        lines.append([title, times[0], peer, times[1], shown])
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    parser = Parser(
        "python",
        "Compare calls between Mesh and Python with pure Python. Results are the fastest round.",
        "fewer calls",
        rounds=15,
        few=3,
    )
    options = parser.options(arguments)
    calls = CALLS[options.quick]
    mesh = measure(options.rounds, calls)
    python = {name: min(nanoseconds(name, calls) for _ in range(options.rounds)) for name in PEERS}
    print(f"{setting(options.rounds)}\n")
    print((markdown if options.markdown else text)(table(mesh, python)))
    ticks = longest_tick(min(options.rounds, 5))
    print(
        "\nWith 1,000 actors calling `time.sleep`, a 5 ms timer took at most "
        f"{ticks[len(ticks) // 2]} ms ({ticks[0]} to {ticks[-1]})"
    )
    memory, time, alone, beside = subprocess.check_output(
        [*RUN, str(HERE / "kept.mpl")], text=True
    ).split()
    print(
        f"A process's dedicated thread: {memory} KB, {time} µs to start\n"
        f"A 1 ms timer: {alone} ms alone, {beside} ms next to a CPU-bound thread"
    )
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
