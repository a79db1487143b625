"""Shape inference for the statements and expressions of generated functions."""

from __future__ import annotations

import ast
from collections.abc import Hashable, Iterable

from meshc.lower.constructors import constructors
from meshc.lower.core import ModuleContext, Statements
from meshc.lower.pyast.facts import Field, Storage
from meshc.lower.pyast.option_result import ERR, variant_test
from meshc.lower.pyast.queries import loaded_names
from meshc.lower.pyast.rewriting import stored_names
from meshc.lower.pyast.walking import parts_of, walk
from meshc.modules.naming import ENTRY
from meshc.optimize.unboxing.operations import Operations
from meshc.optimize.unboxing.shapes import (
    AT,
    CHANGED,
    EACH,
    LIST,
    SEARCHED,
    UNKNOWN,
    Shape,
    Sites,
    add_flags,
    escape,
    part,
    sequence,
    shape_with_parts,
    table,
    unify,
)
from meshc.optimize.unboxing.stdlib_summaries import RESULT, argument


def infer_shapes(module: ModuleContext, body: Statements) -> Sites:
    """Infer shapes for a module's functions and return their collection sites.

    Other top-level statements count as unknown code.
    """
    followed = {*module.private_functions(), *(cycle.name for cycle in module.cycles)}
    # Skip unreferenced functions, since nothing would constrain their shapes.
    followed &= {name for node in body for name in loaded_names(node) - {getattr(node, "name", "")}}
    # The entry module is never imported, so its top-level `let`s are private.
    if module.typed.name == ENTRY:
        followed |= _lets(module)
    inference = _Inference(module, {name: Shape() for name in followed})
    for node in body:
        if isinstance(node, ast.FunctionDef):
            inference.top_level(node)
        else:
            escape(*map(inference.tracked.get, loaded_names(node)))
    return inference.settled()


def _lets(module: ModuleContext) -> set[str]:
    return {name for key, name in module.own.names.items() if key[0] == "let"}


