"""Translation of the changes of a value to a JSON Patch (RFC 6902).

The JSON form of a part depends on its static type, because a `Json` shares its class with String,
and a `DateTime` with Int. The compiler supplies only the encoder of the whole value, so the encoder
of a part is derived from it. For example, an item of a list is encoded as a list of one item, and
the brackets are cut off. A patch therefore cannot disagree with `Json.encode`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final, NamedTuple

from meshrt.values import EMPTY_LIST, NONE, List, Map, Some, Struct, Variant
from meshrt.values.changes import Change, Kind
from meshrt.values.json.encode import json_array, json_string

__mesh_preemptible__ = True

Encoder = Callable[[Any], str]
"""A function that returns the JSON text of the values of one type."""

# If the operations take more characters than this, not counting their values, the patch is compared
# with the whole value. Each operation repeats its path, so the patch can be much longer.
_SMALL_OVERHEAD: Final = 1 << 14


class _Operation(NamedTuple):
    name: str
    path: str
    value: str = ""

    def text(self) -> str:
        value = f',"value":{self.value}' if self.value else ""
        return f'{{"op":"{self.name}","path":{json_string(self.path)}{value}}}'


def root_patch(value: Any, encode: Encoder) -> str:
    """Return the patch that replaces any document with `value`. Panics if it has no JSON form."""
    return f"[{_Operation('replace', '', encode(value)).text()}]"


def json_patch(value: Any, changes: Sequence[Change], encode: Encoder) -> str:
    """Return the patch for the `changes` that have led to `value`.

    Unchanged parts are not encoded. Panics if a changed part has no JSON form.
    """
    texts: list[str] = []
    overhead = 0
    whole = ""
    for operation in _operations("", value, changes, encode):
        texts.append(operation.text())
        overhead += len(texts[-1]) - len(operation.value)
        if overhead > _SMALL_OVERHEAD:
            whole = whole or root_patch(value, encode)
            if overhead > len(whole):
                return whole
    return json_array(texts)


def _operations(
    path: str, value: Any, changes: Sequence[Change], encode: Encoder
) -> Iterator[_Operation]:
    """Yield the operations for the part at `path`, whose new content is `value`."""
    for change in changes:
        match change:
            case (Kind.REPLACE, _):
                # Some libraries reject `replace` for the key "-". For a key, `add` means the same.
                yield _Operation("add" if path.endswith("/-") else "replace", path, encode(value))
            case (Kind.EDIT, step, inner):
                yield from _edit(path, value, step, inner, encode)
            case (Kind.INSERT, key, item):
                yield _Operation("add", _member_path(path, key), _entry_encoder(encode)(item))
            case (Kind.DELETE, key):
                yield _Operation("remove", _member_path(path, key))
            case (Kind.SPLICE, index, count, items):
                for at in reversed(range(index + len(items), index + count)):
                    yield _Operation("remove", f"{path}/{at}")
                for offset, text in enumerate(map(_item_encoder(encode), items)):
                    name = "replace" if offset < count else "add"
                    yield _Operation(name, f"{path}/{index + offset}", text)


def _edit(
    path: str, value: Any, step: Any, changes: Sequence[Change], encode: Encoder
) -> Iterator[_Operation]:
    if isinstance(value, Some):
        return _operations(path, value._0, changes, lambda part: encode(Some(part)))
    if isinstance(value, List):
        return _operations(f"{path}/{step}", value[step], changes, _item_encoder(encode))
    if isinstance(value, Map):
        return _operations(_member_path(path, step), value[step], changes, _entry_encoder(encode))
    cls = value.__class__
    at = cls.mesh_keys.index(step)
    field_path = _member_path(path, cls.mesh_fields[at])
    encode_field = _field_encoder(value, at, encode)
    return _operations(field_path, cls.mesh_parts(value)[at], changes, encode_field)


def _member_path(path: str, name: str) -> str:
    """Return the JSON Pointer (RFC 6901) of a member of the object at `path`."""
    return f"{path}/{name.replace('~', '~0').replace('/', '~1')}"


def _item_encoder(encode_list: Encoder) -> Encoder:
    return lambda item: encode_list(List.of(item))[1:-1]


def _entry_encoder(encode_map: Encoder) -> Encoder:
    return lambda item: encode_map(Map({"": item}))[len('{"":') : -1]


def _field_encoder(struct: Struct, at: int, encode_struct: Encoder) -> Encoder:
    """Return the encoder of the field at position `at`, which encodes a struct of placeholders."""
    cls: Any = struct.__class__
    blanks = [_placeholder(part) for part in cls.mesh_parts(struct)]
    before, label, rest = encode_struct(cls(*blanks)).partition(
        f"{json_string(cls.mesh_fields[at])}:"
    )
    # The text of a placeholder has no comma.
    _, comma, after = rest.partition(",")
    start, stop = len(before + label), -len(comma + after or "}")
    return lambda part: encode_struct(cls(*blanks[:at], part, *blanks[at + 1 :]))[start:stop]


class _Omitted:
    """The placeholder for a struct or a variant."""

    def mesh_to_json(self, *_encoders: Encoder) -> str:
        return "0"


def _placeholder(part: Any) -> Any:
    """Return a value that the encoder of `part` turns into a short text."""
    if isinstance(part, str):
        return "0"  # This is valid as a String and as a Json.
    if isinstance(part, List):
        return EMPTY_LIST
    if isinstance(part, Map):
        return Map()
    if part is NONE or isinstance(part, Some):
        return NONE
    return _Omitted() if isinstance(part, Struct | Variant) else part
