"""A statement that starts with `fn name` is a closure or a definition, depending on its header."""

import pytest

from meshc.source import Source
from meshc.syntax import parse, tree

CLOSURES = [
    "fn x -> x end",
    "fn x ->\n  x\nend",
    "fn x -> f(x) do 1 end end",
    "fn x when x > 0 do x end",
    "fn x when all(x, fn y do y end) -> x end",
    "fn Some((a, b)) -> a end",
    "fn Some(n) as whole -> whole end",
    "fn Some(n) :: rest -> rest end",
    "fn Shape.Dot -> 0 end",
]
DEFINITIONS = [
    "fn answer do 42 end",
    "fn pi -> Float = 3.5",
    "fn step -> Fun(Int) -> Int do f end",
    "fn answer when ready do 42 end",
    "fn answer when ready = 42",
    "fn Twice(n) do n * 2 end",
    "fn Twice(n) -> Int do n * 2 end",
    "fn Twice(n) when n > 0 = n * 2",
]


@pytest.mark.parametrize("statement", [*CLOSURES, *DEFINITIONS])
def test_header_decides_in_a_block_and_at_the_top_level(statement: str) -> None:
    text = f"{statement}\nfn main() do\n{statement}\nend\n"
    module, errors = parse(Source("main.mpl", text))
    assert errors == []
    top, main = module.items
    assert isinstance(main, tree.FunctionDef)
    expected = tree.Closure if statement in CLOSURES else tree.FunctionDef
    assert [type(top), *map(type, main.clause.body.statements)] == [expected, expected]


def test_top_level_header_without_do_is_still_a_definition() -> None:
    (error,) = parse(Source("main.mpl", "fn pi -> Float\n  3.5\nend\n"))[1]
    assert "expected `=` or `do` after the function header" in error.message
