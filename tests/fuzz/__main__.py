"""The fuzz command: ./scripts/check fuzz [KIND] [OPTIONS]"""

import argparse
import ast
import itertools
import os
import random
import resource
import subprocess
import sys
import time
import traceback
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from meshrt.system.cores import usable_cores
from tests.fuzz import decoders, programs, states
from tests.fuzz.differential import compare, projects
from tests.fuzz.soundness import campaign
from tests.fuzz.workers import Progress, in_parallel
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
    "projects": projects.check_random_project,
}
"""Targets that compile and run code, which the audit hook forbids for the cluster's targets."""
ROOT = Path(__file__).parents[2]
BATCH = 500
MAX_SECONDS = 5.0
"""CPU time limit for one input, in seconds on the reference machine."""
MAX_GROWTH_KIB = 200_000
"""Limit on a worker's memory growth after its first batch, in KiB. A message may take 64 MiB."""
MAX_FAILURES = 10
"""The run stops after this many failures."""
FORBIDDEN = ("exec", "compile", "import", "open", "os.", "subprocess.", "socket.", "ctypes.",
             "pickle.", "marshal.", "code.", "shutil.")  # fmt: skip

_auditing = False


def _audit(event: str, arguments: tuple[object, ...]) -> None:
    if _auditing and event.startswith(FORBIDDEN):
        # The encoder of a class is compiled from an AST of its fields, which no input supplies.
        if event == "compile" and isinstance(arguments[0], ast.AST):
            return
        raise decoders.Broken(f"an input triggered a forbidden operation: {event}")


@dataclass(frozen=True, slots=True)
class Batch:
    """`size` inputs with consecutive seeds from `first`. A `target` of None rotates the targets."""

    first: int
    size: int
    target: str | None


@dataclass(slots=True)
class Outcome:
    """The result of a batch.

    Attributes:
        size: The number of inputs.
        slowest: The CPU seconds and the seed of the slowest input.
        grown: The growth of the worker's peak memory, in KiB.
        failures: The seed, target and description of each failure.
    """

    size: int
    slowest: tuple[float, int]
    grown: int
    failures: list[tuple[int, str, str]] = field(default_factory=list)


_baseline: list[int] = []


def feed(seed: int, target: str) -> str:
    """Run `target` on the input for `seed`. Return a description of the failure, or ""."""
    global _auditing
    rng = random.Random(seed)
    begin = time.process_time()
    try:
        _auditing = target in TARGETS
        (TARGETS.get(target) or COMPILER_TARGETS[target])(rng)
    except Exception as failure:
        _auditing = False
        where = traceback.extract_tb(failure.__traceback__)[-1]
        location = f" ({os.path.basename(where.filename)}:{where.lineno})"
        max_length = 20_000 if target in COMPILER_TARGETS else 500
        return f"{type(failure).__name__}: {str(failure)[:max_length]}{location}"
    finally:
        _auditing = False
    took = time.process_time() - begin
    return f"too slow: {took:.1f} s of CPU time" if took > scaled(MAX_SECONDS) else ""


def feed_all(batch: Batch) -> Outcome:
    """Run all inputs of a batch, and check the memory growth of this process."""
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
    if outcome.grown > MAX_GROWTH_KIB:
        outcome.failures.append((batch.first, "memory", f"grew by {outcome.grown:,} KiB"))
        # The peak never falls, so later batches would report the same growth again.
        _baseline[0] = peak
    return outcome


