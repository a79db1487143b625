"""The checked build: each kind of assertion can fail, and the rest of the code is unchanged.

The tests call compiled functions from Python with values of the wrong type, or falsify an analysis.
"""

import ast
import os
from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from meshc.effects import analyse
from meshc.optimize.pipeline import ALL_PASSES, generate
from meshc.ranges.analysis import Ranges
from meshc.syntax import tree
from meshc.types.typed import TypedModule
from meshrt.values import Err, List, Some
from meshrt.values.collections.map import Map
from meshrt.values.panic import Panic
from tests.checked_build import lowering
from tests.checked_build.assertions import STATUS
from tests.checked_build.launcher import CHECKED_MESHC
from tests.fuzz.differential.compare import type_check
from tests.support import forking
from tests.unit.lower.checked_modules import Violation, load_checked, raise_violations

SOURCE = """\
pub struct Box<T> do value :: T end
pub struct Crate<T> do value :: T end
pub type Tree do
  Leaf
  Node(Tree, Int)
end
pub fn number(_n :: Int) = 0
pub fn boxed(_box :: Box<Int>) = 0
pub fn tree(_tree :: Tree) = 0
pub fn nested(_rows :: List<(Int, String?)>) = 0
pub fn table(_table :: Map<String, Result<Int, Bool>>) = 0
pub fn document(_json :: Json) = 0
pub fn generic<T>(_items :: List<T>) = 0
pub fn callback(_f :: Fun() -> Int) = 0
pub fn called(f :: Fun() -> Int) = [f()]
pub fn piped(f :: Fun(Int) -> Int) = 1 |> f |> number
pub fn closure() = fn (_n :: Int) -> 0 end
pub fn returned(items :: List<Int>) = List.get(items, 10)
pub fn bound(items :: List<Int>) do
  let [_, _, _, _, _, _, _, _, _unused, _] = items
  0
end
pub fn arm(items :: List<Int>) = case items do
  [_, _, _, _, _, _, _, _, _unused, _] -> 0
  _ -> 1
end
pub fn last_arm(items :: List<Bool>) = case items do
  _ :: _ :: _ :: _ :: _ :: _ :: _ :: _ :: true :: _ -> 0
  _ :: _ :: _ :: _ :: _ :: _ :: _ :: _ :: false :: _ -> 1
  [] | [_] | [_, _] | [_, _, _] | [_, _, _, _] | [_, _, _, _, _] -> 2
  [_, _, _, _, _, _] | [_, _, _, _, _, _, _] | [_, _, _, _, _, _, _, _] -> 3
end
pub fn last_clause(Some(true)) = 0
pub fn last_clause(Some(false)) = 1
pub fn last_clause(None) = 2
pub fn partial(0) = 0
pub fn count(n :: Int) = if n == 0 do 0 else n - 1 |> count end
pub fn even(n :: Int) = n == 0 or odd(n - 1)
pub fn odd(n :: Int) = n != 0 and even(n - 1)
pub fn upto(n :: Int) = if n == 0 do [] else n :: upto(n - 1) end
"""

Module = dict[str, Any]


@pytest.fixture(autouse=True)
def _violations_raise(monkeypatch: pytest.MonkeyPatch) -> None:
    raise_violations(monkeypatch)


@cache
def module() -> Module:
    return load_checked(SOURCE)


def violation(function: Callable[..., object], *arguments: object) -> str:
    with pytest.raises(Violation) as raised:
        function(*arguments)
    return str(raised.value).removeprefix("random.mpl:")


def hidden(item: object, at: int, filler: object = 0) -> List:
    """Return a list with an item that the bounded check of a parameter does not reach."""
    return List.of(*[filler] * at, item, filler)


