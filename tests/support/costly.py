"""The slow tests that take 2 seconds or more, which `.ci/run` leaves to the stages of their areas.

`tests/costly.txt` lists them, and `--record-costs` updates it. A test that has not been measured
is not in the list, so `.ci/run` runs it.
"""

import re
from collections.abc import Generator, Mapping
from pathlib import Path
from time import monotonic
from typing import Any

import pytest

LIST = Path("tests", "costly.txt")
"""The path of the list, relative to pytest's root directory."""

LIMIT_SECONDS = 2

GUARANTEES = {
    "Actors": "tests/simulator/test_cluster.py::test_actors_and_names_under_single_faults",
    "Remote calls": "tests/cluster/test_rolling_restart.py::test_no_call_that_has_begun_fails",
    "Parallel maps": "tests/simulator/test_remote_calls.py::test_map_survives_faults",
    "Global names": "tests/simulator/test_name_conflicts.py"
    "::test_loser_of_a_name_is_stopped_in_the_way_that_fits_its_kind",
    "Singletons": "tests/simulator/test_cluster.py::test_singleton_runs_once_and_moves[0]",
    "Sharded services": "tests/sharding_model/test_runs.py::test_forced_races_violate_no_guarantee",
    "Entities": "tests/entities/test_faults.py"
    "::test_history_is_linearizable_when_an_owner_is_killed",
    "Watches": "tests/watches/model/test_runs.py::test_first_seeds_violate_no_guarantee[entity]",
    "Workflows": "tests/workflows/test_faults.py"
    "::test_each_order_is_charged_once_and_then_shipped_or_refunded",
    "Leases": "tests/workflows/test_simulated.py"
    "::test_entities_runs_and_leases_under_single_faults[durable]",
}
"""The end-to-end test of each row in the summary of `docs/guarantees.md`, which CI always runs."""


def read(root: Path) -> set[str]:
    """Return the node ids in the list of the checkout `root`."""
    path = root / LIST
    return {*path.read_text().splitlines()} if path.exists() else set()


def update(root: Path, seconds: Mapping[str, float]) -> None:
    """Rewrite the list for the measured tests, and drop the tests whose function is gone."""

    def exists(test: str) -> bool:
        file, *_, function = test.partition("[")[0].split("::")
        return (root / file).exists() and bool(
            re.search(rf"\b{function}\b", (root / file).read_text())
        )

    tests = {*filter(exists, read(root) - seconds.keys())}
    tests |= {test for test, cost in seconds.items() if cost >= LIMIT_SECONDS}
    (root / LIST).write_text("".join(f"{test}\n" for test in sorted(tests)))


class Recorder:
    """The plugin for `--record-costs`, which measures the wall time of each test marked as slow.

    The time leaves out the fixtures that tests share, because it would depend on their order.
    """

    def __init__(self) -> None:
        self._seconds: dict[str, float] = {}
        self._started = self._shared_seconds = 0.0

    def _clock(self) -> float:
        """Return the time of a clock that stops during the setup of a shared fixture."""
        return monotonic() - self._shared_seconds

    @pytest.hookimpl(wrapper=True)
    def pytest_fixture_setup(self, fixturedef: pytest.FixtureDef[Any]) -> Generator[None, Any, Any]:
        started = self._clock()
        try:
            return (yield)
        finally:
            if fixturedef.scope != "function":
                self._shared_seconds += self._clock() - started

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self) -> None:
        self._started = self._clock()

    def pytest_runtest_makereport(self, item: pytest.Item, call: pytest.CallInfo[None]) -> None:
        is_slow = item.get_closest_marker("slow") or item.get_closest_marker("external")
        has_passed = call.when == "call" and call.excinfo is None
        if has_passed and is_slow and not item.get_closest_marker("release"):
            self._seconds[item.nodeid] = self._clock() - self._started

    def pytest_testnodedown(self, node: Any) -> None:
        self._seconds |= getattr(node, "workeroutput", {}).get("seconds", {})

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if hasattr(session.config, "workeroutput"):
            session.config.workeroutput["seconds"] = self._seconds
        else:
            update(session.config.rootpath, self._seconds)
