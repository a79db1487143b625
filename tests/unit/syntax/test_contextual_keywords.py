"""A word with a meaning in some places is an ordinary name elsewhere, or the error names it."""

import re

import pytest

from meshc.source import Source
from meshc.syntax import parse, tree
from meshc.syntax.soft_keywords import TEST_WORDS
from meshc.syntax.token_kinds import CONSTANT_KEYWORDS, KEYWORDS
from meshc.syntax.walk import descendants
from meshc.tools.formatter import format_source

CONTEXTUAL = ("from", "as", "deriving", "matching", "python", "child", "watch", *TEST_WORDS)
SCHEMA_WORDS = ("table", "primary_key", "timestamps", "belongs_to", "has_one", "has_many")

EXPRESSIONS = (
    *("W", "W + 1", "W - 1", "W == 1", "W < 1", "W..9", "W and x", 'W <> " import"', "W |> g"),
    *(
        "W\n|> g",
        "W.x",
        "W.import",
        "W[0]",
        "W?",
        "W(1)",
        "W()",
        "W(1, 2).x",
        "W; 1",
        "W # import\n",
    ),
)
PLACES = (
    "fn f() do\nE\nend",
    "fn f() do E end",
    "fn f() do\nlet x = 1\nE\n2\nend",
    "fn f() do\nif x do\n1\nend\nE\nend",
    "fn f() do\nif x do E else E end\nend",
    "fn f() do\ncase x do\n1 ->\nE\nE\n_ -> 2\nend\nend",
    "fn f() = g(fn x ->\nE\nE\nend)",
    "fn f() = g() do |x|\nE\nend",
    "actor a() do\nreceive do\n_ -> 1\nafter 1 ->\nE\nend\nend",
)
BINDINGS = (
    "fn f(W) = W",
    "fn f(x, W :: Int) when W > 0 = [\nW,\nW]",
    "fn W(x) = 1",
    "pub fn W(x) do\n1\nend",
    "fn f() do\nfn W(x) = 1\n2\nend",
    "fn f() do\nlet W = 1\nend",
    "fn f() do\nlet (W, x) = p\nend",
    "fn f() = fn W -> W end",
    "fn f() = fn W, x -> W end",
    "fn f() = fn(W) -> W end",
    "fn f() = g() do |W| W end",
    "fn f() = for W in xs do W end",
    "fn f() = for {W, x} in xs do W end",
    "fn f() = case x do\nW -> W\nend",
    "fn f() = case x do\nW when W > 1 -> 1\nW :: rest -> 2\nW as x -> 3\nx as W -> 4\nend",
    "fn f() = case x do\n1 ->\n2\nW -> 3\nend",
    "fn f() = case x do\nP { W } -> 1\nP { W: x } -> 2\nend",
    "fn f() = receive do\nW -> W\nafter W -> W\nend",
    'fn f() = "${W}"',
    "fn f() = P {\nW,\nx\n}",
    "fn f() = g(W: P { W: 1 }, x: %{p | W: p.W})",
    "struct P do\nW :: Int\nx :: Int\nend",
    "struct P do\nx :: Int\nW :: Int = 1\nend",
    "type T do\nA(W :: Int)\nend",
    "service S do\ncall C(W :: Int) :: Int do |W|\nW\nend\nend",
    "interface I do\nfn W(self) -> Int\nend",
    "from M import W",
    "from M import (\nW,\nx\n)",
)
TEMPLATES = (*BINDINGS, *(place.replace("E", code) for place in PLACES for code in EXPRESSIONS))


def outline(module: tree.Module) -> list[type]:
    return [type(node) for node in descendants(module)]


def problems_of(word: str, templates: tuple[str, ...], path: str) -> list[str]:
    """Return the sources in which `word` is not read as a name, and no error mentions it."""
    problems = []
    for template in templates:
        expected, errors = parse(Source(path, template.replace("W", "plain")))
        assert not errors, template
        text = template.replace("W", word)
        module, errors = parse(Source(path, text))
        if not errors and outline(module) == outline(expected):
            continue
        said = [part for error in errors for part in (error.message, error.label, *error.helps)]
        if (word in CONTEXTUAL and path == "main.mpl") or not any(f"`{word}`" in s for s in said):
            problems.append(f"{text!r}: {said[:1]}")
    return problems


@pytest.mark.parametrize(
    "word", ["from", *(pytest.param(word, marks=pytest.mark.slow) for word in CONTEXTUAL[1:])]
)
def test_contextual_keyword_is_an_ordinary_name(word: str) -> None:
    assert problems_of(word, TEMPLATES, "main.mpl") == []


@pytest.mark.slow
@pytest.mark.parametrize("word", [*TEST_WORDS, *SCHEMA_WORDS])
def test_word_of_tests_or_schemas_is_a_name_or_is_reported(word: str) -> None:
    templates = TEMPLATES
    if word == "assert_receive":
        # These tokens start its pattern.
        templates = tuple(text for text in TEMPLATES if not re.search(r"W( -|\(|\[)", text))
    assert problems_of(word, templates, "main.test.mpl") == []


@pytest.mark.slow
@pytest.mark.parametrize("word", sorted({*KEYWORDS} - {*CONSTANT_KEYWORDS, "self"}))
def test_reserved_word_in_a_declaration_is_a_name_or_is_reported(word: str) -> None:
    declarations = tuple(text for text in BINDINGS if not re.search(r"\$|\nW(,\nx\n}| ->)", text))
    assert problems_of(word, declarations, "main.mpl") == []


@pytest.mark.slow
def test_formatter_keeps_a_variable_named_from() -> None:
    for template in TEMPLATES:
        expected = format_text(template.replace("W", "name")).replace("name", "from")
        assert format_text(template.replace("W", "from")) == expected


def format_text(text: str) -> str:
    return format_source(Source("main.mpl", text))


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("from Shapes", "expected `import`"),
        ("from Shapes area", "expected `import`"),
        ("from import area", "found `import`"),
        ('from "shapes" import area', "expected a name"),
        ("from .shapes import area", "found `.`"),
    ],
)
def test_malformed_import_is_reported_as_an_import(text: str, message: str) -> None:
    _, errors = parse(Source("main.mpl", text))
    assert message in errors[0].message
