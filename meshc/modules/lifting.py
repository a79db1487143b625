"""Lifting of definitions from inline modules and blocks to the top level of their file.

`module Shapes do pub fn area(…) … end` becomes the top-level function `Shapes.area`, and a struct
`Point` inside `main` becomes `main.Point`. References are rewritten to the qualified names, using
the frames of `local_scopes`, so later passes see only flat files. The pass reports private or
missing members of inline modules, modules used as values, and variables that a definition in a
block cannot capture.

Scoping is lexical:

* An inline module or a definition in a block sees all enclosing names, except the local variables
  of functions. A definition in a block is visible in the whole block.
* Outside a module, its `pub` members are accessible through the module's name. Actors, services and
  interfaces are always public. Public types and their variants are also accessible without the
  name, as if the module were imported.
* Names that are imported inside a module or block are qualified in the same way. Only imported
  types are visible in the whole file, as with any import.

A file without nested definitions is returned unchanged, at the cost of one regex search.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from operator import is_
from typing import Any, ClassVar, TypeVar

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.diagnostics.suggest import suggest, suggestion_for
from meshc.modules.ambiguity import alias_advice, ambiguous_name
from meshc.modules.exports import library_modules
from meshc.modules.inline_imports import InlineImports
from meshc.modules.local_scopes import (
    DEFINITIONS,
    Frame,
    LocalScope,
    Member,
    Space,
    Uncaptured,
    bound_names,
    lookup,
    lookup_module,
    lookup_qualifier,
    scope_of_module,
)
from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children, map_nodes, rebuilt

N = TypeVar("N", bound=tree.Node)

_WORDS = re.compile(r"\b(?:module|struct|type|interface|impl|actor|service|supervisor|import)\b")

_NAMED = (
    tree.FunctionDef,
    tree.StructDef,
    tree.SumDef,
    tree.AliasDef,
    tree.InterfaceDef,
    tree.ActorDef,
    tree.ServiceDef,
    tree.SupervisorDef,
)

_ALLOWED_AT_TOP = tuple(kind for kind in DEFINITIONS if kind is not tree.ModuleDef)


def lift_definitions(
    source: Source, module: tree.Module, *, has_errors: bool = False
) -> tuple[tree.Module, list[Diagnostic]]:
    """Lift all definitions to the top level. Return the new AST and any name errors.

    `has_errors` means that the parser has repaired the source, as it does a misspelt keyword.
    """
    if not (has_errors or _has_inner(source, module)):
        return module, []
    lifter = _Lifter(source)
    return lifter.file(module), lifter.diagnostics


def _has_inner(source: Source, module: tree.Module) -> bool:
    # Skip the items whose only definition keyword is their own, which are the majority.
    stack: list[tree.Node] = [
        item
        for item in module.items
        if len(_WORDS.findall(source.text, *item.span)) > isinstance(item, _ALLOWED_AT_TOP)
    ]
    while stack:
        node = stack.pop()
        if isinstance(node, tree.ModuleDef):
            return True
        if isinstance(node, tree.Block) and any(
            isinstance(s, DEFINITIONS) for s in node.statements
        ):
            return True
        stack.extend(children(node))
    return False


class _Lifter:
    """The visitor that lifts the definitions of one file.

    Attributes:
        rules: The handler for each node class that binds or uses names.
        lifted: The definitions lifted from the blocks of the current item.
        imports: The imports of other files.
        inline_imports: The paths of the imports of inline modules.
        file_variants: The variants that the whole file can use.
        owner: The name of the current function, which qualifies the definitions in its blocks.
        inside: The scope of each inline module, keyed by the span of its name. A duplicate module
            has a scope too, although no name refers to it.
    """

    rules: ClassVar[dict[type, Any]]

    def __init__(self, source: Source) -> None:
        self.source = source
        self.diagnostics: list[Diagnostic] = []
        self.lifted: list[tree.Statement] = []
        self.imports: list[tree.Statement] = []
        self.inline_imports: list[tuple[str, Span]] = []
        self.file_variants: dict[str, Member] = {}
        self.owner = ""
        self.prefixes: set[str] = set()
        self.inside: dict[Span, LocalScope] = {}

    def file(self, module: tree.Module) -> tree.Module:
        scope = LocalScope("")
        frame = Frame(None, scope)
        self.declare(scope, module.items)
        self.file_variants = scope.variants
        opened = [
            name for m in scope.variants.values() for name in m.rivals or [m.name] if "." in name
        ]
        items = self.items(module.items, frame, scope)
        return replace(
            module,
            items=(*self.imports, *items),
            inline_imports=tuple(self.inline_imports),
            opened_sums=tuple(dict.fromkeys(opened)),
        )

    # ------------------------------------------------------------ declarations

    def declare(self, scope: LocalScope, items: tuple[tree.Statement, ...]) -> None:
        """Declare `items` in `scope`, and recursively declare the members of inline modules."""
        first: dict[str, Span] = {}
        for item in items:
            if not isinstance(item, tree.ModuleDef):
                scope.declare(item)
                continue
            inner = LocalScope(self.new_prefix(scope.prefix + item.name))
            self.inside[item.name_span] = inner
            self.declare(inner, item.body.statements)
            earlier = first.setdefault(item.name, item.name_span)
            if earlier is not item.name_span:
                self.report(
                    "E0023",
                    f"module `{item.name}` already defined",
                    item.name_span,
                    "defined again here",
                    ["rename one of them, or remove it"],
                    [Label(earlier, "first definition")],
                )
                continue
            scope.modules[item.name] = inner
        scope.open_modules()

    def new_prefix(self, base_name: str) -> str:
        prefix, n = base_name + ".", 1
        while prefix in self.prefixes:
            n += 1
            prefix = f"{base_name}_{n}."
        self.prefixes.add(prefix)
        return prefix

    # ------------------------------------------------------------ items

    def items(
        self, items: tuple[tree.Statement, ...], frame: Frame, scope: LocalScope
    ) -> list[tree.Statement]:
        """Convert the items of a file, module or block to top-level items.

        Imports are processed first, because they may bring members of inline modules into scope.
        """
        imports = InlineImports(scope)
        for item in items:
            if isinstance(item, tree.Import):
                self.import_(item, frame, imports)
        imports.mark_ambiguous()
        top_level_items: list[tree.Statement] = []
        for item in items:
            if not isinstance(item, tree.Import):
                done = self.item(item, frame, scope)
                top_level_items += self.lifted
                top_level_items += done
                self.lifted = []
        return top_level_items

    def item(self, item: tree.Statement, frame: Frame, scope: LocalScope) -> list[tree.Statement]:
        if isinstance(item, tree.ModuleDef):
            inner = self.inside[item.name_span]
            inside = Frame(frame, inner, barrier=True)
            return self.items(item.body.statements, inside, inner)
        prefix = scope.prefix
        if isinstance(item, tree.Let):
            value = self.visit(item.value, frame)
            pattern = self.global_pattern(item.pattern, frame, prefix)
            annotation = self.visit(item.annotation, frame)
            return [self.replace_fields(item, pattern=pattern, annotation=annotation, value=value)]
        outer = self.owner
        name = item.name if isinstance(item, _NAMED) else ""
        self.owner = prefix + (name or "block")
        lifted_item = self.visit(item, frame)
        self.owner = outer
        if prefix and name:
            lifted_item = replace(lifted_item, name=prefix + name)
            if getattr(lifted_item, "public", False):
                lifted_item = replace(lifted_item, public=False)
        return [lifted_item]

    def global_pattern(self, pattern: tree.Pattern, frame: Frame, prefix: str) -> tree.Pattern:
        """Rewrite the pattern of a file-level or module-level `let`, qualifying its names."""
        shadow = Frame(frame)
        visited: tree.Pattern = self.visit(pattern, shadow)
        return self.prefix_names(visited, prefix) if prefix else visited

    def prefix_names(self, node: Any, prefix: str) -> Any:
        if isinstance(node, tree.PName):
            return replace(node, name=prefix + node.name)
        if isinstance(node, tree.PAs):
            inner = self.prefix_names(node.pattern, prefix)
            return replace(node, pattern=inner, name=prefix + node.name)
        return rebuilt(node, lambda child: self.prefix_names(child, prefix))

    # ------------------------------------------------------------ imports

    def import_(self, item: tree.Import, frame: Frame, imports: InlineImports) -> None:
        """Resolve an import of an inline module, or move any other import to the top level."""
        outermost = lookup_module(frame, item.path[0])
        module = outermost.find(item.path[1:]) if outermost is not None else None
        if module is None:
            self.imports.append(self.replace_fields(item, prefix=imports.scope.prefix))
            imports.add_file(item)
            return
        self.inline_imports.append((".".join(item.path), item.path_span))
        if item.names is None:
            imports.add_module(item.qualifier, module)
        else:
            for name, span in item.names:
                self.import_name(name, span, module, imports)

    def import_name(
        self, name: str, span: Span, module: LocalScope, imports: InlineImports
    ) -> None:
        spaces: tuple[Space, ...] = ("value", "type")
        members = [
            (space, module.table(space)[name]) for space in spaces if name in module.table(space)
        ]
        public = [(space, member) for space, member in members if member.public]
        for space, member in public:
            imports.add_member(space, name, member)
        if public:
            return
        if members:
            self.report(
                "E0035",
                f"`{name}` is private and cannot be imported from module `{module.name}`",
                span,
                "private item",
                [f"add `pub` to the definition of `{name}` in `{module.name}`"],
            )
            return
        names = sorted(n for space in spaces for n, m in module.table(space).items() if m.public)
        closest = suggest(name, names)
        self.report(
            "E0034",
            f"`{name}` is not exported by module `{module.name}`",
            span,
            "not exported",
            [suggestion_for(closest)] if closest else [],
            notes=[f"available exports: {', '.join(names) or 'none'}"],
        )

    # ------------------------------------------------------------ blocks

    def block(self, node: tree.Block, frame: Frame) -> tree.Block:
        """Lift the definitions out of a block, and return the remaining block."""
        inner = tuple(s for s in node.statements if isinstance(s, DEFINITIONS))
        if not inner:
            return self.with_statements(node, node.statements, Frame(frame))
        around = Frame(frame)
        scope = LocalScope(self.new_prefix(self.owner))
        self.declare(scope, inner)
        for statement in node.statements:
            if isinstance(statement, tree.Let):
                around.block_names.update(bound_names(statement.pattern))
        within = Frame(around, scope)
        earlier, self.lifted = self.lifted, []
        self.lifted = earlier + self.items(inner, Frame(within, barrier=True), scope)
        rest = tuple(s for s in node.statements if not isinstance(s, DEFINITIONS))
        return self.with_statements(node, rest, within)

    # ------------------------------------------------------------ traversal

    def visit(self, node: Any, frame: Frame) -> Any:
        """Return `node` with its names rewritten, or `node` itself if nothing changes.

        Names that the node binds are added to `frame`.
        """
        if node is None:
            return None
        rule = self.rules.get(node.__class__)
        if rule is not None:
            return rule(self, node, frame)
        return rebuilt(node, lambda child: self.visit(child, frame))

    def replace_fields(self, node: N, **facts: Any) -> N:
        if all(getattr(node, name) is value for name, value in facts.items()):
            return node
        return replace(node, **facts)

    def visit_all(self, nodes: tuple[Any, ...], frame: Frame) -> tuple[Any, ...]:
        new = tuple([self.visit(node, frame) for node in nodes])
        return nodes if all(map(is_, nodes, new)) else new

    # -- scopes

    def with_statements(
        self, node: tree.Block, statements: tuple[tree.Statement, ...], frame: Frame
    ) -> tree.Block:
        """Return the block with `statements`, rewritten in the block's `frame`, as its body."""
        new = []
        for statement in statements:
            if isinstance(statement, tree.FunctionDef):
                frame.names.add(statement.name)
            new.append(self.visit(statement, frame))
        if len(new) == len(node.statements) and all(map(is_, new, node.statements)):
            return node
        return replace(node, statements=tuple(new))

    def visit_scope(self, node: N, frame: Frame) -> N:
        """Visit a node that opens a new scope."""
        inner = Frame(frame, type_params=getattr(node, "type_params", ()))
        return rebuilt(node, lambda child: self.visit(child, inner))

    def let(self, node: tree.Let, frame: Frame) -> tree.Let:
        value = self.visit(node.value, frame)
        annotation = self.visit(node.annotation, frame)
        pattern = self.visit(node.pattern, frame)
        return self.replace_fields(node, pattern=pattern, annotation=annotation, value=value)

    def for_(self, node: tree.For, frame: Frame) -> tree.For:
        iterable = self.visit(node.iterable, frame)
        inner = Frame(frame)
        inner.names.update(node.names)
        return self.replace_fields(
            node,
            pattern=self.visit(node.pattern, inner),
            iterable=iterable,
            guard=self.visit(node.guard, inner),
            body=self.visit(node.body, inner),
        )

    def handler(self, node: tree.Handler, frame: Frame) -> tree.Handler:
        inner = Frame(frame)
        return self.replace_fields(
            node,
            state=self.visit(node.state, inner),
            params=self.visit_all(node.params, inner),
            result=self.visit(node.result, inner),
            body=self.visit(node.body, inner),
        )

    def service(self, node: tree.ServiceDef, frame: Frame) -> tree.ServiceDef:
        inner = Frame(frame, barrier=True, type_params=node.type_params)
        return self.replace_fields(
            node,
            bounds=self.visit_all(node.bounds, inner),
            functions=self.visit_all(node.functions, inner),
            handlers=self.visit_all(node.handlers, inner),
            messages=self.visit(node.messages, inner),
            terminate=self.visit(node.terminate, inner),
        )

    def supervisor(self, node: tree.SupervisorDef, frame: Frame) -> tree.SupervisorDef:
        inner = Frame(frame, type_params=node.type_params)
        bounds = self.visit_all(node.bounds, inner)
        params = self.visit_all(node.params, inner)
        # Only `start` is an expression. The other settings do not refer to definitions.
        children_ = tuple(
            self.replace_fields(child, start=self.visit(child.start, inner))
            for child in node.children
        )
        return replace(node, params=params, bounds=bounds, children=children_)

    def impl(self, node: tree.ImplDef, frame: Frame) -> tree.ImplDef:
        inner = Frame(frame, barrier=True)
        return self.replace_fields(
            node,
            trait=self.type_path(node.trait, node.span, frame),
            trait_args=self.visit_all(node.trait_args, inner),
            target=self.type_path(node.target, node.span, frame),
            target_args=self.visit_all(node.target_args, inner),
            bounds=self.visit_all(node.bounds, inner),
            associated=map_nodes(node.associated, lambda child: self.visit(child, inner)),
            methods=self.visit_all(node.methods, inner),
        )

    # -- types

    def type_name(self, node: tree.TypeName, frame: Frame) -> tree.TypeName:
        path = self.type_path(node.path, node.span, frame)
        args = self.visit_all(node.args, frame)
        takes_service = path in (("Pid",), ("Name",), ("Group",))
        if takes_service and len(args) == 1 and isinstance(args[0], tree.TypeName):
            args = (self.replace_fields(args[0], path=self.service_path(args[0].path, frame)),)
        return self.replace_fields(node, path=path, args=args)

    def service_path(self, path: tuple[str, ...], frame: Frame) -> tuple[str, ...]:
        """Return the lifted name of the service in `Pid<path>`, or `path` if it is not one."""
        if len(path) == 1:
            binding = lookup(frame, path[0], "type", "value")
            member = binding[1] if isinstance(binding, tuple) and binding[0] == "value" else None
        else:
            outermost = lookup_module(frame, path[0])
            module = outermost.find(path[1:-1]) if outermost is not None else None
            member = module.values.get(path[-1]) if module is not None else None
        return path if member is None else (member.name,)

    def visit_bound(self, node: tree.Bound, frame: Frame) -> tree.Bound:
        return self.replace_fields(
            node,
            trait=self.type_path(node.trait, node.span, frame),
            args=self.visit_all(node.args, frame),
            associated=map_nodes(node.associated, lambda child: self.visit(child, frame)),
        )

    def type_path(self, path: tuple[str, ...], span: Span, frame: Frame) -> tuple[str, ...]:
        if len(path) == 1:
            binding = lookup(frame, path[0], "type")
            if isinstance(binding, tuple):
                self.check_unambiguous(path[0], binding[1].rivals, span)
            if isinstance(binding, tuple) and "." in binding[1].name:
                return (binding[1].name,)
            return path
        outermost = self.used_module(frame, path[0], span)
        if outermost is None:
            return (lookup_qualifier(frame, path[0]), *path[1:])
        module = outermost.find(path[1:-1])
        member = module.types.get(path[-1]) if module is not None else None
        if module is None or member is None:
            return path
        self.check_public(module, member, path[-1], span, frame)
        return (member.name,)

    # -- patterns

    def pattern_name(self, node: tree.PName, frame: Frame) -> tree.Pattern:
        if node.name[:1].isupper():
            sum_ = self.lifted_sum(node, frame)
            if sum_ is not None:
                return tree.PConstructor(node.span, sum_, node.name, None)
        frame.names.add(node.name)
        return node

    def lifted_sum(
        self, node: tree.PName | tree.PConstructor | tree.Name, frame: Frame
    ) -> str | None:
        """Return the lifted type of an unqualified variant, or None to leave it to the checker."""
        variant = lookup(frame, node.name, "variant")
        if not isinstance(variant, tuple):
            return None
        member = variant[1]
        if member.rivals and member is self.file_variants.get(node.name):
            # The expected type may select one of them.
            return None
        self.check_unambiguous(
            node.name, [f"{sum_}.{node.name}" for sum_ in member.rivals], node.span
        )
        return member.name if "." in member.name else None

    def pattern_as(self, node: tree.PAs, frame: Frame) -> tree.PAs:
        pattern = self.visit(node.pattern, frame)
        frame.names.add(node.name)
        return self.replace_fields(node, pattern=pattern)

    def constructor(self, node: tree.PConstructor, frame: Frame) -> tree.PConstructor:
        qualifier = node.qualifier
        if qualifier is None:
            qualifier = self.lifted_sum(node, frame)
        else:
            path = tuple(qualifier.split("."))
            outermost = self.used_module(frame, path[0], node.span)
            module = outermost.find(path[1:]) if outermost is not None else None
            member = module.variants.get(node.name) if module is not None else None
            if module is not None and member is not None:
                self.check_public(module, member, node.name, node.span, frame)
                qualifier = member.name
            else:
                lifted = self.type_path(path, node.span, frame)
                if len(path) == 1 and lifted == path:
                    lifted = (lookup_qualifier(frame, qualifier),)
                qualifier = ".".join(lifted)
        args = self.visit_all(node.args, frame) if node.args is not None else None
        return self.replace_fields(node, qualifier=qualifier, args=args)

    def pattern_struct(self, node: tree.PStruct, frame: Frame) -> tree.PStruct:
        path = self.type_path(node.path, node.span, frame)
        parts = map_nodes(node.fields, lambda child: self.visit(child, frame))
        return self.replace_fields(node, path=path, fields=parts)

    # -- expressions

    def name(self, node: tree.Name, frame: Frame) -> tree.Expr:
        binding = lookup(frame, node.name, "value", "variant", "type")
        if isinstance(binding, Uncaptured):
            self.report(
                "E0004",
                f"undefined variable: {node.name}",
                node.span,
                "not visible here",
                [
                    "a definition inside a block cannot capture the block's variables; pass "
                    f"`{node.name}` as an argument"
                ],
            )
            return tree.ErrorExpr(node.span)
        if binding is None:
            qualifier = lookup_qualifier(frame, node.name)
            if qualifier != node.name:
                return tree.Name(node.span, qualifier)
            if lookup_module(frame, node.name) is None:
                return node
            self.report(
                "E0004",
                f"undefined variable: {node.name}",
                node.span,
                "this is a module",
                [f"write `{node.name}.` and the name of a function"],
            )
            return tree.ErrorExpr(node.span)
        if binding[0] == "variant" and self.lifted_sum(node, frame) is None:
            return node
        self.check_unambiguous(node.name, binding[1].rivals, node.span)
        if "." not in binding[1].name:
            return node
        return self.meaning(node.span, node.span, node.name, *binding)

    def meaning(
        self, span: Span, name_span: Span, name: str, space: Space, member: Member
    ) -> tree.Expr:
        if space != "variant":
            return tree.Name(span, member.name)
        return tree.Field(span, tree.Name(span, member.name), name, name_span)

    def member_access(self, node: tree.Field, frame: Frame) -> tree.Expr:
        module = self.module_of(node.object, frame)
        if module is None or node.name in module.modules:
            return self.replace_fields(node, object=self.visit(node.object, frame))
        spaces: tuple[Space, ...] = ("value", "variant", "type")
        for space in spaces:
            member = module.table(space).get(node.name)
            if member is not None:
                self.check_public(module, member, node.name, node.name_span, frame)
                return self.meaning(node.span, node.name_span, node.name, space, member)
        if isinstance(node.object, tree.Name) and _is_library_function(node.object.name, node.name):
            return node
        public_names = [n for space in spaces for n, m in module.table(space).items() if m.public]
        closest = suggest(node.name, public_names)
        self.report(
            "E0004",
            f"module `{module.name}` has no function `{node.name}`",
            node.name_span,
            "not found",
            [f"did you mean `{module.name}.{closest}`?"] if closest else [],
        )
        return tree.ErrorExpr(node.span)

    def struct_literal(self, node: tree.StructLiteral, frame: Frame) -> tree.StructLiteral:
        name: tree.Expr = node.name
        path = self.type_path(node.path, name.span, frame) if node.path else ()
        if path != node.path:
            name = tree.Name(name.span, path[0])
            for member in path[1:]:
                name = tree.Field(name.span, name, member, name.span)
        values = map_nodes(node.fields, lambda child: self.visit(child, frame))
        return self.replace_fields(node, name=name, fields=values)

    def module_of(self, node: tree.Expr, frame: Frame) -> LocalScope | None:
        """Return the inline module that the expression before a dot refers to, or None."""
        if isinstance(node, tree.Name):
            return self.used_module(frame, node.name, node.span)
        if isinstance(node, tree.Field):
            outer = self.module_of(node.object, frame)
            return outer.modules.get(node.name) if outer is not None else None
        return None

    # ------------------------------------------------------------ diagnostics

    def used_module(self, frame: Frame, name: str, span: Span) -> LocalScope | None:
        """Return the inline module that a qualifier names, or None. Report an ambiguous one."""
        scope = scope_of_module(frame, name)
        if scope is None:
            return None
        rivals = scope.rivals.get(name)
        if rivals is not None:
            self.check_unambiguous(name, rivals, span, f"write {alias_advice(rivals[-1])}")
        return scope.modules[name]

    def check_unambiguous(
        self, name: str, rivals: Sequence[str], span: Span, advice: str = ""
    ) -> None:
        """Report E0071, once, if a name has the meanings `rivals`."""
        if rivals and all((d.code, d.span) != ("E0071", span) for d in self.diagnostics):
            advice = advice or f"qualify it with its module, as in `{rivals[-1]}`"
            self.diagnostics.append(ambiguous_name(self.source, span, name, rivals, advice))

    def check_public(
        self, module: LocalScope, member: Member, name: str, span: Span, frame: Frame
    ) -> None:
        """Report E0004 if a private member is used outside its module, and E0071 if ambiguous."""
        self.check_unambiguous(name, member.rivals, span)
        if member.public:
            return
        at: Frame | None = frame
        while at is not None:
            if at.scope is module:
                return
            at = at.parent
        self.report(
            "E0004",
            f"`{name}` is private in module `{module.name}`",
            span,
            "private",
            [f"add `pub` to the definition of `{name}`"],
        )

    def report(
        self,
        code: str,
        message: str,
        span: Span,
        label: str,
        helps: list[str],
        labels: list[Label] | None = None,
        notes: list[str] | None = None,
    ) -> None:
        self.diagnostics.append(
            Diagnostic(code, message, self.source, span, label, labels or [], notes or [], helps)
        )


