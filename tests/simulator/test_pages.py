"""Paged states under random faults, while two builds take turns. See `programs/pages`."""

import pytest

from tests.simulator.builds import write_builds
from tests.simulator.running import outcomes
from tests.support.tiers import examples

FILE = "pages/pages.test.mpl"


@pytest.mark.parametrize(
    "seeds",
    [
        pytest.param(examples(3), marks=pytest.mark.slow),
        pytest.param(500, marks=pytest.mark.release),
    ],
)
def test_large_state_is_exact_after_faults_and_deployments(seeds):
    write_builds(FILE)
    (outcome,) = outcomes(FILE, "--sim-seeds", str(seeds), "--sim-no-shrink").values()
    assert outcome.failure == ""
    assert f"{seeds} seeds" in outcome.summary
