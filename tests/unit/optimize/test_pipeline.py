"""The optimizer pipeline: each pass can be disabled, and no pass matches methods by name alone."""

import ast
from pathlib import Path
from typing import get_args

import pytest

from meshc import optimize
from meshc.lower.core import Optimization
from meshc.optimize.pipeline import ALL_PASSES, PASSES, passes_after
from tests.support.emitted_code import emitted_module

PROGRAM = """
fn twice(x :: Int) = x + x

pub fn half(x :: Int) = if x % 2 == 0 do Some(x / 2) else None end

fn flood(pid :: Pid<Int>, n :: Int, log :: String) -> String do
  if n == 0 do
    log
  else
    send(pid, n)
    flood(pid, n - 1, "${log}${n}")
  end
end

fn repeated(data :: Bytes) = (0..3).reduce(data, fn all, _ -> all.concat(data) end)

actor sink() do
  receive do
    n -> println("${n + 1}")
  end
end

fn main() do
  println("${half(4).unwrap_or(0)}")
  let counts = [1, 2].reduce(%{}, fn (found, n) -> found.put(n, twice(n)) end)
  for line in String.lines(flood(spawn(sink), 3, "")) do
    println("${[1, 2].map(fn n -> n + line.length() end)} ${Math.max(1, counts.size())}")
  end
end
"""


def code(*disabled: str) -> str:
    return ast.unparse(emitted_module(PROGRAM, disabled))


def test_every_optimization_is_listed_once_in_order() -> None:
    assert tuple(each.name for each in PASSES) == get_args(Optimization)


@pytest.mark.slow
@pytest.mark.parametrize("name", sorted(ALL_PASSES))
def test_disabling_any_pass_changes_the_code(name: str) -> None:
    assert code(name) != code()


@pytest.mark.slow
def test_without_passes_library_functions_are_called_and_tail_calls_are_loops() -> None:
    plain = code(*ALL_PASSES)
    for call in ("List_reduce(", "List_map(", "Map_put(", "Math_max("):
        assert call in plain
        assert call not in code()
    assert plain.count("while True:") == 1


def test_passes_after_returns_the_later_passes() -> None:
    assert passes_after(PASSES[0].name) == ALL_PASSES - {PASSES[0].name}
    assert passes_after(PASSES[-1].name) == set()


def names_of_plain_attributes(source: str) -> set[str]:
    """Return the attribute names that `source` matches with a bare `ast.Attribute` pattern."""
    return {
        name.value
        for node in ast.walk(ast.parse(source))
        if isinstance(node, ast.MatchClass) and ast.unparse(node.cls) == "ast.Attribute"
        for pattern in node.patterns[1:2]
        for name in ast.walk(pattern)
        if isinstance(name, ast.Constant) and isinstance(name.value, str)
    }


@pytest.mark.slow
def test_no_pass_matches_an_attribute_by_its_name_alone() -> None:
    assert names_of_plain_attributes('match x:\n case ast.Attribute(_, "put"): pass') == {"put"}
    for file in Path(optimize.__file__).parent.rglob("*.py"):
        # No field of a struct can have these names.
        assert names_of_plain_attributes(file.read_text()) <= {"__class__", "mesh_tag"}, file