@pytest.mark.parametrize(
    ("function", "value", "report"),
    [
        ("number", lambda _: "a", '7:15: expected the type Int, found "a"'),
        ("number", lambda _: True, "expected the type Int, found true"),
        ("number", lambda _: 2**63, "expected the type Int, found 9223372036854775808"),
        ("boxed", lambda m: m["Crate"](1), "expected the type Main.Box<Int>, found Main.Crate(1)"),
        ("boxed", lambda m: m["Box"](1.0), "found Main.Box(1.0)"),
        ("tree", lambda m: m["Node"](m["Node"](m["Leaf"], ""), 1), "expected the type Main.Tree"),
        ("nested", lambda _: List.of((1, Some(2))), "type List<(Int, Option<String>)>, found"),
        ("nested", lambda _: List.of((1,)), "found List((1))"),
        ("table", lambda _: Map({"a": Err(1)}), "expected the type Map<String, Result<Int, Bool>>"),
        ("document", lambda _: "1,2", 'expected the type Json, found "1,2"'),
        ("document", lambda _: "NaN", "expected the type Json"),
        ("generic", lambda _: List.of(*[1] * 20, "a"), "expected the type List<T"),
        ("callback", lambda _: 1, "expected the type Fun() -> Int"),
        ("called", lambda _: str, '15:37: expected the type Int, found ""'),
        ("piped", lambda _: str, '16:38: expected the type Int, found "1"'),
        ("returned", lambda _: hidden("a", 10), "18:39: expected the type Int"),
        ("bound", lambda _: hidden("a", 8), "20:32: expected the type Int"),
        ("arm", lambda _: hidden("a", 8), "24:28: expected the type Int"),
        ("last_arm", lambda _: hidden(1, 8, True), "expected a match for one of the arms"),
    ],
)
def test_value_of_the_wrong_type_is_reported(
    function: str, value: Callable[[Module], object], report: str
) -> None:
    assert report in violation(module()[function], value(module()))


def test_parameter_of_a_closure_is_asserted() -> None:
    assert "expected the type Int" in violation(module()["closure"](), "a")


def test_last_clause_is_tested_when_the_parts_of_a_value_are_not_inspected() -> None:
    for _ in range(70):
        module()["last_clause"](Some(True))
    report = violation(module()["last_clause"], Some(0))
    assert report.endswith("expected a match for one of the arms, found Option.Some(0)")


def test_partial_function_still_panics() -> None:
    with pytest.raises(Panic, match="no matching clause for partial/1"):
        module()["partial"](1)


def test_tail_calls_use_constant_stack_space() -> None:
    assert module()["count"](5000) == 0
    assert module()["even"](5000)
    assert len(module()["upto"](5000)) == 5000


def nodes(typed: TypedModule, text: str) -> list[tree.Node]:
    return [node for node in typed.types if typed.source.text[slice(*node.span)] == text]


@pytest.mark.parametrize("text", ["n", "n * 3", "[n * 3 + 1]"])
def test_value_outside_of_its_predicted_range_is_reported(
    text: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lowering, "ranges", lambda t: Ranges(dict.fromkeys(nodes(t, text), (0, 9))))
    function = load_checked("pub fn f(n :: Int) = [n * 3 + 1]")["f"]
    function(1)
    assert "expected the range 0..9, found" in violation(function, 10)


def test_remainder_of_a_division_predicted_to_be_exact_is_reported(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(lowering, "ranges", lambda typed: Ranges({}, {*nodes(typed, "n / 2")}))
    function = load_checked("pub fn f(n :: Int) = n / 2")["f"]
    assert function(4) == 2
    assert violation(function, 5) == "1:22: expected a multiple of 2, found 5"


@pytest.mark.parametrize("disabled", [frozenset(), ALL_PASSES], ids=["optimized", "unoptimized"])
def test_other_builds_have_no_assertions(disabled: frozenset[str]) -> None:
    typed = type_check("pub fn f(n :: Int) = n + 1")
    assert "assertions" not in ast.unparse(generate(typed, analyse([typed]), disabled))


SUPERVISED = """\
actor worker() do
  Process.register("worker", self())
  send(Process.whereis("main"), :ready)
  receive do
    n when n > 100 -> println("large")
    n -> println("${n + 1}")
  end
end

supervisor Tree do
  child worker do
    start: fn () -> spawn(worker) end
  end
end

fn main() do
  Process.register("main", self())
  spawn(Tree)
  receive do :ready -> send(Process.whereis("worker"), "one") end
  receive do :ready -> println("restarted") end
end
"""


@pytest.mark.slow
def test_supervisor_cannot_hide_a_violation_and_the_cache_keeps_the_builds_apart(
    tmp_path: Path,
) -> None:
    (tmp_path / "main.mpl").write_text(SUPERVISED)
    environment = {**os.environ, "XDG_CACHE_HOME": str(tmp_path / "cache")}
    ordinary = forking.meshc(["run", "--no-optimize", "main.mpl"], tmp_path, environment)
    assert (ordinary.returncode, ordinary.stdout) == (0, "restarted\n")
    checked = forking.meshc(["run", "main.mpl"], tmp_path, environment, launcher=CHECKED_MESHC)
    assert (checked.returncode, checked.stdout) == (STATUS, "")
    report = 'Mesh assertion failed at main.mpl:6:5: expected the type Int, found "one"\n'
    assert checked.stderr == report
