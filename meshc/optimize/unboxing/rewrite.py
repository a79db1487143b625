"""The unboxing rewriter, which removes the boxes that shape inference found unnecessary."""

from __future__ import annotations

import ast

from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.pyast.facts import Changing, Method, Operation, Storage
from meshc.lower.pyast.rewriting import N, is_name, replace, with_parts
from meshc.lower.pyast.walking import parts_of, walk
from meshc.optimize.unboxing.extend_idiom import as_extension
from meshc.optimize.unboxing.inference import infer_shapes
from meshc.optimize.unboxing.maps import Tables
from meshc.optimize.unboxing.shapes import (
    ITERATED,
    LIST,
    MAP,
    QUEUE,
    TABLE,
    Site,
    Sites,
    bare_kind,
    has,
    is_changed,
)

# Functions and methods that consume their only argument eagerly and never call user code.
_CONSUMERS = frozenset(
    {"extend", "fromkeys", "join", "max", "min", "sorted", "sum", "text_of_codes"}
)

# Building a collection of up to this many items is as fast as loading a constant.
_MAX_UNHOISTED_ITEMS = 3
# Nested lists are excluded, because they might be mutated.
_LITERAL = (ast.Constant, ast.Tuple, ast.UnaryOp, ast.USub)


def unbox(module: ModuleContext, body: Statements) -> None:
    """Unbox the collections in a module's functions."""
    sites = infer_shapes(module, body)
    for node in body:
        if isinstance(node, ast.FunctionDef):
            node.body = _Rewriter(module.reopened(node), sites, node.name).block(node.body)


class _Rewriter(Tables):
    """A rewriter for one function."""

    def __init__(self, f: Lowerer, sites: Sites, name: str) -> None:
        super().__init__(f, sites)
        self._name = name

    def block(self, body: Statements) -> Statements:
        out: Statements = []
        for node in body:
            before = self.py.move_to(node)
            self._statement(node, out)
            if node is body[-1] and not out:
                out.append(self.py.pass_())
            self.py.back(before)
        return out

    def _statement(self, node: ast.stmt, out: Statements) -> None:
        match node:
            case ast.Assign([target], value):
                value = self._once(value, self.hoisted(value, out), getattr(target, "id", "items"))
                target = self.expression(target)
                if not _is_same(target, value):
                    assignment = replace(node, targets=[target], value=value)
                    out.append(self.added_to_group(target, value) or assignment)
            case ast.Return(ast.expr() as value):
                out.append(
                    replace(node, value=self._once(value, self.hoisted(value, out), self._name))
                )
            case ast.If(test, then, orelse):
                out.append(self.py.if_(self.test(test), self.block(then), self.block(orelse)))
            case ast.For(_, items, body, _):
                loop = replace(node, iter=self.iterable(items, body), body=self.block(body))
                out.append(as_extension(self.py, loop) or loop)
            case ast.FunctionDef():
                # Mutate the node, because portable functions are recorded by node identity.
                node.body = self.block(node.body)
                out.append(node)
            case _:
                out.append(self._other(node))  # type: ignore[arg-type]

    def _other(self, node: ast.AST) -> ast.AST:
        if isinstance(node, ast.expr):
            return self.expression(node)
        blocks = {
            name: self.block(statements)
            for name in ("body", "orelse", "finalbody")
            if (statements := getattr(node, name, None))
        }
        made = with_parts(replace(node, **dict.fromkeys(blocks, ())), self._other)
        return replace(made, **blocks)

    def expression(self, node: ast.expr) -> ast.expr:
        if isinstance(node, ast.Constant):
            return node
        site = self.sites.get(node)
        if isinstance(node, ast.Name) and site is None:
            return node
        before = self.py.move_to(node)
        made = (site and self._at_site(node, site)) or self._rewrite_children(node)
        self.py.back(before)
        if made is not node and node in self.f.module.positions:
            self.f.module.positions[made] = self.f.module.positions[node]
        return made

    def _at_site(self, node: ast.expr, site: Site) -> ast.expr | None:
        """Rewrite a collection site, or return None if it needs no change."""
        own = bare_kind(site.operands[0]) if site.operands else 0
        match node:
            case ast.Name():
                return self.py.list_([]) if bare_kind(site.result) else None
            case Storage(whole, name):
                return self.attribute(whole, name) if own else None
            case ast.Call(Operation(ast.Name("List")), [items]):
                return self.expression(items) if bare_kind(site.result) else None
            case ast.Call(ast.Name("Map" | "Set" | "grouped") | Operation(ast.Name("Map" | "Set"))):
                return self.new_table(node, site)
            case ast.Call(Changing(whole, "pop"), [key, _]) if own and has(
                site.operands[0], ITERATED
            ):
                return self.call_helper("entry_deleted", [*map(self.expression, (whole, key))])
            case ast.Call(Operation(whole, name)) if own:
                rule = self.of_table if own & TABLE else self.of_list
                return rule(name, whole, node.args, site)
            case ast.Call(ast.Name(), []) if bare_kind(site.result) == QUEUE:
                return self.call_helper("new_deque", [])
            case ast.Call(ast.Name()):
                return self.item_access(node, site) or self._of_library(node, site)
        return None

    def _once(self, node: ast.expr, made: ast.expr, wanted: str) -> ast.expr:
        """Hoist the rewritten `node` to a module constant if it is a never-mutated literal."""
        site = self.sites.get(node)
        is_once = self._name == "__mesh_init__"
        if is_once or site is None or is_changed(site.result) or not _is_long_literal(made):
            return made
        return module_constant(self.f, f"{self._name} {ast.dump(made)}", wanted.upper(), made)

    def _of_library(self, node: ast.Call, site: Site) -> ast.expr:
        """Rewrite a standard library call to box its arguments and unbox its result."""
        pairs = zip(node.args, site.operands, strict=True)
        call = replace(node, args=[self._boxed(each, bare_kind(shape)) for each, shape in pairs])
        kind = bare_kind(site.result)
        return self.py.storage(call, "items" if kind == LIST else "entries") if kind else call

    def _boxed(self, node: ast.expr, kind: int) -> ast.expr:
        value = self.expression(node)
        if not kind:
            return value
        match node, value:
            case ast.Call(ast.Name()), Storage(ast.Call() as made) if node in self.sites:
                return made
        return self.f.adopted(value) if kind == LIST else self.table_of(value, is_map=kind == MAP)

    def _rewrite_children(self, node: ast.expr) -> ast.expr:
        """Rewrite the children of a node, applying peephole rules where they match."""
        match node:
            case ast.Lambda():
                node.body = self.expression(node.body)
                return node
            case ast.IfExp(test, then, orelse):
                parts = self.test(test), self.expression(then), self.expression(orelse)
                return _with(node, test=parts[0], body=parts[1], orelse=parts[2])
            case ast.UnaryOp(ast.Not(), operand):
                return _with(node, operand=self.test(operand))
            case ast.Tuple() if (taken := self.popped(node)) is not None:
                return taken
            case ast.ListComp():
                return self._comprehension(node)
            case ast.Call(Operation(items, "to_python"), []) if part := self.version(items):
                return part
            case ast.Call(ast.Name(name) | Method(_, name), [items]) if (
                name in _CONSUMERS and self.is_copy(items)
            ):
                return replace(node, func=self.expression(node.func), args=[self.iterable(items)])
            case ast.Subscript(items, ast.Slice() as bounds) if self.is_copy(items) == LIST:
                return replace(node, value=self.iterable(items), slice=self.expression(bounds))
            case ast.Compare(item, [ast.In() | ast.NotIn()], [items]) if self.is_copy(items):
                return replace(node, left=self.expression(item), comparators=[self.iterable(items)])
            case ast.Call(ast.Name("len"), [items]) if (common := self.common(items)) is not None:
                return replace(node, args=[common])
            case ast.Compare() if (asked := self.emptiness(node)) is not None:
                return asked
            case ast.BoolOp(ast.Or(), [Storage(table, "entries") as entries, _]) if (
                entries in self.sites and bare_kind(self.sites[entries].result)
            ):
                return self.expression(table)
            case ast.Subscript(items) if (
                items not in self.sites or bare_kind(self.sites[items].result) != LIST
            ):
                # Skip `simplified`, because a dict treats the index -1 as an ordinary key.
                return with_parts(node, self._other)
        made = with_parts(node, self._other)
        return made if made is node else self.simplified(made)

    def _comprehension(self, node: ast.ListComp) -> ast.expr:
        loops: list[ast.comprehension] = []
        for at, loop in enumerate(node.generators):
            later = [node.elt, *loop.ifs, *node.generators[at + 1 :]]
            # Python does not allow `:=` in the iterable of a comprehension.
            before, self.allows_walrus = self.allows_walrus, False
            items = self.iterable(loop.iter, later)
            self.allows_walrus = before
            loops.append(_with(loop, iter=items, ifs=[*map(self.test, loop.ifs)]))
        return _with(node, elt=self.expression(node.elt), generators=loops)

    def test(self, node: ast.expr) -> ast.expr:
        """Rewrite an expression that is used only for its truth value."""
        made = self.expression(node)
        return made if made is node else _truth(made)


