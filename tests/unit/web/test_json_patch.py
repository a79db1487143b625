"""The translation of changes to JSON Patch. tests/properties has the test with random types."""

import json
from itertools import pairwise
from math import inf
from typing import Any
from unittest.mock import Mock

import jsonpatch
import pytest

from meshrt.values import NONE, List, Map, Panic, Some, Struct
from meshrt.values.changes import diff
from meshrt.values.json.encode import json_value, with_arguments
from meshrt.web.watches.json_patch import json_patch


class Note(Struct):
    """A struct whose `raw` has the type Json."""

    __slots__ = ("parts", "raw", "text")
    mesh_type = mesh_name = "JsonPatchTest.Note"
    mesh_derives = frozenset({"Json"})
    mesh_types = (0, "Json", "String")

    def __init__(self, parts: Any, raw: str, text: str) -> None:
        self.parts = parts
        self.raw = raw
        self.text = text

    def mesh_to_json(self) -> str:
        return (
            f'{{"parts":{json_value(self.parts)},"raw":{self.raw},"text":{json_value(self.text)}}}'
        )


def operations(old: Any, new: Any) -> list[tuple[Any, ...]]:
    """Check the patch with the `jsonpatch` library, and return its operations."""
    patch = json.loads(json_patch(new, diff(old, new), json_value))
    assert jsonpatch.apply_patch(json.loads(json_value(old)), patch) == json.loads(json_value(new))
    return [tuple(operation.values()) for operation in patch]


def test_parts_are_encoded_by_their_static_type() -> None:
    old, new = (Some(List.of(Note(List.of(1, 2), text, text))) for text in ("[1,2]", "[3,4]"))
    assert operations(old, new) == [("replace", "/0/raw", [3, 4]), ("replace", "/0/text", "[3,4]")]


def test_tuple_is_replaced_by_an_array_of_its_static_types(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Note, "mesh_types", (("Tuple", "Json", "String"), "Json", "String"))
    old, new = (Note((text, text), "0", "") for text in ("[1]", "[2]"))
    patch = json_patch(new, diff(old, new), json_value)
    assert patch == '[{"op":"replace","path":"/parts","value":[[2],"[2]"]}]'


def test_parts_are_encoded_by_the_encoders_of_the_type_arguments() -> None:
    encode_note, encode_list = Mock(), Mock()
    encode = with_arguments(encode_note, with_arguments(encode_list, str))
    old, new = (Note(List.of(*items), "0", "") for items in (["1"], ["1", "[2]"]))
    patch = json_patch(new, diff(old, new), encode)
    assert patch == '[{"op":"add","path":"/parts/1","value":[2]}]'
    assert not (encode_note.called or encode_list.called)


@pytest.mark.parametrize("part", [List.of(inf), Map({"a": inf}), Some(inf), Note(inf, "0", "")])
def test_unchanged_parts_are_not_encoded(part: Any) -> None:
    old, new = Note(part, "0", "a"), Note(part, "0", "b")
    patch = json_patch(new, diff(old, new), json_value)
    assert patch == '[{"op":"replace","path":"/text","value":"b"}]'


def test_changed_part_without_a_json_form_panics() -> None:
    with pytest.raises(Panic, match="only finite numbers"):
        operations(List.of(1.0), List.of(inf))


@pytest.mark.parametrize("key", ["", "-", "~", "/", "~1", "a/-", '"\n', "0"])
def test_any_key_can_be_added_replaced_and_removed(key: str) -> None:
    maps = [Map({"a": NONE} | entry) for entry in ({}, {key: NONE}, {key: Some(1)}, {})]
    for old, new in pairwise(maps):
        assert len(operations(old, new)) == 1


@pytest.mark.parametrize("middle", [[], [7], [7, 8], [7, 8, 9]])
def test_splice_removes_replaces_and_adds(middle: list[int]) -> None:
    assert len(operations(List.of(0, 1, 2, 3), List.of(0, *middle, 3))) == max(2, len(middle))


def test_patch_that_repeats_a_long_path_becomes_the_whole_value() -> None:
    old, new = (Map({"k" * 1000: List.from_iterable(range(size))}) for size in (100, 1))
    assert [operation[:2] for operation in operations(old, new)] == [("replace", "")]


def test_long_patch_does_not_encode_a_far_larger_value() -> None:
    # Encoding the whole map would panic.
    old = new = Map({f"card {number}": 0.0 for number in range(100_000)} | {"other": inf})
    for number in range(3000):
        new = new.put(f"card {number}", 1.0)
    assert len(json.loads(json_patch(new, diff(old, new), json_value))) == 3000
