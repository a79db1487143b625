"""Play many sequences: `.venv/bin/python -m tests.properties.deployments --runs 5000 --jobs 2`."""

import argparse
import sys
import time
import traceback
from collections import Counter, defaultdict
from concurrent.futures import ProcessPoolExecutor
from itertools import groupby
from multiprocessing import get_context

from tests.properties.deployments.cluster import prepare_process
from tests.properties.deployments.sequence import FAMILY_SIZE, play
from tests.support.command_arguments import positive

_PROGRESS_INTERVAL = 100


def _play(seed: int) -> tuple[Counter[str], str, str]:
    """Return the counts of a sequence, and the kind and the report of its failure."""
    try:
        return play(seed), "", ""
    except Exception as failure:
        kind = str(failure).partition("\n")[0].partition(":")[0] or repr(failure)
        kind += "".join(f" ({note})" for note in getattr(failure, "__notes__", [])[:1])
        return Counter(), kind, traceback.format_exc()


def _parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Play random sequences of deployments.")
    parser.add_argument("--runs", type=positive, default=100, help="the number of sequences")
    parser.add_argument("--seed", type=int, default=0, help="the seed of the first sequence")
    parser.add_argument("--jobs", type=positive, default=1, help="the number of OS processes")
    return parser.parse_args()


def main() -> int:
    options = _parse_options()
    seeds = range(options.seed, options.seed + options.runs)
    counts: Counter[str] = Counter()
    failures: dict[str, list[int]] = defaultdict(list)
    failed = 0
    start = time.monotonic()
    with ProcessPoolExecutor(options.jobs, get_context("fork"), prepare_process) as pool:
        results = pool.map(_play, seeds, chunksize=FAMILY_SIZE)
        for seed, (events, kind, report) in zip(seeds, results, strict=True):
            counts += events
            if kind:
                print(f"seed {seed} failed:", kind if kind in failures else report, flush=True)
                failures[kind].append(seed)
                failed += 1
            if (played := seed - options.seed + 1) % _PROGRESS_INTERVAL == 0:
                seconds = time.monotonic() - start
                print(f"{played} played, {failed} failed, {seconds:.0f} s", file=sys.stderr)
    for group, names in groupby(sorted(counts), lambda name: name.partition(": ")[0]):
        print(f"{group}:", ", ".join(f"{counts[name]} {name.partition(': ')[2]}" for name in names))
    for kind, failed_seeds in failures.items():
        print(f"{kind}: seeds", *failed_seeds)
    print(f"{failed} of {options.runs} sequences failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
