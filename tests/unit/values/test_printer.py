"""The unambiguous printer, and the previews and snapshots that use it."""

from itertools import combinations
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from meshrt.process.observe.value_preview import LIMIT, UNAVAILABLE, preview
from meshrt.regex.pattern import Regex
from meshrt.sql.changeset import Changeset
from meshrt.sql.expression import Expression
from meshrt.sql.fragment import BoundParameters
from meshrt.std.http_server import static
from meshrt.testing.snapshots import Snapshots, take_snapshot
from meshrt.values import NONE, Atom, List, Map, Queue, Range, Set, Some, Struct, equal, implement
from meshrt.values.calendar.civil import from_microseconds
from meshrt.values.decimal import decimal_of
from meshrt.values.panic import Panic
from meshrt.values.printer import format_value
from meshrt.values.sql_strings import NULL, Blob
from meshrt.values.structs.typed_names import Name
from meshrt.web.http.request_parser import Head, Request
from meshrt.web.http.response import Response
from meshrt.web.http.routes import Router
from meshrt.web.http.static_files import FileResponse
from meshrt.web.websocket.options import Options
from tests.support.library_values import EMPTY, VALUES


def struct_with(trait: str, method: str) -> Any:
    """Return a struct class whose impl of `trait` hides its field."""

    class Secret(Struct):
        __slots__ = ("code",)
        mesh_type = f"PrinterTest.With{trait}"
        mesh_name = f"With{trait}"
        mesh_derives = frozenset({"Eq", "Hash"})

        def __init__(self, code: Any) -> None:
            self.code = code

    implement(Secret.mesh_type, trait, {method: lambda _: "hidden"})
    return Secret


WithDebug, WithDisplay = struct_with("Debug", "inspect"), struct_with("Display", "to_string")


@pytest.mark.parametrize(
    ("value", "text"),
    [
        ((1, 1.0, -0.0, float("nan"), True, None), "(1, 1.0, -0.0, NaN, true, ())"),
        ((Atom("ok"), Atom("a, :b"), b"abc"), '(:ok, :"a, :b", Bytes(616263))'),
        ('"\\\n${a}#{b}\udc80é', r'"\"\\\n\${a}\#{b}\u{dc80}é"'),
        ((List.of(), Queue(), Set(), Map(), NONE), "([], Queue[], #{}, %{}, None)"),
        (Map.from_pairs([(1, "a"), (2, "b")]), '%{1 => "a", 2 => "b"}'),
        ((WithDebug(1), WithDisplay(1)), "(hidden, WithDisplay { code: 1 })"),
    ],
)
def test_value_is_printed_in_source_syntax(value: Any, text: str) -> None:
    assert format_value(value) == text


def test_value_of_any_depth_is_printed() -> None:
    value: Any = 1
    for _ in range(20_000):
        value = Some(value)
    assert format_value(value) == "Some(" * 20_000 + "1" + ")" * 20_000


def test_text_is_cut_only_if_it_exceeds_the_limit() -> None:
    assert [format_value(List.of(1, 2), limit=n) for n in (5, 6)] == ["[1, 2…", "[1, 2]"]


def test_preview_hides_secrets_and_values_that_are_being_changed() -> None:
    url = "postgres://ada:secret@db/shop"
    text = preview([Some(url), WithDebug(1), WithDisplay(1), Some(UNAVAILABLE)])
    assert text == 'Some("postgres://***@db/shop"), hidden, hidden, Some((being changed))'
    assert b"secret".hex() not in preview([url.encode()])
    assert "secret" not in preview([Regex(url)])
    assert "secr" not in preview([" " * (LIMIT - 22) + url])


def test_preview_hides_a_password_that_is_longer_than_the_limit() -> None:
    assert preview([f"postgres://ada:{'s' * 5 * LIMIT}@db"]) == '"postgres://***…"'


def parameters(*values: str) -> Expression:
    return Expression(BoundParameters((0, 1), values))


