"""The struct and variant classes that a module uses, and the fields that analyses track."""

import ast
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from meshc.lower.core import ModuleContext
from meshc.lower.pyast.facts import CONSTRUCTOR, Field, Owner
from meshc.lower.pyast.global_names import Key
from meshc.lower.pyast.names import slot_name
from meshc.lower.pyast.option_result import ERR, OK, SOME
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.term import TCon, Type
from meshc.types.typed import TypedModule
from meshrt.library.types import LIBRARY_TYPES


class Constructor(NamedTuple):
    """A struct or variant class.

    `labels` maps each slot, in order, to its label in an access path, or to None if the slot is not
    tracked.
    """

    owner: Owner
    labels: dict[str, str | None]


def constructors(module: ModuleContext) -> dict[str, Constructor]:
    """Return the constructors that a module can refer to, keyed by their Python names.

    The key of a class that the module has not imported is its qualified name. The labels are the
    same in all modules.
    """
    by_name = {ref.name: Constructor(ref, {"_0": ref.name}) for ref in (SOME, OK, ERR)}
    for source in (*module.others, module.typed.name):
        for key, owner, slots in _declared_constructors(module.effects.modules[source]):
            qualified = ".".join((source, *map(str, key[1:])))
            labels = {slot: f"{qualified}.{slot}" if is_ else None for slot, is_ in slots.items()}
            by_name[module.imported_name(source, key) or qualified] = Constructor(owner, labels)
    return by_name


def updated_struct(node: ast.AST) -> Field | None:
    """Return the callee of `base.mesh_constructor(…)`, or None if `node` is not such an update."""
    match node:
        case ast.Call(Field() as callee) if callee.attr == CONSTRUCTOR:
            return callee
    return None


def constructed_class(node: ast.AST, classes: Mapping[str, Constructor]) -> str | None:
    """Return the name in `classes` of the class that a call instantiates, or None.

    The call is a struct literal, an update or a variant.
    """
    if (callee := updated_struct(node)) is not None:
        return next((name for name, cls in classes.items() if cls.owner == callee.owner), None)
    match node:
        case ast.Call(ast.Name(name)) if name in classes:
            return name
    return None


def _declared_constructors(typed: TypedModule) -> Iterator[tuple[Key, Owner, dict[str, bool]]]:
    """Yield the structs and variants of a module, with a flag per slot that marks it as tracked."""
    for struct in typed.structs:
        info = typed.interface.types.get(struct.ref.name)
        if isinstance(info, StructInfo):
            slots = {slot_name(name): has_parts(info.fields[name]) for name in struct.ref.fields}
            yield ("struct", struct.ref.name), struct.ref, slots
    for sum_ in typed.sums:
        info = typed.interface.types.get(sum_.definition.name)
        if not isinstance(info, SumInfo):
            continue
        is_tree = any(
            _is(part, info)
            for alternative in info.variants.values()
            for part in alternative.payload
        )
        for variant in info.variants.values():
            # In a recursive type, track only the recursive fields. Tracking the other payloads
            # would require unbounded access paths.
            slots = {
                f"_{at}": _is(part, info) if is_tree else has_parts(part)
                for at, part in enumerate(variant.payload)
            }
            yield ("variant", info.name, variant.ref.name), variant.ref, slots


def _is(type_: Type, info: SumInfo) -> bool:
    return isinstance(type_, TCon) and (type_.module, type_.name) == (info.module, info.name)


def has_parts(type_: Type) -> bool:
    """Return whether values of a type may contain something that could be updated in place."""
    if isinstance(type_, TCon) and type_.built_in in LIBRARY_TYPES:
        return not LIBRARY_TYPES[type_.built_in].is_scalar
    return True
