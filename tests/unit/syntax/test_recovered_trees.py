"""Parser error recovery, which preserves as much of the AST as possible."""

import pytest

from meshc.source import Source
from meshc.syntax import parse, tree
from tests.unit.syntax.tree_dump import dump

RECOVERED = {
    "fn f(a) do\n  let x = 1\n  x.\nend": "fn f(a) {let x = 1; x.}",
    "fn f(a) do\n  x.\n  let y = 2\nend": "fn f(a) {x.; let y = 2}",
    "fn f(a) do\n  let n = * 2\n  n\nend": "fn f(a) {let n = (⟨error⟩ * 2); n}",
    "fn f(a) do\n  a |>\nend": "fn f(a) {(a |> ⟨error⟩)}",
    "fn f(a) do\n  g(1, a., 3)\nend": "fn f(a) {g(1, a., 3)}",
    "fn f(a) do\n  [1, 2,, 3]\nend": "fn f(a) {[1, 2, ⟨error⟩, 3]}",
    "fn f(a) do\n  P { x: 1, y: }\nend": "fn f(a) {P{x: 1, y: ⟨error⟩}}",
    "fn f(a) do\n  x = 3\n  x\nend": "fn f(a) {let x = 3; x}",
    "fn f(a) do\n  g(a,\nend": "fn f(a) {g(a)}",
    "fn f(a) do\n  case a do\n    1 -> 2\n    x ->\n  end\nend": (
        "fn f(a) {case a [1 -> {2} | x -> {⟨error⟩}]}"
    ),
    "fn f(a) do\n  case a do\n    1 -> 2\n    x when\n  end\nend": (
        "fn f(a) {case a [1 -> {2} | x when ⟨error⟩ -> {⟨error⟩}]}"
    ),
    "fn f(a b, c) do\n  c\nend": "fn f(a, c) {c}",
    "struct P do\n  x :: Int\n  y ::\nend": "struct P {x :: Int, y :: }",
}


@dump.register
def _(node: tree.ErrorExpr) -> str:
    return "⟨error⟩"


@pytest.mark.parametrize("text", RECOVERED)
def test_valid_parts_are_preserved(text: str) -> None:
    module, errors = parse(Source("test.mpl", text))
    assert "; ".join(dump(item) for item in module.items) == RECOVERED[text]
    assert len(errors) == 1


def test_names_in_unparsable_items_are_recorded() -> None:
    module, _ = parse(Source("test.mpl", "fn f(a do\n  a\nend\n\nfn g() = f(1)"))
    assert "f" in module.lost
    assert [item.name for item in module.items if isinstance(item, tree.FunctionDef)] == ["g"]
