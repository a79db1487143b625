"""Programs that narrowly miss the precondition of an optimization keep their meaning."""

import ast
from collections.abc import Callable
from itertools import product
from operator import ge, gt, le, lt
from typing import Any

import pytest

from meshc.effects import analyse
from meshc.optimize.pipeline import generate
from meshc.ranges.intervals import INT_MAX, INT_MIN
from meshrt.values import Map, Panic, wrap
from tests.fuzz.differential.compare import type_check


def compiled(text: str) -> Callable[..., Any]:
    """Return the function `run` of an optimized module."""
    module = type_check(text + "\n")
    names: dict[str, Any] = {}
    exec(compile(generate(module, analyse([module])), "test.mpl", "exec"), names)
    return names["run"]


@pytest.mark.parametrize(("index", "outside"), [("n % 2", -1), ("n % 4", 3)])
def test_index_that_can_be_off_by_one_is_checked(index: str, outside: int) -> None:
    run = compiled(f"pub fn run(n :: Int) -> Int = List.get([10, 20, 30], {index})")
    assert run(1) == 20
    with pytest.raises(Panic, match="out of bounds"):
        run(outside)


@pytest.mark.parametrize(("op", "compare"), [("<", lt), ("<=", le), (">", gt), (">=", ge)])
def test_comparison_sees_the_wrapped_operand(op: str, compare: Callable[[int, int], bool]) -> None:
    run = compiled(f"pub fn run(x :: Int, y :: Int) = (x + 1 {op} y, y {op} x - 1)")
    for x, y in product((INT_MIN, -1, 0, 1, INT_MAX), repeat=2):
        assert run(x, y) == (compare(wrap(x + 1), y), compare(y, wrap(x - 1)))


@pytest.mark.parametrize("divisor", [3, 4, 6])
def test_divisibility_sees_the_wrapped_dividend(divisor: int) -> None:
    run = compiled(f"pub fn run(x :: Int) -> Bool = (x + 10) % {divisor} == 0")
    for x in range(INT_MAX - 10, INT_MAX):
        assert run(x) == (wrap(x + 10) % divisor == 0)


def test_tail_call_evaluates_its_arguments_in_order(capsys: pytest.CaptureFixture[str]) -> None:
    run = compiled("""
fn shown(n :: Int) -> Int do
  println("${n}")
  n
end
pub fn run(a :: Int, b :: Int) -> Int = if a > 1 do b else run(shown(a + 1), shown(a)) end""")
    assert run(1, 0) == 1
    assert capsys.readouterr().out == "2\n1\n"


def test_callback_keeps_its_guard() -> None:
    run = compiled("pub fn run(x :: Int) = List.map([x], fn n when n > 0 -> n + 1 end)")
    assert list(run(1)) == [2]
    with pytest.raises(Panic):
        run(0)


def test_lookup_does_not_see_an_update_that_computes_its_key() -> None:
    run = compiled("""
fn key(counts :: Map<Int, Int>) -> Int = Map.size(Map.put(counts, 100, 7)) - 1
pub fn run(counts :: Map<Int, Int>) -> Int = Map.get_or(counts, key(counts), 0)""")
    counts = Map()
    for key in range(100):
        counts = counts.put(key, 1)
    assert run(counts) == 0


def test_lookup_does_not_make_the_update_in_its_key_copy_the_map() -> None:
    run = compiled("""
pub fn run(counts :: Map<Int, Int>, key :: Fun(Map<Int, Int>) -> Int) -> Int do
  Map.get_or(counts, key(counts), 0)
end""")

    def key(counts: Map) -> int:
        address = id(counts.entries)
        assert id(counts.put(100, 7).entries) == address
        return 100

    counts = Map()
    for number in range(100):
        counts = counts.put(number, 1)
    assert run(counts, key) == 0


def test_split_that_two_loops_read_is_complete_in_both() -> None:
    run = compiled("""
pub fn run(text :: String) do
  let lines = String.lines(text)
  let first = for line in lines do line <> "!" end
  let second = for line in lines do line <> "?" end
  (List.length(first), List.length(second))
end""")
    # A short text is never split lazily.
    assert run(("a" * 1000 + "\n") * 2000) == (2000, 2000)


def test_loop_does_not_update_the_map_of_its_caller_in_place() -> None:
    run = compiled("""
pub fn run(n :: Int, counts :: Map<Int, Int>) -> Map<Int, Int> do
  if n == 0 do counts else run(n - 1, Map.put(counts, n, 0)) end
end""")
    counts = Map({1: 1})
    assert run(2, counts).pairs() == [(1, 0), (2, 0)]
    assert counts.pairs() == [(1, 1)]


def test_map_that_a_callee_has_passed_on_is_not_updated_in_place() -> None:
    run = compiled("""
fn pass_on(counts :: Map<Int, Int>, keep :: Fun(Map<Int, Int>) -> ()) -> Map<Int, Int> do
  keep(counts)
  Map.new()
end
pub fn run(keep :: Fun(Map<Int, Int>) -> ()) -> Map<Int, Int> do
  let counts = Map.put(Map.new(), 1, 1)
  let _ = pass_on(counts, keep)
  Map.put(counts, 2, 2)
end""")
    kept: list[Map] = []
    assert len(run(kept.append)) == 2
    assert len(kept[0]) == 1


def test_queue_that_is_matched_under_a_guard_stays_unboxed() -> None:
    module = type_check("""
fn drain(queue :: Queue<Int>, sum :: Int) -> Int do
  case queue.try_pop() do
    None -> sum
    Some((n, rest)) when n > 10 -> drain(rest.push(n - 10), sum + 10)
    Some((n, rest)) -> drain(rest, sum + n)
  end
end
fn main() = println("${drain(Queue.new().push(25), 0)}")
""")
    assert "popleft" in ast.unparse(generate(module, analyse([module])))
