"""The generated functions of a watch, as the runtime calls them."""

import ast
from inspect import isgeneratorfunction
from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.values import List, display
from tests.support.emitted_code import emitted_module

BOARD = """\
struct Board do
  scores :: Map<Int, Int>
  log :: List<Int>
end

fn fill(board :: Board, 0) = board
fn fill(board, n) = fill(Board { scores: board.scores.put(n, n), log: board.log.append(n) }, n - 1)

fn apply(f, value) = f(value)

@sharded service Room do
  fn init(_key :: Int) = Board { scores: %{0 => 0}, log: [0] }

  @stored("Old") watch Filled(extra :: Map<Int, Int>) do |board, names|
    (fill(board, 3), extra.put(1, 1), names.append(apply(fn n -> n + 1 end, 1)))
  end

  watch Scores() do |board| board.scores end
end

@entity service Single do
  fn init() = 0

  watch Count() do |n| n end
end

fn extend(key) do
  let scores = Watch.get(Room.scores(key))
  scores.put(1, 1)
end

fn main() do
  # Any call of a function value with one argument may now suspend.
  apply(fn ms -> Timer.sleep(ms) end, 1)
  let count = Single.count
  let _ = (extend(1), (Single.count(), count()), Room.filled(1, %{}, as: 5))
end
"""
ME = SimpleNamespace(budget=1000)


def emitted() -> str:
    return ast.unparse(ast.fix_missing_locations(emitted_module(BOARD)))


def load() -> dict[str, Any]:
    """Return the functions and classes of the program, without defining its services."""
    tree = emitted_module(BOARD)
    tree.body = [s for s in tree.body if not isinstance(s, ast.Expr | ast.Assign)]
    module: dict[str, Any] = {"__name__": "mesh.main"}
    exec(compile(tree, "main.mpl", "exec"), module)
    return module


@pytest.mark.parametrize(
    "line",
    [
        "Room_scores = Room.watch('scores', Room_on_scores, '() -> Map<Int, Int>')",
        "List<Int>)', presence='Int', source_name='filled')",
        "Room.watch('old', Room_on_filled, '(Map<Int, Int>) -> (Main.Board, ",
        "Room_filled(1, Map(), presence=(5,))",
        "(Single_count(None), ",
        "lambda: Single_count(None)",
    ],
)
def test_watch_is_defined_and_created_as_the_runtime_expects(line: str) -> None:
    assert line in emitted()


def test_watch_is_not_a_generator_even_if_it_calls_one() -> None:
    module = load()
    assert isgeneratorfunction(module["apply"])
    assert not isgeneratorfunction(module["Room_on_filled"])


def test_watch_does_not_update_its_inputs_in_place() -> None:
    module = load()
    module["apply"] = module["Suspending"] = lambda *_: lambda *_: 2
    board = module["Board"](module["Map"]().put(0, 0), List.adopt([0]))
    inputs = board, List.adopt([7]), module["Map"]().put(0, 0)
    before = display(inputs)
    assert display(module["Room_on_filled"](ME, *inputs)) != before
    assert display(inputs) == before


def test_result_of_get_is_not_updated_in_place() -> None:
    module = load()
    scores = module["Map"]().put(0, 0)

    def get(*_: object) -> Any:
        yield from ()
        return scores

    module |= {"releasing_Watch_get": get, "Room_scores": lambda _: None}
    with pytest.raises(StopIteration) as stop:
        next(module["extend"](ME, 1))
    assert (len(stop.value.value), len(scores)) == (2, 1)
