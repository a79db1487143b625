"""The seeds that use the fast paths of sends and calls."""

import pytest

from tests.simulator.running import outcomes

pytestmark = pytest.mark.slow


def test_only_the_seeds_with_fast_paths_find_bugs_in_them() -> None:
    results = outcomes("fast_paths/paths.test.mpl", "-j", "1")
    assert results["only the seeds with fast paths see their bugs"].failure == ""
    assert results["busy processes do not delay a timer"].failure == ""
    failure = results["a planted bug"].failure
    assert "assert failed: adds_correctly()" in failure
    assert "Seed 3 failed" in failure
