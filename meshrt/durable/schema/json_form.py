"""Conversion between dataclasses and JSON data, directed by the annotations of their fields."""

from __future__ import annotations

from dataclasses import MISSING, Field, fields, is_dataclass
from functools import cache
from types import NoneType, UnionType
from typing import Any, get_args, get_origin, get_type_hints

LOCAL = {"local": True}
"""The metadata of a field that is not serialized."""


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


def from_data(type_: Any, data: Any) -> Any:
    """Return the value of `type_` that `to_data` has converted to `data`.

    Unknown keys are ignored, so that a later release can add fields.

    Raises:
        ValueError: `data` does not have the form of `type_`.
    """
    origin, arguments = get_origin(type_), get_args(type_)
    if origin is UnionType and arguments[1:] == (NoneType,):
        return None if data is None else from_data(arguments[0], data)
    if origin is tuple and isinstance(data, list):
        return tuple(from_data(arguments[0], item) for item in data)
    if origin is dict and isinstance(data, dict):
        return {from_data(str, key): from_data(arguments[1], item) for key, item in data.items()}
    if isinstance(type_, type) and is_dataclass(type_) and isinstance(data, dict):
        values = {}
        for field, field_type in _serialized_fields(type_):
            if field.name in data:
                values[field.name] = from_data(field_type, data[field.name])
            elif _default(field) is MISSING:
                raise ValueError(f"`{field.name}` is missing")
        return type_(**values)
    if data.__class__ is not type_:
        raise ValueError(f"expected {type_.__name__}, but got {data.__class__.__name__}")
    if isinstance(data, str):
        # JSON can represent a lone surrogate, which no stream or database accepts.
        data.encode()
    return data


@cache
def _serialized_fields(cls: Any) -> list[tuple[Field[Any], Any]]:
    types = get_type_hints(cls)
    return [(field, types[field.name]) for field in fields(cls) if field.metadata != LOCAL]


def _default(field: Field[Any]) -> object:
    return field.default if field.default_factory is MISSING else field.default_factory()
