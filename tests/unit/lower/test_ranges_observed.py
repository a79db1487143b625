"""Soundness of range analysis: random programs' values stay within the inferred intervals."""

from contextlib import suppress
from typing import Any

import pytest

from tests.checked_build import assertions
from tests.fuzz.generators.random_recursion import random_recursion
from tests.support.tiers import sampled_seeds
from tests.unit.lower.checked_modules import Violation, load_checked, raise_violations

pytestmark = pytest.mark.slow

MAX_CHECKS = 3_000


class TooLong(Exception):
    """The run exceeded `MAX_CHECKS`."""


class LimitedAssertions(assertions.Assertions):
    """Assertions that inspect every value, and stop a long run."""

    checks = 0

    def check(self, value: Any, number: int) -> Any:
        self.checks += 1
        if self.checks > MAX_CHECKS:
            raise TooLong
        self._sites[number].last_class = None
        return super().check(value, number)


@pytest.mark.parametrize("first", sampled_seeds(range(0, 200, 20), 5))
def test_values_are_within_the_intervals(first: int, monkeypatch: pytest.MonkeyPatch) -> None:
    raise_violations(monkeypatch)
    monkeypatch.setattr(assertions, "Assertions", LimitedAssertions)
    for seed in range(first, first + 20):
        text = random_recursion(seed)
        run = load_checked(text)["run"]
        try:
            with suppress(TooLong, ZeroDivisionError, RecursionError):
                run()
        except Violation as violation:
            pytest.fail(f"seed {seed}: {violation}\n{text}")
