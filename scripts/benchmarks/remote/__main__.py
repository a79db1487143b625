"""Benchmark of two nodes over TLS on loopback: ./scripts/bench remote [--quick] [--rounds N]

Rates are per second of wall-clock time, because they depend on two OS processes, the kernel and
timers. The compared systems alternate within a round. Each reported ratio is the median of the
per-round ratios.

Ray has no build for Python 3.15 yet. It is included if MESH_BENCH_RAY_PYTHON is the interpreter of
an environment with Python 3.14 that has it.
"""

import json
import statistics
import sys
import tempfile
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from scripts.benchmarks.local import amount, markdown, ratio, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import (
    HERE,
    SIDES,
    Failed,
    Resources,
    Side,
    prepare,
    run_for_json,
    running,
)
from tests.support.free_ports import free_ports

MESH = "mesh"
MEMBERS = 9


@dataclass(frozen=True, slots=True)
class Workload:
    """A two-node workload.

    Attributes:
        size: The number of operations that Mesh runs.
        goal: The minimum ratio of Mesh's rate to the BEAM's.
    """

    metric: str
    size: int
    goal: float | None = None


WORKLOADS = {
    "round-trip": Workload("round trips/s of a small tuple, one at a time", 5_000),
    "tuples": Workload("tuples/s one way, (Int, Int, String)", 300_000, 3),
    "strings": Workload("strings/s one way, 8 bytes", 300_000, 3),
    "large": Workload("messages/s of 1 MiB one way", 100),
    "service-1": Workload("service calls/s, 1 caller", 5_000, 0.9),
    "service-256": Workload("service calls/s, 256 callers", 100_000, 0.7),
    "function-1": Workload("Node.call/s, 1 caller", 5_000, 0.9),
    "function-256": Workload("Node.call/s, 256 callers", 50_000, 0.7),
    "register": Workload("global names registered/s, two nodes", 1_000),
}
JOIN = "join"
PAUSES = "pauses"
LARGE_VALUES = ("Bytes", "ASCII String", "Cyrillic String", "List of Strings")
LARGE_SIZE = 60_000_000
TRANSFERS = ("message", "argument", "result")

Results = dict[str, dict[str, list[float]]]


def measure(side: Side, resources: Resources, workload: str, size: int) -> float:
    """Run a client and return its operations per second."""
    count, took = json.loads(run_for_json(side.command(resources, "client", workload, size)))
    return float(count / took)


def join_time(resources: Resources, members: int) -> float:
    """Return the seconds from `Node.connect` until `Node.list()` has all `members` other nodes."""
    command = [sys.executable, "-m", "scripts.benchmarks.remote.mesh"]
    seed = f"n0@127.0.0.1:{resources.ports[0]}"
    with ExitStack() as stack:
        stack.enter_context(running([*command, "0", "server", seed, resources.cookie]))
        for number in range(1, members):
            name = f"n{number}@127.0.0.1:{resources.ports[number]}"
            stack.enter_context(running([*command, "0", "member", name, resources.cookie, seed]))
        name = f"n{members}@127.0.0.1:{resources.ports[members]}"
        output = run_for_json([*command, str(members), "join", name, resources.cookie, seed])
    return float(json.loads(output)[1])


def pauses(resources: Resources, value: str, size: int) -> list[list[int]]:
    """Return the longest pauses of the sender and of the receiver in ms, for each of `TRANSFERS`.

    `value` is one of `LARGE_VALUES`, and `size` is its size in bytes.
    """
    command = [sys.executable, "-m", "meshc", "run", str(HERE / "large.mpl"), "--"]
    server, client = (f"n{port}@127.0.0.1:{port}" for port in resources.ports[:2])
    with running([*command, "server", server, resources.cookie]):
        arguments = ["client", client, resources.cookie, server, value, str(size)]
        return list(json.loads(run_for_json([*command, *arguments])))


def pause_table(rounds: int, size: int) -> list[list[str]]:
    """Measure the pauses of each large value, and return their medians with a header."""
    title = f"longest pause for {size / 1e6:g} MB, ms (sender, receiver; goal ≤ 100)"
    lines = [[title, *TRANSFERS]]
    for value in LARGE_VALUES:
        found = [pauses(Resources(HERE, free_ports(2)), value, size) for _ in range(rounds)]
        cells = [
            ", ".join(f"{statistics.median(node):.0f}" for node in zip(*transfer, strict=True))
            for transfer in zip(*found, strict=True)
        ]
        lines.append([value, *cells])
    return lines


