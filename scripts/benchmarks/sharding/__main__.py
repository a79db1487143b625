"""Benchmark of sharded services: ./scripts/bench sharding [--quick] [--rounds N] [--only PART,PART]

    calls       remote and local calls, beside plain services and Ray actors
    key-call    the CPU time of a local call of a key, beside a call of a plain service
    ask         the CPU time of a local `Process.ask`, beside a queued call
    messages    the CPU time of a later reply, and of a send between plain processes
    memory      the memory for each key, beside a plain service and a Ray actor
    million     a million keys on three nodes
    move        a move of 100,000 idle keys under load, by a join and by a graceful stop
    large-move  the same with 500 keys whose states have 130 KB

Keys are random strings of 12 to 24 characters, and a state is a struct of three fields. The CPU
time of a remote call is that of both nodes, or of Ray's driver and actors. Memory is the growth of
a node's resident memory, or the private memory of a Ray actor. A move lasts from the join or the
signal until the last key has arrived, and fails if a key has lost its state.

Rates and latencies are in wall-clock time, so the machine should be idle. `memory` and `million`
run once, and the moves at most three times.
Ray is included if `bench remote` would include it.
"""

import sys
from dataclasses import dataclass
from statistics import median

from scripts.benchmarks.local import amount, markdown, ratio, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import SIDES, Failed
from scripts.benchmarks.sharding import measurements
from scripts.benchmarks.sharding.measurements import (
    LARGE,
    PLAIN,
    RAY,
    SHARDED,
    Costs,
    Move,
    Population,
    Workload,
    percentile,
)

PARTS = ("calls", "key-call", "ask", "messages", "memory", "million", "move", "large-move")
MOVED_KEYS = 100_000
MOVED_LARGE_KEYS = 500

MAX_CALL_RATIO = 1.25
MAX_KEY_BYTES = 4_000
MAX_MOVE_SECONDS = 5
MAX_CALL_MS = 150


@dataclass(frozen=True, slots=True)
class Report:
    """The tables of one part, with headers, and a line for each of its targets."""

    tables: list[list[list[str]]]
    targets: list[str]


@dataclass(frozen=True, slots=True)
class LocalPart:
    """The titles of two local operations by name, and the limit of their ratio if it has one."""

    titles: dict[str, str]
    max_ratio: float | None = None


LOCAL_PARTS = {
    "key-call": LocalPart({"key": "call of a key", "plain": "plain call"}, max_ratio=3),
    "ask": LocalPart({"ask": "Process.ask", "queued": "queued call"}, max_ratio=5),
    "messages": LocalPart({"later": "call with a later reply", "send": "send and receive"}),
}


def target(title: str, value: float, limit: float) -> str:
    """Return a line that says whether `value` is within `limit`."""
    shown = f"{value:.2f}" if 0 < value < 100 else f"{value:,.0f}"
    return f"{title}: {shown} (target ≤ {limit:,g}): {'met' if value <= limit else 'missed'}"


def calls_report(costs: Costs) -> Report:
    """Return the median rates and CPU times, and the ratios of those medians."""
    columns = [SHARDED, PLAIN, RAY, f"{SHARDED} ÷ {PLAIN}", f"{SHARDED} ÷ {RAY}"]
    rates, times = [["calls per second", *columns]], [["CPU time per call, µs", *columns]]
    targets = []
    for workload, found in costs.items():
        place = "remote" if workload.is_remote else "local"
        title = f"{place}, {_callers(workload.callers)}"
        rate = {name: median(cost.rate for cost in each) for name, each in found.items()}
        cpu = {name: 1e6 * median(cost.cpu for cost in each) for name, each in found.items()}
        rates.append([title, *_comparison(rate)])
        times.append([title, *_comparison(cpu)])
        if workload.is_remote:
            share = cpu[SHARDED] / cpu[PLAIN]
            targets.append(target(f"CPU time of a call ÷ plain, {title}", share, MAX_CALL_RATIO))
    return Report([rates, times], targets)


def _callers(count: int) -> str:
    return "1 caller" if count == 1 else f"{count} callers"


def _comparison(values: dict[str, float]) -> list[str]:
    amounts = [amount(values[name]) if name in values else "–" for name in (SHARDED, PLAIN, RAY)]
    shares = [
        ratio(values[SHARDED] / values[name]) if name in values else "–" for name in (PLAIN, RAY)
    ]
    return [*amounts, *shares]


def local_report(part: LocalPart, costs: dict[str, list[float]]) -> Report:
    """Return the median CPU times of local operations, and the ratio of those medians."""
    cpu = {title: 1e6 * median(costs[name]) for name, title in part.titles.items()}
    rows = [[title, f"{value:.2f}"] for title, value in cpu.items()]
    table = [["local operation", "CPU time, µs"], *rows]
    if part.max_ratio is None:
        return Report([table], [])
    measured, baseline = cpu.values()
    return Report([table], [target(" ÷ ".join(cpu), measured / baseline, part.max_ratio)])


def memory_report(sizes: dict[str, float]) -> Report:
    """Return the bytes for each process of each contender."""
    table = [["memory", *sizes], ["bytes for each key or actor", *map(amount, sizes.values())]]
    return Report([table], [target("bytes for each key, one node", sizes[SHARDED], MAX_KEY_BYTES)])


