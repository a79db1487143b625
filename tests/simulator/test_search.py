"""The search for a failing seed, with scripted results in place of simulations."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

import pytest

from meshrt.sim.report.rendering import describe
from meshrt.sim.results import Event, Failure, Fault, Options, Result, Truncation, event_digest
from meshrt.sim.search import seed_search
from meshrt.sim.search.protocol import Request, Verdict
from meshrt.sim.search.workers import Task

REQUEST = Request(b"", {}, range(100), 0, None, True, 1, 10, False, False, "", 100)


@pytest.fixture(autouse=True)
def no_module_copies(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(seed_search, "reserve", lambda _counts: None)


class Scripted:
    """A stand-in for `Workers` that calls `script` for each run."""

    def __init__(self, script: Callable[[Options], Result]) -> None:
        self.script = script
        self.runs: list[Options] = []

    def run(self, task: Task) -> Result:
        self.runs.append(task.options)
        return self.script(task.options)

    def map(self, tasks: Iterable[Task]) -> Iterator[Result]:
        yield from map(self.run, tasks)


def searched(script: Callable[[Options], Result], **changes: Any) -> tuple[Verdict, list[Options]]:
    workers: Any = Scripted(script)
    return seed_search.search(
        REQUEST._replace(**changes), workers, lambda _text: None
    ), workers.runs


def result(
    name: str = "", kind: str = "always", faults: Iterable[int] = (), notes: Iterable[str] = ()
) -> Result:
    """Return a result that has failed if it has a `name`."""
    failure = Failure(kind, name, name, None, 1.0) if name else None
    trace = [Event(1.0, "a", "note", text) for text in notes]
    injected = [Fault(number, 0, "crash", ("a",), "a", 1, 1) for number in faults]
    return Result(failure, trace, injected, 10, {}, 1.0, 1, {"": 1}, chaos_calls=(9,))


def enabled(options: Options, planned: int = 10) -> set[int]:
    return set(range(planned) if options.faults is None else options.faults)


def test_every_20th_seed_runs_twice() -> None:
    verdict, runs = searched(lambda _: result(), seeds=range(100, 141))
    assert (verdict.passed, verdict.time, verdict.result) == (41, 41.0, None)
    assert [run.seed for run in runs] == sorted([*range(100, 141), 100, 120, 140])


def test_sim_seconds_adds_seeds() -> None:
    verdict, _ = searched(
        lambda run: result("late" * (run.seed == 50)), seeds=range(2), seconds=999
    )
    assert (verdict.passed, verdict.options.seed) == (50, 50)


def test_passing_seed_with_two_traces_is_not_reproducible() -> None:
    texts = iter(["first", "second"])
    verdict, _ = searched(lambda run: result(notes=["same", next(texts)] if run.seed == 20 else []))
    assert verdict.passed == 20
    heading, first, second, _ = verdict.result.failure.message.splitlines()
    assert heading == "not reproducible: two runs of this seed differ at line 2 of the trace"
    assert (first.split()[-1], second.split()[-1]) == ("first", "second")


def test_failure_that_does_not_recur_is_not_reproducible() -> None:
    names = iter(["flaky", ""])
    verdict, _ = searched(lambda run: result(next(names) if run.seed == 3 else "", faults=[0]))
    assert verdict.options == Options(3)
    assert verdict.result.failure.kind == "not reproducible"
    assert "failed: flaky" in verdict.result.failure.message


def test_shrinking_keeps_the_name_of_the_failure() -> None:
    def script(run: Options) -> Result:
        return result("wanted" if {2, 7} <= enabled(run) else "other", faults=enabled(run))

    assert searched(script)[0].options == Options(0, frozenset({2, 7}))
    assert searched(script, shrink=False)[0].options == Options(0)


def test_shrinking_retries_a_fault_that_was_needed_at_first() -> None:
    def script(run: Options) -> Result:
        faults = enabled(run, 3)
        return result("x" * (faults in ({0, 1, 2}, {1, 2}, {1})), faults=faults)

    assert searched(script)[0].options.faults == {1}


def test_shrinking_stops_after_100_runs() -> None:
    def script(run: Options) -> Result:
        return result("x" * (len(enabled(run, 150)) > 2), faults=enabled(run, 150))

    _, runs = searched(script)
    assert len([run for run in runs if run.script is None]) == 2 + 100


def test_shrinking_finds_a_single_fault_whose_neighbours_mask_it() -> None:
    def script(run: Options) -> Result:
        return result("x" * (len(enabled(run)) == 10 or enabled(run) == {4}), faults=enabled(run))

    assert searched(script)[0].options.faults == {4}


def test_shrinking_anchors_a_fault_to_its_event_and_moves_it_to_the_first_occurrence() -> None:
    def script(run: Options) -> Result:
        counts = {number: count for number, _, count in run.anchors}
        faults = [
            Fault(
                number, 0, "crash", ("a",), "a", 1, 1, "after note x", counts.get(number, 7), True
            )
            for number in sorted(enabled(run, 3))
        ]
        return result("x" * (run.faults is None or 1 in counts))._replace(faults=faults)

    anchor = 1, event_digest("after note x"), 1
    assert searched(script)[0].options == Options(0, frozenset({1}), (anchor,))


@pytest.mark.parametrize(("failure", "seed"), [("x", 4), ("x", 25), ("other", 4), ("", 4)])
def test_regression_test_is_suggested_only_if_it_fails_alike(failure: str, seed: int) -> None:
    def script(run: Options) -> Result:
        if run.script is not None:
            return result(failure * (run.seed == seed))
        return result("x" * (0 in enabled(run)), faults=enabled(run))

    verdict, _ = searched(script)
    assert verdict.has_sought_regression
    assert (verdict.regression and verdict.regression.seed) == (seed if failure == "x" else None)


@pytest.mark.parametrize(("test_seeds", "needs_more"), [(4, True), (5, False)])
def test_regression_test_asks_for_the_seeds_that_it_needs(
    test_seeds: int, needs_more: bool
) -> None:
    def script(run: Options) -> Result:
        if run.script is not None:
            return result("x" * (run.seed == 4))
        return result("x" * (0 in enabled(run)), faults=enabled(run))

    verdict, _ = searched(script, test_seeds=test_seeds)
    text = describe(
        verdict.result,
        seed=0,
        passed=0,
        replay="",
        files=[],
        regression=verdict.regression,
        needs_more_seeds=verdict.needs_more_seeds,
    )
    assert ("give `Sim.run` at least 5 seeds" in " ".join(text.split())) == needs_more


@pytest.mark.parametrize(("kind", "is_extended"), [("always", True), ("eventually", False)])
def test_longer_fault_that_outlasts_a_deadline_is_no_regression_test(
    kind: str, is_extended: bool
) -> None:
    short = (("MESH_LEASE_MS", "1000"),)

    def script(run: Options) -> Result:
        if run.script is None:
            return result("x" * (run.faults is None), kind, faults=[1])._replace(timeouts=short)
        return result("x", kind)._replace(timeouts=run.timeouts, is_in_chaos=not run.timeouts)

    assert searched(script)[0].regression.timeouts == (() if is_extended else short)


def test_run_that_exceeded_the_cpu_limit_is_not_repeated() -> None:
    verdict, runs = searched(lambda _: result("x", "CPU limit", range(3)))
    assert (verdict.result.failure.kind, runs) == ("CPU limit", [Options(0)])


def truncated(run: Options, *notes: str) -> Result:
    return result(notes=notes)._replace(truncation=Truncation(run.seed, 1.0, None))


def test_truncated_seeds_do_not_count_as_passed() -> None:
    def script(run: Options) -> Result:
        if run.seed % 5:
            return result("late" * (run.seed == 41))
        return truncated(run)._replace(sometimes={"failover": (run.seed == 5, None)})

    verdict, _ = searched(script)
    assert (verdict.passed, verdict.time, verdict.options.seed) == (32, 32.0, 41)
    assert [each.seed for each in verdict.truncations] == [*range(0, 41, 5)]
    assert verdict.sometimes == {"failover": (True, None)}


def test_search_stops_if_the_first_three_seeds_are_truncated() -> None:
    verdict, runs = searched(truncated)
    assert (verdict.passed, verdict.result, [run.seed for run in runs]) == (0, None, [0, 0, 1, 2])


@pytest.mark.parametrize(
    ("first", "second", "kind"),
    [("a", "ab", None), ("ab", "a", None), ("ab", "ac", "not reproducible")],
)
def test_truncated_runs_are_compared_by_their_common_prefix(
    first: str, second: str, kind: str | None
) -> None:
    traces = iter([first, second])
    verdict, _ = searched(lambda run: truncated(run, *next(traces)), seeds=range(1))
    assert (verdict.result and verdict.result.failure.kind) == kind


def test_truncated_rerun_or_candidate_does_not_replace_a_failure() -> None:
    failed = result("x", faults=range(3), notes="ab")
    results = iter([failed])
    verdict, _ = searched(lambda run: next(results, truncated(run, "a")))
    assert (verdict.options, verdict.result) == (Options(0), failed)
