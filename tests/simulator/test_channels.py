"""Channels, delayed calls and the shutdown flag in simulations and between tests."""

import pytest

from tests.simulator.running import outcomes

pytestmark = pytest.mark.slow


def test_channels_and_delayed_calls_use_the_virtual_clock() -> None:
    results = outcomes("channels/channels.test.mpl", "-j", "1", "--sim-seeds", "5")
    failures = [outcome.failure for outcome in results.values()]
    assert failures == [""] * 4, "\n".join(failures)
