"""Missing and redundant patterns (E0012, W0001)."""

from collections.abc import Callable
from random import Random
from typing import Any

import pytest

TYPES = """
type Shape do
  Dot
  Circle(Int)
  Box(Int, Bool)
end

type Tree<T> do
  Leaf
  Node(Tree<T>, T, Tree<T>)
end

struct Point do
  x :: Int
  on :: Bool
end
"""


def run(check: Callable[[str], Any], subject: str, arms: str) -> tuple[list[str], list[int]]:
    """Return the missing patterns and the (1-based) redundant arms of a `case`."""
    body = "\n".join(f"    {arm} -> 0" for arm in arms.split("; "))
    text = f"{TYPES}\nfn f({subject}) do\n  case v do\n{body}\n  end\nend\n"
    checked = check(text)
    missing: list[str] = []
    redundant: list[int] = []
    for diagnostic in checked.diagnostics:
        if diagnostic.code == "E0012":
            missing = diagnostic.label.removeprefix("missing: ").split(", ")
        else:
            assert diagnostic.code == "W0001", diagnostic.message
            redundant.append(int(diagnostic.message.split("arm ")[-1].rstrip(")")))
    return missing, redundant


@pytest.mark.parametrize(
    ("subject", "arms"),
    [
        ("v :: Bool", "true; false"),
        ("v :: Int", "0; _"),
        ("v :: Int", "n"),
        ("v :: Int?", "Some(_); None"),
        ("v :: Int?", "Some; None"),
        ("v :: Int?", "Some(0) | None; Some(n)"),
        ("v :: Shape", "Dot; Circle(_); Box(_, true); Box(_, false)"),
        ("v :: Shape", "Shape.Dot; Shape.Circle(n); Shape.Box(n, b)"),
        ("v :: (Bool, Bool)", "(true, _); (_, true); (false, false)"),
        ("v :: (Bool, Bool)", "(true, true); (true, false) | (false, true); (false, false)"),
        (
            "v :: (Int?, Shape)",
            "(None, Dot); (None, Circle(_)) | (Some(_), Dot); "
            "(Some(_), Box(_, _)) | (None, _) | (_, Circle(_))",
        ),
        ("v :: List<Int>", "[]; h :: t"),
        ("v :: List<Int>", "[]; [a]; a :: b :: t"),
        ("v :: ()", "nil"),
        ("v :: Point", "Point { on: true }; Point { on: false, x: n }"),
        ("v :: Tree<Int>", "Leaf; Node(Leaf, _, _); Node(Node(_, _, _), _, _)"),
        ("v :: Ordering", "Less; Equal; Greater"),
        ("v :: Int!String", 'Ok(n); Err("x"); Err(e)'),
        ("v", "(a, (b, _)) as whole"),
    ],
)
def test_exhaustive_match_is_accepted(check: Callable[[str], Any], subject: str, arms: str) -> None:
    assert run(check, subject, arms) == ([], [])


@pytest.mark.parametrize(
    ("subject", "arms"),
    [
        ("v :: List<Int>", "h :: t -> 0"),
        ("v :: List<Int>", "1 :: t -> 0; h :: t -> 0"),
        ("v :: Option<List<Int>>", "Some(h :: t) -> 0; None -> 0"),
    ],
)
def test_missing_empty_list_is_only_a_warning(check, subject, arms):
    checked = check(f"fn f({subject}) = case v do {arms} end\n")
    assert [diagnostic.code for diagnostic in checked.diagnostics] == ["W0021"]


@pytest.mark.parametrize(
    ("subject", "arms", "missing"),
    [
        ("v :: Bool", "true", ["false"]),
        ("v :: Int", "0; 1", ["_"]),
        ("v :: String", '"a"', ["_"]),
        ("v", ":a; :b", ["_"]),
        ("v :: Int?", "Some(_)", ["None"]),
        ("v :: Int?", "Some(1); None", ["Some(_)"]),
        ("v :: Int?", "None", ["Some(_)"]),
        ("v :: Shape", "Dot", ["Circle(_)", "Box(_", "_)"]),
        ("v :: Shape", "Dot; Circle(_); Box(_, true)", ["Box(_", "false)"]),
        ("v :: (Bool, Bool)", "(true, true)", ["(true", "false)", "(false", "_)"]),
        ("v :: List<Int>", "[]", ["_ :: _"]),
        ("v :: List<Int>", "[]; 1 :: t", ["_ :: _"]),
        ("v :: List<Int>", "[]; [a]", ["_ :: _ :: _"]),
        ("v :: List<Int>?", "Some(h :: t)", ["Some([])", "None"]),
        ("v :: Bool", "true; n when n", ["false"]),
        ("v :: Int!String", "Ok(n)", ["Err(_)"]),
    ],
)
def test_missing_patterns_are_reported(
    check: Callable[[str], Any], subject: str, arms: str, missing: list[str]
) -> None:
    assert run(check, subject, arms)[0] == missing