def _is_long_literal(value: ast.expr) -> bool:
    match value:
        case ast.List(parts) | ast.Dict(_, parts):
            return len(parts) > _MAX_UNHOISTED_ITEMS and all(
                isinstance(n, _LITERAL) for part in parts_of(value) for n in walk(part)
            )
        case ast.Call(
            ast.Name("list" | "split_at_whitespace" | "split_at_lines"), [ast.Constant(str())]
        ):
            return True
        case ast.Call(Method(ast.Constant(str()), "split"), [ast.Constant()]):
            return True
        case ast.Call(Method(ast.Name("dict"), "fromkeys"), [items]):
            return _is_long_literal(items) or isinstance(items, ast.Constant)
    return False


def _truth(node: ast.expr) -> ast.expr:
    match node:
        case ast.Compare(ast.Call(ast.Name("len"), [items]), [ast.Gt()], [ast.Constant(0)]):
            return items
        case ast.UnaryOp(ast.Not(), ast.UnaryOp(ast.Not(), operand)):
            return operand
        case ast.BoolOp(_, operands):
            return _with(node, values=[*map(_truth, operands)])
    return node


def _with(node: N, **fields: object) -> N:
    """Like `replace`, but return the same node if no field changes."""
    is_same = all(getattr(node, name) == value for name, value in fields.items())
    return node if is_same else replace(node, **fields)


def _is_same(target: ast.expr, value: ast.expr) -> bool:
    """Return whether an assignment is a no-op."""
    if isinstance(target, ast.Attribute) and isinstance(value, ast.Attribute):
        return target.attr == value.attr and _is_same(target.value, value.value)
    return isinstance(target, ast.Name) and is_name(value, target.id)
