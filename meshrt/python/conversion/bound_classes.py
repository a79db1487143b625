"""Bindings of structs to dataclasses, pydantic models and `TypedDict`s, and of `:data` types.

A binding creates and reads the instances of its class. `meshrt.python.conversion.marshalling`
converts the values of the fields. Reflection is imported on first use, because most programs bind
no class.

The parser turns a `:data` type into a bound struct with one field of type `Bytes`, whose stored
name identifies the codec. Messages, the store and schemas therefore treat it like any struct, and
its class identifies it where no static type is known.
"""

import sys
lazy from collections.abc import Sequence
lazy from typing import Any

from meshrt.python.conversion.convert import DICTS, wrong
from meshrt.python.errors import Mismatch
from meshrt.python.exception_mapping import text_of
from meshrt.python.imports.name_lookup import declared_class
from meshrt.values import TYPES, Panic, Some
lazy from meshrt.python.conversion.class_fields import (
    can_be_unset,
    creator_of,
    fields_of_class,
    is_unset,
    other_data_of,
    reader_of,
    values_of,
)

_BINDINGS: dict[type, Binding | DataBinding] = {}

BOUND_ATTRIBUTES: dict[type, list[str]] = {}
"""The field names of each bound class that has been used."""

DECODED_CLASSES: set[type] = set()
"""The classes of the objects that codecs have returned."""


def binding_of(struct: Any) -> Binding | DataBinding:
    """Return the binding of a compiled class. Panics if the Python class is missing or unfit."""
    if struct not in _BINDINGS:
        kind = DataBinding if hasattr(struct, "mesh_codec") else Binding
        _BINDINGS.setdefault(struct, kind(struct))
    return _BINDINGS[struct]


def struct_bound_to(cls: type) -> Any:
    """Return the compiled class of the struct that is bound to `cls`, or None."""
    for struct in list(TYPES.values()):
        name = getattr(struct, "mesh_bound_class", "")
        if name.endswith(f".{cls.__name__}") and binding_of(struct).cls is cls:
            return struct
    return None


def _drop_unreferenced(entries: dict[int, tuple[Any, Any]]) -> None:
    for key, entry in entries.copy().items():
        if sys.getrefcount(entry[0]) <= 2:
            entries.pop(key, None)


class DataBinding:
    """The correspondence between a `:data` type and the class `cls`, with `Binding`'s methods.

    They raise `Mismatch` if the codec fails or returns a value of the wrong class.
    """

    def __init__(self, struct: Any) -> None:
        self.struct = struct
        self.cls = declared_class(struct.mesh_bound_class, struct.__module__)

    def create(self, _original: Any, values: Sequence[Any]) -> Any:
        instance = self._apply("decode", values[0], self.cls)
        DECODED_CLASSES.add(type(instance))
        return instance

    def constructor_for(self, _instance: Any) -> Any:
        return self.struct

    def fields_of(self, instance: Any) -> list[Any]:
        if not isinstance(instance, self.cls):
            wrong(instance, f"`{self.struct.mesh_bound_class}`")
        return [self._apply("encode", instance, bytes | bytearray | memoryview)]

    def _apply(self, name: str, value: Any, expected: Any) -> Any:
        function = declared_class(f"{self.struct.mesh_codec}.{name}", self.struct.__module__)
        failed = f"cannot {name} a value of type `{self.struct.mesh_name}`"
        try:
            result = function(value)
        except Exception as failure:
            raise Mismatch(f"{failed}: {text_of(failure)}") from failure
        if not isinstance(result, expected):
            raise Mismatch(f"{failed}: its codec returned {type(result).__name__}")
        return result


