"""The name table of a module: the position and meaning of every name.

Go-to-definition, references, renaming, highlighting, semantic tokens and the unused-name lint read
this table. The type checker has already resolved top-level names and methods. This module resolves
local names by following the same scopes.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.tools.ide.entity_views import entity_at
from meshc.tools.ide.symbol_resolver import SymbolResolver
from meshc.tools.ide.symbols import Occurrence, Symbol
from meshc.tools.ide.token_index import TokenIndex
from meshc.types.declarations.services import client_name
from meshc.types.environment.refs import LocalRef
from meshc.types.typed import TypedModule

Scope = dict[str, Symbol]

DEFINITION, USE, IMPORT, SHORTHAND = "definition", "use", "import", "shorthand"


@dataclass(frozen=True, slots=True)
class Names:
    """The name table of one module.

    Attributes:
        occurrences: All name occurrences, in source order.
        scopes: The span and local names of each scope, outermost first.
        words: The module's tokens.
        closures: The patterns that are closure parameters.
        rebuilt: The variables of arms without `->`, which are used without a second occurrence.
    """

    occurrences: list[Occurrence]
    scopes: list[tuple[Span, Scope]]
    words: TokenIndex
    closures: set[tree.Node]
    rebuilt: set[Symbol]

    def replacement(self, place: Occurrence, text: str) -> str:
        """Return the source that replaces `place` with `text`.

        The `x` of `Point { x }` is both a field and a variable, and the other one must remain.
        """
        if place.role == SHORTHAND:
            return f"{text}: {place.symbol.name}"
        first = bisect_left(self.occurrences, place.span, key=lambda name: name.span)
        field = self.occurrences[first]
        return f"{field.symbol.name}: {text}" if field.role == SHORTHAND else text

    def at(self, offset: int) -> Occurrence | None:
        """Return the occurrence that contains `offset` or ends at it."""
        last = bisect_right(self.occurrences, offset, key=lambda name: name.span.start)
        for name in reversed(self.occurrences[max(0, last - 2) : last]):
            if name.span.start <= offset <= name.span.end:
                return name
        return None

    def local(self, offset: int) -> dict[str, Symbol]:
        """Return the local names in scope at `offset`."""
        symbols: dict[str, Symbol] = {}
        for span, scope in self.scopes:
            if span.start <= offset <= span.end:
                for name, symbol in scope.items():
                    if name[0] in "<|":
                        continue
                    if symbol.place < offset or symbol.kind == "function":
                        symbols[name] = symbol
                    elif (earlier := self._bound_before(name, span.start, offset)) is not None:
                        symbols[name] = earlier
        return symbols

    def _bound_before(self, name: str, begin: int, offset: int) -> Symbol | None:
        """Return the last binding of a rebound name between `begin` and `offset` still in scope."""
        for other in reversed(self.occurrences):
            symbol = other.symbol
            if symbol.name != name or other.role != DEFINITION or not symbol.is_local:
                continue
            place = other.span.start
            if begin <= place < offset and not any(
                span.start <= place <= span.end < offset for span, _ in self.scopes
            ):
                return symbol
        return None


def names_of(
    module: tree.Module,
    typed: TypedModule,
    meanings: SymbolResolver,
    paths: Mapping[str, str],
    words: TokenIndex,
) -> Names:
    """Build the name table of a module.

    `paths` maps import paths to module names, and `words` holds the module's tokens.
    """
    walk = _Walk(typed, meanings, paths, words)
    for item in module.items:
        if isinstance(item, tree.Let):
            walk.top_let(item)
        else:
            walk.visit(item, {})
    # Remove duplicates: each test contains a copy of its enclosing setup blocks.
    unique = {(name.span, name.role): name for name in reversed(walk.occurrences)}
    walk.scopes.sort(key=lambda scope: (scope[0].start, -scope[0].end))
    occurrences = sorted(unique.values(), key=lambda name: (name.span, name.role != SHORTHAND))
    return Names(occurrences, walk.scopes, words, walk.closures, walk.rebuilt)


class _Walk:
    """AST visitor that collects `occurrences`. A new scope copies its parent's dict."""

    rules: dict[type, Any]

    def __init__(
        self,
        typed: TypedModule,
        meanings: SymbolResolver,
        paths: Mapping[str, str],
        words: TokenIndex,
    ) -> None:
        self.typed = typed
        self.meanings = meanings
        self.paths = paths
        self.aliases = {
            item.qualifier: item.alias_span
            for item in typed.tree.items
            if isinstance(item, tree.Import) and item.alias_span is not None
        }
        self.name = meanings.scope.name
        self.words = words
        self.closures: set[tree.Node] = set()
        self.rebuilt: set[Symbol] = set()
        self.occurrences: list[Occurrence] = []
        self.scopes: list[tuple[Span, Scope]] = []

    def add(
        self,
        span: Span | None,
        symbol: Symbol | None,
        role: str = USE,
        node: tree.Node | None = None,
    ) -> None:
        if span is not None and symbol is not None and span.end > span.start:
            self.occurrences.append(Occurrence(span, symbol, role, node))

    def visit(self, node: tree.Node | None, scope: Scope) -> None:
        """Record the names in a subtree, and add its bindings to `scope`."""
        if node is None:
            return
        rule = self.rules.get(node.__class__)
        if rule is not None:
            rule(self, node, scope)
        else:
            for child in children(node):
                self.visit(child, scope)

    def visit_all(self, nodes: Sequence[tree.Node], scope: Scope) -> None:
        for node in nodes:
            self.visit(node, scope)

    def global_(self, kind: str, name: str, owner: str = "") -> Symbol:
        return Symbol(kind, self.name, name, owner)

    # ------------------------------------------------------------ imports

    def import_(self, node: tree.Import, scope: Scope) -> None:
        dotted = ".".join(node.path)
        module = self.paths.get(dotted)
        library = module is None
        self.add(node.path_span, Symbol("module", module or "", module or dotted), IMPORT)
        if node.alias_span is not None and module is not None:
            self.add(node.alias_span, self.module_named(node.qualifier), DEFINITION)
        for name, span in node.names or ():
            symbol = Symbol("function", "", f"{dotted}.{name}")
            if not library:
                symbol = self.meanings.resolve_import(module or "", name) or Symbol(
                    "unknown", "", name
                )
            self.add(span, symbol, IMPORT)

    # ------------------------------------------------------------ definitions

    def header(self, node: Any, kind: str, scope: Scope) -> Scope:
        """Record the name and the type parameters of a definition, and return its own scope."""
        self.add(node.name_span, self.global_(kind, node.name), DEFINITION, node)
        inner = dict(scope)
        self.type_parameters(node, inner)
        return inner

    def type_parameters(self, node: Any, scope: Scope) -> None:
        if getattr(node, "type_params", ()):
            spans = self.words.word_spans(node.name_span.end, node.span.end, ">")
            for name, span in zip(node.type_params, spans, strict=False):
                scope[f"<{name}>"] = Symbol("parameter_type", self.name, name, place=span.start)
                self.add(span, scope[f"<{name}>"], DEFINITION)

    def deriving(self, node: Any) -> None:
        clause = self.words.find("deriving", node.name_span.end, node.span.end)
        if node.deriving and clause is not None:
            for span in self.words.word_spans(clause.end, node.span.end, ")"):
                self.add(span, Symbol("interface", "", self.words.text[span.start : span.end]))

    def struct(self, node: tree.StructDef, scope: Scope) -> None:
        inner = self.header(node, "struct", scope)
        for field in () if node.is_data else node.fields:
            span = Span(field.span.start, field.span.start + len(field.name))
            self.add(span, self.global_("field", field.name, node.name), DEFINITION, field)
            self.visit(field.annotation, inner)
            self.visit(field.default, inner)
        self.deriving(node)

    def sum(self, node: tree.SumDef, scope: Scope) -> None:
        inner = self.header(node, "sum", scope)
        for variant in node.variants:
            symbol = self.global_("variant", variant.name, node.name)
            self.add(variant.name_span, symbol, DEFINITION, variant)
            for _, type_ in variant.fields:
                self.visit(type_, inner)
        self.deriving(node)

    def alias(self, node: tree.AliasDef, scope: Scope) -> None:
        inner = self.header(node, "alias", scope)
        self.visit(node.target, inner)

    def interface(self, node: tree.InterfaceDef, scope: Scope) -> None:
        inner = self.header(node, "interface", scope)
        trait = self.meanings.modules[self.name].traits.get(node.name)
        key = trait.key if trait is not None else node.name
        for method in node.methods:
            self.add(method.name_span, self.global_("method", method.name, key), DEFINITION, method)
            within = dict(inner)
            self.type_parameters(method, within)
            self.visit_all((*method.params, *method.bounds), within)
            self.visit(method.result, within)
            self.visit(method.body, within)

    def impl(self, node: tree.ImplDef, scope: Scope) -> None:
        trait = self.type_path(node.span.start + len("impl"), node.trait)
        self.visit_all(node.trait_args, scope)
        for_ = self.words.find("for", node.span.start, node.span.end)
        if for_ is not None:
            self.type_path(for_.end, node.target)
        self.visit_all(node.bounds, scope)
        for _, type_ in node.associated:
            self.visit(type_, scope)
        owner = None
        if trait is not None and trait.module:
            owner = self.meanings.modules[trait.module].traits.get(trait.name)
        key = owner.key if owner is not None else node.trait[-1]
        module = trait.module if trait is not None else ""
        for method in node.methods:
            symbol = Symbol("method", module, method.name, key)
            self.add(method.name_span, symbol, "implementation", method)
            self.function_parts(method, dict(scope))

    def function(self, node: tree.FunctionDef, scope: Scope) -> None:
        self.add(node.name_span, self.global_("function", node.name), DEFINITION, node)
        self.visit(node.durable, {})
        self.function_parts(node, dict(scope))

    def function_parts(self, node: tree.FunctionDef, scope: Scope) -> None:
        self.scopes.append((node.span, scope))
        self.type_parameters(node, scope)
        self.visit_all(node.clause.params, scope)
        self.visit(node.result, scope)
        self.visit_all(node.bounds, scope)
        self.visit(node.clause.guard, scope)
        self.visit(node.clause.body, scope)

    def visit_bound(self, node: tree.Bound, scope: Scope) -> None:
        path = self.words.path(node.span.start)
        if path:
            self.add(path[0], scope.get(f"<{node.subject[0]}>"))
            self.type_path(path[-1].end + 1, node.trait)
        self.visit_all((*node.args, *(type_ for _, type_ in node.associated)), scope)

    def actor(self, node: tree.ActorDef, scope: Scope) -> None:
        inner = self.header(node, "actor", scope)
        self.visit_all(node.bounds, inner)
        self.visit_all(node.params, inner)
        self.visit(node.body, inner)
        self.visit(node.terminate, inner)

    def service(self, node: tree.ServiceDef, scope: Scope) -> None:
        scope = self.header(node, "service", scope)
        self.visit(node.sharded, {})
        self.visit_all(node.bounds, scope)
        for function in node.functions:
            if node.has_start:
                symbol = self.global_("client", "start", node.name)
                self.add(function.name_span, symbol, "implementation", function)
            self.indexes(node, function)
            self.function_parts(function, dict(scope))
        for handler in node.handlers:
            symbol = self.global_("client", client_name(handler.name), node.name)
            self.add(handler.name_span, symbol, DEFINITION, handler)
            inner = dict(scope)
            self.visit_all(handler.params, inner)
            self.visit(handler.result, inner)
            self.state(handler, inner)
            # Unlike a parameter, an unused reply address gets a hint, because its call hangs.
            self.visit(handler.reply, inner)
            self.visit(handler.presence, inner)
            self.scopes.append((handler.span, inner))
            self.visit(handler.body, inner)
        if node.messages is not None:
            inner = dict(scope)
            self.state(node.messages, inner)
            self.visit_all(node.messages.arms, inner)
        if node.terminate is not None:
            inner = dict(scope)
            self.state(node.terminate, inner)
            self.scopes.append((node.terminate.span, inner))
            self.visit(node.terminate.body, inner)

    def indexes(self, service: tree.ServiceDef, function: tree.FunctionDef) -> None:
        entity = entity_at(self.typed, service.name_span.start) if function.indexes else None
        row = entity.view.row if entity is not None and entity.view is not None else None
        for name, span in (field for index in function.indexes for field in index.fields):
            if row is not None and row.module is not None and name in row.fields:
                self.add(span, Symbol("field", row.module, name, row.name))

    def state(self, node: tree.Handler | tree.Messages | tree.Terminate, scope: Scope) -> None:
        if node.state is not None:
            self.parameter(tree.Param(node.state.span, node.state, None), scope)

    def supervisor(self, node: tree.SupervisorDef, scope: Scope) -> None:
        inner = self.header(node, "supervisor", scope)
        self.visit_all((*node.bounds, *node.params), inner)
        self.scopes.append((node.span, inner))
        for child in node.children:
            self.visit(child.start, dict(inner))

    def top_let(self, node: tree.Let) -> None:
        """Record a top-level `let`, whose bindings are global."""
        self.visit(node.value, {})
        self.visit(node.annotation, {})
        bound: Scope = {}
        before = len(self.occurrences)
        self.visit(node.pattern, bound)
        self.occurrences[before:] = [
            name._replace(symbol=self.global_("global", name.symbol.name))
            if name.symbol.is_local
            else name
            for name in self.occurrences[before:]
        ]

    def let(self, node: tree.Let, scope: Scope) -> None:
        self.visit(node.value, scope)
        self.visit(node.annotation, scope)
        self.visit(node.pattern, scope)

    # ------------------------------------------------------------ types

    def type_path(self, offset: int, path: tuple[str, ...]) -> Symbol | None:
        """Record a type or interface name and its module qualifiers, and return its symbol."""
        spans = self.words.path(offset)
        symbol = self.meanings.type_named(path)
        if spans:
            self.qualifier(spans[0], ".".join(path), len(spans) - 1)
            self.add(spans[-1], symbol)
        return symbol

    def qualifier(self, span: Span, dotted: str, members: int) -> None:
        """Record the module at `span`, if `dotted` is a module followed by `members` names."""
        if members:
            self.add(span, self.module_named(*dotted.rsplit(".", members)[:2]))

    def module_named(self, qualifier: str, member: str = "") -> Symbol | None:
        """Return the module that a qualifier names. An alias is a symbol local to its file."""
        module = self.meanings.scope.module_of(qualifier, member)
        if module is None:
            return None
        alias = self.aliases.get(qualifier)
        if alias is None:
            return Symbol("module", module, module)
        return Symbol("module", module, qualifier, place=alias.start)

    def type_name(self, node: tree.TypeName, scope: Scope) -> None:
        parameter = scope.get(f"<{node.path[0]}>")
        if parameter is not None:
            self.add(Span(node.span.start, node.span.start + len(node.path[0])), parameter)
        else:
            self.type_path(node.span.start, node.path)
        self.visit_all(node.args, scope)

    # ------------------------------------------------------------ patterns

    def bind(
        self, name: str, span: Span, scope: Scope, kind: str = "variable", node: Any = None
    ) -> None:
        """Bind a local name. All alternatives of an or-pattern share one symbol."""
        if span.end == span.start:
            return
        earlier = scope.get(f"|{name}")
        symbol = earlier or Symbol(kind, self.name, name, place=span.start)
        scope[name] = symbol
        self.add(span, symbol, DEFINITION, node)

    def parameter(self, node: tree.Param, scope: Scope) -> None:
        if isinstance(node.pattern, tree.PName) and node.pattern not in self.typed.refs:
            pattern = node.pattern
            kind = "keyword" if pattern.name == "self" else "parameter"
            self.bind(pattern.name, pattern.span, scope, kind, pattern)
        else:
            self.visit(node.pattern, scope)
        self.visit(node.annotation, scope)

    def pattern_name(self, node: tree.PName, scope: Scope) -> None:
        symbol = self.meanings.of_ref(self.typed.refs.get(node))
        if symbol is not None:
            self.add(node.span, symbol, "pattern", node)
        else:
            self.bind(node.name, node.span, scope, "variable", node)

    def pattern_as(self, node: tree.PAs, scope: Scope) -> None:
        self.visit(node.pattern, scope)
        self.bind(node.name, node.name_span, scope, "variable", node)

    def alternatives(self, node: tree.POr, scope: Scope) -> None:
        self.visit(node.alternatives[0], scope)
        shared = {f"|{name}": symbol for name, symbol in scope.items() if symbol.is_local}
        for alternative in node.alternatives[1:]:
            self.visit(alternative, {**scope, **shared})

    def constructor(self, node: tree.PConstructor, scope: Scope) -> None:
        spans = self.words.path(node.span.start)
        symbol = self.meanings.of_ref(self.typed.refs.get(node))
        if spans:
            qualifier = node.qualifier or ""
            self.qualifier(spans[0], qualifier, len(spans) - 2 if len(spans) > 2 else 0)
            if len(spans) > 1 and symbol is not None:
                is_type = qualifier not in self.aliases and (
                    qualifier.rpartition(".")[2] == symbol.owner
                )
                sum_ = Symbol("sum", symbol.module, symbol.owner)
                self.add(spans[-2], sum_ if is_type else self.module_named(qualifier) or sum_)
            self.add(spans[-1], symbol, "pattern", node)
        self.visit_all(node.args or (), scope)

    def pattern_struct(self, node: tree.PStruct, scope: Scope) -> None:
        symbol = self.type_path(node.span.start, node.path)
        for name, pattern in node.fields:
            at = self.words.before(pattern.span.start)
            while self.words.word(at) == "(":
                at -= 1
            field = symbol and Symbol("field", symbol.module, name, symbol.name)
            if self.words.word(at) == ":":
                self.add(self.words.span(at - 1), field)
            else:
                self.add(pattern.span, field, SHORTHAND)
            self.visit(pattern, scope)

    # ------------------------------------------------------------ expressions

    def block(self, node: tree.Block, scope: Scope) -> None:
        inner = dict(scope)
        self.scopes.append((node.span, inner))
        for statement in node.statements:
            if isinstance(statement, tree.FunctionDef) and statement.name not in inner:
                place = statement.name_span.start
                inner[statement.name] = Symbol("function", self.name, statement.name, place=place)
        for statement in node.statements:
            if isinstance(statement, tree.FunctionDef):
                self.add(statement.name_span, inner[statement.name], DEFINITION, statement)
                self.function_parts(statement, dict(inner))
            else:
                self.visit(statement, inner)

    def visit_scope(self, node: tree.Node, scope: Scope) -> None:
        """Visit a node that introduces its own scope."""
        inner = dict(scope)
        self.scopes.append((node.span, inner))
        for child in children(node):
            self.visit(child, inner)

    def arm(self, node: tree.Arm, scope: Scope) -> None:
        if not node.is_bare:
            self.visit_scope(node, scope)
            return
        inner, first = dict(scope), len(self.occurrences)
        self.scopes.append((node.span, inner))
        self.visit(node.pattern, inner)
        self.rebuilt.update(name.symbol for name in self.occurrences[first:])
        self.visit(node.guard, inner)

    def closure(self, node: tree.Closure, scope: Scope) -> None:
        for clause in node.clauses:
            self.closures.update(param.pattern for param in clause.params)
            self.visit_scope(clause, scope)

    def for_(self, node: tree.For, scope: Scope) -> None:
        self.visit(node.iterable, scope)
        inner = dict(scope)
        spans = self.words.word_spans(node.span.start + len("for"), node.iterable.span.start, "in")
        for name, span in zip(node.names, spans, strict=False):
            self.bind(name, span, inner, "variable", node)
        self.visit(node.pattern, inner)
        self.visit(node.guard, inner)
        self.visit(node.body, inner)

    def expression_name(self, node: tree.Name, scope: Scope) -> None:
        ref = self.typed.refs.get(node)
        if isinstance(ref, LocalRef):
            self.add(node.span, scope.get(ref.name.partition("/")[0]), USE, node)
            return
        symbol = self.meanings.of_ref(ref) or self.resolve_qualifier(node.name)
        if symbol is None and node.name in scope:
            symbol = scope[node.name]
        self.add(node.span, symbol, USE, node)

    def resolve_qualifier(self, name: str) -> Symbol | None:
        """Resolve a qualifier before a dot, for which the type checker records no reference."""
        symbol = self.module_named(name) or self.meanings.service(name)
        return symbol or (self.meanings.type_named((name,)) if name[:1].isupper() else None)

    def field(self, node: tree.Field, scope: Scope) -> None:
        symbol = self.meanings.of_ref(self.typed.refs.get(node))
        if symbol is None:
            symbol = self.meanings.field(self.typed.types.get(node.object), node.name)
        if symbol is None and isinstance(node.object, tree.Name):
            # The `Shop.Till` of `Shop.Till.start` has no reference.
            symbol = self.meanings.type_named((node.object.name, node.name))
        if symbol is not None and symbol.is_of_library and isinstance(node.object, tree.Name):
            module = symbol.name.rpartition(".")[0]
            if module == node.object.name and node.object not in self.typed.refs:
                self.add(node.object.span, Symbol("module", "", module), USE, node.object)
                self.add(node.name_span, symbol, USE, node)
                return
        qualifier = node.object
        if (
            isinstance(qualifier, tree.Name)
            and qualifier.name in self.meanings.scope.shared_qualifiers
        ):
            self.add(qualifier.span, self.module_named(qualifier.name, node.name), USE, qualifier)
        else:
            self.visit(qualifier, scope)
        self.add(node.name_span, symbol, USE, node)

    def literal(self, node: tree.StructLiteral, scope: Scope) -> None:
        symbol = self.type_path(node.name.span.start, node.path) if node.path else None
        for field in node.fields:
            owned = symbol and Symbol("field", symbol.module, field.name, symbol.name)
            self.field_value(field, owned, scope)

    def field_value(self, field: tree.FieldInit, symbol: Symbol | None, scope: Scope) -> None:
        role = SHORTHAND if field.name_span == field.value.span else USE
        self.add(field.name_span, symbol, role, field.value)
        self.visit(field.value, scope)

    def update(self, node: tree.StructUpdate, scope: Scope) -> None:
        self.visit(node.base, scope)
        for field in node.fields:
            symbol = self.meanings.field(self.typed.types.get(node.base), field.name)
            self.field_value(field, symbol, scope)


