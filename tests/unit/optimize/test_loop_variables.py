"""The loop-variables pass: where it applies, where it must not, and that results stay the same."""

from __future__ import annotations

import ast

import pytest

from meshc.optimize.pipeline import ALL_PASSES
from tests.support.emitted_code import emitted_module
from tests.unit.optimize.outcomes import outcome

POINT = "struct P do\n  x :: Int\n  ys :: List<Int>\nend\n"


def over_list(parameter: str, when_empty: str, otherwise: str) -> str:
    return (
        f"pub fn go(xs :: List<Int>, {parameter}) do\n  case xs do\n"
        f"    [] -> {when_empty}\n    x :: rest -> {otherwise}\n  end\nend"
    )


def counting(parameter: str, result: str, step: str) -> str:
    return f"pub fn go(n :: Int, {parameter}) = if n == 0 do {result} else go(n - 1, {step}) end"


REWRITTEN = {
    "a traversal": (over_list("t :: Int", "t", "go(rest, t + x)"), "[1, 2, 3], 0", "for x in xs"),
    "a traversal that returns the empty list": (
        over_list("t :: Int", "(xs, t)", "go(rest, t + x)"),
        "[1, 2], 0",
        "for x in xs",
    ),
    "a traversal that exits early": (
        over_list("t :: Int", "t", "if x > 1 do x else go(rest, t) end"),
        "[1, 2, 3], 0",
        "for x in xs",
    ),
    "prepending": (counting("xs :: List<Int>", "xs", "n :: xs"), "3, [9]", "xs.prepend_all("),
    "appending": (counting("xs :: List<Int>", "xs", "xs ++ [n]"), "3, [9]", "xs.append_all("),
    "a map": (
        counting("m :: Map<Int, Int>", "m", "m.put(n % 2, m.get_or(n % 2, 0) + m.size())"),
        "5, %{7 => 7}",
        "m.open()",
    ),
    "a set": (counting("s :: Set<Int>", "s", "s.add(n)"), "3, Set.new()", "s.open()"),
    "a struct with a list": (
        POINT + counting("p :: P", "p", "P { x: p.x + n, ys: p.x :: p.ys }"),
        "3, P { x: 1, ys: [0] }",
        "p_ys.prepend_all(",
    ),
}

UNCHANGED = {
    "a tail that another parameter retains": (
        over_list("kept :: List<Int>", "kept", "go(rest, if x == 0 do rest else kept end)"),
        "[1, 0, 2], []",
    ),
    "a tail that is returned": (
        over_list("t :: Int", "[]", "if x == t do rest else go(rest, t) end"),
        "[1, 2, 3], 2",
    ),
    "a list that does not always advance": (
        over_list("t :: Int", "t", "if t < 2 do go(xs, t + 1) else go(rest, t + x) end"),
        "[1, 2], 0",
    ),
    "a list that is read while it grows": (
        counting("xs :: List<Int>", "xs", "xs.length() :: xs"),
        "3, []",
    ),
    "a list that a closure captures": (
        counting("xs :: List<Int>", "xs", "(fn () -> xs.sum() + 1 end)() :: xs"),
        "3, []",
    ),
    "a map that escapes": (
        counting("m :: Map<Int, String>", "m", 'm.put(n, "${m}")'),
        "2, %{}",
    ),
}


def program(function: str, arguments: str) -> str:
    return f'{function}\n\nfn main() = println("${{go({arguments})}}")\n'


@pytest.mark.parametrize("name", REWRITTEN)
def test_the_loop_is_rewritten_and_has_the_same_result(name: str) -> None:
    function, arguments, expected = REWRITTEN[name]
    text = program(function, arguments)
    assert expected in ast.unparse(emitted_module(text))
    assert outcome(emitted_module(text)) == outcome(emitted_module(text, ALL_PASSES))


@pytest.mark.parametrize("name", UNCHANGED)
def test_the_loop_is_not_rewritten(name: str) -> None:
    text = program(*UNCHANGED[name])
    without = emitted_module(text, ["loop-variables"])
    assert ast.unparse(emitted_module(text)) == ast.unparse(without)


def test_the_callers_version_of_a_large_map_is_unchanged() -> None:
    text = (
        counting("m :: Map<Int, Int>", "m", "m.put(n, 0)")
        + "\n\nfn main() do\n  let old = Map.from_list(for n in 1..1001 do (n, 1) end)\n"
        + '  println("${go(3, old).values().sum()} ${go(500, old).values().sum()}")\n'
        + '  println("${old.values().sum()}")\nend\n'
    )
    assert outcome(emitted_module(text)) == ("997 500\n1000\n", "", None)
