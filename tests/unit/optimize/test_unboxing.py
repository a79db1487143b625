"""Unboxing and in-place updates change neither a program's output nor the line of its panic.

`MESH_SEEDS=0:5000` selects other seeds.
"""

from __future__ import annotations

import ast
import io
import os
import traceback
from contextlib import redirect_stdout
from typing import Any

import pytest

from meshc.optimize.pipeline import ALL_PASSES
from meshrt.crash_report import message_of
from meshrt.values import Panic
from tests.fuzz.generators.random_collections import random_collections
from tests.support.tiers import sampled
from tests.unit.lower.test_emitted_code import emitted_module

SEEDS = range(*map(int, os.environ.get("MESH_SEEDS", "0:200").split(":")))


def outcome(module: ast.Module) -> tuple[str, str, int | None]:
    """Run a program and return its output, and the message and line of its panic, if any."""
    names: dict[str, Any] = {"__name__": "mesh.main"}
    exec(compile(module, "test.mpl", "exec"), names)
    with redirect_stdout(io.StringIO()) as printed:
        try:
            names["__mesh_main__"]()
        except (Panic, ZeroDivisionError, KeyError) as panic:
            frames = traceback.extract_tb(panic.__traceback__)
            lines = [frame.lineno for frame in frames if frame.filename == "test.mpl"]
            return printed.getvalue(), message_of(panic), lines[-1]
    return printed.getvalue(), "", None


@pytest.mark.parametrize("seed", sampled(SEEDS, 8))
def test_unboxing_preserves_behavior(seed: int) -> None:
    text = random_collections(seed)
    assert outcome(emitted_module(text)) == outcome(emitted_module(text, ALL_PASSES)), text


def test_unboxing_applies_to_most_programs() -> None:
    def boxes(*disabled: str) -> list[int]:
        modules = [emitted_module(random_collections(seed), disabled) for seed in range(20)]
        return [ast.unparse(module).count("List.adopt") for module in modules]

    assert sum(few < many for few, many in zip(boxes(), boxes("unboxing"), strict=True)) > 10
