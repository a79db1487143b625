"""The fuzz command: ./scripts/fuzz [cluster | programs | optimizer] [--inputs N] [--seed S]"""

from __future__ import annotations

import argparse
import itertools
import multiprocessing
import os
import random
import resource
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from tests.differential import compare
from tests.fuzz import decoders, programs, states
from tests.support.command_arguments import positive
from tests.support.cpu_time import scaled

Target = Callable[[random.Random], None]
TARGETS: dict[str, Target] = {
    "terms": decoders.terms,
    "frames": decoders.frames,
    "handshake": decoders.handshake,
    "states": states.states,
}
COMPILER_TARGETS: dict[str, Target] = {
    "programs": programs.programs,
    "optimizer": compare.check_random_program,
}
"""Targets that compile and run code, which the audit hook forbids for the cluster's targets."""
ROOT = Path(__file__).parents[2]
BATCH = 500
LONGEST = 5.0
"""CPU time limit for one input, in seconds on the reference machine."""
MOST_GROWTH = 200_000
"""KiB by which a process may grow over its first batch. A single message may have 64 MiB."""
ENOUGH = 10
"""So many failures end it."""
FORBIDDEN = ("exec", "compile", "import", "open", "os.", "subprocess.", "socket.", "ctypes.",
             "pickle.", "marshal.", "code.", "shutil.")  # fmt: skip

_watching = False


def _audit(event: str, _arguments: object) -> None:
    if _watching and event.startswith(FORBIDDEN):
        raise decoders.Broken(f"an input makes the decoder do this: {event}")


@dataclass(frozen=True, slots=True)
class Batch:
    """Inputs with the seeds from `first` on; `target` is None for all of them in turn."""

    first: int
    size: int
    target: str | None


@dataclass(slots=True)
class Outcome:
    """Of a batch. `failures`: (seed, target, what went wrong). `slowest`: (seconds, seed)."""

    size: int
    slowest: tuple[float, int]
    grown: int
    failures: list[tuple[int, str, str]] = field(default_factory=list)


_baseline: list[int] = []


def feed(seed: int, target: str) -> str:
    """Make one input and give it to the target: what went wrong, empty if nothing did."""
    global _watching
    rng = random.Random(seed)
    begin = time.process_time()
    try:
        _watching = target in TARGETS
        (TARGETS.get(target) or COMPILER_TARGETS[target])(rng)
    except Exception as failure:
        _watching = False
        where = traceback.extract_tb(failure.__traceback__)[-1]
        place = f" ({os.path.basename(where.filename)}:{where.lineno})"
        longest = 20_000 if target in COMPILER_TARGETS else 500
        return f"{type(failure).__name__}: {str(failure)[:longest]}{place}"
    finally:
        _watching = False
    took = time.process_time() - begin
    return f"it takes {took:.1f} s" if took > scaled(LONGEST) else ""


def feed_all(batch: Batch) -> Outcome:
    """All inputs of a batch."""
    names = list(TARGETS)
    outcome = Outcome(batch.size, (0.0, batch.first), 0)
    for seed in range(batch.first, batch.first + batch.size):
        target = batch.target or names[seed % len(names)]
        begin = time.process_time()
        failure = feed(seed, target)
        outcome.slowest = max(outcome.slowest, (time.process_time() - begin, seed))
        if failure:
            outcome.failures.append((seed, target, failure))
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    if not _baseline:
        _baseline.append(peak)
    outcome.grown = peak - _baseline[0]
    if outcome.grown > MOST_GROWTH:
        outcome.failures.append((batch.first, "memory", f"grown by {outcome.grown:,} KiB"))
        # The peak never falls, so later batches would report the same growth again.
        _baseline[0] = peak
    return outcome


def outcomes(batches: Iterator[Batch], jobs: int) -> Iterator[Outcome]:
    """Of all batches, as they end."""
    if jobs == 1:
        yield from map(feed_all, batches)
        return
    # An interrupt is for the parent, which ends the others: they inherit the mask.
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
    with multiprocessing.Pool(jobs) as pool:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGINT])
        yield from pool.imap_unordered(feed_all, batches)


