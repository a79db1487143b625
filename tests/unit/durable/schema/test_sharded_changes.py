"""The differences that `meshc compat` reports for sharded services."""

import pytest

from meshrt.durable.schema.comparison import differences
from tests.unit.durable.schema.programs import compare, contract, edited, field

ROOM = """\
struct Board do
  tick :: Int
end

type Event do
  Tick(Int)
end

@sharded service Room do
  fn init(_key :: String) = Board { tick: 0 }

  cast Tap(_times :: Int) do |board| board end

  receive do |board|
    Tick(_) -> board
  end
end
"""
PLAIN = edited(ROOM, "@sharded ", "")
RECEIVE = "  receive do |board|\n    Tick(_) -> board\n  end\n"
COUNTING = edited(ROOM, "Board { tick: 0 }", "0")
UPGRADING = edited(COUNTING, "  cast", "  fn upgrade(old :: Board) = old.tick\n  cast")
DISCARD = "@sharded", '@sharded(unreadable: "discard")'
LOSS = ". Its running keys lose their state"


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        (
            ("_key :: String", "_key :: Int"),
            "key type of service Main.Room changed from String to Int",
        ),
        (
            ("_key :: String", ""),
            "key type of service Main.Room changed from String to ()",
        ),
        (
            ("Board { tick: 0 }", "0"),
            "state type of service Main.Room changed from Main.Board to Int, without an upgrade",
        ),
        (("tick", "round"), "state type of service Main.Room contains a changed type"),
        (
            ("Tick(Int)", "Tick(String)"),
            "message type of service Main.Room contains a changed type",
        ),
        (
            ("Tick(_) ->", ":tick ->"),
            "message type of service Main.Room changed from Main.Event to Atom",
        ),
        (
            ("_times :: Int", "_times :: Bool"),
            "handler Tap of service Main.Room changed from (Int) to (Bool)",
        ),
        ((RECEIVE, ""), "`receive` of service Main.Room was removed"),
        (("@sharded ", ""), f"service Main.Room is no longer sharded{LOSS}"),
        (("service Room", "service Hall"), f"service Main.Room was removed{LOSS}"),
    ],
)
def test_incompatible_change_is_breaking(edits: tuple[str, str], expected: str) -> None:
    assert f"breaking: {expected}" in compare(ROOM, edited(ROOM, *edits))


def test_service_that_becomes_sharded_is_breaking() -> None:
    expected = "breaking: service Main.Room became sharded. No process becomes a key"
    assert compare(PLAIN, ROOM) == [expected]


@pytest.mark.parametrize(
    "edits",
    [
        field("Board", "limit :: Int = 4"),
        ("@sharded service Room", '@stored("Main.Room") @sharded(idle: 5) service Hall'),
        ("Board", "Table", "struct Table", '@stored("Main.Board") struct Table'),
    ],
)
def test_optional_field_and_stored_name_are_safe(edits: tuple[str, ...]) -> None:
    assert all(change.startswith("safe") for change in compare(ROOM, edited(ROOM, *edits)))


def test_new_variant_of_a_message_is_staged() -> None:
    new = edited(ROOM, "  Tick(Int)\n", "  Tick(Int)\n  Stop\n")
    assert [change.partition(":")[0] for change in compare(ROOM, new)] == ["staged"]


def classes(old: str, new: str) -> list[str]:
    return sorted(change.partition(":")[0] for change in compare(old, new))


def test_advice_for_an_unreadable_state_names_the_upgrade_and_the_stall() -> None:
    (change,) = differences(contract(ROOM), contract(COUNTING))
    assert "`fn upgrade(old :: Board)`" in change.advice
    assert "the deployment stalls" in change.advice


def test_advice_for_a_changed_struct_in_the_state_names_the_upgrade() -> None:
    changes = differences(
        contract(ROOM),
        contract(edited(ROOM, "  tick :: Int", "  tick :: Bool", "tick: 0", "tick: true")),
    )
    assert ["`fn upgrade(old :: Board)`" in change.advice for change in changes] == [True, True]


def test_upgrade_is_staged_because_it_is_one_way() -> None:
    (change,) = differences(contract(ROOM), contract(UPGRADING))
    assert change.severity == "staged"
    assert "first deploy the old program with `fn upgrade(state :: Int)`" in change.advice


@pytest.mark.parametrize("attribute", ["@sharded", "@entity"])
def test_opposite_upgrade_in_the_old_build_makes_each_deployment_safe(attribute: str) -> None:
    first = edited(COUNTING, RECEIVE, "").replace("@sharded", attribute)
    prepared = edited(UPGRADING, RECEIVE, "").replace("@sharded", attribute)
    changed = edited(ROOM, RECEIVE, "  fn upgrade(old :: Int) = Board { tick: old }\n")
    changed = changed.replace("@sharded", attribute)
    assert set(classes(first, prepared)) <= {"safe"}
    assert classes(prepared, changed) == classes(changed, prepared) == ["safe"]
    assert classes(first, changed) == ["staged"]
    assert "breaking" in classes(prepared, edited(changed, "tick", "round"))


def test_upgrade_from_an_edited_old_type_is_breaking() -> None:
    assert "breaking" in classes(ROOM, edited(UPGRADING, "tick", "round"))


def test_upgrade_can_be_removed_after_its_deployment() -> None:
    assert compare(UPGRADING, COUNTING) == []


@pytest.mark.parametrize("new", [COUNTING, edited(ROOM, "tick", "round")])
def test_discarded_state_is_safe_if_the_old_build_discards_too(new: str) -> None:
    discarding = edited(new, *DISCARD)
    (change,) = compare(edited(ROOM, *DISCARD), discarding)
    assert change.startswith("safe") and change.endswith("each running key restarts from `init`")
    assert classes(ROOM, discarding) == ["safe", "staged"]
    assert "breaking" in classes(edited(ROOM, *DISCARD), new)


def test_first_receive_block_is_staged() -> None:
    expected = "staged: `receive` of service Main.Room was added"
    assert compare(edited(ROOM, RECEIVE, ""), ROOM) == [expected]
