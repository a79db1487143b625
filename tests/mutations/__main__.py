"""Check that each mutation in tests/mutations/areas is detected by the test that it names.

The command edits only temporary copies of the checkout. It exits with status 1 if a mutation
survives its test or cannot be checked.
"""

import argparse
import signal
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from queue import SimpleQueue

from meshrt.system.cores import usable_cores
from tests.mutations.entries import ROOT, InvalidMutation, Mutation, load
from tests.mutations.sandbox import Sandbox, Verdict
from tests.support.command_arguments import positive


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="./scripts/check mutations", description=__doc__)
    add = parser.add_argument
    add("names", nargs="*", metavar="NAME", help="an area or a mutation (default: all)")
    add("--list", action="store_true", help="list the mutations and their files, and run nothing")
    add("-v", "--verbose", action="store_true", help="also show how each detecting test fails")
    add(
        *("-j", "--jobs"),
        type=positive,
        default=usable_cores(),
        metavar="N",
        help="check N mutations at a time (default: one for each core)",
    )
    add(
        "--timeout",
        type=positive,
        default=120,
        metavar="SECONDS",
        help="the time limit for one run of a test (default: %(default)s)",
    )
    return parser


def _names(mutation: Mutation) -> set[str]:
    return {mutation.area, mutation.name, str(mutation)}


def _check_all(root: Path, mutations: list[Mutation], options: argparse.Namespace) -> Counter[str]:
    """Print the verdict of each mutation, and return the number of verdicts with each status."""
    idle: SimpleQueue[Sandbox] = SimpleQueue()

    def check(mutation: Mutation) -> Verdict:
        sandbox = idle.get()
        try:
            return sandbox.check(mutation, options.timeout)
        finally:
            idle.put(sandbox)

    counts: Counter[str] = Counter()
    with (
        tempfile.TemporaryDirectory(prefix="mesh-mutations-") as directory,
        ThreadPoolExecutor(options.jobs) as pool,
        ExitStack() as stack,
    ):
        for job in range(min(options.jobs, len(mutations))):
            idle.put(stack.enter_context(closing(Sandbox(root, Path(directory, str(job))))))
        stack.callback(pool.shutdown, wait=False, cancel_futures=True)
        for mutation, verdict in zip(mutations, pool.map(check, mutations), strict=True):
            counts[verdict.status] += 1
            line = f"[{counts.total():3}/{len(mutations)}] {verdict.status:8} {mutation}"
            if options.verbose or verdict.status != "detected":
                line += f": {verdict.reason} ({mutation.test})"
            print(line, flush=True)
    return counts


def main(arguments: list[str], root: Path = ROOT) -> int:
    """Run the command on the checkout `root`, and return its exit status."""
    parser = _parser()
    options = parser.parse_intermixed_args(arguments)
    try:
        mutations = load(root)
    except InvalidMutation as error:
        parser.error(str(error))
    for name in options.names:
        if not any(name in _names(mutation) for mutation in mutations):
            parser.error(f"no area or mutation is named `{name}`. --list shows the names.")
    if options.names:
        mutations = [mutation for mutation in mutations if _names(mutation) & set(options.names)]
    if options.list:
        for mutation in mutations:
            print(f"{mutation} ({mutation.file})")
        return 0
    try:
        counts = _check_all(root, mutations, options)
    except KeyboardInterrupt:
        print("Interrupted.", file=sys.stderr)
        return 128 + signal.SIGINT
    print(
        f"{counts['detected']} of {len(mutations)} mutations detected, "
        f"{counts['survived']} survived, {counts['error']} could not be checked."
    )
    return 0 if counts["detected"] == len(mutations) else 1


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:]))
    except BrokenPipeError:
        # Exit silently in a pipeline such as `--list | head`.
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        signal.raise_signal(signal.SIGPIPE)