def compare(
    sides: list[Side], workloads: list[str], rounds: int, quick: bool
) -> tuple[Results, list[float], list[str]]:
    """Return the rates by workload and system, the join times, and notes on missing results."""
    results: Results = {}
    joins: list[float] = []
    notes: dict[str, None] = {}
    with tempfile.TemporaryDirectory() as directory:
        for number in range(rounds):
            resources = Resources(Path(directory), free_ports(MEMBERS + 1))
            prepare(resources)
            with ExitStack() as stack:
                ready = []
                for side in sides:
                    try:
                        if side.has_server:
                            stack.enter_context(running(side.command(resources, "server")))
                        ready.append(side)
                    except Failed as failure:
                        notes[f"{side.title} failed: {failure}"] = None
                for workload in [name for name in workloads if name in WORKLOADS]:
                    for side in ready if number % 2 == 0 else ready[::-1]:
                        if workload in side.unsupported:
                            continue
                        size = WORKLOADS[workload].size // (20 if quick else 1)
                        size = max(2, int(size * side.share))
                        try:
                            rate = measure(side, resources, workload, size)
                        except Failed as failure:
                            notes[f"{side.title} failed in {workload}: {failure}"] = None
                            continue
                        results.setdefault(workload, {}).setdefault(side.name, []).append(rate)
            if JOIN in workloads:
                resources = Resources(Path(directory), free_ports(MEMBERS + 1))
                joins.append(join_time(resources, 2 if quick else MEMBERS))
    return results, joins, list(notes)


def tables(results: Results, sides: list[Side]) -> list[list[list[str]]]:
    """Return a table of rates and a table of Mesh-to-peer ratios, with headers."""
    peers = [side for side in sides if side.name != MESH]
    rates = [["", *(side.title for side in sides)]]
    shares = [["Mesh divided by", *(peer.title for peer in peers), "goal"]]
    for workload, found in results.items():
        plan = WORKLOADS[workload]
        cells = [found.get(side.name) for side in sides]
        rates.append(
            [
                f"{workload}: {plan.metric}",
                *(amount(statistics.median(cell)) if cell else "–" for cell in cells),
            ]
        )
        line = [workload]
        for peer in peers:
            each = [
                mesh / other
                for mesh, other in zip(found.get(MESH, []), found.get(peer.name, []), strict=False)
            ]
            spread = f" ({ratio(min(each))}–{ratio(max(each))})" if len(each) > 1 else ""
            line.append(ratio(statistics.median(each)) + spread if each else "–")
        shares.append([*line, "" if plan.goal is None else f"≥ {plan.goal:g} BEAM"])
    return [rates, shares]


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    names = [*WORKLOADS, JOIN, PAUSES]
    parser = Parser(
        "remote",
        "Compare two nodes over TLS with Trio streams, xoscar, Ray and the BEAM.",
        "small sizes",
    )
    parser.add_argument(
        "--only", default="", metavar="NAME,NAME", help="run only these workloads and peers"
    )
    options = parser.options(arguments)
    rounds = options.rounds
    only = [name for name in options.only.split(",") if name]
    unknown = [name for name in only if name not in names and name not in SIDES]
    if unknown:
        parser.error(f"unknown name: {unknown[0]}; choose from {', '.join([*names, *SIDES])}")
    workloads = [name for name in names if name in only] or names
    wanted = [
        side
        for name, side in SIDES.items()
        if name == MESH or name in only or not set(only) & set(SIDES)
    ]
    found = {side.name: side.found() for side in wanted}
    sides = [side for side in wanted if found[side.name] is not None]
    versions = [f"{side.title} {found[side.name]}" for side in sides if found[side.name]]
    print(setting(rounds, versions), flush=True)
    try:
        results, joins, notes = compare(sides, workloads, rounds, options.quick)
        shown = tables(results, sides) if results else []
        if PAUSES in workloads:
            shown.append(pause_table(rounds, LARGE_SIZE // (20 if options.quick else 1)))
    except Failed as failure:
        print(f"bench remote: {failure}", file=sys.stderr)
        return 1
    for table in shown:
        print("\n" + (markdown if options.markdown else text)(table))
    if joins:
        count = 3 if options.quick else MEMBERS + 1
        spread = f" ({1000 * min(joins):.0f}–{1000 * max(joins):.0f})" if len(joins) > 1 else ""
        print(f"\njoin: node {count} is connected to all others after "
              f"{1000 * statistics.median(joins):.0f} ms{spread}")  # fmt: skip
    notes += [f"{side.title} is not installed." for side in wanted if side not in sides]
    if notes:
        print("\n" + "\n".join(notes))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
