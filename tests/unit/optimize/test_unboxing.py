"""Unboxing and in-place updates change neither a program's output nor the line of its panic.

`MESH_SEEDS=0:5000` selects other seeds.
"""

import ast

import pytest

from meshc.optimize.pipeline import ALL_PASSES
from tests.fuzz.generators.random_collections import random_collections
from tests.support.emitted_code import emitted_module
from tests.support.tiers import sampled_seeds
from tests.unit.optimize.outcomes import SEEDS, outcome


@pytest.mark.parametrize("seed", sampled_seeds(SEEDS, 24))
def test_unboxing_preserves_behavior(seed: int) -> None:
    text = random_collections(seed)
    assert outcome(emitted_module(text)) == outcome(emitted_module(text, ALL_PASSES)), text


@pytest.mark.slow
def test_unboxing_applies_to_most_programs() -> None:
    def boxes(*disabled: str) -> list[int]:
        modules = [emitted_module(random_collections(seed), disabled) for seed in range(20)]
        return [ast.unparse(module).count("List.adopt") for module in modules]

    assert sum(few < many for few, many in zip(boxes(), boxes("unboxing"), strict=True)) > 10
