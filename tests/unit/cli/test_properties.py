"""Property-based testing with `Test.property`: random values and shrinking."""

from pathlib import Path

import pytest

from tests.unit.cli.commands import output_of

TEXT = """
struct Item do
  name :: String
  cents :: Int
end

fn any_item() = Item { name: Test.any_string(), cents: Test.any_int(0..1000) }

fn total(items :: List<Item>) -> Int = items.map(fn i -> i.cents end).sum()

test("totals") do
  Test.property(fn ->
    let items = Test.any_list(any_item)
    let limit = Test.any_int(200..300)
    assert(total(items) < 600 + limit)
  end)
end

test("holds") do
  Test.property(fn ->
    let xs = Test.any_list(fn -> Test.any_float() end)
    assert_eq(xs.reverse().reverse(), xs)
    assert_ne(Test.any_of([1, 2]), 3)
  end)
end

test("panics, and waits") do
  Test.property(fn ->
    Timer.sleep(0)
    10 / Test.any_int(-9..10)
  end)
end

test("nothing to take") do
  Test.property(fn -> Test.any_int(3..3) end)
end

test("outside") do
  Test.any_bool()
end
"""


def test_failing_property_reports_a_shrunk_counterexample(tmp_path: Path) -> None:
    out = output_of(tmp_path, TEXT)
    assert (
        "  ✗ totals\n"
        "    x.test.mpl:15: assert failed: total(items) < 600 + limit\n"
        '      with [Item { name: "", cents: 800 }]\n'
        "      with 200\n"
        "      (try "
    ) in out
    assert "  ✓ holds\n" in out
    assert "    x.test.mpl:30: panic: division by zero\n      with 0\n" in out
    assert "panic: Test.any_int: the range is empty\n" in out
    assert "panic: a `Test.any_*` generator was called outside `Test.property`\n" in out
    assert "4 failed, 1 passed" in out


@pytest.mark.slow
def test_generated_values_depend_only_on_the_seed(tmp_path: Path) -> None:
    text = 'test("x") do\n  Test.property(fn -> println("${Test.any_int(0..1000)}") end)\nend\n'
    once = output_of(tmp_path, text)
    assert once == output_of(tmp_path, text)
    assert once != output_of(tmp_path, text, "--shuffle", "3")
