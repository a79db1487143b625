"""Thousands of concurrent global registrations and remote spawns."""

from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Program
from tests.support.tiers import slow

pytestmark = pytest.mark.slow

Run = Callable[..., Program]


@pytest.mark.parametrize("what", ["names", *slow("links")])
def test_4000_concurrent_requests_all_succeed(run: Run, what: str) -> None:
    other = run("many")
    many = run("many", what, other.first_line(), "4000")
    many.expect("connected: 0")
    many.expect("refused: 0")
    assert many.errors == other.errors == []