class Binding:
    """The correspondence between the compiled class `struct` and the Python class `cls`.

    Attributes:
        fields: The fields of `cls`, by name.
        names: The name in `cls` of each field of the struct.
        unset_if_none: The names of the fields that the class leaves unset for Mesh's `None`. Each
            maps to whether its type also has a `Some` for Python's `None`.
        extended: By `id`, each instance whose struct has unknown fields, and their constructor.
    """

    def __init__(self, struct: Any) -> None:
        self.struct = struct
        self.title = f"`{struct.mesh_bound_class}`"
        self.cls = declared_class(struct.mesh_bound_class, struct.__module__)
        self.extended: dict[int, tuple[Any, Any]] = {}
        self.extended_limit = 0
        unfit = f"struct `{struct.mesh_name}` does not fit {self.title}"
        fields = fields_of_class(self.cls)
        if fields is None:
            raise Panic(f"{unfit}, which is not a dataclass, a pydantic 2 model or a TypedDict")
        self.fields = fields
        self.names: list[str] = []
        for name, slot in zip(struct.mesh_fields, struct.__match_args__, strict=True):
            # A keyword of either language has a trailing underscore in that language.
            found = [key for key in (name, name.removesuffix("_"), slot) if key in fields]
            if not found or found[0] in self.names:
                raise Panic(f"{unfit}, which has no field `{name}`")
            self.names.append(found[0])
        for name, field in fields.items():
            if field.is_required and name not in self.names:
                raise Panic(f"{unfit}, which requires `{name}`. Add that field to the struct")
        self.unset_if_none: dict[str, bool] = {}
        for name, type_ in zip(self.names, struct.mesh_types, strict=True):
            match type_ if can_be_unset(self.cls, fields[name]) else None:
                case ("Option", ("Option", _)):
                    self.unset_if_none[name] = True
                case ("Option", item) | (int() as item) if fields[name].default is None:
                    self.unset_if_none[name] = item == "Json"
        self._create = creator_of(self.cls, fields)
        # A struct that lacks a field of the class may always lose a value.
        self._read_all = reader_of(self.cls, self.names) if len(fields) == len(self.names) else None
        BOUND_ATTRIBUTES[self.cls] = list(fields)

    def create(self, original: Any, values: Sequence[Any]) -> Any:
        """Return an instance for the struct `original`, whose converted fields are `values`."""
        instance = self._instantiate(values)
        if original.mesh_constructor is not self.struct:
            # Dicts and classes with slots have neither room for this nor weak references.
            if len(self.extended) > self.extended_limit:
                _drop_unreferenced(self.extended)
                self.extended_limit = 2 * len(self.extended)
            self.extended[id(instance)] = instance, original.mesh_constructor
        return instance

    def constructor_for(self, instance: Any) -> Any:
        """Return the constructor of the struct that restores the unknown fields of an instance."""
        entry = self.extended.get(id(instance))
        return self.struct if entry is None else entry[1]

    def _instantiate(self, values: Sequence[Any]) -> Any:
        named = dict(zip(self.names, values, strict=True))
        for name in self.unset_if_none:
            if named[name] is None:
                del named[name]
            elif named[name].__class__ is Some:
                named[name] = named[name]._0
        try:
            return self._create(named)
        except RecursionError:
            raise
        except Exception as failure:
            raise Mismatch(f"cannot create {self.title}: {text_of(failure)}") from failure

    def fields_of(self, instance: Any) -> list[Any]:
        """Return the struct's fields from an instance or a dict. `...` selects a field's default.

        Raises `Mismatch` if a field is missing, or if the struct would lose a value.
        """
        if self._read_all is None or (values := self._read_all(instance)) is None:
            return self._checked_fields_of(instance)
        for name in self.unset_if_none:
            at = self.names.index(name)
            values[at] = self._option_of(instance, name, values[at])
        return values

    def _checked_fields_of(self, instance: Any) -> list[Any]:
        """Return `fields_of` a value whose data differs from the fields of the struct."""
        struct = self.struct
        if isinstance(instance, DICTS):
            rest = dict(instance)
        elif not issubclass(self.cls, dict) and isinstance(instance, self.cls):
            rest = other_data_of(instance) | values_of(instance)
        else:
            wrong(instance, self.title)
        values = []
        for name, field, type_ in zip(
            self.names, struct.mesh_fields, struct.mesh_types, strict=True
        ):
            if name not in rest and field not in struct.mesh_optional:
                found = type(instance).__name__
                raise Mismatch(f"expected {self.title}, found {found} without `{name}`")
            is_option = isinstance(type_, tuple) and type_[0] == "Option"
            is_none = field not in struct.mesh_defaults or (
                is_option and issubclass(self.cls, dict)
            )
            if name in rest and name in self.unset_if_none:
                rest[name] = self._option_of(instance, name, rest[name])
            values.append(rest.pop(name, None if is_none else ...))
        recreated = None
        for name, value in rest.items():
            if value is (self.fields[name].default if name in self.fields else None):
                continue
            # No value is lost if the class computes it again.
            if recreated is None:
                new = None if isinstance(instance, DICTS) else self._instantiate(values)
                recreated = {} if new is None else other_data_of(new) | values_of(new)
            if name not in recreated or (recreated[name] == value) is not True:
                raise Mismatch(
                    f"struct `{struct.mesh_name}` would lose the field `{name}` of a "
                    f"{type(instance).__name__}. Declare it in the struct and in {self.title}"
                )
        origin = getattr(instance, "__pydantic_generic_metadata__", {}).get("origin")
        if not isinstance(instance, DICTS) and self.cls not in (type(instance), origin):
            raise Mismatch(
                f"struct `{struct.mesh_name}` would turn `{type(instance).__name__}` into its base "
                f"class {self.title}. Bind the subclass, or declare the class as an opaque `type`"
            )
        return values

    def _option_of(self, instance: Any, name: str, value: Any) -> Any:
        """Return None for a field that is unset, and `Some(None)` for an explicit None."""
        if is_unset(instance, name):
            return None
        return Some(None) if value is None and self.unset_if_none[name] else value
