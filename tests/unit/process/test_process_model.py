"""Model-based tests of links, monitors, exit trapping and exit signals.

Real processes execute random commands, and their observations must match the reference model.
"""

from collections.abc import Callable
from typing import Any

import pytest

from tests.support.tiers import sampled
from tests.unit.process.model_driver import ACTORS, Driver

Program = Callable[..., Any]


@pytest.mark.parametrize("seed", sampled(range(40), 4))
def test_signals_match_the_reference_model(program: Program, seed: int) -> None:
    drive = Driver(seed, 80)
    ran = program(ACTORS, drive=drive)
    assert ran.status == 0, ran.error
    assert "internal error" not in ran.error
