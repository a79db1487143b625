"""The search for a failing seed: reproducibility checks, shrinking and regression tests."""

import os
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from itertools import count, zip_longest
from typing import Final

from meshrt.sim.report import regression
from meshrt.sim.report.rendering import trace_text
from meshrt.sim.results import Failure, Options, Result
from meshrt.sim.run import reserve
from meshrt.sim.search import shrinking
from meshrt.sim.search.protocol import Request, Verdict
from meshrt.sim.search.workers import INCOMPLETE, Task, Workers

# One passing seed in this many runs twice.
_CHECK_INTERVAL: Final = 20

_SHRINKING_RUNS: Final = 100
"""The runs that the search spends on shrinking a failure.

Limit (simulation, runs): The report shows the simplest failing run so far, which may have needless
faults.
"""

_MAX_TRUNCATED: Final = 3
"""The seeds that may be truncated before any seed has finished.

Limit (simulation, seeds): The search stops at this number, and the test fails.
"""

# Each reserved copy of the modules makes every fork slower.
_MAX_RESERVED: Final = 32

# A later seed may restart this many more machines than any so far, without importing modules.
_RESERVE_MARGIN: Final = 3


def search(request: Request, workers: Workers, progress: Callable[[str], object]) -> Verdict:
    """Run the seeds in order until one fails. The verdict does not depend on the number of cores.

    `progress` is called with a description of the state after each run.
    """
    verdict = Verdict()
    with closing(workers.map(_tasks(request))) as results:
        for result in results:
            index = verdict.passed + len(verdict.truncations)
            options = Options(request.seeds.start + index)
            is_checked = index % _CHECK_INTERVAL == 0
            if request.traces:
                _save(request.traces, options.seed, result)
            if is_checked and result.failure is None:
                result = _compare_runs(result, next(results))
            if result.failure is not None:
                break
            if index + 2 < len(request.seeds):
                reserve(_expected_starts(result))
            _count(result, verdict)
            for name, (held, position) in result.sometimes.items():
                if held or name not in verdict.sometimes:
                    verdict.sometimes[name] = held, position
            if not verdict.passed and len(verdict.truncations) == _MAX_TRUNCATED:
                return verdict
            total = "" if request.seconds else f"/{len(request.seeds)}"
            progress(f"{index + 1}{total} seeds")
        else:
            return verdict
    if _is_repeatable(result):
        result = _compare_runs(result, workers.run(Task(options, with_trace=True)))
    if request.shrink and _is_repeatable(result):
        progress(f"seed {options.seed}, shrinking its failure")
        options, result = _shrunk(options, result, workers)
        if result.faults:
            progress(f"seed {options.seed}, verifying a regression test")
            trials = regression.trials(result, request.test_seeds)
            if match := _first_alike(trials, result, workers, are_scripts=True):
                verdict.regression = trials[match[0]]
                verdict.needs_more_seeds = verdict.regression.seed >= request.test_seeds
            verdict.has_sought_regression = True
    verdict.options, verdict.result = options, result
    return verdict


def replay(options: Options, workers: Workers, *, debugs: bool) -> Verdict:
    """Run one seed twice, and once more in the debugger if `debugs` and it has a breakpoint.

    The verdict comes from the runs without the debugger, whose commands can change a run.
    """
    task = Task(options, with_trace=True)
    result = _compare_runs(*workers.map([task, task]))
    if debugs and workers.has_breakpoint:
        workers.run(task._replace(debugs=True))
    verdict = Verdict(options=options, result=result)
    if result.failure is None:
        _count(result, verdict)
    return verdict


