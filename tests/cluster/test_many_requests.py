"""Thousands of processes ask something of the cluster at the same time."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Program

Run = Callable[..., Program]


@pytest.mark.parametrize("what", ["names", "links"])
def test_none_is_refused(run: Run, what: str) -> None:
    other = run("many")
    many = run("many", what, other.first_line(), "4000")
    many.expect("connected: 0")
    many.expect("refused: 0")
    assert many.errors == other.errors == []
