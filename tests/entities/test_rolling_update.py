"""A small version of the rolling updates of `./scripts/check entities`."""

from pathlib import Path

import pytest

from tests.entities import rolling_update

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("nodes", [0, 2])
def test_rolling_update_drops_no_request(nodes: int, tmp_path: Path) -> None:
    url = f"sqlite:{tmp_path}/store.db"
    report = rolling_update.run(url, updates=1, servers=1, nodes=nodes, idle=0.3)
    assert report.is_correct, str(report)
