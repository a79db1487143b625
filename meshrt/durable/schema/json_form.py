"""Conversion between dataclasses and JSON data, directed by the annotations of their fields."""

from dataclasses import MISSING, Field, fields, is_dataclass
from functools import cache
from types import NoneType, UnionType
from typing import Any, get_args, get_origin, get_type_hints

LOCAL = {"local": True}
"""The metadata of a field that is not serialized."""

# This bound excludes NaN and the infinities, which are not JSON, and keeps sums finite.
_MAX_NUMBER = 1e300


class FormError(ValueError):
    """Data that does not have the form of its type. `path` locates it, as in `.rows[2].name`."""

    path = ""


def to_data(value: Any) -> Any:
    """Return `value` as JSON data. A field that has its default value is omitted."""
    if isinstance(value, tuple):
        return [to_data(item) for item in value]
    if isinstance(value, dict):
        return {key: to_data(item) for key, item in value.items()}
    if not is_dataclass(value):
        return value
    return {
        field.name: to_data(item)
        for field, _ in _serialized_fields(value.__class__)
        if (item := getattr(value, field.name)) != _default(field)
    }


def from_data(type_: Any, data: Any, *, allow_surrogates: bool = False) -> Any:
    """Return the value of `type_` that `to_data` has converted to `data`.

    Unknown keys are ignored, so that a later release can add fields. A `float` can be an integer,
    and an optional one is None if it is not finite. Of a union of dataclasses, the first one that
    knows the most keys is selected. Another type in a union must come first.

    JSON can represent a lone surrogate, which no stream or database accepts. A caller that escapes
    the strings can pass `allow_surrogates`.

    Raises:
        ValueError: `data` does not have the form of `type_`. Except for a surrogate, the error is
            a `FormError`.
    """
    return _convert(type_, data, allow_surrogates)


def _convert(type_: Any, data: Any, allow_surrogates: bool) -> Any:
    if type_ in (data.__class__, object) or (type_ is float and data.__class__ is int):
        if type_ is str and not allow_surrogates:
            data.encode()
        elif type_ in (int, float) and not abs(data) < _MAX_NUMBER:
            raise FormError("the number is out of range")
        return data
    origin, arguments = get_origin(type_), get_args(type_)
    if origin is UnionType:
        is_infinite = float in arguments and data.__class__ is float and not abs(data) < _MAX_NUMBER
        if NoneType in arguments and (data is None or is_infinite):
            return None
        return _convert(_select_case(arguments, data), data, allow_surrogates)
    if origin is tuple and isinstance(data, list):
        types = arguments[:1] * len(data) if arguments[-1] is ... else arguments
        if len(types) != len(data):
            raise FormError(f"expected {len(types)} items, but got {len(data)}")
        return tuple(_part(types[at], data, at, allow_surrogates) for at in range(len(data)))
    if origin is dict and isinstance(data, dict):
        return {
            _convert(str, key, allow_surrogates): _part(arguments[1], data, key, allow_surrogates)
            for key in data
        }
    if isinstance(type_, type) and is_dataclass(type_) and isinstance(data, dict):
        values = {}
        for field, field_type in _serialized_fields(type_):
            if field.name in data:
                values[field.name] = _part(field_type, data, field.name, allow_surrogates)
            elif _default(field) is MISSING:
                raise FormError(f"`{field.name}` is missing")
        return type_(**values)
    raise FormError(f"expected {type_.__name__}, but got {data.__class__.__name__}")


def _part(type_: Any, data: Any, key: int | str, allow_surrogates: bool) -> Any:
    """Convert `data[key]`, and add the key to the path of an error."""
    try:
        return _convert(type_, data[key], allow_surrogates)
    except FormError as error:
        error.path = (f"[{key}]" if isinstance(key, int) else f".{key}") + error.path
        raise


def _select_case(cases: tuple[Any, ...], data: object) -> Any:
    records: list[Any] = [case for case in cases if is_dataclass(case)]
    if not (records and isinstance(data, dict)):
        return cases[0]
    return max(records, key=lambda case: sum(f.name in data for f, _ in _serialized_fields(case)))


@cache
def _serialized_fields(cls: Any) -> list[tuple[Field[Any], Any]]:
    types = get_type_hints(cls)
    return [(field, types[field.name]) for field in fields(cls) if field.metadata != LOCAL]


def _default(field: Field[Any]) -> object:
    return field.default if field.default_factory is MISSING else field.default_factory()
