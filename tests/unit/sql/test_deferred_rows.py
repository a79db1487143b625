"""A row that still holds its driver's values behaves like the map of their Strings."""

import pickle
from collections.abc import Callable
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.sql import row_decoding
from meshrt.sql.row_decoding import decode_row, row_column, row_optional, row_values
from meshrt.sql.rows import table_of
from meshrt.values import Map, display
from meshrt.values.sameness import is_same
from meshrt.values.sql_strings import EMPTY, NULL

VALUES = st.one_of(
    st.none(),
    st.integers(-(2**63), 2**63 - 1),
    st.floats(allow_nan=False),
    st.sampled_from(["", " 7 ", "1.5", "true", "x", "2024-02-29 10:00:00", b"", b"12", b"\xff"]),
)
KINDS = ("int", "float", "string", "bool", "decimal", "datetime", "bytes")
WIDE = [f"c{number}" for number in range(20)]


def row_of(names: list[str], *values: object) -> Map:
    row: Map = table_of(names, [values])[0]
    return row


@given(
    st.lists(st.tuples(st.sampled_from(["a", "b", "a:1"]), VALUES), min_size=1, max_size=4),
    st.sampled_from(KINDS),
    st.sampled_from([row_column, row_optional]),
    st.booleans(),
)
def test_picked_value_decodes_like_its_text(
    columns: list[tuple[str, object]], kind: str, read: Callable[..., Any], is_built: bool
) -> None:
    names, values = [name for name, _ in columns], [value for _, value in columns]
    parse = getattr(row_decoding, f"row_{kind}")
    expected = decode_row(row_of(names, *values), lambda row: read(row, "a", parse))
    row = row_of(names, *values)
    if is_built:
        len(row)
    for value in (row_values(row, ("a",)), row_values(row, ("b", "a"))[1]):
        found = decode_row(row, lambda row, value=value: read(row, "a", parse, value))
        assert display(found) == display(expected)


def test_decoding_does_not_build_the_map() -> None:
    row = row_of(["n", "x", "nothing"], 7, 0.5, None)
    assert row_values(row, ("x", "n", "nothing", "missing")) == (0.5, 7, None, None)
    assert row.entries is None


def test_row_that_was_changed_in_place_is_decoded_from_its_map() -> None:
    row = row_of(["n"], 7)
    row.own_entries()["n"] = "8"
    assert row_values(row, ("n",)) == "8"


def test_null_and_empty_text_keep_their_meaning() -> None:
    row = row_of(["a", "b"], None, "")
    assert row["a"] is NULL
    assert row["b"] is EMPTY


@pytest.mark.parametrize(
    "use",
    [
        len,
        hash,
        display,
        pickle.dumps,
        Map.keys,
        Map.values,
        lambda row: row["c3"],
        lambda row: "c3" in row,
        lambda row: row.put("c3", "new").pairs(),
        lambda row: row.delete("c3").pairs(),
        lambda row: Map({"z": "1"}).merge(row).pairs(),
        lambda row: row.put("z", "1").updates_since(row),
        lambda row: row.last_keys(2),
        lambda row: is_same(row, Map({name: name[1:] for name in WIDE})),
    ],
)
def test_first_use_of_a_row_finds_its_strings(use: Callable[[Map], object]) -> None:
    row, plain = row_of(WIDE, *range(20)), Map({name: name[1:] for name in WIDE})
    assert use(row) == use(plain)
    assert row_values(row, ("c3",)) == "3"
    assert row == plain


def test_row_is_built_once_if_another_thread_is_faster() -> None:
    class Layout:
        builds = 0

        def entries_of(self, record: str) -> dict[str, str]:
            self.builds += 1
            if self.builds == 1:
                row.own_entries()["a"] = "changed by its owner"
            return {"a": record}

    (row,) = Map.deferred(Layout(), ["first"])
    assert row["a"] == "changed by its owner"
