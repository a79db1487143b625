"""Translation of the changes of a value to a JSON Patch (RFC 6902).

Each operation encodes only the part that has changed, with the encoder of that part's static type.
"""

from collections.abc import Iterator, Sequence
from typing import Any, Final, NamedTuple

from meshrt.values import List, Map, Some, Struct
from meshrt.values.changes import Change, Kind
from meshrt.values.json.encode import Encoder, json_array, json_string
from meshrt.values.json.part_encoders import element_encoder, field_encoder
from meshrt.values.sizes import exceeds

__mesh_preemptible__ = True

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
    overhead, limit = 0, _SMALL_OVERHEAD
    whole = ""
    for operation in _operations("", value, changes, encode):
        texts.append(operation.text())
        overhead += len(texts[-1]) - len(operation.value)
        if overhead > limit:
            limit = 2 * overhead
            # Encoding a far larger value would cost more than the patch.
            if whole or not exceeds(value, limit):
                whole = whole or root_patch(value, encode)
                if overhead > len(whole):
                    return whole
                limit = len(whole)
    return json_array(texts)


def _operations(
    path: str, value: Any, changes: Sequence[Change], encode: Encoder
) -> Iterator[_Operation]:
    """Yield the operations for the part at `path`, whose new content is `value`."""
    if changes and not isinstance(value, List | Map | Some | Struct):
        # The parts of a variant have no encoders.
        changes = [(Kind.REPLACE, value)]
    for change in changes:
        match change:
            case (Kind.REPLACE, _):
                # Some libraries reject `replace` for the key "-". For a key, `add` means the same.
                yield _Operation("add" if path.endswith("/-") else "replace", path, encode(value))
            case (Kind.EDIT, step, inner):
                yield from _edit(path, value, step, inner, encode)
            case (Kind.INSERT, key, item):
                yield _Operation("add", _member_path(path, key), element_encoder(encode)(item))
            case (Kind.DELETE, key):
                yield _Operation("remove", _member_path(path, key))
            case (Kind.SPLICE, index, count, items):
                for at in reversed(range(index + len(items), index + count)):
                    yield _Operation("remove", f"{path}/{at}")
                for offset, text in enumerate(map(element_encoder(encode), items)):
                    name = "replace" if offset < count else "add"
                    yield _Operation(name, f"{path}/{index + offset}", text)


def _edit(
    path: str, value: Any, step: Any, changes: Sequence[Change], encode: Encoder
) -> Iterator[_Operation]:
    if isinstance(value, Some):
        return _operations(path, value._0, changes, element_encoder(encode))
    if isinstance(value, List):
        return _operations(f"{path}/{step}", value[step], changes, element_encoder(encode))
    if isinstance(value, Map):
        return _operations(_member_path(path, step), value[step], changes, element_encoder(encode))
    cls = value.__class__
    at = cls.mesh_keys.index(step)
    field_path = _member_path(path, cls.mesh_fields[at])
    encode_field = field_encoder(encode, cls, at)
    return _operations(field_path, cls.mesh_parts(value)[at], changes, encode_field)


def _member_path(path: str, name: str) -> str:
    """Return the JSON Pointer (RFC 6901) of a member of the object at `path`."""
    return f"{path}/{name.replace('~', '~0').replace('/', '~1')}"
