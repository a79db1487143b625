"""The differences that `meshc compat` reports for sharded services."""

from __future__ import annotations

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
LOSS = ". Its running keys lose their state"


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        (
            ("_key :: String", "_key :: Int"),
            "key type of service Main.Room changed from String to Int",
        ),
        (
            ("Board { tick: 0 }", "0"),
            "state type of service Main.Room changed from Main.Board to Int",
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
        (("@sharded ", ""), f"service Main.Room is no longer sharded{LOSS}"),
        (("service Room", "service Hall"), f"service Main.Room was removed{LOSS}"),
    ],
)
def test_incompatible_change_is_breaking(edits: tuple[str, str], expected: str) -> None:
    assert f"breaking: {expected}" in compare(ROOM, edited(ROOM, *edits))


def test_service_that_becomes_sharded_is_breaking() -> None:
    expected = "breaking: service Main.Room became sharded. No process becomes a key"
    assert compare(PLAIN, ROOM) == [expected]


def test_advice_says_what_happens_to_running_keys() -> None:
    (change,) = differences(contract(ROOM), contract(edited(ROOM, "Board { tick: 0 }", "0")))
    assert "each running key restarts from `init`" in change.advice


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