def fuzz(options: argparse.Namespace) -> int:
    """Run all inputs and return the exit status: 0, 1 after a failure, or 130 if interrupted."""
    starts = range(options.seed, options.seed + options.inputs, BATCH)
    end = options.seed + options.inputs
    batches = (Batch(first, min(BATCH, end - first), options.target) for first in starts)
    begin, progress = time.monotonic(), Progress(options.inputs)
    done, grown, slowest, failed, status = 0, 0, (0.0, options.seed), 0, 0
    rejected = 0
    try:
        print(f"{options.inputs:,} inputs from seed {options.seed}", flush=True)
        for outcome in in_parallel(feed_all, batches, options.jobs):
            done += outcome.size
            grown, slowest = max(grown, outcome.grown), max(slowest, outcome.slowest)
            for seed, target, failure in itertools.islice(outcome.failures, MAX_FAILURES - failed):
                failed += 1
                rejected += failure.startswith(compare.Rejected.__name__)
                status = 1
                chosen = target if target in COMPILER_TARGETS else f"--target {target}"
                again = f"./scripts/check fuzz {chosen} --inputs 1 --seed {seed}"
                print(f"FAILED {target}: {failure}\n  replay: {again}", flush=True)
            if failed == MAX_FAILURES:
                print(f"stopping after {MAX_FAILURES} failures")
                break
            progress.report(done, failed)
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        status = 130
    print(
        f"{done:,} of {options.inputs:,} inputs in {time.monotonic() - begin:.0f} s, {failed} "
        f"failed; the slowest took {1000 * slowest[0]:.0f} ms (seed {slowest[1]}); "
        f"memory grew by {grown:,} KiB at most"
    )
    if options.target in ("optimizer", "projects"):
        print(f"the type checker rejected {rejected} of the programs")
    return status


def guided(inputs: int, seed: int) -> int:
    """Run coverage-guided fuzzing with atheris and return the exit status."""
    try:
        import atheris  # noqa: F401
    except ImportError:
        print("atheris is not installed: .venv/bin/python -m pip install atheris", file=sys.stderr)
        return 2
    # Use a new interpreter, because atheris cannot instrument modules that are already imported.
    begin = f"from tests.fuzz import guided; guided.main({inputs}, {seed})"
    return subprocess.run([sys.executable, "-c", begin], cwd=ROOT, check=False).returncode


def main(arguments: list[str]) -> int:
    """Parse the command line, run the fuzzer and return the exit status."""
    parser = argparse.ArgumentParser(
        prog="./scripts/check fuzz",
        description="Fuzz the runtime or the compiler. `cluster` (the default) feeds random and "
        "mutated input to the cluster's decoders and state machines. `programs` compares the "
        "output of random programs with a model of the language. `optimizer` runs random "
        "programs with and without the optimizer and compares the results. `projects` does the "
        "same for programs of several modules, with services and edits. `soundness` runs "
        "generated and mutated programs in the checked build. An input depends only on its seed.",
    )
    parser.add_argument(
        "what", nargs="?", choices=("cluster", *COMPILER_TARGETS, "soundness"), default="cluster"
    )
    parser.add_argument(
        "--inputs",
        type=positive,
        metavar="N",
        help="number of inputs (default: 1000000, or 20000 for soundness)",
    )
    parser.add_argument(
        "--seed", type=positive, metavar="S", help="seed of the first input (default: random)"
    )
    parser.add_argument(
        "--target", choices=TARGETS, help="fuzz only this cluster target (default: all)"
    )
    jobs = usable_cores()
    parser.add_argument(
        "--jobs",
        type=positive,
        default=jobs,
        metavar="N",
        help="number of worker processes (default: one per CPU)",
    )
    parser.add_argument(
        "--guided",
        action="store_true",
        help="use coverage-guided fuzzing with atheris (decoders only)",
    )
    parser.add_argument(
        "--no-minimize", action="store_true", help="do not minimize findings (soundness only)"
    )
    parser.add_argument(
        "--save", type=Path, metavar="DIR", help="save each finding in DIR (soundness only)"
    )
    options = parser.parse_args(arguments)
    if options.what != "cluster" and (options.target or options.guided):
        parser.error("--target and --guided apply only to `cluster`")
    if options.inputs is None:
        options.inputs = 20_000 if options.what == "soundness" else 1_000_000
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(1, 10**9)
    if options.what == "soundness":
        seeds = range(options.seed, options.seed + options.inputs)
        minimizes = not options.no_minimize
        return campaign.run(seeds, options.jobs, minimizes=minimizes, directory=options.save)
    if options.what in COMPILER_TARGETS:
        options.target = options.what
        return fuzz(options)
    if options.guided:
        return guided(options.inputs, options.seed)
    # Warm up first: the decoders import modules lazily, which the audit hook would reject.
    for target in TARGETS:
        for seed in range(40):
            feed(seed, target)
    sys.addaudithook(_audit)
    return fuzz(options)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