def _expected_starts(result: Result) -> dict[str, int]:
    """Return the number of isolates of each build that a run after this one may need."""
    margin, limit = (total // len(result.starts) for total in (_RESERVE_MARGIN, _MAX_RESERVED))
    return {build: min(count + margin, limit) for build, count in result.starts.items()}


def _count(result: Result, verdict: Verdict) -> None:
    """Add a seed that has not failed to the verdict."""
    if result.coverage is not None:
        verdict.coverage.add(result.coverage)
    if result.truncation is None:
        verdict.passed += 1
        verdict.time += result.time
    else:
        verdict.truncations.append(result.truncation)
        verdict.first_truncated = verdict.first_truncated or result


def _tasks(request: Request) -> Iterator[Task]:
    # `time.monotonic` is virtual in this process.
    end = os.times().elapsed + request.seconds
    for index in count():
        if index >= len(request.seeds) and os.times().elapsed >= end:
            return
        is_checked = index % _CHECK_INTERVAL == 0
        task = Task(Options(request.seeds.start + index), is_checked or bool(request.traces))
        yield task
        if is_checked:
            yield task


def _save(directory: str, seed: int, result: Result) -> None:
    os.makedirs(directory, exist_ok=True)
    with open(os.path.join(directory, f"{seed}.txt"), "w", encoding="utf-8") as file:
        file.write(trace_text(result.trace))


def _is_repeatable(result: Result) -> bool:
    return result.failure is None or result.failure.kind not in (*INCOMPLETE, "not reproducible")


def _compare_runs(first: Result, second: Result) -> Result:
    """Return the result of a seed that has run twice. It is a failure if the two runs differ.

    A truncated run agrees with any run that continues its trace. The longer run then counts.
    """
    for result in first, second:
        if not _is_repeatable(result):
            return result
    if first == second:
        return first
    for short, long in (first, second), (second, first):
        is_earlier = short.truncation is not None and short.time <= long.time
        if is_earlier and short.trace == long.trace[: len(short.trace)]:
            return long
    pairs = enumerate(zip_longest(first.trace, second.trace))
    at = next((at for at, (first_line, other) in pairs if first_line != other), len(first.trace))
    first_line, other = _line(first, at), _line(second, at)
    message = (
        f"not reproducible: two runs of this seed differ at line {at + 1} of the trace\n"
        f"  first:  {first_line}\n  second: {other}\n"
        "  Look for Python code that reads a real clock, random numbers or memory addresses."
    )
    if failure := first.failure or second.failure:
        message += f"\n  One run failed with: {failure.message}"
    time = first.trace[at].time if at < len(first.trace) else first.time
    position = failure.position if failure and failure.kind == "not simulated" else None
    failure = Failure("not reproducible", "", message, position, time)
    return first._replace(failure=failure, trace=first.trace[: at + 1], truncation=None)


def _line(result: Result, index: int) -> str:
    """Return a line of the trace, or the outcome of the run if the trace is shorter."""
    if index < len(result.trace):
        return trace_text([result.trace[index]]).strip()
    held = [name for name, (is_true, _) in result.sometimes.items() if is_true]
    outcome = "passed" if result.truncation is None else "truncated"
    if result.failure is not None:
        outcome = f"failed: {result.failure.message}"
    sometimes = f", sometimes: {', '.join(held)}" if held else ""
    return f"{result.time:.6f} {outcome} ({result.steps} steps{sometimes})"


def _first_alike(
    candidates: Sequence[Options], failed: Result, workers: Workers, *, are_scripts: bool
) -> tuple[int, Result] | None:
    """Return the index and the result of the first candidate that fails like `failed`, or None.

    Candidates run in parallel, but are judged in order.
    """
    assert failed.failure is not None
    tasks = (Task(options, with_trace=not are_scripts) for options in candidates)
    with closing(workers.map(tasks)) as results:
        for index, result in enumerate(results):
            is_alike = result.failure is not None and result.failure[:2] == failed.failure[:2]
            if is_alike and not (are_scripts and regression.is_premature(result, failed)):
                return index, result
    return None


def _shrunk(options: Options, result: Result, workers: Workers) -> tuple[Options, Result]:
    """Move to a simpler run for as long as one fails in the same way, and return the last one."""
    tried: set[Options] = set()
    while result.faults or result.timeouts:
        simpler = dict.fromkeys(shrinking.simpler_runs(options.seed, result))
        candidates = [run for run in simpler if run not in tried][: _SHRINKING_RUNS - len(tried)]
        match = _first_alike(candidates, result, workers, are_scripts=False)
        if match is None:
            break
        index, result = match
        options = candidates[index]
        tried.update(candidates[: index + 1])
    return options, result
