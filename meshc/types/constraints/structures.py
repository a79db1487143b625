"""Structures: the types whose built-in or derived impls apply the dictionaries of their parts.

The dictionary of a collection, a tuple or a derived type holds one dictionary for each part. The
parts of a type such as `Nest<T>` with a field `Nest<List<T>>` are found by class instead. One
generic structure cannot serve all its levels, because each can select other impls and associated
types, or add a bound.
"""

from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import StructInfo, SumInfo, field_types
from meshc.types.terms.term import (
    DEBUG_TEXT,
    EQUALITY,
    ERROR_TEXT,
    TEXT,
    TCon,
    TFun,
    Type,
    all_subterms,
    children,
    free_variables,
    prune,
    substitute,
)

TEXTS = (TEXT, DEBUG_TEXT, ERROR_TEXT)
FORMATTING = ("Display", "Debug", *TEXTS)
STRUCTURAL = (*FORMATTING, "Eq", "Ord", "Hash", EQUALITY)


def part_trait(cx: Context, type_: Type, trait: str) -> str:
    """Return the trait that a structure needs of its parts in order to have `trait`."""
    if trait not in FORMATTING or trait == ERROR_TEXT:
        return trait
    derives = cx.world.derives(type_) if isinstance(type_, TCon) else None
    is_display = trait in ("Display", TEXT) and (derives is None or "Display" in derives)
    return TEXT if is_display else DEBUG_TEXT


def structure_parts(cx: Context, type_: Type) -> dict[str, tuple[Type, ...]]:
    """Return the types of the parts that take dictionaries, by variant, or by "" without one."""
    if not isinstance(type_, TCon) or type_.built_in in ("List", "Set", "Map", "Queue"):
        return {"": children(type_)} if type_.__class__ is not TFun and children(type_) else {}
    info = cx.world.type_of(type_) if type_.module or type_.args else None
    if type_.args and type_.module and _grows(cx, type_):
        return {}
    if isinstance(info, StructInfo):
        declared = {"": tuple(info.fields.values())}
    elif isinstance(info, SumInfo) and info.python is None:
        declared = {name: variant.payload for name, variant in info.variants.items()}
    else:
        return {}
    mapping = dict(zip(info.variables, type_.args, strict=False))
    return {k: tuple(substitute(t, mapping) for t in v) for k, v in declared.items() if v}


def key_of(type_: Type, trait: str) -> Type | None:
    """Return the key type of a map or set, if Python's dict implements `trait` for the keys."""
    is_table = isinstance(type_, TCon) and type_.built_in in ("Map", "Set") and type_.args
    return children(type_)[0] if is_table and trait not in FORMATTING else None


def _grows(cx: Context, con: TCon) -> bool:
    """Return whether a type contains itself with larger arguments, as in `Nest<List<T>>`.

    It would need infinitely many dictionaries, so the impls of its parts are found by class.
    """
    infos = [cx.world.type_of(con)]
    for info in infos:
        for part in all_subterms(field_types(info)):
            if isinstance(part, TCon) and part.module and part.args:
                other = cx.world.type_of(part)
                compound = (arg for arg in map(prune, part.args) if children(arg))
                if other is infos[0] and free_variables(compound):
                    return True
                if other not in infos:
                    infos.append(other)
    return False
