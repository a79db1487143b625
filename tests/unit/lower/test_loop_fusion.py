"""A program prints the same, and panics in the same line, as if each of its loops ran by itself.

`MESH_SEEDS=0:5000` gives this test other seeds.
"""

from __future__ import annotations

import ast

import pytest

from meshc.optimize import inline_comprehensions
from tests.support.tiers import sampled
from tests.unit.lower.random_steps import random_steps
from tests.unit.lower.test_emitted_code import emitted_module
from tests.unit.lower.test_unboxing import SEEDS, outcome

PASSES = ("fuse_loops", "make_splits_lazy", "inline_comprehensions")


@pytest.fixture(autouse=True)
def on_any_version(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(inline_comprehensions, "ARE_CALLED", True)


@pytest.mark.parametrize("seed", sampled(SEEDS, 20))
def test_loops_that_became_one_make_no_difference(
    seed: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    text = random_steps(seed)
    fused = emitted_module(text)
    for name in PASSES:
        monkeypatch.setattr(f"meshc.lower.module.{name}", lambda *_: None)
    assert outcome(fused) == outcome(emitted_module(text)), text


@pytest.mark.slow
@pytest.mark.parametrize("name", ["fuse_loops", "inline_comprehensions"])
def test_most_programs_are_changed(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    def texts() -> list[str]:
        return [ast.unparse(emitted_module(random_steps(seed))) for seed in range(12)]

    changed = texts()
    monkeypatch.setattr(f"meshc.lower.module.{name}", lambda *_: None)
    assert sum(one != other for one, other in zip(changed, texts(), strict=True)) > 6
