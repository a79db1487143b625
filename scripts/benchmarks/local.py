"""Benchmark of actors on one node, compared with Python libraries and the BEAM.

    ./scripts/bench local [--quick] [--rounds N] [--only NAME,NAME] [--markdown] [--chart FILE]

The workloads are ordinary Mesh programs in `scripts/benchmarks/programs`. The implementations for
the other systems ("peers") are in `scripts/benchmarks/peers`. A "side" is Mesh or a peer.

Each measurement runs in a fresh OS process. The sides alternate within a round, because the speed
of a shared machine varies from minute to minute. The tables show medians over the rounds. Rates are
per second of CPU time.
"""

import argparse
import json
import statistics
import subprocess
import sys
from collections.abc import Mapping, Sequence
from importlib import import_module
from pathlib import Path

from scripts.benchmarks import charts
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.peers import PEERS
from scripts.benchmarks.workloads import LONGEST, RATE, TIME, WORKLOADS

ROOT = Path(__file__).parents[2]
MESH = "mesh"

# The timeout for one measurement, in seconds. Only a hung process reaches it.
_TIMEOUT = 300

# The result of each round, by table row and side.
Results = dict[str, dict[str, list[float]]]


class Failed(Exception):
    """A measurement failed or timed out."""


def measure(side: str, workload: str, size: int) -> list[float]:
    """Run one measurement in a subprocess.

    Return a list with the rate or the bytes per actor. For `latency`, return the 99th percentile
    and the maximum in µs.
    """
    command = [sys.executable, "-m", "scripts.benchmarks.local", "--one", side, workload, str(size)]
    try:
        done = subprocess.run(command, capture_output=True, text=True, cwd=ROOT, timeout=_TIMEOUT)
    except subprocess.TimeoutExpired as failure:
        raise Failed(f"timed out after {_TIMEOUT} s") from failure
    if done.returncode != 0:
        raise Failed(([*done.stderr.splitlines(), "?"])[-2 if done.stderr else -1])
    count, took = json.loads(done.stdout.splitlines()[-1])
    kind = WORKLOADS[workload].kind
    if kind == TIME:
        return [count, took]
    return [count / took if kind == RATE else took / count]


def measure_in_process(side: str, workload: str, size: int) -> None:
    """Run one measurement in this process, and print the operation count and cost as JSON."""
    module = "mesh_actors" if side == MESH else f"peers.{PEERS[side].module}"
    print(json.dumps(import_module(f"scripts.benchmarks.{module}").measure(workload, size)))


