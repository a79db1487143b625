"""The documented guarantees of sharded services. The assertions are in the Mesh program."""

import pytest

from tests.simulator.running import outcomes

pytestmark = pytest.mark.slow


def test_each_documented_guarantee_holds() -> None:
    results = outcomes("guarantees/sharded.test.mpl", "--sim-seeds", "1", "-j", "1")
    assert [result.failure for result in results.values()] == [""] * 7


def test_rolling_restart_fails_no_request_of_a_client() -> None:
    results = outcomes("guarantees/sharded_clients.test.mpl", "--sim-seeds", "2", "-j", "1")
    assert [result.failure for result in results.values()] == [""]
