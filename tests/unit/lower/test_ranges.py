"""Range analysis removes overflow checks only where arithmetic provably fits in 64 bits."""

import ast
from typing import Any

import pytest

from meshc.effects import analyse
from meshc.optimize.pipeline import generate
from meshc.ranges import interpreter
from meshc.ranges.analysis import ranges
from meshc.ranges.intervals import FULL
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshrt.values import divide, wrap
from tests.fuzz.differential.compare import type_check


def emitted(text: str) -> str:
    module = type_check(text)
    return ast.unparse(ast.fix_missing_locations(generate(module, analyse([module]))))


def run(text: str, *args: Any) -> Any:
    names: dict[str, Any] = {}
    exec(emitted(text), names)
    return names["run"](*args)


FIB = "fn fib(n :: Int) -> Int = if n < 2 do n else fib(n - 1) + fib(n - 2) end\n"

WITHOUT_CHECKS = {
    "sums of recursive results": FIB + "pub fn run(n :: Int) -> Int = fib(n)",
    "sums of recursive results in variables": """
fn fib(n :: Int) -> Int do
  if n < 2 do
    n
  else
    let a = fib(n - 1)
    let b = fib(n - 2)
    a + b
  end
end
pub fn run(n :: Int) -> Int = fib(n)""",
    "a counter passed through return values": """
fn row(j :: Int, n :: Int, found :: Int) -> Int do
  if j >= n do found else row(j + 1, n, if j % 7 == 3 do found + 1 else found end) end
end
fn rows(i :: Int, n :: Int, found :: Int) -> Int do
  if i >= n do found else rows(i + 1, n, row(0, n, found)) end
end
pub fn run(n :: Int) -> Int = rows(0, n, 0)""",
    "a counter that two functions pass to each other": """
fn even(n :: Int, steps :: Int) -> Int = if n == 0 do steps else odd(n / 2, steps + 1) end
fn odd(n :: Int, steps :: Int) -> Int = if n == 0 do steps else even(n / 3, steps + 2) end
pub fn run(n :: Int) -> Int = even(n, 0)""",
    "a loop variable": "pub fn run(n :: Int) = for i in 0..n do i * 31 + 7 end",
    "list elements": """
fn largest(xs :: List<Int>, best :: Int) -> Int do
  case xs do
    [] -> best
    x :: rest when x > best -> largest(rest, x)
    _ :: rest -> largest(rest, best)
  end
end
pub fn run(size :: Int) -> Int do
  let numbers = for i in 0..size do i % 1009 end
  let squares = List.map(List.filter(numbers, fn n -> n % 2 == 0 end), fn n -> n * n end)
  List.reduce(squares, 0, fn sum, n -> sum + n end) + largest(List.reverse(numbers), 0) * 2
end""",
    "a Caesar shift": """
fn moved(code :: Int, by :: Int) -> Int = Int.modulo(code - 97 + by, 26) + 97
pub fn run(by :: Int) -> List<Int> = String.codes("abc").map(fn code -> moved(code, \
by % 26) end)""",
    "an accumulator with small increments": """
fn digits(n :: Int, sum :: Int) -> Int = if n <= 0 do sum else digits(n / 10, sum + n % 10) end
pub fn run(n :: Int) -> Int = digits(n, 0)""",
    "a list built by recursion": """
fn upto(n :: Int, done :: List<Int>) -> List<Int> do
  if n <= 0 do done else upto(n - 1, List.append(done, n % 100)) end
end
pub fn run(n :: Int) = List.map(upto(n, []), fn x -> x * x - 1 end)""",
    "tuple elements": """
fn both(n :: Int) -> (Int, Int) = (n % 10, n % 100)
pub fn run(n :: Int) -> Int do
  let (a, b) = both(n)
  a * b
end""",
    "the result of ?": """
fn digit(n :: Int) -> Int? = if n < 0 do None else Some(n % 10) end
pub fn run(n :: Int) -> Int? do
  let d = digit(n)?
  Some(d * d)
end""",
    "the midpoint of a binary search": """
fn search(low :: Int, high :: Int, n :: Int) -> Int do
  if low >= high do
    low
  else
    let middle = (low + high) / 2
    if middle / 2 < n do search(middle + 1, high, n) else search(low, middle, n) end
  end
end
pub fn run(n :: Int) -> Int = search(0, 1000000, n)""",
    "sums over a tree": """
type Tree do
  Leaf
  Branch(Tree, Tree)
end
fn size(tree :: Tree) -> Int do
  case tree do
    Leaf -> 1
    Branch(left, right) -> size(left) + size(right) + 1
  end
end
pub fn run() -> Int = size(Branch(Leaf, Branch(Leaf, Leaf)))""",
    "callbacks of the standard library": """
fn square(n :: Int) -> Int = n * n
fn add(a :: Int, b :: Int) -> Int = a + b
pub fn run(n :: Int) -> Int do
  let numbers = for i in 0..n do i % 1000 end
  List.head(List.map(numbers, square)) + 1 + (numbers |> List.reduce(0, add))
end""",
    "a value that an early return has bounded": """
pub fn run(i :: Int) -> Int do
  if i < 0 or i > 1000 do
    return 0
  end
  i / 10 + (i + 1)
end""",
    "the fields of a struct literal": """
struct Pair do
  first :: Int
end
pub fn run(i :: Int) = if i > 0 and i < 9 do Pair { first: i + 1 } else Pair { first: 0 } end""",
    "a loop that builds a list": """
pub fn run(n :: Int) -> List<(Int, Int)> do
  let numbers = for i in 0..n do i * 7919 % 100 end
  numbers.map(fn i -> (i, i / 7) end)
end""",
    "iteration over a range": """
fn half(n :: Int) -> Bool = n / 2 > 7
pub fn run(n :: Int) -> List<Int> = (0..n).map(fn i -> i * 1000 % 7 end) ++ (0..n).filter(half)""",
    "counts in a map": """
fn count(words :: List<String>, counts :: Map<String, Int>) -> Map<String, Int> do
  case words do
    [] -> counts
    word :: rest -> count(rest, Map.put(counts, word, Map.get_or(counts, word, 0) + 1))
  end
end
pub fn run() -> Int = Map.get(count(["a", "b", "a"], Map.new()), "a")""",
}


