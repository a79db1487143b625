"""Inferred bounds: their number in layered functions, and methods on unknown receivers."""

from typing import Any

import pytest

from meshc.types.constraints import simplification
from meshc.types.dictionaries.passing import parameters


def layers(first: str, step: str, count: int) -> str:
    """Return a program in which each function applies `step` to the previous one, `F`."""
    steps = (f"fn f{at + 1}(x) = {step.replace('F', f'f{at}')}" for at in range(count))
    return "\n".join([f"fn f0(x) = {first}", *steps])


@pytest.mark.parametrize(
    ("first", "step"),
    [
        ("x.length()", "F(x) + F(x)"),
        ("x.reverse()", "if true do F(x) else F(x) end"),
        ("x.items.length()", "F(x) + F(x)"),
        ("x.map(fn user -> user.name end).length()", "F(x) + F(x)"),
        ("x.map(fn value -> value end).sum()", "F(x) + F(x)"),
        ("Json.encode(x.reverse())", "F(x) <> F(x)"),
        ("Iter.count(x) + Tuple.first(x).length()", "F(x) + F(x)"),
    ],
)
def test_layers_of_calls_do_not_add_bounds_or_dictionaries(
    check: Any, first: str, step: str
) -> None:
    checked = check(layers(first, step, 5))
    assert checked.codes == []
    sizes = [(len(f.scheme.bounds), len(parameters(f.scheme))) for f in checked.typed.functions]
    assert sizes[5] == sizes[1]


@pytest.mark.parametrize("first", ["x.reverse()", "x.next"])
def test_chains_of_calls_have_a_bounded_number_of_bounds(
    check: Any, monkeypatch: pytest.MonkeyPatch, first: str
) -> None:
    monkeypatch.setattr(simplification, "MAX_COPIES", 4)
    checked = check(layers(first, "F(F(x))", 8))
    assert checked.codes == []
    assert max(len(function.scheme.bounds) for function in checked.typed.functions) <= 8


def test_local_functions_merge_their_bounds(check: Any) -> None:
    checked = check(f"fn main() do\n{layers('x.length()', 'F(x) + F(x)', 4)}\nend")
    assert {len(function.scheme.bounds) for function in checked.typed.nested.values()} == {1}


def test_calls_of_one_method_keep_their_own_types(check: Any) -> None:
    checked = check("""
struct User do
  name :: String
  age :: Int
end
fn count(xs, f) = xs.map(f).length()
fn both(xs, user) = count(xs, fn _ -> user.name end) + count(xs, fn _ -> user.age end)
fn pair(xs) = (xs.map(fn _ -> [] end), xs.map(fn _ -> [] end))
fn columns(xs) = (xs.map(fn user -> user.name end), xs.map(fn user -> user.age end))
fn main() do
  let user = User { name: "a", age: 1 }
  let _ = (both([0], user), columns([user]))
  let _ :: (List<List<Int>>, List<List<String>>) = pair([0])
end
""")
    assert checked.codes == []


@pytest.mark.parametrize(
    ("call", "code"),
    [('insert("a", "b")', "E0006"), ('insert(1, "b")', "E0001"), ('first(("a", "b"))', "E0001")],
)
def test_a_dispatched_method_is_checked_at_each_use(check: Any, call: str, code: str) -> None:
    checked = check(f"""
interface First do
  fn first(self) -> Int
end
fn insert(target, item) = target.add(item)
fn first(pair) -> Int = pair.first()
fn use() = {call}
""")
    assert checked.codes == [code]
