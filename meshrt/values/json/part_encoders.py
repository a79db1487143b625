"""JSON encoders for the parts of a value: its items, entries and fields.

The JSON form of a part depends on its static type, because a `Json` shares its class with String,
and a `DateTime` with Int. For example, take the encoder of a `List<Page<Json>>`. It carries the
encoder of its type argument `Page<Json>`, which carries the encoder of `Json`. The class `Page`
describes the types of its fields in `mesh_types`, where the descriptor `("List", 0)` means a list
of the first type argument. Together they determine the encoder of that field.
"""

from collections.abc import Callable, Sequence
from operator import call
from typing import Final, Protocol

from meshrt.values import List, Map, Some, Struct
from meshrt.values.adt import Descriptor
from meshrt.values.json.datetimes import json_datetime
from meshrt.values.json.encode import (
    Encoder,
    json_array,
    json_float,
    json_object,
    json_string,
    json_value,
    with_arguments,
)

__mesh_preemptible__ = True

_LEAVES: Final[dict[Descriptor, Encoder]] = {
    "Bool": lambda value: "true" if value else "false",
    "DateTime": json_datetime,
    "Decimal": str,
    "Float": json_float,
    "Int": str,
    "Json": str,
    "String": json_string,
}


def element_encoder(encode: Encoder) -> Encoder:
    """Return the encoder of the values in the List, Map or Option that `encode` encodes."""
    arguments = _arguments_of(encode)
    return arguments[-1] if arguments else json_value


def field_encoder(encode: Encoder, cls: type[Struct], at: int) -> Encoder:
    """Return the encoder of the field at position `at` of the struct that `encode` encodes."""
    return _encoder(cls.mesh_types[at], _arguments_of(encode))


def _arguments_of(encode: Encoder) -> Sequence[Encoder]:
    """Return the encoders of the type arguments. There are none if `json_value` encodes them."""
    return getattr(encode, "mesh_arguments", ())


def _encoder(type_: Descriptor, parameters: Sequence[Encoder]) -> Encoder:
    """Return the encoder of a type. `parameters` encode the type parameters that it mentions."""
    if isinstance(type_, int):
        return parameters[type_] if parameters else json_value
    if not isinstance(type_, tuple):
        return _LEAVES.get(type_, json_value)
    if type_[0] == "Type":
        return _declared([_encoder(argument, parameters) for argument in type_[2:]])
    if type_[0] == "Tuple" and type_[1:]:
        return _tuple([_encoder(item, parameters) for item in type_[1:]])
    if (container := _CONTAINERS.get(type_[0])) is None:
        return json_value
    element = _encoder(type_[-1], parameters)
    return with_arguments(container(element), element)


def _declared(arguments: Sequence[Encoder]) -> Encoder:
    if not arguments:
        return _by_method
    return with_arguments(lambda value: value.mesh_to_json(*arguments), *arguments)


class _Derived(Protocol):
    def mesh_to_json(self) -> str: ...


def _by_method(value: _Derived) -> str:
    return value.mesh_to_json()


def _tuple(encoders: Sequence[Encoder]) -> Encoder:
    return lambda items: json_array([*map(call, encoders, items, strict=True)])


def _list(element: Encoder) -> Encoder:
    if element is _by_method:
        # A long list of structs is common, so this saves a call for each item.
        return lambda items: json_array([item.mesh_to_json() for item in items.to_python()])

    def encode(items: List) -> str:
        return json_array([element(item) for item in items.to_python()])

    return encode


def _map(element: Encoder) -> Encoder:
    def encode(entries: Map) -> str:
        return json_object([(key, element(item)) for key, item in entries.pairs()])

    return encode


def _option(element: Encoder) -> Encoder:
    return lambda option: element(option._0) if isinstance(option, Some) else "null"


_CONTAINERS: Final[dict[Descriptor, Callable[[Encoder], Encoder]]] = {
    "List": _list,
    "Map": _map,
    "Option": _option,
}