@pytest.mark.parametrize("shape", WITHOUT_CHECKS)
def test_overflow_check_is_removed(shape: str) -> None:
    text = emitted(WITHOUT_CHECKS[shape] + "\n")
    assert "wrap" not in text, text
    assert "remainder" not in text, text


WITH_CHECKS = {
    "a loop with a filter": ("pub fn run(n) = for i in 0..n when i > 5 do i * 7919 end"),
    "a loop with continue": """
pub fn run(n) = for i in 0..n do
  if i % 2 == 0 do
    continue
  end
  i * 7919
end""",
    "a loop whose result is unused": """
pub fn run(n) do
  for i in 0..n do
    i * 7919
  end
  n
end""",
}


@pytest.mark.parametrize("shape", WITH_CHECKS)
def test_overflow_check_remains_if_memory_does_not_bound_the_loop(shape: str) -> None:
    assert "wrap" in emitted(WITH_CHECKS[shape] + "\n")


def doublings(count: int, start: int = 1) -> int:
    return wrap(start << count)


def grown(count: int) -> int:
    """Start from 2, apply `n = 3 * n / 2` with 64-bit wrapping `count` times, and return `n`."""
    n = 2
    for _ in range(count):
        n = divide(wrap(3 * n), 2)
    return n


TREE_SUM = """
fn f(n :: Int, xs :: List<Int>) -> Int do
  if n == 0 do
    1
  else
    %s
  end
end
pub fn run(n :: Int) -> Int = f(n, [1, 2])
"""

