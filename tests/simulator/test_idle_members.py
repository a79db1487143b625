"""The shortcuts of `meshrt.sim.harness.entity_costs`."""

import pytest

from tests.simulator.running import outcomes

pytestmark = pytest.mark.slow


def test_shortcuts_hide_nothing_from_idle_members() -> None:
    (outcome,) = outcomes("idle/members.test.mpl", "--sim-seeds", "1", "-j", "1").values()
    assert outcome.failure == ""
