"""Chains of loops print the same, and panic in the same line, with and without the optimizer.

`MESH_SEEDS=0:5000` selects other seeds.
"""

from __future__ import annotations

import ast

import pytest

from meshc.optimize import inline_comprehensions
from meshc.optimize.pipeline import ALL_PASSES
from tests.fuzz.generators.random_steps import random_steps
from tests.support.emitted_code import emitted_module
from tests.support.tiers import sampled_seeds
from tests.unit.optimize.outcomes import SEEDS, outcome

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def on_any_version(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(inline_comprehensions, "ARE_CALLED", True)


@pytest.mark.parametrize("seed", sampled_seeds(SEEDS, 20))
def test_the_optimizer_does_not_change_chains_of_loops(seed: int) -> None:
    text = random_steps(seed)
    assert outcome(emitted_module(text)) == outcome(emitted_module(text, ALL_PASSES)), text


def test_the_pass_changes_most_programs() -> None:
    def texts(*disabled: str) -> list[str]:
        return [ast.unparse(emitted_module(random_steps(seed), disabled)) for seed in range(12)]

    pairs = zip(texts(), texts("inline-comprehensions"), strict=True)
    assert sum(one != other for one, other in pairs) > 6
