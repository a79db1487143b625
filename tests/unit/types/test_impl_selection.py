"""Programs in which the types select no impl, or in which generic code would call the wrong one."""

from typing import Any

import pytest

from meshc.build.pipeline import CompilationFailed
from meshc.source import Source
from meshc.tools.repl.session import Session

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


def test_inputs_of_the_repl_count_as_one_module() -> None:
    session = Session()

    def enter(text: str) -> None:
        source = Source("<repl>", text)
        for part in session.parts(source):
            session.accept(session.prepare(source, part))

    display = 'impl Display for {} do fn to_string(self) = "text" end'
    enter("struct Tag do x :: Int end")
    enter(display.format("Tag"))
    with pytest.raises(CompilationFailed) as failure:
        enter(display.format("Atom"))
    assert [error.code for error in failure.value.diagnostics] == ["E0095"]


def test_value_of_an_earlier_input_of_the_repl_stays_generic() -> None:
    session = Session()
    for text in ('let show = fn x -> "${x}" end', 'show(1) <> show("a")'):
        source = Source("<repl>", text)
        (part,) = session.parts(source)
        prepared = session.prepare(source, part)
        session.accept(prepared)
    assert prepared.type == "String"
