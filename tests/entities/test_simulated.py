"""Entities under `Sim`: the history check with random faults, and single failovers.

To run a range of seeds, use this command:

    meshc test tests/entities/simulated/bank.test.mpl -k "the history" --sim-seeds 0..10000

The check must fail within 100 seeds if `REMOVED_SAFEGUARD` is `fence`, `deduplication`, `read
gate`, `view update`, `view deletion` or, for clients, `client deduplication`.
"""

import re
from pathlib import Path

import pytest

from tests.simulator.running import outcomes
from tests.support.tiers import examples, slow

pytestmark = pytest.mark.slow

_PROGRAMS = Path(__file__).with_name("simulated")


def failure(test: str, *options: str, removed: str = "") -> str:
    """Run one test of the bank, and return its failure or ""."""
    options = "-k", test, "--sim-no-shrink", "-j", "1", *options
    results = outcomes(str(_PROGRAMS / "bank.test.mpl"), *options, REMOVED_SAFEGUARD=removed)
    return results[test].failure


def test_history_is_correct_under_random_faults() -> None:
    assert failure("a few histories are correct", "--sim-seeds", str(examples(4))) == ""


@pytest.mark.release
def test_seeds_reach_failovers_fencing_and_retries() -> None:
    assert failure("the history is correct", "--sim-seeds", "40") == ""


@pytest.mark.parametrize(
    ("removed", "violation"),
    [
        ("fence", "assert_eq failed|wrong delivery"),
        ("deduplication", "extra write"),
        ("read gate", "stale (read|write)|count not stored|count without a write|missing row"),
        ("view update", "missing row"),
        ("view deletion", "stale query"),
    ],
    ids=["fence", "deduplication", "read gate", "view update", "view deletion"],
)
def test_history_check_fails_without_a_safeguard(removed: str, violation: str) -> None:
    assert re.search(violation, failure("the history is correct", removed=removed))


def _clients_failure(seeds: str, removed: str = "") -> str:
    options = "--sim-seeds", seeds, "--sim-no-shrink", "-j", "1"
    results = outcomes(str(_PROGRAMS / "clients.test.mpl"), *options, REMOVED_SAFEGUARD=removed)
    return results["no call of a client is doubled or lost"].failure


def test_calls_of_clients_take_effect_once_under_random_faults() -> None:
    assert _clients_failure("4") == ""


def test_history_check_fails_without_the_deduplication_of_clients() -> None:
    assert "extra write" in _clients_failure("20", "client deduplication")


def test_single_faults_with_the_default_settings() -> None:
    results = outcomes(str(_PROGRAMS / "failover.test.mpl"), "-j", "1")
    assert [each.failure for each in results.values()] == [""] * 6


@pytest.mark.parametrize("test", ["a query waits", *slow("every row equals", "a changed view")])
def test_queries_wait_or_fail_while_upgrades_add_and_change_a_view(test: str) -> None:
    results = outcomes(str(_PROGRAMS / "views.test.mpl"), "-k", test, "--sim-no-shrink", "-j", "1")
    assert [outcome.failure for outcome in results.values()] == [""]
