"""The types in a schema: type expressions, and the structs and sum types that they reach.

Declarations are read only from the interfaces of modules, so an incremental build records each one
as a dependency, however indirectly it is reached.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from meshc.lower.shapes import optional_shapes, struct_shape, variant_shape
from meshc.modules.naming import default_stored_name
from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.types.environment.declarations import DefaultValue, StructInfo, SumInfo
from meshc.types.terms.print import show_part
from meshc.types.terms.term import TCon, TFun, TTuple, TVar, Type, children, instance_of, prune
from meshc.types.typed import TypedModule
from meshrt.durable.schema import model
from meshrt.values.adt import wire_name

_Declaration = StructInfo | SumInfo
_Named = (
    tree.StructDef
    | tree.SumDef
    | tree.ServiceDef
    | tree.FunctionDef
    | tree.StructField
    | tree.Variant
    | tree.Handler
)


class TypeTable:
    """The structs and sum types that the converted type expressions reach.

    Args:
        modules: The modules of the program.
        has_places: Whether definitions get their positions, which needs the text of their files.
    """

    def __init__(self, modules: Mapping[str, TypedModule], *, has_places: bool) -> None:
        self._modules = modules
        self._has_places = has_places
        self._reached: dict[str, _Declaration] = {}
        # The type parameters whose values occur in a key of a map or in a member of a set.
        self._key_parameters: set[TVar] = set()

    def place(self, source: Source, span: Span) -> model.Place | None:
        """Return the position at which `span` starts, if the table has places."""
        return model.Place(source.path, *source.position(span.start)) if self._has_places else None

    def naming(self, source: Source, definition: _Named, source_name: str = "") -> dict[str, Any]:
        """Return the attributes of `model.Definition` for an AST node that can have `@stored`."""
        span = definition.span if isinstance(definition, tree.StructField) else definition.name_span
        return {
            "source_name": source_name or definition.name,
            "explicit_name": "" if definition.stored is None else definition.stored.name,
            "place": self.place(source, span),
        }

    def convert(self, types: Iterable[Type], text: str = "") -> model.Type:
        """Return the type expression that is printed as `text`, and consists of `types`."""
        types = list(types)
        self._reach(types)
        mentions: dict[str, bool] = {}
        for type_, is_key in self._subterms(types):
            if (info := self._declaration(type_)) is not None:
                mentions[info.stored_name] = is_key or mentions.get(info.stored_name, False)
        names = sorted(mentions)
        return model.Type(text, tuple(names), tuple(name for name in names if mentions[name]))

    def schema(self) -> model.Schema:
        """Return a schema that has only the types that have been reached."""
        schema = model.Schema()
        for name, info in self._reached.items():
            if isinstance(info, StructInfo):
                schema.structs[name] = self._struct(info)
            else:
                schema.sums[name] = self._sum(info)
        return schema

    def _declaration(self, type_: Type) -> _Declaration | None:
        if not isinstance(type_, TCon) or type_.module is None or type_.pid is not None:
            return None
        info = self._modules[type_.module].interface.types.get(type_.name)
        return info if isinstance(info, StructInfo | SumInfo) else None

    def _subterms(self, types: Iterable[Type]) -> Iterator[tuple[Type, bool]]:
        """Yield the types of the values inside `types`, and whether they are inside a key."""
        stack = [(type_, False) for type_ in types]
        # An inferred type can share subterms, and be exponentially large as a tree.
        seen: set[tuple[int, bool]] = set()
        while stack:
            type_, is_key = stack.pop()
            type_ = prune(type_)
            if isinstance(type_, TFun) or (id(type_), is_key) in seen:
                continue
            seen.add((id(type_), is_key))
            yield type_, is_key
            if isinstance(type_, TCon) and instance_of(type_):
                stack.append((type_.args[0], is_key))
                continue
            keys = [0] if isinstance(type_, TCon) and type_.built_in in ("Map", "Set") else []
            if (info := self._declaration(type_)) is not None:
                keys = [at for at, v in enumerate(info.variables) if v in self._key_parameters]
            stack += [(part, is_key or at in keys) for at, part in enumerate(children(type_))]

    def _reach(self, types: list[Type]) -> None:
        """Add the declarations that `types` reach, and find their key parameters."""
        generic: list[_Declaration] = []
        pending = [types]
        while pending:
            for type_, _ in self._subterms(pending.pop()):
                info = self._declaration(type_)
                if info is not None and info.stored_name not in self._reached:
                    self._reached[info.stored_name] = info
                    pending.append(_member_types(info))
                    generic += [info] if info.variables else []
        # Generic types can pass their parameters to each other in a cycle.
        while additional := {
            type_
            for info in generic
            for type_, is_key in self._subterms(_member_types(info))
            if is_key and isinstance(type_, TVar) and type_ not in self._key_parameters
        }:
            self._key_parameters |= additional

    def _member(self, info: _Declaration, type_: Type) -> model.Type:
        return self.convert([type_], show_part(info.variables, type_))

    def _top_level(self, info: _Declaration) -> dict[str, Any]:
        assert info.module is not None and info.source is not None and info.definition is not None
        name = default_stored_name(info.module, info.definition)
        return self.naming(info.source, info.definition, name)

    def _struct(self, info: StructInfo) -> model.Struct:
        shapes, fields = optional_shapes(info), {}
        for index, node in enumerate(info.definition.fields):
            name = _stored_name(node)
            default = info.default_values.get(node.name, ("None", (), None))
            fields[name] = model.Field(
                **self.naming(info.source, node),
                index=index,
                type=self._member(info, info.fields[node.name]),
                key=wire_name(name, shapes.get(node.name, "")),
                default=_constant(default) if node.name in shapes else None,
            )
        name = wire_name(info.stored_name, struct_shape(info))
        return model.Struct(**self._top_level(info), wire_name=name, fields=fields)

    def _sum(self, info: SumInfo) -> model.Sum:
        assert info.source is not None and info.definition is not None
        variants = {}
        for index, node in enumerate(info.definition.variants):
            name = _stored_name(node)
            payload = self._member(info, TTuple(info.variants[node.name].payload))
            variants[name] = model.Variant(
                **self.naming(info.source, node),
                index=index,
                signature=payload.text,
                accepts=payload,
                parameters=tuple(field or "" for field, _ in node.fields),
                wire_name=wire_name(name, variant_shape(info, node.name)),
            )
        return model.Sum(**self._top_level(info), variants=variants)


def _stored_name(node: tree.StructField | tree.Variant) -> str:
    return node.name if node.stored is None else node.stored.name


def _member_types(info: _Declaration) -> list[Type]:
    if isinstance(info, StructInfo):
        return list(info.fields.values())
    return [type_ for variant in info.variants.values() for type_ in variant.payload]


def _constant(value: DefaultValue) -> model.Constant:
    label, parts, fields = value
    values = None if fields is None else {name: _constant(part) for name, part in fields.items()}
    return model.Constant(label, tuple(map(_constant, parts)), values)
