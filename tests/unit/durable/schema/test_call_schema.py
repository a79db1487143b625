"""The comparison of one call of a client with the build of a node."""

import pytest

from meshrt.durable.schema.call_schema import CallSchema, call_schema, conflict
from meshrt.durable.schema.model import InvalidSchema
from tests.unit.durable.schema.programs import contract, edited, field

PROGRAM = """\
struct Line do
  count :: Int
  note :: String = ""
end

type Answer do
  Accepted(List<Line>)
  Declined
end

@entity service Order do
  fn init(_id :: String) = 0

  call Place(low :: Int, high :: Int) :: Answer do |state|
    (state + low + high, Declined)
  end

  call Total() :: Int do |state|
    (state, state)
  end
end

fn approval() -> Signal<Bool> = Signal.of("approval")
fn part(n :: Int) -> Signal<Line> = Signal.of("part-${n}")
fn named(text :: String) -> Signal<Bool> = Signal.of(text)

@workflow fn ship(line :: Line) -> Int = line.count
"""

CALLS = {
    "place": ("handler", "Main.Order", "place"),
    "total": ("handler", "Main.Order", "total"),
    "keys": ("keys", "Main.Order"),
    "ship": ("workflow", "Main.ship"),
    "approval": ("signal", "Main.ship", "approval", "Bool"),
    "part": ("signal", "Main.ship", "part-7", "Main.Line"),
    "named": ("signal", "Main.ship", "any text", "Bool"),
}
WITH_LINE = {"place", "ship", "part"}


def refused(client: str, node: str) -> dict[str, str]:
    """Return the reason for each of the `CALLS` that the node refuses."""
    reasons = {}
    for name, arguments in CALLS.items():
        call = call_schema(contract(client), *arguments)
        assert call is not None
        if item := conflict(CallSchema.from_json(call.to_json()), contract(node)):
            reasons[name] = item.text
    return reasons


@pytest.mark.parametrize(
    "edits",
    [
        field("Line", "gift :: Bool = false"),
        ("  Declined\n", "  Declined\n  Delayed\n"),
        ('String = ""', 'String = "none"'),
        ("struct Line", '@stored("Main.Line") struct Row', "<Line>", "<Row>", ":: Line", ":: Row"),
    ],
)
def test_compatible_change_refuses_no_call(edits: tuple[str, ...]) -> None:
    changed = edited(PROGRAM, *edits)
    assert refused(PROGRAM, changed) == refused(changed, PROGRAM) == {}


@pytest.mark.parametrize(
    ("edits", "calls", "reason"),
    [
        (field("Line", "price :: Int"), WITH_LINE, "field Line.price was added without a default"),
        (("note ::", "remark ::"), WITH_LINE, "field Line.note appears to be renamed to remark"),
        (("Accepted(", "Accepted(Int, "), {"place"}, "variant Answer.Accepted changed"),
        (("low :: Int, high", "high :: Int, low"), {"place"}, "changed the position of low, high"),
        (("Place(", "Place(_fee :: Int, "), {"place"}, "is (Int, Int) -> Answer in this client"),
        (("_id :: String", "_id :: Int"), {"place", "total", "keys"}, "is String in this client"),
    ],
)
def test_breaking_change_refuses_only_its_calls(
    edits: tuple[str, ...], calls: set[str], reason: str
) -> None:
    changed = edited(PROGRAM, *edits)
    reasons = refused(PROGRAM, changed)
    assert reasons.keys() == refused(changed, PROGRAM).keys() == calls
    assert reason in reasons["place"]


def test_missing_handler_and_signal_are_refused() -> None:
    assert refused(PROGRAM, edited(PROGRAM, "Total", "Sum", '"approval"', '"consent"')) == {
        "total": "the cluster's build has no such handler",
        "approval": 'the cluster has no signal "approval" of type Bool',
    }


def test_text_is_matched_against_several_placeholders_without_backtracking() -> None:
    build = contract(edited(PROGRAM, "part-${n}", "[${n}/${n}/${n}/${n}/${n}]?"))
    texts = "[1/2/3/4/5]?", "[1/2/3/4/5]!", "[" + "/" * 10_000
    found = [call_schema(build, "signal", "Main.ship", text, "Main.Line") for text in texts]
    assert [call and call.member for call in found] == ["[*/*/*/*/*]?", "*", "*"]


def test_long_name_that_a_conflict_would_repeat_is_rejected() -> None:
    call = call_schema(contract(PROGRAM), *CALLS["ship"])
    assert call is not None
    with pytest.raises(InvalidSchema, match="more than 255 characters"):
        CallSchema.from_json(call.to_json().replace("Main.Line", "N" * 256))


@pytest.mark.parametrize("text", ["", "[]", '{"kind": 1}', "[" * 100_000], ids=len)
def test_malformed_text_is_rejected(text: str) -> None:
    with pytest.raises(InvalidSchema):
        CallSchema.from_json(text)