def size_for(side: str, workload: str, quick: bool) -> int:
    """Return the workload size for one side."""
    size = WORKLOADS[workload].size
    if quick:
        size = max(size // 10, 2)
    return size if side == MESH else PEERS[side].size(workload, size)


def compare(
    sides: list[str], workloads: list[str], rounds: int, quick: bool
) -> tuple[Results, list[str]]:
    """Run all rounds. Return the results, and notes that explain any missing ones."""
    results: Results = {}
    notes = dict.fromkeys(
        f"{PEERS[side].title} skips {workload}: it {PEERS[side].unsupported[workload]}."
        for workload in workloads
        for side in sides
        if side != MESH and workload in PEERS[side].unsupported
    )
    for number in range(rounds):
        for workload in workloads:
            rows = [workload, LONGEST] if WORKLOADS[workload].kind == TIME else [workload]
            measured = sides if WORKLOADS[workload].has_peers else [MESH]
            for side in measured if number % 2 == 0 else measured[::-1]:
                if side != MESH and workload in PEERS[side].unsupported:
                    continue
                try:
                    values = measure(side, workload, size_for(side, workload, quick))
                except Failed as failure:
                    if side == MESH:
                        sys.exit(f"mesh {workload}: {failure}")
                    notes[f"{PEERS[side].title} failed in {workload}: {failure}"] = None
                    continue
                for row, value in zip(rows, values, strict=True):
                    results.setdefault(row, {}).setdefault(side, []).append(value)
    return results, list(notes)


def label(row: str) -> str:
    """Return the label of a table row."""
    if row == LONGEST:
        return "longest: maximum round trip, µs"
    shown = f"{row}: {WORKLOADS[row].metric}"
    return f"{shown}, p99" if WORKLOADS[row].kind == TIME else shown


def goals(row: str) -> str:
    """Format the performance targets of a row."""
    least = {} if row == LONGEST else WORKLOADS[row].goals
    return ", ".join(f"≥ {factor:g} {PEERS[peer].title}" for peer, factor in least.items())


def amount(value: float) -> str:
    """Format a result with about three significant digits."""
    return f"{value:.1f}" if value < 100 else f"{float(f'{value:.3g}'):,.0f}"


def with_spread(each: Sequence[float]) -> str:
    """Format the median of some ratios, followed by their range if there are several."""
    spread = f" ({ratio(min(each))}–{ratio(max(each))})" if len(each) > 1 else ""
    return ratio(statistics.median(each)) + spread


def ratio(values: float) -> str:
    """Format a ratio with two or three significant digits."""
    return f"{values:.2f}" if values < 10 else f"{values:.1f}" if values < 100 else f"{values:.0f}"


def ratios(results: Results, row: str, peer: str) -> list[float]:
    """Return Mesh's result divided by the peer's, for each round."""
    mesh, other = results[row][MESH], results[row].get(peer, [])
    return [a / b for a, b in zip(mesh, other, strict=False) if b]


def tables(results: Results, sides: list[str]) -> list[list[list[str]]]:
    """Return a table of absolute results and a table of Mesh-to-peer ratios, with headers."""
    peers = [side for side in sides if side != MESH]
    titles = [PEERS[peer].title for peer in peers]
    amounts = [["", "Mesh", *titles]]
    shares = [["Mesh divided by", *titles, "goal"]]
    for row, found in results.items():
        cells = [found.get(side) for side in sides]
        amounts.append(
            [label(row), *(amount(statistics.median(cell)) if cell else "–" for cell in cells)]
        )
        if row != LONGEST and not WORKLOADS[row].has_peers:
            continue
        line = [row]
        for peer in peers:
            each = ratios(results, row, peer)
            line.append(with_spread(each) if each else "–")
        shares.append([*line, goals(row)])
    return [amounts, shares]


def costs(results: Results) -> list[str]:
    """Return a line with the cost of each workload that has no peers, relative to a queued call."""
    baseline = results.get("queued-calls", {}).get(MESH)
    lines = []
    for name, workload in WORKLOADS.items():
        if baseline and name in results and not workload.has_peers:
            each = [a / b for a, b in zip(baseline, results[name][MESH], strict=True)]
            goal = f" (goal: ≤ {workload.max_cost:g})" if workload.max_cost else ""
            lines.append(f"{name}: {with_spread(each)} times the cost of a queued call{goal}.")
    return lines


def chart(by_workload: Mapping[str, Sequence[float]]) -> str:
    """Return a chart of the ratios of Mesh's rate to the BEAM's."""
    bars = [charts.Bar(workload, each) for workload, each in by_workload.items()]
    group = charts.Group(bars, parity="equal to the BEAM")
    title, subtitle = "Local actors: Mesh rate ÷ BEAM rate", "Median and range. Higher is better."
    return charts.svg([charts.Panel(title, subtitle, [group])])


def text(table: list[list[str]]) -> str:
    """Format a table as aligned columns for the terminal."""
    widths = [max(map(len, column)) for column in zip(*table, strict=True)]
    return "\n".join(
        "  ".join(
            [line[0].ljust(widths[0])]
            + [cell.rjust(width) for cell, width in zip(line[1:], widths[1:], strict=True)]
        ).rstrip()
        for line in table
    )


def markdown(table: list[list[str]]) -> str:
    """Format a table as Markdown."""
    head, *lines = ["| " + " | ".join(line) + " |" for line in table]
    return "\n".join([head, "|---" + "|---:" * (len(table[0]) - 1) + "|", *lines])


def main(arguments: list[str]) -> int:
    """Run the benchmark. With `--one`, run a single measurement in this process."""
    parser = Parser(
        "local",
        "Compare actors on one node with Python libraries and the BEAM. Results are medians "
        "over the rounds, per second of CPU time.",
        "small sizes",
    )
    parser.add_argument(
        "--only", default="", metavar="NAME,NAME", help="run only these workloads and peers"
    )
    parser.add_argument("--one", nargs=3, help=argparse.SUPPRESS)
    charts.add_option(parser)
    options = parser.options(arguments)
    if options.one:
        side, workload, size = options.one
        measure_in_process(side, workload, int(size))
        return 0
    rounds = options.rounds
    only = [name for name in options.only.split(",") if name]
    unknown = [name for name in only if name not in WORKLOADS and name not in PEERS]
    if unknown:
        parser.error(f"unknown name: {unknown[0]}; choose from {', '.join([*WORKLOADS, *PEERS])}")
    workloads = [name for name in WORKLOADS if name in only] or list(WORKLOADS)
    wanted = [name for name in PEERS if name in only] or list(PEERS)
    found = {name: PEERS[name].found() for name in wanted}
    versions = [f"{PEERS[name].title} {version}" for name, version in found.items() if version]
    rates = [
        name for name in workloads if WORKLOADS[name].kind == RATE and WORKLOADS[name].has_peers
    ]
    if options.chart and not (rates and found.get("beam")):
        parser.error("--chart needs the peer `beam` (Elixir), and a workload that measures a rate")
    print(setting(rounds, versions), flush=True)
    sides = [MESH, *(name for name, version in found.items() if version is not None)]
    results, notes = compare(sides, workloads, rounds, options.quick)
    show = markdown if options.markdown else text
    for table in tables(results, sides):
        print("\n" + show(table))
    notes += costs(results)
    notes += [f"{PEERS[name].title} is not installed." for name in wanted if name not in sides]
    if notes:
        print("\n" + "\n".join(notes))
    if options.chart:
        by_workload = {name: ratios(results, name, "beam") for name in rates}
        if not all(by_workload.values()):
            sys.exit("bench: cannot draw the chart, because the BEAM has failed")
        options.chart.write_text(chart(by_workload), encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