class _Inference(Operations):
    """The shape inference visitor.

    Variables are identified by name alone within a top-level function and its nested functions.
    """

    def __init__(self, module: ModuleContext, followed: dict[str, Shape]) -> None:
        super().__init__(module)
        self.tracked = followed
        self._lets = _lets(module)
        self._classes = constructors(module)
        self._empty = {"ABSENT", "NONE", *(n for n, c in self._classes.items() if not c.labels)}
        self._globals = module.names.used
        self._variables: dict[str, Shape] = {}
        self._result: Shape | None = None
        self._failed: frozenset[str] = frozenset()
        """Variables that are known to hold a failure, and therefore contain no success payload."""

    def top_level(self, function: ast.FunctionDef) -> None:
        self._variables = {}
        for node in walk(function):
            if isinstance(node, ast.arg):
                self._declare(node.arg)
            elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
                self._declare(node.id)
            elif isinstance(node, ast.FunctionDef) and node is not function:
                self._declare(node.name)
        unify(self.tracked.get(function.name, UNKNOWN), self._function(function))

    def _declare(self, name: str) -> None:
        if name in self._lets:
            self._variables[name] = self.tracked.get(name, UNKNOWN)
        elif name in self._globals:
            # The same name may refer to the global elsewhere in the function.
            self._variables[name] = escape(self.tracked.get(name))
        elif name not in self._variables:
            self._variables[name] = Shape()

    def is_variable(self, name: str) -> bool:
        return name in self._variables

    def _function(self, node: ast.FunctionDef | ast.Lambda) -> Shape:
        parameters = node.args
        parts: dict[Hashable, Shape | None] = {
            argument(at): self._variables[each.arg] for at, each in enumerate(parameters.args)
        }
        defaults = [
            *zip(reversed(parameters.args), reversed(parameters.defaults), strict=False),
            *zip(parameters.kwonlyargs, parameters.kw_defaults, strict=True),
        ]
        for parameter, default in defaults:
            unify(self._variables[parameter.arg], self.value(default) if default else UNKNOWN)
        if isinstance(node, ast.Lambda):
            parts[RESULT] = self.value(node.body)
        else:
            outer, self._result = self._result, Shape()
            self._block(node.body)
            parts[RESULT], self._result = self._result, outer
        shape = shape_with_parts(parts)
        decorators = getattr(node, "decorator_list", ())
        return escape(shape, *map(self.value, decorators)) if decorators else shape

    def _closure(self, node: ast.FunctionDef | ast.Lambda) -> Shape | None:
        """Return the shape of a closure.

        It includes the captured variables, which may be serialized with the closure to another OS
        process.
        """
        own = {each.arg for each in node.args.args}
        names = loaded_names(node).intersection(self._variables) - own
        captured = shape_with_parts({(node, name): self._variables[name] for name in sorted(names)})
        return unify(self._function(node), captured)

    # ------------------------------------------------------------ statements

    def _block(self, body: Iterable[ast.stmt]) -> None:
        for node in body:
            self._statement(node)

    def _statement(self, node: ast.stmt) -> None:
        match node:
            case ast.Assign([target], value):
                self._store(target, self.value(value))
            case ast.AugAssign(ast.Name(name), _, value):
                own = self._name(name)
                add_flags(own, CHANGED)
                unify(part(own, EACH), part(self.value(value), EACH))
            case ast.Return(value):
                unify(self._result, None if value is None else self.value(value))
            case ast.Expr(value):
                self.value(value)
            case ast.If(test, then, orelse):
                self.value(test)
                for branch, holds in ((then, True), (orelse, False)):
                    before = self._enter_branch(test, holds, branch)
                    self._block(branch)
                    self._failed = before
            case ast.For(target, items, body, orelse):
                self._store(target, self.items(items))
                self._block([*body, *orelse])
            case ast.FunctionDef(name):
                unify(self._variables[name], self._closure(node))
            case ast.AsyncFunctionDef():
                outer, self._result = self._result, UNKNOWN
                self._unknown(node)
                self._result = outer
            case _:
                self._unknown(node)

    def _enter_branch(
        self, test: ast.expr, holds: bool, branch: Iterable[ast.AST]
    ) -> frozenset[str]:
        """Record any failure that a branch's test implies. Return the previous `_failed`."""
        before = self._failed
        match variant_test(test):
            case ast.Name(name), succeeds if succeeds != holds:
                if not any(name in stored_names(node) for node in branch):
                    self._failed = before | {name}
        return before

    def _store(self, target: ast.expr, value: Shape | None) -> None:
        match target:
            case ast.Name(name):
                unify(self._name(name), value)
            case ast.Tuple(targets):
                for at, inner in enumerate(targets):
                    self._store(inner, part(value, at))
            case ast.Subscript(whole, index):
                own = self.value(whole)
                add_flags(own, CHANGED)
                escape(self.value(index))
                unify(part(own, AT), part(value, EACH) if isinstance(index, ast.Slice) else value)
            case _:
                unify(self.value(target), value)

    def _unknown(self, node: ast.AST) -> Shape:
        for inner in parts_of(node):
            if isinstance(inner, ast.expr):
                escape(self.value(inner))
            elif isinstance(inner, ast.stmt):
                self._statement(inner)
            else:
                self._unknown(inner)
        return UNKNOWN

    # ------------------------------------------------------------ expressions

    def value(self, node: ast.expr) -> Shape | None:
        match node:
            case ast.Constant():
                return None
            case ast.Name("EMPTY_LIST"):
                empty = sequence(None, LIST)
                empty.size = 0
                return self.site(node, [], empty)
            case ast.Name(name) if name in self._failed:
                return shape_with_parts({(ERR, "_0"): part(self._name(name), (ERR, "_0"))})
            case ast.Name(name):
                return self._name(name)
            case ast.Call():
                return self._call(node)
            case ast.Attribute():
                return self._attribute(node)
            case ast.Subscript():
                return self._subscript(node)
            case ast.Compare():
                self._compare(node)
                return None
            case ast.IfExp(test, then, orelse):
                self.value(test)
                return unify(self.value(then), self.value(orelse))
            case ast.BinOp(left, ast.Add(), right):
                both = part(self.value(left), EACH), part(self.value(right), EACH)
                return None if None in both else sequence(unify(*both))
            case ast.BinOp(ast.List() as items, ast.Mult(), count):
                escape(self.value(count))
                return sequence(self.items(items))
            case ast.NamedExpr(target, inner):
                self._store(target, self.value(inner))
                return self._name(target.id)
            case ast.BoolOp(_, operands):
                return unify(*map(self.value, operands))
            case ast.UnaryOp(ast.Not(), operand):
                self.value(operand)
                return None
            case ast.Tuple(items) if not any(isinstance(item, ast.Starred) for item in items):
                return shape_with_parts(dict(enumerate(map(self.value, items))))
            case ast.List(items):
                return sequence(unify(*map(self.value, items)))
            case ast.Dict(keys, values):
                escape(*map(self.value, filter(None, keys)))
                return table(unify(*map(self.value, values)))
            case ast.ListComp(item, loops):
                for loop in loops:
                    self._store(loop.target, self.items(loop.iter))
                    for condition in loop.ifs:
                        self.value(condition)
                return sequence(self.value(item))
            case ast.Lambda():
                return self._closure(node)
            case ast.YieldFrom(call):
                return self.value(call)
        return self._unknown(node)

    def _name(self, name: str) -> Shape | None:
        found = self._variables.get(name) or self.tracked.get(name)
        return found or (None if name in self._empty else UNKNOWN)

    def _attribute(self, node: ast.Attribute) -> Shape | None:
        whole = self.value(node.value)
        if isinstance(node, Field):
            return part(whole, (node.owner, node.attr)) if node.owner else escape(whole)
        if isinstance(node, Storage):
            return self.site(node, [whole], whole if node.attr in ("items", "entries") else None)
        return None if node.attr in ("__class__", "mesh_tag") else escape(whole)

    def _subscript(self, node: ast.Subscript) -> Shape | None:
        whole = self.value(node.value)
        escape(self.value(node.slice))
        match node.slice:
            case ast.Slice():
                return whole and sequence(part(whole, EACH))
            case ast.Constant(int(at)) if at >= 0:
                return part(whole, at)
        return part(whole, AT)

    def _compare(self, node: ast.Compare) -> None:
        operands = [self.value(each) for each in (node.left, *node.comparators)]
        match node.ops:
            case [ast.In() | ast.NotIn()]:
                escape(operands[0], part(operands[1], EACH))
                add_flags(operands[1], SEARCHED)
            case [ast.Eq() | ast.NotEq()]:
                # Lowering emits `==` only where Python's equality is correct for both boxed and
                # unboxed values.
                self._compared.append(unify(*operands))
            case [ast.Is() | ast.IsNot()]:
                pass
            case _:
                escape(*operands)

    def _call(self, node: ast.Call) -> Shape | None:
        if node.keywords or any(isinstance(each, ast.Starred) for each in node.args):
            return self._unknown(node)
        function = node.func
        if isinstance(function, ast.Attribute) and not isinstance(function, Field):
            return self.method(node, function)
        if isinstance(function, ast.Name) and not self.is_variable(function.id):
            made = self._classes.get(function.id)
            if made is not None:
                labels = [(made.owner, slot) for slot in made.labels]
                return shape_with_parts(dict(zip(labels, map(self.value, node.args), strict=True)))
            if function.id not in self.tracked:
                return self.function(node, function.id)
        called = self.value(function)
        for at, given in enumerate(node.args):
            unify(part(called, argument(at)), self.value(given))
        return part(called, RESULT)