_Walk.rules = {
    tree.Import: _Walk.import_,
    tree.StructDef: _Walk.struct,
    tree.SumDef: _Walk.sum,
    tree.AliasDef: _Walk.alias,
    tree.InterfaceDef: _Walk.interface,
    tree.ImplDef: _Walk.impl,
    tree.FunctionDef: _Walk.function,
    tree.Bound: _Walk.visit_bound,
    tree.ActorDef: _Walk.actor,
    tree.ServiceDef: _Walk.service,
    tree.SupervisorDef: _Walk.supervisor,
    tree.Let: _Walk.let,
    tree.TypeName: _Walk.type_name,
    tree.Param: _Walk.parameter,
    tree.PName: _Walk.pattern_name,
    tree.PAs: _Walk.pattern_as,
    tree.POr: _Walk.alternatives,
    tree.PConstructor: _Walk.constructor,
    tree.PStruct: _Walk.pattern_struct,
    tree.Block: _Walk.block,
    tree.Clause: _Walk.visit_scope,
    tree.Closure: _Walk.closure,
    tree.Arm: _Walk.arm,
    tree.For: _Walk.for_,
    tree.Name: _Walk.expression_name,
    tree.Field: _Walk.field,
    tree.StructLiteral: _Walk.literal,
    tree.StructUpdate: _Walk.update,
}
