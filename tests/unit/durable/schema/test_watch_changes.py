"""The differences that `meshc compat` reports for watches, and their absence from the store."""

import pytest

from meshc.build.pipeline import analyse_program
from meshc.discovery import InputFile, Inputs
from meshc.lower.schema.definitions import stored_schema
from meshc.tools.compat import contract_of
from tests.unit.durable.schema.programs import compare, edited, field

WATCH = """\
  watch Top(from :: Int, to :: Int) :: Page do |n, _names :: List<Visitor>|
    Page { size: n + to - from }
  end
"""
BOARD = f"""\
struct Page do
  size :: Int
end

struct Visitor do
  name :: String
end

@entity service Board do
  fn init(_key :: String) = 0
{WATCH}
  cast Tap() do |n| n + 1 end
end
"""
SIGNATURE = "(Int, Int) -> Main.Page"
BEFORE = f"breaking: watch Top of OWNER changed from {SIGNATURE} with presence Main.Visitor to"


def stored_forms(text: str) -> tuple[str, str]:
    """Return the schema that the program registers, and the one that `meshc compat` checks."""
    inputs = Inputs("main.mpl", True, None, [InputFile("main.mpl", "main.mpl", text.encode())])
    (module,) = analyse_program(inputs, needs_main=False).modules
    registered = stored_schema(module, {module.name: module})
    assert registered is not None
    return registered.to_json(), contract_of([module], only_stored=True).to_json()


def test_watch_does_not_change_the_stored_schema() -> None:
    assert stored_forms(BOARD) == stored_forms(edited(BOARD, WATCH, ""))


@pytest.mark.parametrize(("decorator", "kind"), [("@entity", "entity"), ("@sharded", "service")])
@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        (("n + to", "n - to"), []),
        (("watch Top", '@stored("Top") watch Best'), []),
        ((WATCH, ""), ["breaking: watch Top of OWNER was removed"]),
        (
            ("watch Top", "watch Best"),
            ["breaking: watch Top of OWNER appears to be renamed to Best"],
        ),
        (
            ("  cast", "  watch Size() do |n| n end\n  cast"),
            ["staged: watch Size of OWNER was added"],
        ),
        (("List<Visitor>", "List<Int>"), [f"{BEFORE} {SIGNATURE} with presence Int"]),
        ((", _names :: List<Visitor>", ""), [f"{BEFORE} {SIGNATURE}"]),
        (
            ("from :: Int, to :: Int", "to :: Int, from :: Int"),
            ["breaking: watch Top of OWNER changed the position of from, to"],
        ),
    ],
)
def test_change_of_a_watch_is_reported(
    decorator: str, kind: str, edits: tuple[str, str], expected: list[str]
) -> None:
    old, owner = edited(BOARD, "@entity", decorator), f"{kind} Main.Board"
    assert compare(old, edited(old, *edits)) == [text.replace("OWNER", owner) for text in expected]


@pytest.mark.parametrize(
    "edits",
    [
        (*field("Page", "title :: String"), "Page { ", 'Page { title: "", '),
        field("Visitor", "age :: Int"),
    ],
)
def test_required_field_in_the_value_or_the_presence_is_breaking(edits: tuple[str, ...]) -> None:
    (change,) = compare(BOARD, edited(BOARD, *edits))
    assert change.startswith("breaking: ")
