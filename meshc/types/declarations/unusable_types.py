"""Warnings for declarations that are valid but cannot be used as written (W0025, W0026)."""

from collections.abc import Iterator

from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import find_missing_trait, is_printable
from meshc.types.declarations.call_graph import strongly_connected_components
from meshc.types.declarations.declarations import derived_span
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import TCon, TTuple, TVar, Type, prune

_TEXTS = ("Display", "Debug")
_STRUCTURAL = ("Eq", "Ord", "Hash", *_TEXTS)


def check_usable_types(cx: Context) -> None:
    """Check the structs and sum types of the module. Call this after the impls are declared."""
    types = cx.world.current.types.values()
    declared = [info for info in types if isinstance(info, StructInfo | SumInfo)]
    # The impls have no inferred bounds yet, so later checks must not rely on these results.
    with cx.trial():
        for info in declared:
            _check_deriving(cx, info)
        warnings = cx.diagnostics
    cx.diagnostics += warnings
    _check_containment(cx, [info for info in declared if isinstance(info, StructInfo)])


def _check_deriving(cx: Context, info: StructInfo | SumInfo) -> None:
    definition = info.definition
    if definition is None:
        return
    for trait in definition.deriving or ():
        advice = f"remove `{trait}` from the clause"
        if trait == "Row" and isinstance(info, SumInfo):
            problem = "only a struct can be decoded from a row"
        elif trait in _STRUCTURAL and (problem := _lacking_field(cx, info, trait)):
            advice += f", and write `impl {trait} for {info.name}` if the type needs it"
        else:
            continue
        message = f"`{info.name}` should not derive `{trait}`"
        span = derived_span(cx, definition, trait)
        cx.error("W0025", message, span, label=problem, helps=[advice], warning=True)


def _lacking_field(cx: Context, info: StructInfo | SumInfo, trait: str) -> str:
    """Describe the first field whose type lacks `trait`, or return "" if there is none."""
    for component, type_, _ in info.components():
        if trait in _TEXTS:
            lacking = None if is_printable(cx, type_) else type_
        else:
            lacking = find_missing_trait(cx, type_, trait, holder=info.name)
        if lacking is not None:
            return f"{component} needs {trait} for {show(lacking)}, which does not implement it"
    return ""


def _check_containment(cx: Context, structs: list[StructInfo]) -> None:
    """Warn of each struct that contains itself, without a sum type or a collection in between."""
    numbers = {info: at for at, info in enumerate(structs)}
    contents = _Contents(cx)

    def contained(type_: Type) -> set[int]:
        parts = (part for part in contents.of(type_) if isinstance(part, StructInfo))
        return {numbers[part] for part in parts if part in numbers}

    graph = [sorted({n for type_ in s.fields.values() for n in contained(type_)}) for s in structs]
    for group in strongly_connected_components(graph):
        info = structs[group[0]]
        for component, type_, span in info.components():
            if not contained(type_).isdisjoint(group):
                cx.error(
                    "W0026",
                    f"`{info.name}` contains itself, so no value of it can exist",
                    span,
                    label=f"{component} always contains another `{info.name}`",
                    helps=["make the field optional with `?`, or put it in a List"],
                    warning=True,
                )
                break


class _Contents:
    """A search for the structs and type variables that every value of a type contains."""

    def __init__(self, cx: Context) -> None:
        self._cx = cx
        self._fields: dict[StructInfo, set[StructInfo | TVar]] = {}

    def of(self, type_: Type) -> Iterator[StructInfo | TVar]:
        """Yield the structs and variables that are written in `type_`, and always present."""
        part = prune(type_)
        if isinstance(part, TVar):
            yield part
        elif isinstance(part, TTuple):
            for item in part.items:
                yield from self.of(item)
        elif isinstance(part, TCon):
            info = self._cx.world.type_of(part)
            if not isinstance(info, StructInfo):
                return
            yield info
            for variable, argument in zip(info.variables, part.args, strict=False):
                if variable in self._of_fields(info):
                    yield from self.of(argument)

    def _of_fields(self, info: StructInfo) -> set[StructInfo | TVar]:
        if info not in self._fields:
            # The empty entry stops the recursion.
            self._fields[info] = set()
            self._fields[info] = {p for type_ in info.fields.values() for p in self.of(type_)}
        return self._fields[info]
