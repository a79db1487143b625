"""The diff that is shown when an equality assertion fails."""

from typing import Any

import pytest

from meshrt.std import test
from meshrt.std.test import Record, check_equal, format_message, format_operand
from meshrt.testing.diff import difference, format_pair
from meshrt.values import List, Map, Set, Some, Struct, implement


class Item(Struct):
    __slots__ = ("name", "cents")  # noqa: RUF023 - the order of the fields
    mesh_type = "DifferenceTest.Item"
    mesh_name = "Item"
    mesh_derives = frozenset({"Debug", "Eq"})

    def __init__(self, name: Any, cents: Any) -> None:
        self.name = name
        self.cents = cents


class Hidden(Struct):
    __slots__ = ("of",)
    mesh_type = "DifferenceTest.Hidden"
    mesh_name = "Hidden"
    mesh_derives = frozenset({"Debug"})

    def __init__(self, of: Any) -> None:
        self.of = of


implement("DifferenceTest.Hidden", "Eq", {"eq": lambda a, b: a.of % 2 == b.of % 2})

LONG = List.from_iterable(range(1000))
TEXT = "Once upon a time there was a compiler that told you what was wrong."


@pytest.mark.parametrize(
    ("left", "right", "expected"),
    [
        (1, 2, ""),
        ("tea", "cake", ""),
        (List.of(1, 2), List.of(1, 3), ""),
        (Some(1), Some(2), ""),
        (List.of(Item("tea", 1)), List.of(), ""),
        (
            List.of(Item("tea", 400), Item("cake", 250)),
            List.of(Item("tea", 400), Item("cake", 260)),
            """
  [
    Item { name: "tea", cents: 400 }
    Item {
      name: "cake"
-     cents: 250
+     cents: 260
    }
  ]
""",
        ),
        (
            Some(Map().put("a", 1).put("b", 2).put("c", 3)),
            Some(Map().put("a", 1).put("b", 5).put("d", 4)),
            """
  Some(
    %{
      "a" => 1
-     "b" => 2
+     "b" => 5
-     "c" => 3
+     "d" => 4
    }
  )
""",
        ),
        # One extra element does not mark all later elements as different.
        (
            LONG.take(100),
            List.from_iterable(n for n in range(100) if n != 50),
            """
  [
    … 50 equal
-   50
    … 49 equal
  ]
""",
        ),
        (
            Set.from_iterable(range(20)),
            Set.from_iterable(range(1, 21)),
            """
  #{
    … 19 equal
-   0
+   20
  }
""",
        ),
        (
            "one\ntwo\nthree",
            "one\n2\nthree",
            """
  one
- two
+ 2
  three
""",
        ),
        (
            TEXT,
            TEXT.replace("told", "tells"),
            """
- Once upon a time there was a compiler that told you what was wrong.
+ Once upon a time there was a compiler that tells you what was wrong.
                                              ^
""",
        ),
        (
            Item("x" * 500 + "a", b"\x01"),
            Item("x" * 500 + "b", b"\x02"),
            f"""
  Item {{
-   name: …{"x" * 25}a"
+   name: …{"x" * 25}b"
{" " * 36}^
-   cents: Bytes(01)
+   cents: Bytes(02)
  }}
""",
        ),
        # A value with a user-defined `Eq` is compared as a whole, not field by field.
        (
            Item("tea", Hidden(1)),
            Item("tea", Hidden(2)),
            """
  Item {
    name: "tea"
-   cents: Hidden { of: 1 }
+   cents: Hidden { of: 2 }
  }
""",
        ),
    ],
)
def test_diff_output(left: Any, right: Any, expected: str) -> None:
    assert "\n".join(difference(left, right)) == expected.strip("\n")


def test_long_diff_is_truncated() -> None:
    lines = difference(LONG, List.from_iterable(range(1, 1001)))
    assert len(lines) == 101
    assert lines[-1] == "  … and more"


@pytest.mark.slow
def test_deeply_nested_values_can_be_diffed() -> None:
    left, right = Some(1), Some(2)
    for _ in range(20_000):
        left, right = Some(left), Some(right)
    assert any(line.startswith("- ") for line in difference(left, right))


class Fragile(Struct):
    __slots__ = ("divisor",)
    mesh_type = "DifferenceTest.Fragile"
    mesh_name = "Fragile"
    mesh_derives = frozenset({"Eq"})

    def __init__(self, divisor: int) -> None:
        self.divisor = divisor


implement(Fragile.mesh_type, "Debug", {"inspect": lambda value: f"<{1 // value.divisor}>"})


def test_value_whose_debug_impl_panics_is_shown_with_its_fields() -> None:
    fields = "Fragile { divisor: 0 }"
    assert format_pair(Fragile(0), Fragile(1)) == (fields, "<1>")
    assert f"-   {fields}" in difference(List.of(Fragile(0), Fragile(1)), List.of(Fragile(1)))
    for format_part in (format_operand, format_message):
        assert format_part((Fragile(0), Fragile(1))) == f"({fields}, <1>)"


@pytest.mark.parametrize("path", ["", "a" * 50, "\nb"], ids=["short", "long", "lines"])
@pytest.mark.parametrize(
    "hold", [str, Some, lambda url: Item(url, 1)], ids=["String", "variant", "struct"]
)
def test_failure_says_if_only_hidden_credentials_differ(
    hold: Any, path: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def has_note(other: str) -> bool:
        left, right = hold(f"http://a:one@h/{path}"), hold(other + path)
        record = Record("")
        monkeypatch.setattr(test, "_running", record)
        check_equal(left, right)
        (failure,) = record.failures
        return "differ only in text that is hidden" in failure

    assert has_note("http://a:two@h/")
    assert not has_note("http://a:one@i/")
