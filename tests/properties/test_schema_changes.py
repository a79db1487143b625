"""Random sequences of schema changes, with mixed builds and rollbacks, lose and invent no value.

Each build of a sequence is compiled, checked against the store and run. The properties are:

1. After a change that `meshc compat OLD NEW` calls safe, the two builds can take turns.
2. A build that starts answers every call, and reads the values that the model expects, whatever
   `meshc compat` has said. `model.Reader` lists the renames that no check can see.
3. `meshc compat NEW` reports a breaking difference exactly if the build does not start.
4. The advice in a refusal leads to a build that starts.
5. The sequences contain enough of each case.

To play more sequences, run `.venv/bin/python -m tests.properties.schema_changes --runs 500`.
"""

from collections import Counter

import pytest

from tests.properties.schema_changes.sequence import STEPS, play

pytestmark = pytest.mark.slow


# Few sequences have every kind of refusal, so these seeds are chosen.
@pytest.mark.parametrize(
    "seeds", [[0, 94], pytest.param([3, 12, 15, 16, 44, 67, 100], marks=pytest.mark.slow)]
)
def test_builds_that_start_lose_and_invent_no_value(seeds: list[int]) -> None:
    counts = sum(map(play, seeds), Counter())
    assert 4 * counts["safe sequences"] >= len(seeds)
    assert 4 * counts["mixed steps"] >= STEPS * len(seeds)
    refusals = "refused defaults", "refused field types", "refused renames"
    assert all(counts[event] for event in (*refusals, "repairs", "rollbacks", "finished runs"))
