"""Play many sequences: `.venv/bin/python -m tests.properties.schema_changes --runs 500`."""

import argparse
import sys
import traceback
from collections import Counter

from tests.properties.schema_changes.sequence import play
from tests.support.command_arguments import positive


def main() -> int:
    parser = argparse.ArgumentParser(description="Play random sequences of schema changes.")
    parser.add_argument("--runs", type=positive, default=100, help="the number of sequences")
    parser.add_argument("--seed", type=int, default=0, help="the seed of the first sequence")
    options = parser.parse_args()
    counts: Counter[str] = Counter()
    failed = []
    for seed in range(options.seed, options.seed + options.runs):
        try:
            counts += play(seed)
        except Exception:
            traceback.print_exc(limit=-3)
            failed.append(seed)
    print(", ".join(f"{count} {event}" for event, count in sorted(counts.items())))
    print(f"{len(failed)} of {options.runs} sequences failed", *failed)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
