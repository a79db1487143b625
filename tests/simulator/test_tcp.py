"""`Tcp.serve` and `Tcp.connect` between simulated machines."""

import pytest

from tests.simulator.running import outcomes

pytestmark = pytest.mark.slow


def test_connections_follow_partitions_crashes_and_stops() -> None:
    failures = [outcome.failure for outcome in outcomes("tcp/tcp.test.mpl", "-j", "1").values()]
    assert failures == [""] * 6, "\n".join(failures)
