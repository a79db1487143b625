"""The language server supports arms without `->`, `;` between arms, and `return` as an operand."""

import pytest

from tests.lsp.editor import Editor, marked
from tests.lsp.requests import apply_action, hover_text, labels, offered, renamed

SHAPE = "type Shape do\n  Dot\n  Circle(Int)\nend\n\n"
MAIN = '\n\nfn main() = println("")\n'


@pytest.mark.parametrize(
    "main",
    [
        "fn f(o) = case o do Some(ol¦d); None end\n",
        "fn f(o) = case o do Some(old) when ol¦d > 0; _ -> None end\n",
        "fn f(ol¦d) = old > 0 or (return old < -9)\n",
    ],
)
def test_rename_edits_each_variable_once(shared: Editor, main: str) -> None:
    assert renamed(shared, main, "size") == marked(main)[0].replace("old", "size")


def test_rename_edits_the_variant_of_an_arm_without_an_arrow(shared: Editor) -> None:
    main = SHAPE + "fn f(s) = case s do Shape.Cir¦cle(0); Circle(r); Dot end\n"
    assert renamed(shared, main, "Disc") == marked(main)[0].replace("Circle", "Disc")


def test_hover_shows_the_type_of_a_rebuilt_variable(shared: Editor) -> None:
    document = shared.open(SHAPE + "fn f(s) = case s do Circle(rad¦ius); Dot end")
    shown = shared.request_at("Hover", "text_document_hover", document)
    assert "radius :: Int" in hover_text(shown)


@pytest.mark.parametrize("arms", ["\n    Dot\n    C¦\n  ", " Dot; C¦ "])
def test_completion_offers_the_missing_variant_first(shared: Editor, arms: str) -> None:
    main = f"{SHAPE}fn f(s :: Shape) do\n  case s do{arms}end\nend\n"
    assert labels(shared, main)[0] == "Circle"


@pytest.mark.parametrize(
    "main",
    [
        "fn f(o :: Int?) do\n  case o do\n    ¦Some(n)¦\n    None\n  end\nend",
        "fn f(ok :: Bool) -> Int do\n  let _ = ¦ok or return 0¦\n  1\nend",
    ],
)
def test_patterns_and_returns_are_not_extracted(shared: Editor, main: str) -> None:
    assert not {"Extract variable", "Extract function"} & offered(shared, main + MAIN).keys()


def test_a_variable_is_not_inlined_past_a_return(shared: Editor) -> None:
    main = 'fn f(ok :: Bool) do\n  let ¦a = println("a")\n  (ok or (return (ok, ())), a)\nend'
    assert "Inline `a`" not in offered(shared, main + MAIN)


@pytest.mark.parametrize(
    ("title", "main", "expected"),
    [
        ("Add `;`", "fn f(b) = case b do true -> 1 fal¦se -> 0 end", "true -> 1; false -> 0"),
        ("Add the missing arms", "fn f(xs) = ca¦se xs do\n  h :: _ -> h + 1\nend", "[] -> panic("),
    ],
)
def test_quick_fixes_of_arms(shared: Editor, title: str, main: str, expected: str) -> None:
    assert expected in apply_action(shared, main + MAIN, title)
