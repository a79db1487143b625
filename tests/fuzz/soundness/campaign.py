"""A run of the soundness fuzzer: examines inputs, groups the findings, and minimizes them.

Findings are grouped by a *signature*, which omits names and numbers. The smallest program of each
group is minimized, unless it is compared with a model, and printed with the command that replays
it. `--save DIR` also writes it as a project that `python -m tests.checked_build run` accepts.
"""

import os
import re
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from tests.fuzz.soundness.cases import case_for
from tests.fuzz.soundness.minimization import minimize
from tests.fuzz.soundness.oracles import COMPILER_TIMEOUT, Verdict, examine, files_of
from tests.fuzz.workers import Progress, in_parallel

_BATCH = 25
_MINIMIZATION_ATTEMPTS = 100


class _Result(NamedTuple):
    """The verdict for the input of a seed. `size` is the length of its source."""

    size: int
    seed: int
    verdict: Verdict


class _Example(NamedTuple):
    """The minimized input that represents a signature."""

    signature: str
    seed: int
    files: dict[str, str]
    details: str


def run(seeds: range, jobs: int, *, minimizes: bool, directory: Path | None) -> int:
    """Examine the inputs for `seeds`. Print the counts, and then an example of each signature.

    Args:
        seeds: The seeds.
        jobs: The number of worker processes.
        minimizes: Whether to minimize the smallest input of each signature.
        directory: If given, each example is saved as a project in this directory.

    Returns:
        The exit status: 0, 1 after a finding, or 130 if interrupted.
    """
    print(f"{len(seeds):,} programs from seed {seeds.start}", flush=True)
    outcomes: Counter[str] = Counter()
    groups: dict[str, list[_Result]] = {}
    begin, progress, status = _cpu_seconds(), Progress(len(seeds)), 0
    try:
        batches = (seeds[at : at + _BATCH] for at in range(0, len(seeds), _BATCH))
        for results in in_parallel(_examine_all, batches, jobs):
            for result in results:
                outcomes[result.verdict.outcome] += 1
                if result.verdict.outcome == "finding":
                    groups.setdefault(result.verdict.signature, []).append(result)
            progress.report(outcomes.total(), outcomes["finding"])
    except KeyboardInterrupt:
        status, minimizes, jobs = 130, False, 1
    seconds = _cpu_seconds() - begin
    for signature in sorted(groups):
        print(f"{len(groups[signature]):6,}  {signature} [seed {min(groups[signature]).seed}]")
    print(
        f"{outcomes.total():,} programs in {seconds:.0f} s of CPU time: {outcomes['ran']:,} ran, "
        f"{outcomes['rejected']:,} rejected, {outcomes['inconclusive']:,} inconclusive, "
        f"{outcomes['finding']:,} findings with {len(groups)} signatures",
        flush=True,
    )
    attempts = _MINIMIZATION_ATTEMPTS if minimizes else 0
    tasks = [(min(groups[signature]), attempts) for signature in sorted(groups)]
    try:
        for example in in_parallel(_example, tasks, jobs):
            _report(example, directory)
    except KeyboardInterrupt:
        status = 130
    return status or int(bool(groups))


def _cpu_seconds() -> float:
    """Return the CPU time of this process and of its descendants that have exited."""
    return sum(os.times()[:4])


def _examine_all(seeds: Sequence[int]) -> list[_Result]:
    results = []
    for seed in seeds:
        case = case_for(seed)
        results.append(_Result(len(case.source), seed, examine(case)))
    return results


def _example(task: tuple[_Result, int]) -> _Example:
    (_, seed, verdict), attempts = task
    if verdict.signature == COMPILER_TIMEOUT:
        # Each successful attempt takes as long as the timeout.
        attempts //= 5
    case = minimize(case_for(seed), verdict.signature, attempts)
    if attempts and (repeated := examine(case)).signature == verdict.signature:
        verdict = repeated
    return _Example(verdict.signature, seed, files_of(case), verdict.details)


def _report(example: _Example, directory: Path | None) -> None:
    replay = f"./scripts/check fuzz soundness --inputs 1 --seed {example.seed}"
    summary = f"FAILED {example.signature}\n  replay: {replay}\n{example.details.rstrip()}\n"
    listing = "".join(f"--- {name}\n{text.rstrip()}\n" for name, text in example.files.items())
    print(f"\n{summary}{listing}", end="", flush=True)
    if directory is not None:
        words = re.findall(r"\w+", example.signature.lower())[:6]
        project = directory / "-".join([*words, str(example.seed)])
        for name, text in {**example.files, "finding.txt": summary}.items():
            (project / name).parent.mkdir(parents=True, exist_ok=True)
            (project / name).write_text(text)
