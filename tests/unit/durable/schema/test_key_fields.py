"""The optional fields whose values the keys of a sharded service would lose."""

import pytest

from meshc.build.pipeline import analyse_program
from meshc.lower.schema.definitions import key_schema
from meshrt.durable.schema.key_fields import ignored_fields
from meshrt.durable.schema.model import Schema
from tests.support.builds import inputs_of
from tests.unit.durable.schema.programs import compare, edited, field

ROOM = """
struct Seat do
  paid :: Bool = false
end
struct Hall do
  seats :: List<Seat> = []
  open :: Int = 0
end
struct Note do
  text :: String = ""
end
struct Answer do
  size :: Float = 0.0
end
@sharded service Room do
  fn init(_name :: String) = Hall {}
  cast Tell(_note :: Note) do |hall| hall end
  call Ask() :: Answer do |hall| (hall, Answer {}) end
end
fn main() = ()
"""
PAID = "paid :: Bool = false"
UPGRADE = "= Hall {}", "= 0\n  fn upgrade(_old :: Hall) = 1"


def schema_text(text: str) -> str:
    (module,) = analyse_program(inputs_of({"main": text})).modules
    return key_schema(module, {"Main": module}, module.services[0])


def lost(old: str, new: str) -> list[str]:
    schemas = (Schema.from_json(schema_text(text)) for text in (old, new))
    return [difference.text for difference in ignored_fields(*schemas, "Main.Room")]


@pytest.mark.parametrize(
    ("edits", "text"),
    [
        (("open ::", "free ::"), "field Main.Hall.open appears to be renamed to free"),
        (("paid ::", "sold ::"), "field Main.Seat.paid appears to be renamed to sold"),
        # A key keeps the replies to requests with an `id:`.
        (("size ::", "area ::"), "field Main.Answer.size appears to be renamed to area"),
        (("text ::", "body ::"), "field Main.Note.text appears to be renamed to body"),
        (("open ::", "free ::", *UPGRADE), "field Main.Hall.open appears to be renamed to free"),
        (
            (PAID, "", *field("Hall", PAID)),
            "field Main.Seat.paid appears to have moved to Main.Hall",
        ),
    ],
)
def test_renamed_or_moved_field_is_found(edits: tuple[str, ...], text: str) -> None:
    assert lost(ROOM, edited(ROOM, *edits)) == [text]
    assert f"breaking: {text}" in compare(ROOM, edited(ROOM, *edits))


@pytest.mark.parametrize(
    "edits",
    [
        field("Hall", "more :: Int = 0"),
        ("open :: Int = 0", ""),
        ("open :: Int = 0", "", *UPGRADE),
        ("open :: Int = 0", "open :: Int = 1"),
        ("open :: Int = 0", "open :: Float = 0.0"),
        ("open ::", '@stored("open") free ::'),
        ("open ::", '@stored("free") free ::'),
    ],
)
def test_other_change_and_its_rollback_are_accepted(edits: tuple[str, ...]) -> None:
    assert lost(ROOM, edited(ROOM, *edits)) == lost(edited(ROOM, *edits), ROOM) == []


def test_service_without_optional_fields_has_no_schema() -> None:
    assert schema_text("@sharded service Room do\n  fn init() = 0\nend\nfn main() = ()") == ""
