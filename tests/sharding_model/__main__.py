"""Simulate sharded services under random faults, and check the runs against their guarantees.

Usage: ./scripts/check sharding [--runs N] [--seed S], or ./scripts/check sharding --large

The random scripts have crashes, pauses, partitions, resets during moves, overlapping restarts,
several builds, watchers, and keys that call each other, join groups, reply later and have linked
processes. `--large` runs a join, a graceful stop and a crash. To save the whole trace of a failed
seed, pass `--runs 1 --seed S --full --traces DIRECTORY`.

The model reads only the faults of a run and the notes of its program: each request with its
outcome, and each handler with the identity and the version of its state.
`tests/mutations/areas/sharding_model.toml` removes the rules of the protocol one by one.
"""

import argparse
import sys
from collections import Counter
from pathlib import Path

from meshrt.system.cores import usable_cores
from tests.sharding_model.running import run
from tests.sharding_model.stories import large_script, random_script
from tests.support.command_arguments import positive

# Each batch compiles the program again, and keeps its traces in memory.
_BATCH = 500
_SHOWN_PROBLEMS = 3


def main() -> int:
    parser = argparse.ArgumentParser(prog="./scripts/check sharding", description=__doc__)
    parser.add_argument("--runs", type=positive, default=2000, help="the number of seeds")
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--large", action="store_true", help="run 40 nodes with six services")
    parser.add_argument("--cores", type=positive, default=usable_cores(), help="the parallelism")
    parser.add_argument("--traces", type=Path, help="a directory for the traces of failed seeds")
    parser.add_argument("--full", action="store_true", help="keep all messages in the traces")
    options = parser.parse_args()
    seeds = range(options.seed, options.seed + (1 if options.large else options.runs))
    totals: Counter[str] = Counter()
    failed = 0
    for start in range(0, len(seeds), _BATCH):
        batch = seeds[start : start + _BATCH]
        scripts = {seed: large_script() if options.large else random_script(seed) for seed in batch}
        limit = 3600 if options.large else 30
        outcomes = run(scripts, limit=limit, cores=options.cores, has_full_traces=options.full)
        for seed, outcome in outcomes:
            totals += outcome.coverage
            failed += bool(outcome.problems)
            for problem in outcome.problems[:_SHOWN_PROBLEMS]:
                print(f"seed {seed}: {problem}")
            if outcome.problems and options.traces:
                options.traces.mkdir(parents=True, exist_ok=True)
                (options.traces / f"{seed}.txt").write_text(outcome.trace)
        print(f"{start + len(batch)}/{len(seeds)} runs, {failed} failed", flush=True)
    print(", ".join(f"{count} {name}" for name, count in sorted(totals.items())))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
