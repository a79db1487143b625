"""A public numeric loop has a version for small arguments, which returns the same results."""

import ast
from itertools import product

import pytest

from meshc.optimize.pipeline import ALL_PASSES
from meshc.ranges.analysis import SMALL
from meshc.ranges.intervals import INT_MAX, INT_MIN
from tests.support.emitted_code import emitted_module

EDGES = (INT_MIN, -12345, -1, 0, 1, 987, SMALL[1], SMALL[1] + 1, 2**62, INT_MAX)
DIGITS = "pub fn run(n :: Int, sum :: Int) -> Int = if n == 0 do sum else run(n / 10, STEP) end\n"
OTHER = "pub fn other(n :: Int, m :: Int) -> Int = if n < 9 do m % 7 else other(n / 2, m) end\n"
PRIVATE = "fn rest(m :: Int) -> Int = m % 7\n"


def function_of(text, disabled=()):
    names = {}
    exec(compile(emitted_module(text, disabled), "test.mpl", "exec"), names)
    return names["run"]


def test_small_version_has_no_checks():
    (run,) = (
        node
        for node in emitted_module(DIGITS.replace("STEP", "sum + n % 10")).body
        if isinstance(node, ast.FunctionDef) and node.name == "run"
    )
    (choice,) = run.body
    assert "wrap" not in ast.unparse(choice.body[0])
    assert "wrap" in ast.unparse(choice.orelse[0])


@pytest.mark.parametrize(
    "step",
    [
        "sum + n % 10",
        "sum * n % 1000",
        "sum * 31 + n",
        "(sum - n) % 10",
        "other(n, -sum) % 3",
        "rest(sum - 5) % 3",
        "run(n / 100, -sum) % 3",
    ],
)
def test_versions_agree_with_the_unoptimized_function(step):
    text = DIGITS.replace("STEP", step) + OTHER + PRIVATE
    optimized, plain = function_of(text), function_of(text, ALL_PASSES)
    for n, total in product(EDGES, repeat=2):
        if "run(" not in step or abs(n) < 2**32:
            assert optimized(n, total) == plain(n, total), (n, total)
