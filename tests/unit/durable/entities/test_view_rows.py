"""The rows of views: their values, their limits, and the turns that compute them."""

from math import copysign, inf, nan
from typing import Any

import pytest

from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.pages.limits import MAX_PART
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.activation import Activation
from meshrt.durable.entities.rules.view import View
from meshrt.durable.store.interface import REWRITE
from meshrt.process.api import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.values import NONE, Panic, Some, Struct
from meshrt.values.calendar.civil import DAY, days_from_civil, from_microseconds
from meshrt.values.decimal import decimal_of
from meshrt.values.sql_strings import NULL
from tests.unit.durable.entities.driving import Steps, failure_of, increment, result_of
from tests.unit.durable.entities.entity_box import BOX, ask
from tests.unit.durable.entities.entity_cluster import Cluster, Node


class Pair(Struct):
    __slots__ = ("first", "second")
    mesh_name = "Pair"
    mesh_type = "Main.Pair"

    def __init__(self, first: Any, second: Any) -> None:
        self.first, self.second = first, second


def view_of(type_: str, function: Any = None, *, inline: bool = True) -> View:
    """Return a view with a required and a nullable column, which hold the state by default."""
    return View(
        "pair",
        function or (lambda _me, state: Pair(state, Some(state))),
        key_type="String",
        columns=[("first", type_, False), ("second", type_, True)],
        indexes=() if type_ == "Decimal" else (("first", "second"),),
        digest="",
        inline=inline,
    )


@pytest.mark.parametrize(
    ("type_", "value", "expected"),
    [
        ("Int", -(2**63), -(2**63)),
        ("Bool", True, True),
        ("Float", inf, inf),
        ("String", NULL, ""),
        ("String", "é" * 384, "é" * 384),
        ("Bytes", b"\0", b"\0"),
        ("Decimal", decimal_of("-1.50"), "-1.50"),
        ("DateTime", 2, 2000),
        ("DateTime", from_microseconds(-1), -1),
    ],
    ids=lambda value: str(value)[:10],
)
def test_row_has_plain_values(type_: str, value: Any, expected: Any) -> None:
    view = view_of(type_)
    row = view.row(None, value)
    assert row == (expected, expected) and {*map(type, row)} == {type(expected)}
    view.check("a", row)


def test_options_and_negative_zero_are_converted() -> None:
    view = view_of("Float", lambda _me, state: state)
    assert view.row(None, NONE) is None
    row = view.row(None, Some(Pair(-0.0, NONE)))
    assert row == (0.0, None) and copysign(1, row[0]) == 1


@pytest.mark.parametrize(
    ("type_", "value", "key", "message"),
    [
        ("Float", nan, "a", "`first` of the view `pair` must not be NaN"),
        ("String", "a\0", "a", "`first` of the view `pair` must not contain a NUL"),
        ("Int", 1, "a\0", "key of a row of the view `pair` must not contain a NUL"),
        ("String", "é" * 385, "a", "`@index(first, second)` of the view `pair` have 1540 bytes"),
        ("Bytes", bytes(MAX_PART), "a", "the row of the view `pair` has"),
        ("Decimal", decimal_of("0." + "1" * 16), "a", "holds 15 significant digits. Round it"),
        ("Decimal", decimal_of(str(2**63)), "a", "holds 15 significant digits"),
        ("Decimal", decimal_of("1" + "0" * 300), "a", "301 digits, but the limit is 300"),
        ("DateTime", days_from_civil(10_000, 1, 1) * DAY, "a", "years 1 to 9999"),
        ("DateTime", days_from_civil(1, 1, 1) * DAY - 1, "a", "years 1 to 9999"),
    ],
    ids=lambda value: type(value).__name__,
)
def test_value_that_a_database_cannot_store_is_rejected(
    type_: str, value: Any, key: str, message: str
) -> None:
    view = view_of(type_)
    with pytest.raises(Panic) as caught:
        view.check(key, view.row(None, value) or ())
    assert message in caught.value.message


def test_key_counts_towards_the_size_of_an_index_that_lists_it() -> None:
    columns, indexes = [("first", "String", False)], (("first",), ("first", "key"))
    view = View("pair", last_item, key_type="String", columns=columns, indexes=indexes, digest="")
    assert view.check("k" * 536, ("a" * 1000,)) == 1000
    with pytest.raises(Panic, match=r"first, key.* have 1537 bytes"):
        view.check("k" * 537, ("a" * 1000,))


def last_item(_me: Any, state: tuple[Any, ...]) -> Any:
    if state[-1] == "panic":
        raise Panic("no row")
    return Pair(state[-1], NONE) if isinstance(state[-1], str) else NONE


@pytest.fixture
def stored_rows(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> list[Any]:
    """Add a view of the last item to `Box`, and return the view's row of each serialized state."""

    def row(self: Activation, *arguments: Any) -> Any:
        result = original(self, *arguments)
        if result is not None and self.state is not None:
            rows.append(self.state.view_row)
        return result

    rows: list[Any] = []
    original = Activation.row
    monkeypatch.setattr(Activation, "row", row)
    cluster.types["Box"].view = view_of("String", last_item)
    return rows


def test_turn_fails_with_its_view(stored_rows: list[Any], node: Node) -> None:
    assert ask(node, "add", "a") == (protocol.OK, 1)
    assert ask(node, "add", "panic") == (protocol.PANICKED, "no row")
    status, text = ask(node, "add", "\0")
    assert status == protocol.PANICKED and "NUL" in text
    assert ask(node, "add", 0) == (protocol.OK, 2)
    assert ask(node, "delete")[0] == protocol.OK
    assert stored_rows == [("a", None), None, None]


@pytest.mark.parametrize("request_", [(REWRITE,), ("schedule", 60_000, None, "b")])
def test_unchanged_state_has_its_row_when_it_is_written_again(
    stored_rows: list[Any], pair: tuple[Node, Node], request_: tuple[Any, ...]
) -> None:
    owner, other = pair
    ask(owner, "add", "a")
    owner.host.owner.cache.remove(owner.host.owner.entities["Box", b"sa"])
    assert ask(other, *request_)[0] == protocol.OK
    assert stored_rows == [("a", None)] * 2


def test_rollback_restores_the_row(stored_rows: list[Any], node: Node) -> None:
    calls = [node.call(BOX, "add", "a"), node.call(BOX, "grow")]
    assert [node.cluster.outcome(call)[0] for call in calls] == [protocol.OK, protocol.PANICKED]
    assert stored_rows == [("a", None)]


def test_reading_turn_does_not_run_the_view(cluster: Cluster, node: Node) -> None:
    ask(node, "add", "panic")
    cluster.types["Box"].view = view_of("String", last_item)
    assert ask(node, "get") == (protocol.OK, ("panic",))


@pytest.mark.parametrize("inline", [False, True])
def test_panic_in_the_view_discards_the_turn(counter: EntityType, inline: bool) -> None:
    def row(_me: Any, count: int) -> Any:
        has_process.append(scheduler.running is not None)
        if count == 2:
            raise Panic("no row")
        return NONE

    def body(me: Process) -> Steps:
        yield from add(me, 1)
        return (yield from failure_of(add(me, 1))).message, (yield from get(me, 1))

    has_process: list[bool] = []
    counter.view = view_of("Int", row, inline=inline)
    add = counter.call("add", increment, inline=True)
    get = counter.call("get", lambda _me, count: (count, count), inline=True)
    message, count = result_of(body)
    assert message.endswith("no row") and count == 1
    # The first turn runs `init`, so it is never inline.
    assert has_process == [True, not inline]