# A program can distinguish all of these values, but many have the same `inspect`.
LOOKALIKES = [
    *(1, 1.0, "1", "1.0", decimal_of(1), decimal_of("1.001"), 1.001, from_microseconds(1001)),
    *(b"abc", b"xyz", "Bytes(616263)", Atom("ok"), "ok", ":ok", '"ok"', True, "true", None, "()"),
    *("a\nb", "a\\nb", "a\r", "a", "a\n", "", "\n", "\udc80", "\\u{dc80}", '"\\u{dc80}"'),
    *(List.of("a", "b"), List.of("a, b"), List.of('a", "b'), Queue(List.of("a", "b"))),
    *(List.of(Atom("a"), Atom("b")), List.of(Atom("a, :b")), Range(1, 3), Range(1, 4), "1..3"),
    *(List.of(Regex("a"), Regex("b")), List.of(Regex("a/, ~r/b")), Name("a", "B"), Name("a", "C")),
    *(WithDebug(1), WithDebug(2), WithDisplay(1), WithDisplay(2), List.of(1)),
    *(Map.from_pairs([(WithDebug(1), n), (WithDebug(2), "a" * 90)]) for n in (1, 2)),
    *(List.from_iterable([*range(500), n]) for n in (1, 2)),
    *(Response(200, "a"), Response(200, b"a"), Response(200, "a", (("b", "c"),))),
    *(FileResponse("a"), FileResponse("b"), Options(), Options().with_protocols(("a",))),
    *(Router().with_route("GET", path, len) for path in ("/a", "/b")),
    *(static(Router(), "/", folder) for folder in "ab"),
    *(Request(Head("GET", "/", query), None) for query in "ab"),
    *(Changeset(Map({"a": text}), EMPTY, EMPTY) for text in "ab"),
    *(Changeset(EMPTY, Map({"a": text}), EMPTY) for text in ("", NULL)),
    *(parameters('a", "b', "c"), parameters("a", 'b", "c')),
    *(parameters("", ""), parameters("", NULL)),
    *(NULL, "Sql.null()", Blob(b"a"), "\\x61", Blob(b"\\x61", "\\x61")),
    *(Map({"email": text}) for text in ("", NULL)),
]


@pytest.mark.parametrize("hold", [lambda part: part, Some, WithDisplay], ids=range(3))
def test_lookalikes_have_different_stored_snapshots(hold: Any, tmp_path: Path) -> None:
    expected = [take_snapshot(hold(value)) for value in LOOKALIKES]
    assert [a for a, b in combinations(expected, 2) if a == b] == []
    snapshots = Snapshots(str(tmp_path / "x.snap"))
    for number, snapshot in enumerate(expected):
        snapshots.put(str(number), snapshot)
    snapshots.write()
    loaded = Snapshots(snapshots.path)
    assert [loaded.get(str(number)) for number in range(len(expected))] == expected


@pytest.mark.parametrize("newline", [b"\n", b"\r\n"])
def test_snapshot_file_is_read_with_either_line_ending(newline: bytes, tmp_path: Path) -> None:
    path = tmp_path / "x.snap"
    snapshots = Snapshots(str(path))
    for value in (1, "", "\r", "a\r\n\r\nb\r", "a\n\nb", List.of("a" * 80, "\r")):
        snapshots.put(str(len(snapshots.entries)), take_snapshot(value))
    snapshots.write()
    path.write_bytes(path.read_bytes().replace(b"\n", newline))
    assert Snapshots(str(path)).entries == snapshots.entries


@pytest.mark.parametrize("size", [2, 100])
def test_snapshot_does_not_depend_on_the_order_of_insertion(size: int) -> None:
    def collections(keys: range) -> Any:
        return Some((Map.from_pairs([(key, "a") for key in keys]), Set.from_iterable(keys)))

    assert take_snapshot(collections(range(size))) == take_snapshot(collections(range(size)[::-1]))


@pytest.mark.parametrize(
    "value", [object(), Some({"a", "b"}), List.of(*range(100), [1])], ids=range(3)
)
def test_snapshot_of_a_python_object_is_rejected(value: Any) -> None:
    with pytest.raises(Panic, match="cannot record the Python object"):
        take_snapshot(value)


def test_library_types_have_different_snapshots() -> None:
    # A DateTime can be represented by an Int, and an iterator has no snapshot.
    values = [value for name, value in VALUES.items() if name not in ("DateTime", "Iter")]
    assert len({take_snapshot(value) for value in values}) == len(values)


# Strings of the printer's own punctuation are the most likely to imitate a structure.
TEXTS = st.lists(st.sampled_from(['"', "\\", ", ", "\n", "n", "1", " => ", "a" * 80]), max_size=4)
ANY_VALUE = st.recursive(
    st.sampled_from([1, 1.0, None, b"", b"1"]) | TEXTS.map("".join) | TEXTS.map("".join).map(Atom),
    lambda parts: st.one_of(
        st.lists(parts, max_size=3).map(List.adopt),
        st.lists(parts, max_size=3).map(List.adopt).map(Queue),
        st.lists(parts, max_size=3).map(Set.from_iterable),
        st.lists(st.tuples(parts, parts), max_size=2).map(Map.from_pairs),
        st.tuples(parts, parts),
        parts.map(Some),
        parts.map(WithDebug),
    ),
    max_leaves=4,
)


@pytest.mark.slow
def test_values_with_the_same_snapshot_are_equal() -> None:
    by_snapshot: dict[object, Any] = {}

    @settings(max_examples=150)
    @given(ANY_VALUE)
    def check(value: Any) -> None:
        assert equal(by_snapshot.setdefault(take_snapshot(value), value), value)

    check()
