"""Programs that thread a state value print the same output as if every update made a copy.

`./scripts/check fuzz programs` runs more of them. `MESH_SEEDS=0:1500` selects other seeds.
"""

import os
from typing import Any

import pytest

from tests.fuzz.generators.random_state import random_state
from tests.fuzz.generators.state_model import LIBRARY, output
from tests.fuzz.programs import check
from tests.support.tiers import sampled_seeds

pytestmark = pytest.mark.slow

SEEDS = range(*map(int, os.environ.get("MESH_SEEDS", "0:150").split(":")))


@pytest.mark.parametrize("seed", sampled_seeds(SEEDS, 16))
def test_program_matches_the_copying_interpreter(seed: int) -> None:
    check(*random_state(seed))


def test_only_programs_with_hazards_observe_in_place_updates(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def store(collection: Any, key: Any, value: Any = None) -> Any:
        collection[key] = value
        return collection

    programs = {seed: random_state(seed) for seed in range(45)}
    for name in ("Map.put", "Set.add", "List.set"):
        monkeypatch.setitem(LIBRARY, name, store)
    hazards = {seed % 3 for seed, (text, printed) in programs.items() if output(text) != printed}
    assert hazards == {1, 2}