@pytest.mark.parametrize(
    ("subject", "arms", "redundant"),
    [
        ("v :: Int", "_; 0", [2]),
        ("v :: Int", "0; 0; _", [2]),
        ("v :: Bool", "true; false; _", [3]),
        ("v :: Int?", "Some(_); None; Some(0)", [3]),
        ("v :: Int", "n when n > 1; 2; _", []),
        ("v :: Int", "1 | 2; 2; _", [2]),
        ("v :: Bool", "n; true when n", [2]),
        ("v :: List<Int>", "[]; h :: t; _", [3]),
    ],
)
def test_redundant_arms_are_reported(
    check: Callable[[str], Any], subject: str, arms: str, redundant: list[int]
) -> None:
    text = arms.replace("true when n", "true when 1 == 1")
    assert run(check, subject, text)[1] == redundant


def test_non_exhaustive_clauses_get_only_a_warning(check: Callable[[str], Any]) -> None:
    checked = check("fn f(0, true) = 1\nfn f(n, false) = n\n")
    (diagnostic,) = checked.diagnostics
    assert (diagnostic.code, diagnostic.severity) == ("E0012", "warning")
    assert diagnostic.label == "missing: (_, true)"


def test_exhaustive_clauses_are_accepted(check: Callable[[str], Any]) -> None:
    text = "fn f(0, _) = 1\nfn f(n, m) = n\nfn g(true) = 1\nfn g(false) = 2\n"
    assert check(text).diagnostics == []


def _wide_case(rows: list[dict[int, bool]], width: int) -> str:
    """Return a `case` on a tuple of `width` Bools. Each row constrains some of the columns."""
    arms = []
    for row in rows:
        items = [str(row[at]).lower() if at in row else "_" for at in range(width)]
        arms.append(f"    ({', '.join(items)}) -> 0\n")
    params = ", ".join(["Bool"] * width)
    return f"fn f(v :: ({params})) do\n  case v do\n{''.join(arms)}  end\nend\n"


def test_heavily_overlapping_rows_are_checked(check: Callable[[str], Any]) -> None:
    # Each row constrains two columns. Naive enumeration would take 2 ** width steps.
    width = 24
    rows = [{at: True, at + 1: False} for at in range(width - 1)]
    (diagnostic,) = check(_wide_case(rows, width)).diagnostics
    assert (diagnostic.code, diagnostic.severity) == ("E0012", "error")
    # The unmatched values are false up to some column, and true in all later columns.
    rows += [{0: False}, {width - 1: True}]
    assert check(_wide_case(rows, width)).diagnostics == []


@pytest.mark.slow
def test_match_that_is_too_complex_to_check_gets_a_warning(check: Callable[[str], Any]) -> None:
    rng = Random(4)
    width = 24
    rows = [{at: rng.random() < 0.5 for at in rng.sample(range(width), 3)} for _ in range(300)]
    (diagnostic,) = check(_wide_case(rows, width)).diagnostics
    assert (diagnostic.code, diagnostic.severity) == ("E0012", "warning")
    assert diagnostic.message.endswith("is too complex to check for exhaustiveness")
    assert (
        check(
            _wide_case([*rows, {}], width).replace(f"({', '.join('_' * width)})", "_")
        ).diagnostics
        == []
    )


def test_match_with_400_literal_arms_is_accepted(check: Callable[[str], Any]) -> None:
    arms = "\n".join(f"    {n} -> {n}" for n in range(400))
    text = f"fn f(v) do\n  case v do\n{arms}\n    _ -> 0\n  end\nend\n"
    assert check(text).diagnostics == []


def test_guarded_last_arm_does_not_complete_an_unchecked_match(
    check: Callable[[str], Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshc.types.matching.exhaustiveness._LIMIT", 0)
    text = "fn f(v :: Int) do\n  case v do\n    0 -> 0\n    n when n > 0 -> n\n  end\nend\n"
    (diagnostic,) = check(text).diagnostics
    assert diagnostic.message.endswith("is too complex to check for exhaustiveness")


def test_guarded_last_clause_does_not_cover_all_arguments(check: Callable[[str], Any]) -> None:
    assert check("fn f(0) = 0\nfn f(n) when n > 0 = n\n").codes == ["E0012"]