def fuzz(options: argparse.Namespace) -> int:
    """Feed all inputs: 0 if nothing went wrong."""
    starts = range(options.seed, options.seed + options.inputs, BATCH)
    end = options.seed + options.inputs
    batches = (Batch(first, min(BATCH, end - first), options.target) for first in starts)
    begin = told = time.monotonic()
    done, grown, slowest, failed, status = 0, 0, (0.0, options.seed), 0, 0
    rejected = 0
    try:
        print(f"{options.inputs:,} inputs from seed {options.seed}", flush=True)
        for outcome in outcomes(batches, options.jobs):
            done += outcome.size
            grown, slowest = max(grown, outcome.grown), max(slowest, outcome.slowest)
            for seed, target, failure in itertools.islice(outcome.failures, ENOUGH - failed):
                failed += 1
                rejected += failure.startswith(compare.Rejected.__name__)
                status = 1
                chosen = target if target in COMPILER_TARGETS else f"--target {target}"
                again = f"./scripts/fuzz {chosen} --inputs 1 --seed {seed}"
                print(f"FAILED {target}: {failure}\n  replay: {again}", flush=True)
            if failed == ENOUGH:
                print(f"{ENOUGH} failures are enough")
                break
            if time.monotonic() - told > (1 if sys.stderr.isatty() else 15):
                told = time.monotonic()
                left = (told - begin) / done * (options.inputs - done)
                start, stop = ("\r\x1b[K", "") if sys.stderr.isatty() else ("", "\n")
                line = f"{done:,}/{options.inputs:,} inputs, {failed} failed, {left:.0f} s to go"
                print(start + line, end=stop, file=sys.stderr, flush=True)
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        status = 130
    print(
        f"{done:,} of {options.inputs:,} inputs in {time.monotonic() - begin:.0f} s, {failed} "
        f"failed; the slowest took {1000 * slowest[0]:.0f} ms (seed {slowest[1]}); "
        f"memory grew by {grown:,} KiB at most"
    )
    if options.target == "optimizer":
        print(f"the type checker rejected {rejected} of the programs")
    return status


def guided(inputs: int, seed: int) -> int:
    """Let atheris make the inputs."""
    try:
        import atheris  # noqa: F401
    except ImportError:
        print("atheris is not installed: pip install atheris", file=sys.stderr)
        return 2
    # Nothing of what is to be instrumented may be imported yet.
    begin = f"from tests.fuzz import guided; guided.main({inputs}, {seed})"
    return subprocess.run([sys.executable, "-c", begin], cwd=ROOT, check=False).returncode


def main(arguments: list[str]) -> int:
    """The command."""
    parser = argparse.ArgumentParser(
        prog="fuzz",
        description="Mutated and random input for what the cluster reads from strangers and "
        "peers: decoders and state machines. Or random programs, "
        "whose output is compared with what "
        "the rules of the language say. `optimizer` runs random programs with and without the "
        "optimizer and compares the results. An input depends only on its seed.",
    )
    parser.add_argument(
        "what", nargs="?", choices=("cluster", *COMPILER_TARGETS), default="cluster"
    )
    parser.add_argument("--inputs", type=positive, default=1_000_000, metavar="N", help="1000000")
    parser.add_argument("--seed", type=positive, metavar="S", help="of the first; a random one")
    parser.add_argument("--target", choices=TARGETS, help="one of them instead of all in turn")
    jobs = os.cpu_count() or 1
    parser.add_argument("--jobs", type=positive, default=jobs, metavar="N", help="at a time")
    parser.add_argument(
        "--guided", action="store_true", help="led by the code reached, by atheris (decoders only)"
    )
    options = parser.parse_args(arguments)
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(1, 10**9)
    if options.what in COMPILER_TARGETS:
        options.target = options.what
        return fuzz(options)
    if options.guided:
        return guided(options.inputs, options.seed)
    # Decoders import what they need when they are first used.
    for target in TARGETS:
        for seed in range(40):
            feed(seed, target)
    sys.addaudithook(_audit)
    return fuzz(options)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