WRAPS: dict[str, tuple[str, list[Any], int]] = {
    "an accumulator is doubled": (
        """
fn f(n :: Int, acc :: Int) -> Int = if n == 0 do acc else f(n - 1, acc + acc) end
pub fn run(n :: Int) -> Int = f(n, 1)""",
        [63],
        doublings(63),
    ),
    "an accumulator is doubled by a helper function": (
        """
fn twice(x :: Int) -> Int = x + x
fn f(n :: Int, acc :: Int) -> Int = if n == 0 do acc else f(n - 1, twice(acc)) end
pub fn run(n :: Int) -> Int = f(n, 3)""",
        [63],
        doublings(63, 3),
    ),
    "one result is used twice": (
        TREE_SUM % "let a = f(n - 1, xs)\n    a + a",
        [64],
        doublings(64),
    ),
    "one result is used twice, once as the initial value of a reduction": (
        TREE_SUM % "let a = f(n - 1, xs)\n    List.reduce([0], a, fn acc, x -> acc + x end) + a",
        [63],
        doublings(63),
    ),
    "one result is added in each step of a reduction": (
        TREE_SUM % "let a = f(n - 1, xs)\n    List.reduce(xs, 0, fn acc, _ -> acc + a end)",
        [63],
        doublings(63),
    ),
    "one result is in two elements of a list": (
        TREE_SUM % "let a = f(n - 1, xs)\n    List.reduce([a, a], 0, fn acc, x -> acc + x end)",
        [63],
        doublings(63),
    ),
    "a reduction in a reduction adds the outer accumulator": (
        """
pub fn run(count :: Int) -> Int do
  let steps = for _ in 0..count do 0 end
  List.reduce(steps, 1, fn outer, _ ->
    List.reduce([0, 0], 0, fn inner, _ -> inner + outer end)
  end)
end""",
        [63],
        doublings(63),
    ),
    "a result is passed as an argument": (
        """
fn twice(x :: Int) -> Int = x + x
fn f(n :: Int) -> Int = if n == 0 do 1 else twice(f(n - 1)) end
pub fn run(n :: Int) -> Int = f(n)""",
        [63],
        doublings(63),
    ),
    "Fibonacci numbers by accumulators": (
        """
fn f(n :: Int, a :: Int, b :: Int) -> Int = if n == 0 do a else f(n - 1, b, a + b) end
pub fn run(n :: Int) -> Int = f(n, 0, 1)""",
        [93],
        wrap(12200160415121876738),
    ),
    "products": (
        """
fn f(n :: Int) -> Int = if n < 2 do 1 else n * f(n - 1) end
pub fn run(n :: Int) -> Int = f(n)""",
        [21],
        wrap(51090942171709440000),
    ),
    "elements of lists grow": (
        """
fn f(n :: Int, xs :: List<Int>) -> List<Int> do
  if n == 0 do xs else f(n - 1, List.map(xs, fn x -> x * 10 end)) end
end
pub fn run(n :: Int) -> Int = List.head(f(n, [7]))""",
        [19],
        wrap(7 * 10**19),
    ),
    "an early return has a larger value": (
        """
fn f(n :: Int) -> Int do
  if n > 5 do
    return 9223372036854775807
  end
  n % 10
end
pub fn run(n :: Int) -> Int = f(n) + 1""",
        [6],
        -(2**63),
    ),
    "? returns an error that is a number": (
        """
fn check(n :: Int) -> Int!Int = if n > 5 do Err(9223372036854775807) else Ok(1) end
fn f(n :: Int) -> Int!Int = Ok(check(n)? % 10)
pub fn run(n :: Int) -> Int do
  case f(n) do
    Ok(x) -> x
    Err(x) -> x + 1
  end
end""",
        [6],
        -(2**63),
    ),
    "the sum in a midpoint overflows": (
        """
fn middle(a :: Int, b :: Int) -> Int = (a + b) / 2
pub fn run(n :: Int) -> Int = middle(n, n) + 1""",
        [2**62],
        -(2**62) + 1,
    ),
    "a wrapped midpoint is passed to the next iteration": (
        """
fn f(n :: Int, a :: Int, b :: Int) -> Int = if n == 0 do a / 2 else f(n - 1, (a + b) / 2, b) end
pub fn run(n :: Int) -> Int = f(n, 9223372036854775806, 9223372036854775807)""",
        [1],
        0,
    ),
    "repeated multiplication by 3/2": (
        """
fn f(n :: Int, a :: Int) -> Int = if n == 0 do a else f(n - 1, (a + a + a) / 2) end
pub fn run(n :: Int) -> Int = f(n, 2)""",
        [110],
        grown(110),
    ),
    "the left operand of or is false": (
        """
fn f(x :: Int) -> Bool = x > 5 and x > 6 or x - 10 > 0
pub fn run(x :: Int) -> Int = if f(x) do 1 else 0 end""",
        [-(2**63)],
        1,
    ),
    "a conjunction is compared before another and": (
        """
fn f(x :: Int, flag :: Bool) = (x > 0 and x > 1) == flag and x % 2 == -1
pub fn run(x :: Int) -> Int = if f(x, false) do 1 else 0 end""",
        [-7],
        1,
    ),
    "a piped value is evaluated before an argument that returns": (
        """
fn second(_first :: Int, value :: Int) = value
pub fn run(n :: Int) -> Int do
  let early = List.get([7], n / 2 + 3) |2> second(if n < 0 do return 1 else 0 end)
  early + 1
end""",
        [-7],
        1,
    ),
    "the absolute value of the minimum Int": (
        "pub fn run(x :: Int) -> Int = Math.abs(x) - 1",
        [-(2**63)],
        2**63 - 1,
    ),
    "an escaping closure gets an arbitrary argument": (
        """
fn apply(f :: Fun(Int) -> Int, x :: Int) -> Int = f(x)
pub fn run(x :: Int) -> Int = apply(fn y -> y + 1 end, x)""",
        [2**63 - 1],
        -(2**63),
    ),
    "a standard library callback also escapes": (
        """
fn double(n :: Int) -> Int = n + n
fn later(f :: Fun(Int) -> Int, x :: Int) -> Int = f(x)
pub fn run(x :: Int) -> Int = List.head(List.map([1], double)) + later(double, x)""",
        [2**62],
        -(2**63) + 2,
    ),
    "a standard library callback doubles its argument": (
        """
fn double(n :: Int) -> Int = n + n
fn f(n :: Int, xs :: List<Int>) -> List<Int> do
  if n == 0 do xs else f(n - 1, xs.map(double)) end
end
pub fn run(n :: Int) -> Int = List.head(f(n, [1]))""",
        [63],
        doublings(63),
    ),
    "a value is used before it serves as an index": (
        "pub fn run(n :: Int) -> Int = List.head([n - 1, List.get([0], 0 - (n / n + 1) / 2 + 1)])",
        [-(2**63)],
        2**63 - 1,
    ),
    "an index is valid only after wrapping": (
        """
pub fn run(a :: Int, b :: Int) -> Int do
  let xs = [1, 2, 3]
  List.get(xs, a + b) + List.get([4, 5, 6], a + b) + List.length(xs)
end""",
        [-(2**63), -(2**63) + 1],
        10,
    ),
    "an operand of a comparison wraps": (
        """
pub fn run(a :: Int) -> Int do
  let larger = if a > 0 and a + 1 > 5 do 1 else 0 end
  let smaller = if a > 0 and a + 1 < 5 do 10 else 0 end
  let least = if a > 0 and 5 > a + 1 do 100 else 0 end
  larger + smaller + least
end""",
        [2**63 - 1],
        110,
    ),
    "a subexpression is repeated": (
        "pub fn run(x :: Int) -> Int = List.sum([x - 1, (x - 1) / 2, "
        "if x - 1 > 0 do x - 1 else 0 end])",
        [-(2**63)],
        wrap(2 * (2**63 - 1) + (2**63 - 1) // 2),
    ),
    "a value is summed without bound": (
        "pub fn run(x :: Int) -> Int = List.reduce([x, x], 0, fn sum, y -> sum + y end)",
        [2**62],
        -(2**63),
    ),
}


@pytest.mark.parametrize("shape", WRAPS)
def test_overflowing_arithmetic_wraps(shape: str) -> None:
    text, args, expected = WRAPS[shape]
    assert run(text + "\n", *args) == expected


@pytest.mark.parametrize("construct", [tree.For, tree.Case, tree.Closure])
def test_construct_without_a_rule_hides_the_variables_that_it_may_shadow(
    construct: type, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delitem(interpreter._RULES, construct)
    module = type_check("""
pub fn run(large :: Int) do
  let n = 1
  let next = fn n -> n + 1 end
  (for n in [large] do n + 1 end, case large do n -> n + 1 end, next)
end
""")
    intervals = ranges(module)
    sums = [node for node in descendants(module.tree) if isinstance(node, tree.Binary)]
    assert [intervals.of(node) for node in sums] == [FULL] * 3
