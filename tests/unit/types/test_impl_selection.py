"""Programs in which the types select no impl, or in which generic code would call the wrong one."""

from __future__ import annotations

from typing import Any

import pytest

LIBRARY = """
@ lib.mpl
pub interface Handles<E> do
  fn handle(self, event :: E) -> String
end
pub interface Describe do
  fn describe(self) -> String
end
pub struct Box<T> do
  item :: T
end deriving()
pub type Numbers = Box<Int>
pub type Words = Box<String>
pub fn notify(handler, event) = handler.handle(event)
pub fn description(x) = x.describe()
@ main.mpl
from Lib import Box, Numbers, Words, notify, description
"""
HANDLERS = """
impl Handles<Int> for Bool do fn handle(self, event) = "number" end
impl Handles<String> for Bool do fn handle(self, event) = "text" end
"""
NUMBERS = 'impl Describe for Numbers do fn describe(self) = "numbers" end\n'
WORDS = 'impl Describe for Words do fn describe(self) = "words" end\n'
DISPLAY = 'impl Display for Numbers do fn to_string(self) = "numbers" end\n'
OWN_DISPLAY = """
struct Cell<T> do
  item :: T
end
type Count = Cell<Int>
impl Display for Count do fn to_string(self) = "count" end
"""


@pytest.mark.parametrize(
    ("text", "code"),
    [
        (HANDLERS + "fn f() = notify(true, 1.5)", "E0006"),
        (HANDLERS + "fn f(event) = notify(true, event)", "E0027"),
        (NUMBERS + 'fn f(x) = description(Box { item: x })\nfn g() = f("a")', "E0001"),
        (NUMBERS + WORDS + "fn f(x) = description(Box { item: x })", "E0027"),
        (
            "type Same<T> = Map<T, T>\n"
            'impl Describe for Same do fn describe(self) = "same" end\n'
            'fn f() = description(%{1 => "a"})',
            "E0006",
        ),
        (DISPLAY + 'fn f(x) = "${Box { item: x }}"\nfn g() = f(true)', "E0001"),
        (OWN_DISPLAY + 'fn f(x) = "${[Cell { item: x }]}"\nfn g() = f(true)', "E0001"),
        (
            "interface First do\n  type Item\n  fn first(self) -> Self.Item\nend\n"
            "impl First for Numbers do\n  type Item = Int\n  fn first(self) = 1\nend\n"
            'impl First for Words do\n  type Item = String\n  fn first(self) = "a"\nend\n'
            "fn head<T>(x :: T) where T: First = x.first()\n"
            "fn g() -> String do\n  let f = fn y -> head(Box { item: y }) end\n  f(1)\nend",
            "E0001",
        ),
        ("struct Bag do\n  items :: List\nend deriving(Json)", "E0038"),
        ("interface Number do fn n(self) -> Int end\nfn f(x) = x.n()\nfn g() = f(1)", "E0006"),
        (
            "interface Display do\n  fn to_string(self) -> String\n  fn n(self) -> Int\nend\n"
            "fn f(x) = x.n()\nfn g() = f(1)",
            "E0006",
        ),
    ],
)
def test_program_is_rejected(check_project: Any, text: str, code: str) -> None:
    checked = check_project(LIBRARY.lstrip() + text + "\nfn main() = ()\n")
    assert [diagnostic.code for diagnostic in checked.diagnostics] == [code], checked.report()


def test_modules_can_add_impls_that_share_a_class(check_project: Any) -> None:
    first = "from Lib import Box, Numbers, description\n" + NUMBERS
    first += "pub fn f() = description(Box { item: 1 })\n"
    main = "import First\n" + WORDS + 'fn main() = println(description(Box { item: "a" }))\n'
    checked = check_project(f"{LIBRARY.lstrip()}{main}@ first.mpl\n{first}")
    assert [diagnostic.code for diagnostic in checked.diagnostics] == []


@pytest.mark.parametrize(("imports", "codes"), [("import Second\n", ["E0026"]), ("", [])])
def test_overlapping_impls_conflict_where_both_are_imported(
    check_project: Any, imports: str, codes: list[str]
) -> None:
    module = "from Lib import Numbers\n" + NUMBERS
    main = f"import First\n{imports}fn main() = ()\n"
    checked = check_project(f"{LIBRARY.lstrip()}{main}@ first.mpl\n{module}@ second.mpl\n{module}")
    assert [diagnostic.code for diagnostic in checked.diagnostics] == codes
