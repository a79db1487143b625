"""Conversion of Python values to Mesh types, and the error messages for type mismatches."""

import datetime
import decimal
from collections import OrderedDict, UserDict, deque
from concurrent.futures import Future
from typing import Any, ClassVar, NamedTuple

import pytest

from meshrt.python.conversion import convert
from meshrt.python.errors import Mismatch
from meshrt.python.exception_mapping import error_of, panic_of
from meshrt.values import Atom, Err, Panic


def named(value: object) -> str:
    """Return a stable test ID for `value`, with no memory address in it."""
    return str(getattr(value, "__name__", type(value).__name__))


class Index:
    """A stand-in for a NumPy integer."""

    def __init__(self, value: int) -> None:
        self.value = value

    def __index__(self) -> int:
        return self.value


class Text(str):
    __slots__ = ()


class Row(NamedTuple):
    name: str
    price: int


class Array:
    """A stand-in for a NumPy array."""

    def __init__(self, *items: Any) -> None:
        self.items = items

    def __len__(self) -> int:
        return len(self.items)

    def tolist(self) -> list[Any]:
        return list(self.items)


@pytest.mark.parametrize(
    ("reader", "value", "expected"),
    [
        (convert.to_int, 2**63 - 1, 2**63 - 1),
        (convert.to_int, Index(-5), -5),
        (convert.to_float, 3, 3.0),
        (convert.to_float, Index(3), 3.0),
        (convert.to_float, decimal.Decimal("0.5"), 0.5),
        (convert.to_str, Text("tea"), "tea"),
        (convert.to_bytes, bytearray(b"ab"), b"ab"),
        (convert.to_bytes, memoryview(b"ab"), b"ab"),
        (convert.to_bool, True, True),
        (convert.to_atom, "ok", Atom("ok")),
        (convert.to_ints, (1, Index(2)), [1, 2]),
        (convert.to_floats, Array(1.0, 2), [1.0, 2.0]),
        (convert.to_strs, deque(["a", "b"]), ["a", "b"]),
        (convert.to_items, {1}, [1]),
        (convert.to_json, {"b": (1, 2.5), "a": None}, '{"a":null,"b":[1,2.5]}'),
        (convert.to_datetime, datetime.datetime(1970, 1, 2, tzinfo=datetime.UTC), 86_400_000),
    ],
    ids=named,
)
def test_compatible_values_are_converted(reader: Any, value: object, expected: object) -> None:
    found = reader(value)
    assert found == expected
    assert found.__class__ is expected.__class__


@pytest.mark.parametrize(
    ("reader", "value", "text"),
    [
        (convert.to_int, "2", "expected Int, found str: '2'"),
        (convert.to_int, None, "expected Int, found None"),
        (convert.to_int, True, "expected Int, found bool: True"),
        (convert.to_int, 2.0, "expected Int, found float: 2.0"),
        (convert.to_int, 2**63, "expected Int, found an int beyond 64 bits"),
        (convert.to_ints, [1, -(2**63) - 1], "expected Int, found an int beyond 64 bits"),
        (convert.to_ints, [1, "2"], "expected Int, found str: '2'"),
        (convert.to_ints, [True], "expected Int, found bool: True"),
        (convert.to_float, "1.5", "expected Float, found str: '1.5'"),
        (convert.to_float, False, "expected Float, found bool: False"),
        (convert.to_str, b"ab", "expected String, found bytes: b'ab'"),
        (convert.to_str, 10**50, f"expected String, found int: 1{'0' * 38}…"),
        (convert.to_bool, 1, "expected Bool, found int: 1"),
        (convert.to_items, {}, "expected List, found dict"),
        (convert.to_items, "ab", "expected List, found str: 'ab'"),
        (convert.to_items, iter([]), "expected List, found list_iterator"),
        (convert.to_dict, [], "expected Map, found list"),
        (convert.to_json, float("nan"), "expected Json: Out of range float values"),
        (
            convert.to_datetime,
            datetime.datetime(2024, 1, 1),
            "expected DateTime, found a datetime without a time zone",
        ),
        (convert.to_iterator, 5, "expected Iter, found int: 5"),
    ],
    ids=named,
)
def test_incompatible_values_are_rejected(reader: Any, value: object, text: str) -> None:
    with pytest.raises(Mismatch) as failure:
        reader(value)
    assert str(failure.value).startswith(text)


def test_tuple_length_is_checked() -> None:
    assert convert.to_tuple([1, 2], 2) == [1, 2]
    with pytest.raises(Mismatch, match="expected a tuple of 2, found a list of 3"):
        convert.to_tuple([1, 2, 3], 2)
    with pytest.raises(Mismatch, match="expected a tuple of 2, found dict"):
        convert.to_tuple({1: 2, 3: 4}, 2)


@pytest.mark.parametrize("mapping", [{"a": 1}, OrderedDict(a=1), UserDict(a=1)], ids=named)
def test_any_mapping_converts_to_a_map(mapping: Any) -> None:
    found = convert.to_plain_map(mapping, str, int)
    assert found.pairs() == [("a", 1)]
    with pytest.raises(Mismatch, match="expected Int, found str: 'a'"):
        convert.to_plain_map(mapping, int, int)


def test_converted_collections_are_copies() -> None:
    given = [1, 2]
    assert convert.to_ints(given) is not given
    entries = {"a": 1.5}
    found = convert.to_plain_map(entries, str, float)
    entries["b"] = 2.5
    assert len(found) == 1


def test_unexpected_coroutine_suggests_awaiting_it() -> None:
    async def fetch() -> int:
        return 1

    with pytest.raises(Mismatch) as failure:
        convert.to_int(fetch())
    expected = "expected Int, found coroutine; await it in the Python function"
    assert str(failure.value) == expected


class Item:
    mesh_defaults: ClassVar[dict[str, object]] = {}
    mesh_name = "Item"
    mesh_fields = ("name", "price")
    __match_args__ = ("name", "price")


def test_struct_converts_from_any_value_with_its_fields() -> None:
    for value in ({"name": "tea", "price": 4, "more": 0}, ("tea", 4), ["tea", 4], Row("tea", 4)):
        assert list(convert.to_fields(value, Item)) == ["tea", 4]
    for value, text in (
        ({"name": "tea"}, "expected Item, found dict without `price`"),
        (("tea",), "expected Item, found a tuple of 1"),
        (5, "expected Item, found int: 5"),
        (None, "expected Item, found None"),
    ):
        with pytest.raises(Mismatch) as failure:
            convert.to_fields(value, Item)
        assert str(failure.value) == text


def test_exceptions_become_panics_or_errors() -> None:
    assert panic_of(ValueError("bad"), "f").message == "f: ValueError: bad"
    assert panic_of(KeyError(), "f").message == "f: KeyError"
    assert panic_of(Mismatch("expected Int, found None"), "f").message == (
        "f: expected Int, found None"
    )
    own = Panic("the program's")
    assert panic_of(own, "f") is own
    assert error_of(ValueError("bad"), "f") == Err("ValueError: bad")
    failure = KeyError("a")
    assert error_of(failure, "f", LookupError)._0 is failure
    for other, caught in ((own, None), (own, Exception), (failure, ValueError)):
        with pytest.raises(Panic):
            error_of(other, "f", caught)


def test_unit_result_does_not_discard_a_future() -> None:
    for value in (Future(), [Future()]):
        with pytest.raises(Mismatch, match=r"found (list of )?Future"):
            convert.to_unit(value)
