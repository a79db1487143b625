"""Digests of code: a hash that changes whenever the results of some functions may change.

The hash covers the typed AST of all code that `PossibleCode` finds. Functions, top-level values and
local variables are numbered in order of appearance, and types, fields and variants appear under
their stored names. Layout, comments, annotations and renames therefore have no effect.

A declaration counts only as far as the code depends on it, so a state can get a field without a
change of the digest. Formatting, encoding or comparing a value depends on its whole declaration.

The default of a field counts if the code mentions the field, or a literal omits it. If generic code
formats, encodes or compares a value, all declarations in reach count, with their source names. A
library function is identified by its name.

A digest that changes too rarely leaves wrong rows in a view, and one that changes too often only
costs a fill. A change to this module or to the AST can change all digests, and every view is then
filled once more. A test holds one digest, so that this does not happen by accident.
"""

from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import fields
from hashlib import sha256
from typing import Final
lazy import json

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children
from meshc.types.constraints.impl_lookup import trait_name
from meshc.types.declarations.reachable_code import Modules, definitions_of
from meshc.types.durable.determinism.possible_code import (
    PossibleCode,
    bounds_of,
    initializers,
    is_checked,
    parts_of,
)
from meshc.types.environment import refs
from meshc.types.environment.builtin_traits import EVIDENCE
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.environment.global_env import GlobalEnv
from meshc.types.terms.print import show_stored
from meshc.types.terms.term import ERROR_TEXT, TCon, Type, free_variables, prune
from meshc.types.typed import TypedModule

_DIGITS: Final = 32

# The attributes of nodes that affect no result, apart from their effect on the inferred types.
_IGNORED: Final = frozenset(
    {"annotation", "bounds", "doc", "expression_body", "result", "trailing", "type_params"}
)
# The expressions that may depend on the whole declarations of the types of their operands.
_STRUCTURAL: Final = (tree.Binary, tree.Interpolation, tree.Json)


def code_digest(
    world: GlobalEnv,
    modules: Modules,
    functions: Sequence[Sequence[tree.FunctionDef]],
    context: object,
) -> str:
    """Return a hexadecimal digest of some functions and of all code that they may run.

    Args:
        world: The declarations that are visible to `modules.current`.
        functions: The clauses of each function, which `modules.current` defines.
        context: Further data for the digest to cover. It must be serializable as JSON.
    """
    return Writer(world, modules).digest(functions, context)


