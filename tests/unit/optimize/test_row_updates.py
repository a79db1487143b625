"""The rows of a uniquely owned list change in place, unless they have aliases."""

import ast
from random import Random

import pytest

from meshc.optimize.ownership import row_updates
from meshrt.values import List, Map
from tests.fuzz.differential.compare import Mismatch, check_program
from tests.fuzz.generators.random_grids import random_grid
from tests.support.emitted_code import emitted_module
from tests.support.tiers import sampled_seeds
from tests.unit.optimize.outcomes import outcome

GRID = """
struct Board do
  cells :: List<List<Int>>
end
fn paint(g :: List<List<Int>>, i :: Int, j :: Int) -> List<List<Int>> do
  BODY
end
fn main() do
  let g = (0..12).reduce(List.repeat([0, 0], 3), fn g, n -> paint(g, n % 3, n % 2) end)
  println("${g}")
end
"""


@pytest.mark.parametrize(
    "body",
    [
        "g.set(i, g.get(i).set(j, g.get(i).get(j) + 1))",
        "let row = g.get(i)\ng.set(i, row.set(j, row.get(j) + g.get(0).get(0) * 0 + 1))",
        "let row = g.get(i)\nif row.is_empty() do g else g.set(i, row.set(j, row.get(j) + 1)) end",
        "let b = Board { cells: g }\nlet row = b.cells.get(i)\n"
        "%{b | cells: b.cells.set(i, row.set(j, row.get(j) + 1))}.cells",
    ],
)
def test_aliased_rows_are_copied_once(body: str, monkeypatch: pytest.MonkeyPatch) -> None:
    copies, with_item = [], List.with_item
    monkeypatch.setattr(List, "with_item", lambda *args: copies.append(1) or with_item(*args))
    assert outcome(emitted_module(GRID.replace("BODY", body)))[0] == "[[2, 2], [2, 2], [2, 2]]\n"
    # The last row has no alias by the time of its first update.
    assert len(copies) == 2


def test_row_in_a_top_level_let_stays_assigned() -> None:
    text = """
let grid = [[1], [2]]
let row = grid.get(0)
let next = grid.set(0, row.set(0, 5))
fn main() = println("${row} ${next}")
"""
    assert outcome(emitted_module(text))[0] == "[1] [[5], [2]]\n"


def test_row_of_a_shared_list_is_persistent() -> None:
    text = "pub fn paint(g :: List<List<Int>>) = g.set(0, g.get(0).set(0, 1))\nfn main() = 0\n"
    assert "_row" not in ast.unparse(ast.fix_missing_locations(emitted_module(text)))


@pytest.mark.parametrize(("key", "in_place"), [("n * 2", True), ("n + 2", False), ("2 * 2", False)])
def test_inner_map_is_owned_if_the_same_computation_is_its_key(key: str, in_place: bool) -> None:
    text = f"""
fn main() do
  let maps = (0..4).reduce(%{{}}, fn maps :: Map<Int, Map<Int, Int>>, n ->
    maps.put({key}, maps.get_or(n * 2, %{{}}).put(n, n))
  end)
  println("${{maps.size()}}")
end
"""
    assert (".put(" not in ast.unparse(ast.fix_missing_locations(emitted_module(text)))) == in_place


def test_row_that_shares_its_buffer_is_persistent() -> None:
    rows = [List.of(1, 2)]
    longer = rows[0].append(3)
    rows[0] = rows[0].with_item_of_row(0, 9)
    assert (rows[0], longer) == ([9, 2], [1, 2, 3])


def test_row_with_an_overlay_is_persistent() -> None:
    base = List.from_iterable(range(200))
    rows = [base.append(200).with_item(0, 7)]
    rows[0] = rows[0].with_item_of_row(1, 9)
    assert (rows[0].take(2), base.take(2)) == ([7, 9], [0, 1])


def test_table_with_a_reader_or_a_recorded_order_is_persistent() -> None:
    rows = [Map({1: 1}), Map(dict.fromkeys(range(20))).delete(0)]
    entries = rows[0].entries
    rows[0] = rows[0].put_in_row(1, 2)
    rows[1] = rows[1].put_in_row(0)
    assert entries == {1: 1}
    rows[1].delete(5)
    assert rows[1].keys() == [*range(1, 20), 0]


@pytest.mark.slow
@pytest.mark.parametrize("first", sampled_seeds(range(0, 200, 10), 4))
def test_random_grids_behave_the_same_without_the_optimizer(first: int) -> None:
    for seed in range(first, first + 10):
        check_program(random_grid(Random(seed)))


@pytest.mark.slow
@pytest.mark.parametrize("safeguard", ["_is_lookup", "_may_repeat"])
def test_random_grids_expose_a_missing_safeguard(
    safeguard: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(row_updates, safeguard, lambda *_: True)
    with pytest.raises(Mismatch, match="wrong result"):
        for seed in range(200):
            check_program(random_grid(Random(seed)))
