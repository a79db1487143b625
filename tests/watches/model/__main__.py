"""Simulate watches under random faults, and check the runs against their guarantees.

Usage: ./scripts/check watches [--seeds N] [--seed S] [--attribute entity|sharded]

The nodes of the program write, read and subscribe, and two sharded keys subscribe too. A run has
joins, stops and deployments of a build with a new field, or a build with other watches, or the
faults of `Sim.chaos` with rejected commits.

`--without` removes a safeguard, such as "read gate", after which the check must fail. To examine a
failed seed, pass `--attribute entity --seed S --seeds 1 --full --traces DIRECTORY`.
"""

import argparse
import sys
from collections import Counter
from pathlib import Path

from meshrt.system.cores import usable_cores
from tests.support.command_arguments import positive
from tests.watches.model.probes import SAFEGUARDS
from tests.watches.model.running import ATTRIBUTES, run

# Each batch compiles the program again, and keeps its traces in memory.
_BATCH = 250
_SHOWN_PROBLEMS = 3


def main() -> int:
    parser = argparse.ArgumentParser(prog="./scripts/check watches", description=__doc__)
    parser.add_argument("--seeds", type=positive, default=1000, help="the seeds of each attribute")
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--attribute", choices=ATTRIBUTES, help="run only this attribute")
    parser.add_argument("--without", choices=SAFEGUARDS, default="", help="remove a safeguard")
    parser.add_argument("--cores", type=positive, default=usable_cores(), help="the parallelism")
    parser.add_argument("--traces", type=Path, help="a directory for the traces of failed seeds")
    parser.add_argument("--full", action="store_true", help="keep all messages in the traces")
    options = parser.parse_args()
    attributes = [options.attribute] if options.attribute else ATTRIBUTES
    return 1 if sum(_check(attribute, options) for attribute in attributes) else 0


def _check(attribute: str, options: argparse.Namespace) -> int:
    """Run the seeds under one attribute, and return the number of those that have failed."""
    seeds = range(options.seed, options.seed + options.seeds)
    totals: Counter[str] = Counter()
    failed = 0
    for start in range(0, len(seeds), _BATCH):
        batch = seeds[start : start + _BATCH]
        outcomes = run(
            attribute,
            batch,
            removed=options.without,
            cores=options.cores,
            has_full_traces=options.full,
        )
        for seed, outcome in outcomes:
            totals += outcome.coverage
            failed += bool(outcome.problems)
            for problem in outcome.problems[:_SHOWN_PROBLEMS]:
                print(f"@{attribute}, seed {seed}: {problem}", flush=True)
            if outcome.problems and options.traces:
                options.traces.mkdir(parents=True, exist_ok=True)
                (options.traces / f"{attribute}-{seed}.txt").write_text(outcome.trace)
        print(f"@{attribute}: {start + len(batch)}/{len(seeds)} seeds, {failed} failed", flush=True)
    print(", ".join(f"{count} {name}" for name, count in sorted(totals.items())))
    return failed


if __name__ == "__main__":
    sys.exit(main())
