"""Default traits of structs and sum types, and advice on changing a `deriving` clause."""

from meshc.diagnostics.suggest import derive
from meshc.syntax import tree
from meshc.types.environment.declarations import StructInfo, SumInfo

_STRUCT_DEFAULTS = frozenset({"Debug", "Eq", "Ord", "Hash"})
_SUM_DEFAULTS = frozenset({"Debug", "Eq", "Ord"})
_FORMATS = frozenset({"Json", "Row", "Schema"})


def default_traits(definition: tree.StructDef | tree.SumDef) -> frozenset[str]:
    """Return the traits that a type derives without listing them, if it has no impl of them.

    A clause that lists only data formats keeps the defaults. Any other clause replaces them.
    """
    listed = definition.deriving
    if listed is not None and not (listed and _FORMATS.issuperset(listed)):
        return frozenset()
    return _STRUCT_DEFAULTS if isinstance(definition, tree.StructDef) else _SUM_DEFAULTS


def deriving_advice(info: StructInfo | SumInfo, trait: str) -> str:
    """Return advice on giving a type the derivable `trait`, so that it loses no other trait."""
    defaults = default_traits(info.definition) if info.definition is not None else frozenset()
    if trait == "Ord" and defaults and "Eq" not in info.derives:
        return f"write `impl Ord for {info.name}`, because Ord can be derived only with Eq"
    if defaults and trait not in _FORMATS:
        clause = sorted({*info.derives, trait})
        text = f"declare `{info.name}` with `deriving({', '.join(clause)})`"
        return derive(text, info.name, trait, clause)
    return derive(f"add `{trait}` to the `deriving(…)` clause of `{info.name}`", info.name, trait)
