"""One syntax error causes one report, and no type errors in its own module or in an importer."""

import pytest

from meshc.discovery import InputFile, Inputs
from meshc.source import Source
from meshc.syntax import parse
from meshc.syntax.token_kinds import KEYWORDS
from meshc.tools.ide.workspace import Workspace
from tests.support.tiers import sampled
from tests.unit.diagnostics.examples import reported

MAIN = 'import Lib\nfrom Lib import f\n\nfn main() = println("${f(1) + Lib.f(2)}")\n'

# Each template defines `f`, from Int to Int. `@` is a placeholder for the name under test.
POSITIONS = {
    "let": 'pub fn f(n) do\n  let @ = n + 1\n  println("${@}")\n  let m = @ * 2\n  @\nend',
    "tuple": "pub fn f(n) do\n  let (a, @) = (1, n)\n  @ - a\nend",
    "parameter": (
        "fn g(n :: Int, @ :: Int) -> Int do\n  if @ > n do\n    @\n  else\n    n + @\n  end\nend\n"
        "pub fn f(n) = g(n, 2)"
    ),
    "parameter on its own line": (
        "fn g(\n  n :: Int,\n  @ :: Int\n) do\n  Math.max(@, n)\nend\npub fn f(n) = g(n, 2)"
    ),
    "untyped parameter": "pub fn f(@) do\n  if 0 < @ do @ else 0 end\nend",
    "closure": "pub fn f(n) = List.length(List.map([n], fn @ -> @ + 1 end))",
    "loop": 'pub fn f(n) do\n  for @ in [n] do\n    println("${@ + 1}")\n  end\n  n\nend',
    "function": "fn @(n :: Int) = n + 1\n\npub fn f(n) do\n  let m = @(n)\n  @(m |> @)\nend",
    "clauses": "fn @(0) = 1\nfn @(n) = n * @(n - 1)\n\npub fn f(n) = @(n)",
    "global": "let @ = 3\n\npub fn f(n) = n + @",
    "variant pattern": (
        "pub fn f(n) do\n  case Some(n) do\n    Some(@) -> @\n    None -> 0\n  end\nend"
    ),
    "arm": "pub fn f(n) do\n  case n do\n    0 -> 1\n    @ -> @ + 1\n  end\nend",
    "list pattern": (
        "pub fn f(n) do\n  case [n] do\n    [] -> 0\n    @ :: _ when @ > 0 -> @\n    _ -> 1\n"
        "  end\nend"
    ),
    "field": (
        "struct P do\n  a :: Int\n  @ :: Int\nend\n\n"
        "pub fn f(n) do\n  let p = P { a: 1, @: n }\n  let q = p.@\n  q + p.@\nend"
    ),
}
# These are valid patterns, so they do not bind a name.
LITERALS = ("true", "false", "nil")
# `fn not(…)` defines the method of the trait Not, and `fn -> …` starts a closure.
VALID_SYNTAX = {("not", "function"), ("not", "clauses"), ("fn", "arm")}


def errors(lib: str) -> list[str]:
    """Return the errors of a project with this module, and assert that the IDE agrees."""
    files = {"lib.mpl": lib + "\n", "main.mpl": MAIN}
    found = [each.message for each in reported(files) if each.severity == "error"]
    inputs = [InputFile(path, path, text.encode()) for path, text in files.items()]
    analyses = Workspace(Inputs("project", False, None, inputs)).analyses().values()
    shown = [each for analysis in analyses for each in analysis.diagnostics]
    assert [each.message for each in shown if each.severity == "error"] == found
    return found


@pytest.mark.parametrize("template", POSITIONS.values(), ids=POSITIONS)
def test_templates_are_valid_with_an_ordinary_name(template: str) -> None:
    assert errors(template.replace("@", "name")) == []


@pytest.mark.slow
@pytest.mark.parametrize("word", sampled(KEYWORDS, 7))
def test_reserved_word_as_a_name_is_one_error(word: str) -> None:
    wrong = {}
    for position, template in POSITIONS.items():
        if word in LITERALS and position not in ("function", "clauses", "field"):
            continue
        if (word, position) in VALID_SYNTAX:
            continue
        found = errors(template.replace("@", word))
        # Some words are allowed in some positions, such as `type` for a field.
        if len(found) > 1 or not all(f"`{word}` is a reserved word" in each for each in found):
            wrong[position] = found
    assert wrong == {}


@pytest.mark.parametrize(
    ("word", "position"),
    [
        ("true", "let"),
        ("nil", "let"),
        ("nil", "parameter"),
    ],
)
def test_constant_as_a_name_is_one_error(word: str, position: str) -> None:
    (found,) = errors(POSITIONS[position].replace("@", word))
    assert f"`{word}` is a reserved word" in found


def test_constant_as_a_name_in_a_tuple_is_one_error() -> None:
    (found,) = errors("pub fn f(n) do\n  let (a, false) = (n, 2)\n  false - a\nend")
    assert "`false` is a reserved word" in found


def test_calls_of_a_function_named_not_are_one_error() -> None:
    (found,) = errors(
        "fn not(n :: Int) = n + 1\n\npub fn f(n :: Int) = Math.max(not(n), not(not(2)))"
    )
    assert "`not` is a reserved word" in found


def test_constant_that_can_match_is_a_pattern() -> None:
    assert errors("pub fn f(n) do\n  let (true, nil) = (n > 0, ())\n  n\nend") == []


AROUND = """\
pub fn f(n :: Int) -> Int do
  let text = "two
    lines"
  @
  println("#{n} and ${g(n)}")
  let page = \"\"\"
    a "heredoc"
    \"\"\"
  g(n)
end

fn g(n :: Int) = String.length(String.join(["${n}", "x"], ", "))"""


@pytest.mark.parametrize(
    "line",
    [
        'println("hello)',
        'println("hello ${n})',
        'println("hello ${n")',
        'println("${String.length("a)}")',
        'println(hello ${n}")',
        'let s = "hello',
        'let s = String.replace("a, "b", "c")',
        'if text == "a do\n    println(text)\n  end',
        'case text do\n    "a -> 1\n    _ -> 2\n  end',
        'let s = [\n    "a,\n    "b"\n  ]',
        'let s = """\n    hello',
        'println("""\n    hello ${n}\n  )',
        'println("a ${"""\n    hello\n  }")',
    ],
)
def test_unterminated_string_is_one_error_in_its_line(line: str) -> None:
    text = AROUND.replace("@", line)
    assert errors(text) == ["Parse error: unterminated string"]
    (found,) = parse(Source("lib.mpl", text))[1]
    assert found.source.position(found.span.start)[0] == 4 + line[: line.index('"')].count("\n")


@pytest.mark.parametrize(
    "lib",
    [
        'pub fn f(n) do\n  let pairs = [(1 "a"), (2, "b")]\n  Tuple.first(List.head(pairs))\nend',
        "fn g(a b, c) = a + c\n\npub fn f(n) = g(n, 1, 2)",
        'pub fn f(n) do\n  println("${List.map([n], fn (a)) -> a end)}")\n  n\nend',
        "pub fn f(n) do\n  println(inspect([1, 2))\n  n\nend",
    ],
)
def test_missing_comma_or_bracket_is_one_error(lib: str) -> None:
    assert len(errors(lib)) == 1


def test_independent_type_error_is_still_reported() -> None:
    found = errors('pub fn f(after :: Int) = after\n\nfn g() = 1 + "a"')
    assert len(found) == 2 and "expected Int" in found[1]