class Writer:
    """A serializer of typed ASTs.

    Attributes:
        tokens: The output, in prefix notation.
        numbers: The number of each function and top-level value that the output mentions.
    """

    def __init__(self, world: GlobalEnv, modules: Modules) -> None:
        self.tokens: list[object] = []
        self.numbers: dict[refs.FunctionRef | refs.GlobalRef, int] = {}
        self._world = world
        self._modules = modules
        self._pending: deque[refs.FunctionRef | refs.GlobalRef] = deque()
        self._locals: dict[str, int] = {}
        self._types: list[Type] = []
        self._structural_types: list[Type] = []
        # The fields that generic code uses, and those whose defaults the output must have.
        self._generic_fields: dict[str, int] = {}
        self._defaults: dict[tuple[str, str], tuple[StructInfo, str]] = {}

    def digest(self, functions: Sequence[Sequence[tree.FunctionDef]], context: object) -> str:
        """Serialize some functions and all that they may run, and return their `code_digest`."""
        current = self._modules.current
        search = PossibleCode(self._world, self._modules, children_of=self._children)
        for definitions in functions:
            self.write(current, [tuple(definition.clause for definition in definitions)])
            search.add_clauses(definitions, current)
        self.write_definitions()
        for use in search:
            # The code does not name the methods that are dispatched at run time.
            is_named = use.ref == use.module.target(use.node)
            if (
                isinstance(use.ref, refs.FunctionRef)
                and not is_named
                and use.ref not in self.numbers
            ):
                self.write(use.module, [use.ref.name, use.ref])
                self.write_definitions()
        self.write_declarations()
        return sha256(json.dumps([context, self.tokens]).encode()).hexdigest()[:_DIGITS]

    def write(self, module: TypedModule, items: Iterable[object]) -> None:
        """Serialize nodes of `module`, references, scalars and tuples, with new local numbers."""
        self._locals = {}
        # Use an explicit stack, because operator chains may be thousands of nodes deep.
        stack: list[object] = [tuple(items)]
        while stack:
            item = stack.pop()
            if item is None or isinstance(item, str | int | float):
                self.tokens.append(item)
                continue
            if isinstance(item, tuple | list):
                parts = list(item)
            elif isinstance(item, tree.Node):
                parts = [type(item).__name__, *self._node(module, item)]
            else:
                parts = [type(item).__name__, *self._reference(item)]
            self.tokens.append([len(parts)])
            stack += reversed(parts)

    def write_definitions(self) -> None:
        """Serialize the functions and top-level values that the output has mentioned since."""
        while self._pending:
            ref = self._pending.popleft()
            if not is_checked(self._modules, ref.module):
                continue
            owner = self._modules[ref.module]
            if isinstance(ref, refs.FunctionRef):
                self.write(owner, [definition.clause for definition in definitions_of(owner, ref)])
            else:
                # The last item selects one of the names that the pattern binds.
                lets = initializers(owner, ref)
                self.write(owner, lets)
                self.tokens.append(self._local(ref.name))

    def write_declarations(self) -> None:
        """Serialize the parts of type declarations on which the output depends."""
        is_generic = bool(free_variables(self._structural_types))
        for info in self._declarations(self._types if is_generic else self._structural_types):
            self.write(self._modules.current, self._declaration(info))
        for name in self._generic_fields:
            reached = self._declarations(self._types, with_built_in=True)
            structs = [info for info in reached if isinstance(info, StructInfo)]
            self.tokens.append([self._field(info, name) for info in structs if name in info.fields])
        done: set[tuple[str, str]] = set()
        # A default can contain a struct literal that needs further defaults.
        while pending := sorted(self._defaults.keys() - done):
            done.update(pending)
            for key in pending:
                info, name = self._defaults[key]
                if info.module is not None and is_checked(self._modules, info.module):
                    # The side tables are keyed by the nodes of the complete module.
                    owner = self._modules[info.module]
                    complete = owner.interface.types[info.name]
                    assert isinstance(complete, StructInfo)
                    self.write(owner, [key, complete.defaults[name]])

    def _declarations(
        self, types: Iterable[Type], *, with_built_in: bool = False
    ) -> list[StructInfo | SumInfo]:
        parts = parts_of(self._world, self._modules, types, set())
        infos = {self._world.type_of(part) for part in parts if isinstance(part, TCon)}
        declared = [info for info in infos if isinstance(info, StructInfo | SumInfo)]
        kept = [info for info in declared if info.module or with_built_in]
        return sorted(kept, key=lambda info: info.stored_name)

    def _declaration(self, info: StructInfo | SumInfo) -> Iterator[object]:
        """Describe a type with its source names, which Display and Json use."""
        yield info.stored_name, info.name, sorted(info.derives)
        if isinstance(info, StructInfo):
            for name, type_ in info.fields.items():
                yield name, self._field(info, name), show_stored(type_)
        else:
            for name, variant in info.variants.items():
                yield name, info.stored_variants.get(name), [*map(show_stored, variant.payload)]

    # ------------------------------------------------------------ nodes

    def _node(self, module: TypedModule, node: tree.Node) -> Iterator[object]:
        type_, ref = module.types.get(node), module.target(node)
        if type_ is not None:
            self._types.append(type_)
            yield self._stored_text(show_stored(type_))
        yield ref, self._passed(module, node) or None, module.coercions.get(node)
        self._note_structural_use(module, node, ref)
        match node:
            case tree.Field() if ref is None:
                yield node.object, self._member(module.types.get(node.object), node.name)
            case tree.Field() if isinstance(module.refs[node], refs.MethodRef):
                yield node.object
            case tree.Name() | tree.Field() | tree.PName() if ref is not None:
                pass
            case tree.PName():
                yield self._local(node.name)
            case tree.PAs():
                yield node.pattern, self._local(node.name)
            case tree.PConstructor():
                yield node.args or ()
            case tree.PStruct():
                yield [(self._member(type_, name), part) for name, part in node.fields]
            case tree.StructLiteral() | tree.StructUpdate():
                inits = self._initializers(module, node)
                yield [(self._member(type_, init.name), init.value) for init in inits]
                if isinstance(node, tree.StructUpdate):
                    yield node.base
                elif isinstance(ref, refs.StructRef):
                    omitted = set(ref.fields).difference(init.name for init in node.fields)
                    live = (name for name in omitted if self._is_live(type_, name))
                    yield sorted(self._member(type_, name) for name in live)
            case tree.Interpolation():
                expressions = (part for part in node.parts if not isinstance(part, str))
                yield node.parts, [*map(module.interpolated.get, expressions)]
            case tree.For():
                yield [*map(self._local, node.names)], node.braces, node.pattern
                yield node.iterable, node.guard, node.body
            case tree.FunctionDef():
                yield self._local(node.name), node.clause
            case _:
                for attribute in fields(node):
                    value = getattr(node, attribute.name)
                    if attribute.name not in _IGNORED and not isinstance(value, Span):
                        yield value

    @staticmethod
    def _passed(module: TypedModule, node: tree.Node) -> list[object]:
        types = [needed for needed in module.dictionaries.get(node, ()) if needed.trait in EVIDENCE]
        return [*types, *(method for *_, method in module.passed_methods(node))]

    def _note_structural_use(self, module: TypedModule, node: tree.Node, ref: object) -> None:
        operands: list[tree.Node] = []
        if isinstance(node, _STRUCTURAL):
            operands = _operands(module, node)
        elif isinstance(node, tree.Call | tree.Pipe):
            callee, arguments = module.application(node)
            if _is_structural(callee):
                operands = [node, *arguments]
        if _is_structural(ref) or node in module.coercions:
            operands.append(node)
        self._structural_types += filter(None, map(module.types.get, operands))

    def _local(self, name: str) -> int:
        return self._locals.setdefault(name, len(self._locals))

    def _member(self, owner: Type | None, name: str) -> str:
        """Identify a field of a value whose type may be generic."""
        owner = None if owner is None else prune(owner)
        if (info := self._world.struct(owner)) is not None:
            return self._field(info, name)
        if isinstance(owner, TCon):
            return name
        return str(self._generic_fields.setdefault(name, len(self._generic_fields)))

    def _field(self, info: StructInfo, name: str) -> str:
        stored = info.stored_fields.get(name, name)
        owner = self._stored_text(info.stored_name)
        if name in info.defaults:
            self._defaults[owner, stored] = info, name
        return f"{owner}.{stored}"

    # ------------------------------------------------------------ the parts that a slice omits

    def _children(self, module: TypedModule, node: tree.Node) -> list[tree.Node]:
        return children(node)

    def _initializers(
        self, module: TypedModule, node: tree.StructLiteral | tree.StructUpdate
    ) -> Sequence[tree.FieldInit]:
        return node.fields

    def _is_live(self, owner: Type | None, name: str) -> bool:
        return True

    def _stored_text(self, text: str) -> str:
        return text

    # ------------------------------------------------------------ references

    def _stored_form(self, ref: refs.FunctionRef | refs.ClientRef) -> Sequence[object]:
        """Identify a step, a workflow or an entity's handler as a journal does, or return `()`."""
        if not is_checked(self._modules, ref.module):
            return ()
        owner = self._modules[ref.module]
        for function in (*owner.steps, *owner.workflows):
            if function.ref == ref:
                return function.stored_name, show_stored(function.type)
        for service in owner.services:
            for handler in service.handlers:
                if service.entity and handler.client == ref:
                    return service.entity.stored_name, handler.stored_name
        return ()

    def _reference(self, ref: object) -> Sequence[object]:
        match ref:
            case refs.LocalRef():
                name, _, key = ref.name.partition("/")
                return self._local(name), key
            case refs.FunctionRef() | refs.ClientRef() if stored_form := self._stored_form(ref):
                return stored_form
            case refs.FunctionRef() | refs.GlobalRef():
                if ref not in self.numbers:
                    self.numbers[ref] = len(self.numbers)
                    self._pending.append(ref)
                return [self.numbers[ref]]
            case refs.VariantRef():
                info = self._world.type_of(TCon(ref.type_name, (), ref.module))
                stored = info.stored_variants if isinstance(info, SumInfo) else {}
                return [stored.get(ref.name, ref.name)]
            case refs.LibraryRef():
                return [ref.function.name]
            case refs.StaticRef():
                return ref.name, ref.constant
            case refs.TraitRef():
                return trait_name(ref.trait), ref.method
            case refs.DynamicMethodRef():
                return ref.name, ref.traits
            case refs.PartialRef():
                return ref.function, [needed for needed in ref.passed if needed.trait in EVIDENCE]
            case refs.Dictionary():
                self._structural_types.append(ref.type)
                return ref.trait, show_stored(ref.type)
            case refs.ClientRef():
                return ref.service, ref.name
            case refs.ActorRef() | refs.SupervisorRef():
                return [ref.name]
        # The type of the node identifies a struct.
        assert isinstance(ref, refs.StructRef), ref
        return ()


def _operands(
    module: TypedModule, node: tree.Binary | tree.Interpolation | tree.Json
) -> list[tree.Node]:
    """Return the operands whose whole declarations the result depends on."""
    if isinstance(node, tree.Binary):
        sides: list[tree.Node] = [node.left, node.right]
        has_constant = any(isinstance(module.target(side), refs.VariantRef) for side in sides)
        return (
            [] if node.op in ("<>", "::") or (has_constant and node.op in ("==", "!=")) else sides
        )
    if isinstance(node, tree.Json):
        return [init.value for init in node.fields]
    return [part for part in node.parts if not isinstance(part, str)]


def _is_structural(ref: object) -> bool:
    """Return whether a function may run the derived impls of the types that it gets or returns."""
    if isinstance(ref, refs.LibraryRef):
        return any(trait not in ("Iterable", ERROR_TEXT) for trait in bounds_of(ref.function))
    return isinstance(ref, refs.StaticRef | refs.TraitRef | refs.DynamicMethodRef)
