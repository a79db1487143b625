"""Warnings about dropped errors (W0005) and duplicate keys (W0010)."""

import pytest

from tests.unit.diagnostics.examples import reported

PROGRAM = """\
fn save(n :: Int) -> Int ! String = Ok(n)

fn check(n :: Int) -> Int ! String do
  @
  Ok(n)
end

fn main() = println("${check(1)}")
"""


def marked(text: str) -> list[tuple[str, str]]:
    """Return the code and the marked text of each diagnostic."""
    return [(each.code, text[slice(*each.span)]) for each in reported({"main.mpl": text})]


@pytest.mark.parametrize("value", ['Err("no")', "Ok(1)", "None", "Some(n)", "n |> Err", "save(n)"])
@pytest.mark.parametrize(
    "context",
    [
        "if n < 0 do @ end",
        'if n < 0 do println("a") else @ end',
        'if n < 0 do println("a") else if n > 9 do @ end',
        'case n do\n 0 -> @\n _ -> println("a")\n end',
        "if n < 0 do\n case n do\n _ -> @\n end\n end",
        "for _ in [n] do @ end",
        "while n < 0 do @ end",
        "let f = fn (x) do\n if x < 0 do @ end\n x\n end",
        "fn each() -> () ! String do\n for _ in [n] do @ end\n end",
        "fn last() -> () ! String do\n if n < 0 do @ end\n end",
    ],
)
def test_dropped_result_or_variant_gets_a_warning(context: str, value: str) -> None:
    assert marked(PROGRAM.replace("@", context.replace("@", value))) == [("W0005", value)]


def test_dropped_result_in_a_variable_gets_one_warning() -> None:
    assert marked(PROGRAM.replace("@", "let saved = save(n)\n  saved")) == [("W0005", "saved")]


def test_dropped_list_of_results_gets_a_warning() -> None:
    assert marked(PROGRAM.replace("@", "List.map([n], save)")) == [("W0005", "List.map([n], save)")]


def test_warning_suggests_return() -> None:
    (found,) = reported({"main.mpl": PROGRAM.replace("@", 'if n < 0 do Err("no") end')})
    assert "`return`" in found.helps[0]
    assert [text for fix in found.fixes for _, text in fix.edits] == ["return "]


@pytest.mark.parametrize(
    "statement",
    [
        'if n < 0 do return Err("no") end',
        "if n < 0 do save(n)? end",
        "if n < 0 do let _ = save(n) end",
        "let r = if n < 0 do save(n) else Ok(1) end",
    ],
)
def test_handled_result_gets_no_warning(statement: str) -> None:
    assert marked(PROGRAM.replace("@", statement)) == []


def test_last_value_of_main_is_not_dropped() -> None:
    assert marked('fn main() = if true do Err("no") else Ok(1) end') == []
    assert marked('fn main() = if true do Err("no") end') == [("W0005", 'Err("no")')]


@pytest.mark.parametrize(
    ("literal", "key"),
    [
        ('%{"a" => 1, "b" => 2, "a" => 3}', '"a"'),
        ("%{:a => 1, :a => 3}", ":a"),
        ("json { a: 1, a: 2 }", "a"),
        ("Map.size(a: 1, a: 2)", "a"),
    ],
)
def test_duplicate_key_gets_a_warning(literal: str, key: str) -> None:
    assert marked(f"fn main() = println(inspect({literal}))") == [("W0010", key)]


@pytest.mark.parametrize(
    "statement", ["Job.async(fn -> save(n) end)", "Iter.map(Iter.from([n]), fn x -> save(x) end)"]
)
def test_discarded_job_or_iterator_gets_a_warning(statement: str) -> None:
    assert marked(PROGRAM.replace("@", statement)) == [("W0005", statement)]


@pytest.mark.parametrize(
    ("lines", "warned"),
    [
        ("Math.abs(n)\n    - Math.abs(n) * 2", ["- Math.abs(n) * 2"]),
        ("let m = n\n    - 1\n  m", ["- 1"]),
        ("Math.abs(n)\n    - 1", ["- 1"]),
        ("let m = n\n  -m", []),
        ("let m = n; -m", []),
    ],
)
def test_indented_line_that_starts_with_a_minus_gets_a_warning(
    lines: str, warned: list[str]
) -> None:
    program = f'fn net(n :: Int) do\n  {lines}\nend\nfn main() = println("${{net(1)}}")\n'
    assert marked(program) == [("W0005", text) for text in warned]
