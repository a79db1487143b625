"""The classes of structs and variants that a module's code can name, and which of their fields are
followed."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from meshc.lower.core import ModuleContext
from meshc.lower.pyast.facts import Owner
from meshc.lower.pyast.global_names import Key
from meshc.lower.pyast.names import slot_name
from meshc.lower.pyast.option_result import ERR, OK, SOME
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.term import TCon, Type
from meshc.types.typed import TypedModule
from meshrt.library_types import LIBRARY_TYPES


class Constructor(NamedTuple):
    """`labels` has the slots in order, each with what stands for it in a path; None if it is not
    followed."""

    owner: Owner
    labels: dict[str, str | None]


def constructors(module: ModuleContext) -> dict[str, Constructor]:
    """By their names in emitted code."""
    found = {ref.name: Constructor(ref, {"_0": ref.name}) for ref in (SOME, OK, ERR)}
    for source in (*module.others, module.typed.name):
        for key, owner, slots in _declared(module.effects.modules[source]):
            name = module.imported(source, key)
            if name is not None:
                labels = {slot: f"{name}.{slot}" if is_ else None for slot, is_ in slots.items()}
                found[name] = Constructor(owner, labels)
    return found


def _declared(typed: TypedModule) -> Iterator[tuple[Key, Owner, dict[str, bool]]]:
    """The structs and variants of a module, and of each slot whether it is followed."""
    for struct in typed.structs:
        info = typed.interface.types.get(struct.ref.name)
        if isinstance(info, StructInfo):
            slots = {slot_name(name): has_parts(info.fields[name]) for name in struct.ref.fields}
            yield ("struct", struct.ref.name), struct.ref, slots
    for sum_ in typed.sums:
        info = typed.interface.types.get(sum_.definition.name)
        if not isinstance(info, SumInfo):
            continue
        is_tree = any(_is(part, info) for each in info.variants.values() for part in each.payload)
        for variant in info.variants.values():
            # Of a tree only the nodes: what they carry would be shared at paths without end.
            slots = {
                f"_{at}": _is(part, info) if is_tree else has_parts(part)
                for at, part in enumerate(variant.payload)
            }
            yield ("variant", info.name, variant.ref.name), variant.ref, slots


def _is(type_: Type, info: SumInfo) -> bool:
    return isinstance(type_, TCon) and (type_.module, type_.name) == (info.module, info.name)


def has_parts(type_: Type) -> bool:
    """Whether there may be something in the values of a type that could change in place."""
    if isinstance(type_, TCon) and type_.module is None and type_.name in LIBRARY_TYPES:
        return not LIBRARY_TYPES[type_.name].is_scalar
    return True
