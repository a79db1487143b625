"""Dictionaries in messages to other nodes."""

from typing import Any

import pytest

from meshrt.process.core import named_dictionaries
from meshrt.process.core.named_dictionaries import local_arguments, takes, with_names
from meshrt.values.dictionaries import ClassDictionary, Dictionary
from meshrt.values.panic import Panic

KEYS = ("Show for T1", "<zero> for T1")
BY_CLASS = ClassDictionary("Show", {"show": 0})
INT = Dictionary("Show for Int", {"show": lambda _: "int"})
TIME = Dictionary("Show for DateTime", {"show": lambda _: "time"}, has_default=False)


def of_list(item: Any = BY_CLASS) -> Dictionary:
    return Dictionary("Show for List", {"show": lambda items: item["show"](items[0])}, item)


def entry(me: object, value: object, show: object = BY_CLASS, zero: object = None) -> None:
    """Represent a generic function."""


takes(entry, *KEYS)


@pytest.fixture(autouse=True)
def registered(monkeypatch: pytest.MonkeyPatch) -> None:
    table = {TIME.name: (__name__, TIME), "Show for List": (__name__, of_list)}
    monkeypatch.setattr(named_dictionaries, "DICTIONARIES", table)


def test_dictionary_that_equals_its_default_is_not_sent() -> None:
    assert with_names((1,), KEYS, of_list(INT), None) == (1,)


def test_receiver_rebuilds_a_nested_dictionary() -> None:
    value, show, zero = local_arguments(entry, 1, with_names((1,), KEYS, of_list(TIME), 0.0))
    assert (value, show["show"]([1]), zero) == (1, "time", 0.0)


def test_keys_match_the_parameters_of_another_build() -> None:
    sent = with_names((1,), ("Other for T1", KEYS[1]), TIME, False)
    assert local_arguments(entry, 1, sent) == (1, BY_CLASS, False)


def nested(depth: int) -> object:
    return None if depth == 0 else ("name", "Show for List", (nested(depth - 1),))


@pytest.mark.parametrize(
    ("extra", "reason"),
    [
        ("text", "wrong number of arguments"),
        ((1, 2), "wrong number of arguments"),
        (((KEYS[0], ("name", "Show for Map", ())),), "this build never uses Show for Map"),
        (((KEYS[0], ("name", "Show for List", ())),), "malformed dictionary"),
        (((KEYS[0], 5),), "malformed dictionary"),
        (((KEYS[0], nested(150)),), "malformed dictionary"),
    ],
)
def test_invalid_dictionaries_are_refused(extra: object, reason: str) -> None:
    assert local_arguments(entry, 1, (1, extra)) == reason


def test_lookup_by_class_never_guesses() -> None:
    by_class = ClassDictionary("Show", {"show": 0})
    by_class.add(INT, int)
    assert by_class["show"](True) == "int"
    by_class.add(TIME, int)
    with pytest.raises(Panic, match="cannot select between Show for DateTime and Show for Int"):
        by_class["show"](1)
    with pytest.raises(Panic, match="class str does not implement Show"):
        by_class["show"]("a")
    with pytest.raises(Panic, match="static method `make`"):
        by_class["make"]
