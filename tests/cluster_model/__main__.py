"""Command line for deterministic cluster simulation.

Usage: ./scripts/check cluster --runs N [--seed S] [--nodes A-B], or ./scripts/check cluster --cost

Whole clusters run in one OS process, with the real state machines, codec and handshake, a simulated
network and a virtual clock. The command prints the seeds that violate an invariant, and `--runs 1
--seed S` replays one and prints its events.

The seed selects a race for names, such a race with unresponsive nodes, permanently broken
connections, or a random history. A history has delays, cuts and partitions; crashes, restarts and
duplicate names; stopped or slow nodes; simultaneous connects and discovery; and remote calls,
crossing links and competing registrations.

Each lost node must cause exactly one `:nodedown`, after all other effects of the loss. No message
on a live session may be duplicated, lost or reordered. `simulated_cluster` has the invariants of a
settled cluster.

`tests/simulator/programs/cluster` also runs the driver, the scheduler and the store. This model
remains necessary because it inspects the state of each node, runs up to 100 nodes and is much
faster.
"""

import argparse
import multiprocessing
import random
import signal
import sys
import time
from collections.abc import Iterator

from meshrt.system.cores import usable_cores
from tests.cluster_model import cost
from tests.cluster_model.random_story import MAX_NODES, MIN_NODES
from tests.cluster_model.run import Outcome, Plan, play
from tests.support.command_arguments import positive

MAX_FAILURES = 10
"""The number of failures after which the simulation stops."""


class Summary:
    """Statistics of the runs that have completed so far."""

    def __init__(self, runs: int) -> None:
        self.runs = runs
        self.done = 0
        self.messages = 0
        self.largest = 0
        self.seconds = 0.0
        self.slowest = (0.0, 0)
        self.failed: list[int] = []
        self._begin = time.monotonic()
        self._reported_at = self._begin

    def add(self, outcome: Outcome) -> None:
        """Record a completed run."""
        self.done += 1
        self.messages += outcome.messages
        self.seconds += outcome.seconds
        self.largest = max(self.largest, outcome.nodes)
        self.slowest = max(self.slowest, (outcome.seconds, outcome.seed))
        if outcome.failure:
            self.failed.append(outcome.seed)

    def print_progress(self) -> None:
        """Print a progress line to stderr, unless one was printed recently."""
        now = time.monotonic()
        if now - self._reported_at < (1 if sys.stderr.isatty() else 15):
            return
        self._reported_at = now
        left = (now - self._begin) / self.done * (self.runs - self.done)
        line = f"{self.done}/{self.runs} runs, {len(self.failed)} failed, {left:.0f} s remaining"
        start, end = ("\r\x1b[K", "") if sys.stderr.isatty() else ("", "\n")
        print(start + line, end=end, file=sys.stderr, flush=True)

    def text(self) -> str:
        """Return the final summary line."""
        took = time.monotonic() - self._begin
        return (
            f"{self.done} of {self.runs} runs in {took:.0f} s ({self.seconds:.0f} s of CPU "
            f"time), {len(self.failed)} failed; up to {self.largest} nodes, "
            f"{self.messages:,} messages; slowest seed {self.slowest[1]}: "
            f"{self.slowest[0]:.1f} s"
        )


def outcomes(plans: list[Plan], jobs: int) -> Iterator[Outcome]:
    """Run all plans, and yield their outcomes in order of completion."""
    if jobs == 1 or len(plans) == 1:
        yield from map(play, plans)
        return
    # Workers inherit the signal mask, so only the parent handles SIGINT. It then terminates them.
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
    with multiprocessing.get_context("fork").Pool(jobs) as pool:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGINT])
        yield from pool.imap_unordered(play, plans)


def simulate(options: argparse.Namespace) -> int:
    """Execute the runs. Return the exit status: 0 if no invariant was violated."""
    min_nodes, max_nodes = options.nodes
    plans = [Plan(options.seed + n, min_nodes, max_nodes) for n in range(options.runs)]
    summary = Summary(len(plans))
    status = 0
    try:
        print(f"{len(plans)} runs from seed {options.seed}, {options.jobs} at a time", flush=True)
        for outcome in outcomes(plans, options.jobs):
            summary.add(outcome)
            if len(plans) == 1:
                print(f"seed {outcome.seed}: {outcome.nodes} nodes, digest {outcome.digest}")
                print("".join(f"{line}\n" for line in outcome.story), end="")
            if outcome.failure:
                status = 1
                sizes = f"{min_nodes}-{max_nodes}"
                again = f"./scripts/check cluster --runs 1 --seed {outcome.seed} --nodes {sizes}"
                print(f"FAILED {outcome.failure}\n  replay: {again}", flush=True)
                if len(summary.failed) == MAX_FAILURES:
                    print(f"stopping after {MAX_FAILURES} failures")
                    break
            summary.print_progress()
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        status = 130
    print(summary.text())
    return status


def _nodes(text: str) -> tuple[int, int]:
    parts = text.split("-")
    if len(parts) > 2 or not all(part.isascii() and part.isdigit() for part in parts):
        raise argparse.ArgumentTypeError("expected a number or a range, such as 3-10")
    min_nodes, max_nodes = int(parts[0]), int(parts[-1])
    if not MIN_NODES <= min_nodes <= max_nodes <= MAX_NODES:
        raise argparse.ArgumentTypeError(
            f"expected an ascending range within {MIN_NODES}-{MAX_NODES}"
        )
    return min_nodes, max_nodes


def main(arguments: list[str]) -> int:
    """Run the command, and return its exit status."""
    parser = argparse.ArgumentParser(
        prog="./scripts/check cluster",
        description="Run randomized cluster scenarios on a simulated network with a virtual clock. "
        "A run can be replayed exactly from its seed.",
    )
    parser.add_argument(
        "--runs", type=positive, default=1000, metavar="N", help="number of runs (default: 1000)"
    )
    parser.add_argument(
        "--seed", type=int, metavar="S", help="seed of the first run (default: random)"
    )
    parser.add_argument(
        "--nodes",
        type=_nodes,
        default=(MIN_NODES, MAX_NODES),
        metavar="A-B",
        help=f"range of cluster sizes (default: {MIN_NODES}-{MAX_NODES})",
    )
    jobs = usable_cores()
    parser.add_argument(
        "--jobs",
        type=positive,
        default=jobs,
        metavar="N",
        help="number of parallel runs (default: CPU count)",
    )
    parser.add_argument(
        "--cost",
        action="store_true",
        help="only print the network cost of joining and registering, by cluster size",
    )
    options = parser.parse_args(arguments)
    if options.cost:
        print(cost.table(cost.SIZES))
        return 0
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(1, 10**9)
    return simulate(options)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