def _is_library_function(module: str, name: str) -> bool:
    """Return whether the standard library has this function.

    An inline module with the name of a standard module shadows only the members that it defines.
    """
    return name in library_modules().get(module, ())


_Lifter.rules = {
    tree.Block: _Lifter.block,
    tree.FunctionDef: _Lifter.visit_scope,
    tree.Clause: _Lifter.visit_scope,
    tree.Arm: _Lifter.visit_scope,
    tree.StructDef: _Lifter.visit_scope,
    tree.SumDef: _Lifter.visit_scope,
    tree.AliasDef: _Lifter.visit_scope,
    tree.InterfaceDef: _Lifter.visit_scope,
    tree.MethodSignature: _Lifter.visit_scope,
    tree.ActorDef: _Lifter.visit_scope,
    tree.ServiceDef: _Lifter.service,
    tree.SupervisorDef: _Lifter.supervisor,
    tree.ImplDef: _Lifter.impl,
    tree.Handler: _Lifter.handler,
    tree.Messages: _Lifter.visit_scope,
    tree.Terminate: _Lifter.visit_scope,
    tree.Let: _Lifter.let,
    tree.For: _Lifter.for_,
    tree.TypeName: _Lifter.type_name,
    tree.Bound: _Lifter.visit_bound,
    tree.PName: _Lifter.pattern_name,
    tree.PAs: _Lifter.pattern_as,
    tree.PConstructor: _Lifter.constructor,
    tree.PStruct: _Lifter.pattern_struct,
    tree.StructLiteral: _Lifter.struct_literal,
    tree.Name: _Lifter.name,
    tree.Field: _Lifter.member_access,
}
