"""The conversion of JSON to a value of any storable type, which need not derive `Json`.

A type that can derive `Json` has the same form here. Unlike a program's decoder, this one rejects
unknown members, because a person has typed the document.
"""

import re
from base64 import b64decode
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any, Final

from meshc.types.environment.declarations import (
    BUILT_IN_STRUCTS,
    BUILT_IN_SUMS,
    StructInfo,
    SumInfo,
    TypeInfo,
)
from meshc.types.terms.print import show_stored
from meshc.types.terms.term import INT, TCon, TTuple, Type, prune, substitute
from meshrt.values import NONE, TYPES, Atom, Map, Queue, Set
from meshrt.values.collections.range import Range
from meshrt.values.json import decode
from meshrt.values.json.datetimes import json_to_datetime
from meshrt.values.json.decimals import json_to_decimal
from meshrt.values.json.decode import JsonMismatch
from meshrt.values.json.parse import parse
from meshrt.values.structs.bytes_error import BytesError
from meshrt.values.structs.typed_names import Group, Name
from meshrt.values.structs.workflows import Run, Signal, Stream
from meshrt.values.wide_integers import WIDE_INTEGERS, WideInteger
lazy from meshc.types.typed import TypedModule

Declarations = Mapping[str, StructInfo | SumInfo]
"""The types of a project, by stored name."""

_TYPED_NAMES: Final[dict[str, Callable[[str, str], object]]] = {
    "Name": Name,
    "Group": Group,
    "Signal": Signal,
    "Stream": Stream,
}


class UnknownType(Exception):
    """A type is not among the declarations. The message is its name."""


def declarations_of(modules: Sequence[TypedModule]) -> Declarations:
    """Return the structs and the sum types of `modules`."""
    return {
        info.stored_name: info
        for module in modules
        for info in module.interface.types.values()
        if isinstance(info, StructInfo | SumInfo)
    }


def value_of(text: str, type: str, declarations: Declarations) -> Any:
    """Return the value of the JSON `text`, for a type as `show_stored` prints it.

    The modules of `declarations` must be loaded. Raises `JsonSyntaxError`, `JsonMismatch` or
    `UnknownType`.
    """
    tokens = re.findall(r"[<>(),]|[^<>(),\s]+", type)[::-1]
    try:
        type_ = _parse_type(tokens)
    except IndexError:
        raise UnknownType(type) from None
    try:
        return _Converter(declarations).convert(type_, parse(text))
    except RecursionError:
        raise JsonMismatch("it is nested too deeply") from None


def _parse_type(tokens: list[str]) -> Type:
    """Remove one type from the end of the reversed `tokens`."""
    if tokens[-1] == "(":
        return TTuple(_parse_arguments(tokens))
    stored_name = tokens.pop()
    module, _, name = stored_name.rpartition(".")
    args = _parse_arguments(tokens) if tokens[-1:] == ["<"] else ()
    return TCon(name, args, module or None, stored_name=stored_name)


def _parse_arguments(tokens: list[str]) -> tuple[Type, ...]:
    types = []
    while tokens.pop() not in (">", ")"):
        if tokens[-1] != ")":
            types.append(_parse_type(tokens))
    return tuple(types)


def _bytes(tree: Any) -> bytes:
    try:
        return b64decode(decode.json_to_string(tree), validate=True)
    except ValueError:
        raise JsonMismatch("expected Base64") from None


def _wide_integer(cls: type[WideInteger], tree: Any) -> WideInteger:
    value = cls.parse(decode.json_to_json(tree))
    if value is None:
        raise JsonMismatch(f"expected {cls.__name__}")
    return value


_SCALARS: Final[dict[str, Callable[[Any], Any]]] = {
    "Int": decode.json_to_int,
    "Float": decode.json_to_float,
    "Bool": decode.json_to_bool,
    "String": decode.json_to_string,
    "Json": decode.json_to_json,
    "Decimal": json_to_decimal,
    "DateTime": json_to_datetime,
    **{name: partial(_wide_integer, cls) for name, cls in WIDE_INTEGERS.items()},
    "Bytes": _bytes,
    "BytesError": lambda tree: BytesError(decode.json_to_string(tree)),
    "Atom": lambda tree: Atom(decode.json_to_string(tree)),
}


