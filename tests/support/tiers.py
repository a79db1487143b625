"""Test tiers: helpers that scale a test between `./scripts/test` and `./scripts/test --all`.

The default tier leaves out tests marked `slow`, `external` or `release`. A test over many similar
inputs runs a sample of them in the default tier and all of them with `--all`.
"""

import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import pytest

ALL = False
"""True if `--all` was given. conftest.py sets it before pytest imports any test."""

_MARKED_MODULE = re.compile(rb"\npytestmark = \[?pytest\.mark\.(slow|external|release)\b")


def excludes(path: Path) -> bool:
    """Return whether `path` is a test module without a test of the selected tier."""
    if ALL or not path.name.startswith("test_"):
        return False
    return bool(_MARKED_MODULE.search(path.read_bytes()))


def sampled(cases: Iterable[Any], every: int) -> list[Any]:
    """Return parameters for `parametrize` with all but one in `every` marked `slow`."""
    return [
        pytest.param(case, marks=pytest.mark.slow if index % every else ())
        for index, case in enumerate(cases)
    ]


def sampled_seeds(seeds: Iterable[Any], every: int) -> list[Any]:
    """Like `sampled`, for a long random run. Most seeds outside the sample are marked `release`."""
    parameters = []
    for index, seed in enumerate(seeds):
        mark = pytest.mark.slow if index % 8 == 1 else pytest.mark.release
        parameters.append(pytest.param(seed, marks=mark if index % every else ()))
    return parameters


def slow(*cases: Any) -> list[Any]:
    """Return parameters for `parametrize` that are marked `slow`."""
    return [pytest.param(case, marks=pytest.mark.slow) for case in cases]


def nightly(*cases: Any) -> list[Any]:
    """Return parameters for `parametrize` that are marked `release`."""
    return [pytest.param(case, marks=pytest.mark.release) for case in cases]


def examples(count: int) -> int:
    """Return the number of random examples to try: `count` with `--all`, otherwise a fifth."""
    return count if ALL else max(count // 5, 1)
