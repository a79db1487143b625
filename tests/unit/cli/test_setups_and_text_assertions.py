"""`meshc test`: several `setup` blocks, failed setups, and assertions on types without `Eq`."""

from pathlib import Path

import pytest

from tests.unit.cli.commands import output_of

LABEL = """
struct Label do
  text :: String
  hidden :: Int
end deriving()

impl Display for Label do
  fn to_string(self) -> String = self.text
end

fn label(text :: String, hidden :: Int) = Label { text: text, hidden: hidden }
"""


def test_setups_run_in_order_before_each_test(tmp_path: Path) -> None:
    text = """
describe("tea") do
  setup do
    let steps = ["boil"]
  end
  test("one") do println("${steps}") end
  setup do
    let steps = steps ++ ["pour"]
  end
  test("two") do println("${steps}") end
end
"""
    assert output_of(tmp_path, text).startswith(
        "x.test.mpl\n[boil, pour]\n  ✓ tea > one\n[boil, pour]\n  ✓ tea > two\n"
    )


@pytest.mark.parametrize(
    ("failure", "message"),
    [
        ("assert(false)", "assert failed: false"),
        ('panic("no water")', "panic: no water"),
        ('Err("no water")?', "error: "),
    ],
)
def test_failed_setup_skips_the_body_and_its_own_teardown(
    tmp_path: Path, failure: str, message: str
) -> None:
    text = f"""
teardown do println("outer teardown") end
describe("tea") do
  setup do {failure} end
  setup do println("second setup") end
  teardown do println("teardown") end
  test("fails") do println("body") end
end
test("passes") do assert(true) end
"""
    file, teardown, result, reason, *rest = output_of(tmp_path, text).splitlines()
    assert [file, teardown, result] == ["x.test.mpl", "outer teardown", "  ✗ tea > fails"]
    assert reason.startswith(f"    x.test.mpl:4: {message}")
    assert rest[:2] == ["outer teardown", "  ✓ passes"]


def test_expected_failure_in_a_setup_does_not_skip_the_body(tmp_path: Path) -> None:
    text = 'setup do assert_raises(fn -> assert(false) end) end\ntest("t") do println("body") end\n'
    assert output_of(tmp_path, text).startswith("x.test.mpl\nbody\n  ✓ t\n")


def test_values_without_eq_are_compared_by_their_texts(tmp_path: Path) -> None:
    text = """
test("passes") do
  assert_eq(label("a", 1), label("a", 2))
  assert_ne(label("a", 1), label("b", 1))
  assert_ne([], [label("a", 1)])
  Some(label("a", 1)) |> Test.assert_eq(Some(label("a", 2)))
  assert_ne(Mark { n: 1 }, Mark { n: 2 })
  assert_eq(Page { item: json { a: 1 } }, Page { item: json { a: 1 } })
  assert_ne(Page { item: json { a: 1 } }, Page { item: json { a: 2 } })
  # These have the same text, but `Eq` decides.
  assert_ne(["a, b"], ["a", "b"])
end
test("fails") do
  assert_eq(label("a", 1), label("b", 1))
  assert_ne(label("a", 1), label("a", 2))
end
struct Mark do
  n :: Int
end deriving(Debug)
struct Page<T> do
  item :: T
end deriving()
impl Display for Page do
  fn to_string(self) -> String = Json.encode(self.item)
end
"""
    assert output_of(tmp_path, text + LABEL).startswith(
        "x.test.mpl\n"
        "  ✓ passes\n"
        "  ✗ fails\n"
        "    x.test.mpl:14: assert_eq failed\n"
        "      left:  a\n"
        "      right: b\n"
        "    x.test.mpl:15: assert_ne failed\n"
        "      both sides equal: a\n"
    )


@pytest.mark.parametrize("value", ["Hidden { n: 1 }", "label", "[label]"])
def test_value_that_cannot_be_printed_still_needs_eq(tmp_path: Path, value: str) -> None:
    text = f"""
struct Hidden do
  n :: Int
end deriving()
test("t") do assert_eq({value}, {value}) end
"""
    assert "does not implement Eq" in output_of(tmp_path, text + LABEL)
