"""Command line for the stress tests.

Usage: ./scripts/check stress [NAME ...] [--seconds N] [--seed N] [--tick MS] [--ticks N]

The programs look for bugs that appear only in long runs. They check themselves under preemption
(`fire`), under random kills (`storm`), against a model of links and monitors (`signals`), over days
of mock time (`tickers`), and with HTTP clients that vanish (`web`). The test suite runs each
briefly.
"""

import argparse
import os
import random
import subprocess
import sys
import time
from pathlib import Path

from tests.stress import runs

NAMES = ("fire", "storm", "signals", "tickers", "web")


def one(name: str, options: argparse.Namespace) -> None:
    """Run one stress test in this process."""
    tick = options.tick / 1000
    if name == "fire":
        runs.fire(options.seconds, tick)
    elif name == "storm":
        runs.storm(options.seconds, options.seed, tick)
    elif name == "signals":
        print(f"trees: {runs.signals(options.seconds, options.seed)}")
    elif name == "web":
        answered, vanished = runs.web(options.seconds, options.seed, options.connections)
        print(f"responses: {answered}, disconnects: {vanished}")
    else:
        blocks = runs.tickers(options.ticks)
        print(f"allocated blocks: {blocks[1]} to {blocks[-1]}")


def main(arguments: list[str]) -> int:
    """Run each selected stress test in its own OS process. Return 0 if they all pass."""
    parser = argparse.ArgumentParser(
        prog="./scripts/check stress", description="Run long, self-checking stress tests."
    )
    parser.add_argument(
        "names", nargs="*", metavar="NAME", help=f"tests to run: {', '.join(NAMES)} (default: all)"
    )
    parser.add_argument(
        "--seconds", type=int, default=60, help="duration of each test except tickers (default: 60)"
    )
    parser.add_argument(
        "--seed", type=int, help="seed for storm, signals and web (default: random)"
    )
    parser.add_argument(
        "--tick", type=float, default=1.0, help="preemption interval in ms (default: 1)"
    )
    parser.add_argument(
        "--ticks",
        type=int,
        default=1_000_000,
        help="number of ticks for tickers (default: 1,000,000)",
    )
    parser.add_argument(
        "--connections",
        type=int,
        default=1000,
        help="concurrent connections for web (default: 1,000)",
    )
    parser.add_argument("--one", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args(arguments)
    unknown = [name for name in options.names if name not in NAMES]
    if unknown:
        parser.error(f"unknown test {unknown[0]}; choose from {', '.join(NAMES)}")
    if options.seed is None:
        options.seed = random.randrange(1, 10**6)
    if options.one:
        try:
            one(options.names[0], options)
        except runs.StressFailure as found:
            print(found, file=sys.stderr)
            return 1
        return 0
    failed = 0
    for name in options.names or NAMES:
        print(f"{name}: seed {options.seed}", flush=True)
        begin = time.monotonic()
        given = [
            f"--{key}={getattr(options, key)}"
            for key in ("seconds", "seed", "tick", "ticks", "connections")
        ]
        command = [sys.executable, "-m", "tests.stress", name, "--one", *given]
        # The storm would log thousands of restarts.
        environment = {"MESH_LOG": "mesh.supervisor=warning"} | os.environ
        status = subprocess.call(command, cwd=Path(__file__).parents[2], env=environment)
        failed += status != 0
        result = "passed" if status == 0 else f"failed with status {status}"
        print(f"{name}: {result} after {time.monotonic() - begin:.0f} s", flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