def population_report(keys: int, found: Population) -> Report:
    """Return the costs of `keys` keys on three nodes."""
    totals = [
        [f"{keys:,} keys on three nodes", "result"],
        ["seconds to start them", amount(found.seconds)],
        ["bytes for each key", amount(found.memory)],
        ["keys on each node", " / ".join(f"{count:,}" for count in found.spread)],
    ]
    calls = [["calls to random keys", "per second", "median, ms", "p99, ms", "slowest, ms"]]
    for callers, samples in found.samples.items():
        seconds = max(s.at + s.latency for s in samples) - min(s.at for s in samples)
        latencies = [percentile(samples, 0.5), percentile(samples, 0.99)]
        latencies.append(max(sample.latency for sample in samples))
        cells = [ratio(1000 * latency) for latency in latencies]
        calls.append([_callers(callers), amount(len(samples) / seconds), *cells])
    line = target("bytes for each key, three nodes", found.memory, MAX_KEY_BYTES)
    return Report([totals, calls], [line])


def moves_report(found: dict[str, list[Move]], kind: str = SHARDED) -> Report:
    """Return the medians of the moves. The slowest and the failed calls are those of all rounds."""
    title = "move of 130 KB states" if kind == LARGE else "move"
    table = [[title, "keys", "seconds", "calls", "p99, ms", "slowest, ms", "failed calls"]]
    targets = []
    for cause, moves in found.items():
        slowest = 1000 * max(move.slowest for move in moves)
        failed = sum(move.failed for move in moves)
        table.append(
            [
                cause,
                f"{median(move.keys for move in moves):,.0f}",
                ratio(median(move.seconds for move in moves)),
                f"{median(move.calls for move in moves):,.0f}",
                amount(1000 * median(move.p99 for move in moves)),
                amount(slowest),
                str(failed),
            ]
        )
        if kind != LARGE:
            seconds = median(move.seconds * MOVED_KEYS / move.keys for move in moves)
            targets += [
                target(f"seconds for {MOVED_KEYS:,} keys, {cause}", seconds, MAX_MOVE_SECONDS)
            ]
        targets += [
            target(f"slowest call in ms, {cause}", slowest, MAX_CALL_MS),
            target(f"failed calls, {cause}", failed, 0),
        ]
    return Report([table], [*targets, "Every key kept its state."])


def run(part: str, rounds: int, divisor: int, has_ray: bool) -> Report:
    """Measure one of `PARTS`, with its sizes divided by `divisor`. Raises `Failed`."""
    if part == "calls":
        workloads = [
            Workload(is_remote=True, callers=1, count=3_000 // divisor),
            Workload(is_remote=True, callers=64, count=20_000 // divisor),
            Workload(is_remote=False, callers=1, count=50_000 // divisor),
            Workload(is_remote=False, callers=64, count=50_000 // divisor),
        ]
        return calls_report(measurements.call_costs(workloads, rounds, has_ray))
    if local := LOCAL_PARTS.get(part):
        costs = measurements.local_costs([*local.titles], 100_000 // divisor, rounds)
        return local_report(local, costs)
    if part == "large-move":
        # Fewer keys could all be in the shards of one host.
        keys = max(MOVED_LARGE_KEYS // divisor, 50)
        return moves_report(measurements.moves(keys, min(rounds, 3), LARGE), LARGE)
    if part == "memory":
        sizes = {kind: measurements.memory(kind, 100_000 // divisor) for kind in (SHARDED, PLAIN)}
        return memory_report(sizes | ({RAY: measurements.ray_memory()} if has_ray else {}))
    if part == "million":
        keys, calls = 1_000_000 // divisor, {1: 5_000 // divisor, 64: 64_000 // divisor}
        return population_report(keys, measurements.population(keys, calls))
    return moves_report(measurements.moves(MOVED_KEYS // divisor, min(rounds, 3)))


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    parser = Parser(
        "sharding",
        "Compare sharded services with plain services and Ray actors, and time their moves.",
        "a fiftieth of the sizes",
    )
    parser.add_argument(
        "--only", default="", metavar="PART,PART", help=f"run only some of {', '.join(PARTS)}"
    )
    options = parser.options(arguments)
    only = [name for name in options.only.split(",") if name]
    if unknown := [name for name in only if name not in PARTS]:
        parser.error(f"unknown name: {unknown[0]}; choose from {', '.join(PARTS)}")
    ray = SIDES["ray"].found()
    print(setting(options.rounds, [f"Ray {ray}"] if ray else []), flush=True)
    for part in only or PARTS:
        try:
            report = run(part, options.rounds, 50 if options.quick else 1, ray is not None)
        except Failed as failure:
            print(f"bench sharding: {part} failed: {failure}", file=sys.stderr)
            return 1
        tables = map(markdown if options.markdown else text, report.tables)
        print("", "\n\n".join([*tables, "\n".join(report.targets)]).rstrip(), sep="\n", flush=True)
    if options.quick:
        print("\nThe targets apply to the full sizes, not to --quick.")
    if ray is None:
        print("\nRay is not installed. `./scripts/bench tasks` installs it.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