def _members(tree: Any, names: Sequence[str]) -> dict[str, Any]:
    members = decode.json_members(tree)
    if unknown := [name for name in members if name not in names]:
        raise JsonMismatch(f"unknown field: {unknown[0]}. The fields are: {', '.join(names)}")
    return members


class _Converter:
    def __init__(self, declarations: Declarations) -> None:
        self._declarations = declarations

    def _of(self, type_: Type) -> Callable[[Any], Any]:
        return partial(self.convert, type_)

    def convert(self, type_: Type, tree: Any) -> Any:
        type_ = prune(type_)
        if isinstance(type_, TTuple):
            items = self._items(type_.items, [] if tree is None else tree)
            return tuple(items) or None
        if not isinstance(type_, TCon):
            raise UnknownType(show_stored(type_))
        if type_.module is None:
            return self._built_in(type_, tree)
        return self._declared(self._declarations.get(type_.stored_name), type_, tree)

    def _built_in(self, type_: TCon, tree: Any) -> Any:
        match type_.name, type_.args:
            case name, () if name in _SCALARS:
                return _SCALARS[name](tree)
            case "Option", (item,):
                return decode.json_to_option(tree, self._of(item))
            case "List", (item,):
                return decode.json_to_list(tree, self._of(item))
            case "Queue", (item,):
                return Queue(decode.json_to_list(tree, self._of(item)))
            case "Set", (item,):
                return Set.from_iterable(decode.json_to_list(tree, self._of(item)).to_python())
            case "Map", (key, value) if show_stored(key) == "String" and isinstance(tree, dict):
                return decode.json_to_map(tree, self._of(value))
            case "Map", pair:
                return Map.from_pairs(decode.json_to_list(tree, self._of(TTuple(pair))).to_python())
            case "Range", ():
                return Range(*self._items((INT, INT), tree))
            case "Run", (result,):
                members = _members(tree, names := ("workflow", "id"))
                workflow, id_ = (decode.json_field(members, n, _SCALARS["String"]) for n in names)
                return Run(workflow, id_, show_stored(result))
            case name, (item,) if name in _TYPED_NAMES:
                return _TYPED_NAMES[name](decode.json_to_string(tree), show_stored(item))
        info = BUILT_IN_SUMS.get(type_.name) or BUILT_IN_STRUCTS.get(type_.name)
        return self._declared(info, type_, tree)

    def _items(self, types: Sequence[Type], tree: Any) -> list[Any]:
        if not isinstance(tree, list) or len(tree) != len(types):
            raise JsonMismatch(f"expected an array of length {len(types)}")
        remaining = iter(types)
        items = decode.json_to_list(tree, lambda item: self.convert(next(remaining), item))
        return items.to_python()

    def _declared(self, info: TypeInfo | None, type_: TCon, tree: Any) -> Any:
        name = type_.stored_name or type_.name
        if not isinstance(info, StructInfo | SumInfo) or len(info.variables) != len(type_.args):
            raise UnknownType(name)
        instance = partial(substitute, mapping=dict(zip(info.variables, type_.args, strict=True)))
        classes: Any = TYPES[name]
        if isinstance(info, StructInfo):
            members, values = _members(tree, list(info.fields)), []
            for field in classes.mesh_fields:
                if field in members or field not in info.optional_fields:
                    convert = self._of(instance(info.fields[field]))
                    values.append(decode.json_field(members, field, convert))
                else:
                    values.append(classes.mesh_defaults.get(field, lambda: NONE)())
            return classes(*values)
        members = _members({"tag": tree} if isinstance(tree, str) else tree, ("tag", "fields"))
        tag = decode.json_field(members, "tag", decode.json_to_string)
        if tag not in info.variants:
            raise JsonMismatch(
                f"unknown variant {tag}. The variants are: {', '.join(info.variants)}"
            )
        payload = partial(self._items, [instance(part) for part in info.variants[tag].payload])
        cls = next(cls for cls in classes.values() if cls.mesh_name == tag)
        return cls(*decode.json_field({"fields": []} | members, "fields", payload))
