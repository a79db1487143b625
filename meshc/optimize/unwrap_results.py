"""Unwrapping of Option and Result return values.

If the callers of a private function destructure its result, the function returns a success as the
*bare* payload:

    def evaluate(term):                             def evaluate(term):
        …                                               …
        left = evaluate(term._0)                        left = evaluate(term._0)
        if left.__class__ is Err:                       if left.__class__ is Err:
            return left                                     return left
        return Ok(-left._0)                             return -left

Allocating an `Ok` costs as much as three calls. Failures keep their representation, so the pass
applies only if the payload cannot be confused with a failure. A use that needs the wrapped value
rebuilds it with `as_result` or `as_option`. The same representation is used for variables that hold
only such results, or Options from inlined standard library calls.
"""

from __future__ import annotations

import ast
from collections import Counter
from collections.abc import Mapping

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.inlining.search_combinators import distinct_kind
from meshc.lower.pyast.facts import Field
from meshc.lower.pyast.option_result import DISTINCT, ERR, OK, succeeds, variant_test
from meshc.lower.pyast.queries import loaded_names
from meshc.lower.pyast.rewriting import N, is_name, replace, with_parts
from meshc.lower.pyast.walking import walk
from meshc.types.terms.term import TFun, prune

Kinds = Mapping[str, str]
"""A mapping from function or variable names to "Option" or "Result"."""

_LOCAL_OPTION = "."


def unwrap_results(module: ModuleContext, body: Statements) -> None:
    """Unwrap the Option and Result values in a module's functions."""
    bare = _candidates(module)
    if not bare and ("meshrt.values", "Some") not in module.names.imports:
        return
    functions = [node for node in body if isinstance(node, ast.FunctionDef)]
    for node in body if bare else ():
        for name in _used_otherwise(node):
            bare.pop(name, None)
    bare = {name: bare[name] for name in _destructured_functions(functions, bare)} if bare else {}
    for function in functions:
        if function.name in bare or any(
            isinstance(node, ast.Name) and (node.id in bare or isinstance(node, DISTINCT))
            for node in walk(function)
        ):
            writer = _Rewriter(module.reopen_function(function), bare, function)
            function.body = writer.block(function.body)


def _candidates(module: ModuleContext) -> dict[str, str]:
    kinds: dict[str, str] = {}
    for name, function in module.private_functions().items():
        type_ = prune(function.scheme.type)
        if isinstance(type_, TFun) and (kind := distinct_kind(module, type_.result)):
            kinds[name] = kind
    # Members of a cycle return the result of their merged loop, which is not unwrapped.
    for cycle in module.cycles:
        for name in cycle.members.values():
            kinds.pop(name, None)
    return kinds


def _used_otherwise(node: ast.stmt) -> set[str]:
    """Return the names that a top-level statement uses other than in a direct call."""
    if not isinstance(node, ast.FunctionDef):
        return loaded_names(node)
    if node.decorator_list:
        return {node.name, *loaded_names(node)}
    uses: Counter[str] = Counter()
    for part in walk(node):
        if isinstance(part, ast.Name):
            uses[part.id] += 1
        elif isinstance(part, ast.Call) and isinstance(part.func, ast.Name):
            uses[part.func.id] -= 1
        elif isinstance(part, ast.Lambda | ast.FunctionDef) and part is not node:
            uses.update(loaded_names(part))
    return {name for name, count in uses.items() if count}


def _callee_name(value: ast.AST | None) -> str:
    """Return the callee's name if `value` is a direct call, otherwise an empty string."""
    match value:
        case ast.Call(ast.Name(name)) | ast.YieldFrom(ast.Call(ast.Name(name))):
            return name
    return ""


def _holders(function: ast.FunctionDef, bare: Kinds) -> dict[str, set[str]]:
    """Return the variables that can hold bare values, each with the functions that supply them.

    Such a variable is assigned only values that can be bare, and is tested for its variant.
    """
    sources: dict[str, set[str]] = {}
    others: Counter[str] = Counter(arg.arg for arg in function.args.args)
    tested: set[str] = set()
    for node in walk(function):
        match node:
            case ast.Assign([ast.Name(name)], value) | ast.NamedExpr(ast.Name(name), value):
                sources.setdefault(name, set()).update(_sources(value))
                others[name] -= 1
            case ast.Name(name, ast.Store()):
                others[name] += 1
            case ast.Lambda() | ast.FunctionDef() if node is not function:
                others.update(loaded_names(node))
            case ast.Compare() if question := variant_test(node):
                tested.add(_variable(question[0]))
    return {
        name: called
        for name, called in sources.items()
        if name in tested and not others[name] and _common_kind(called, bare)
    }


def _sources(value: ast.expr) -> set[str]:
    """Return the functions that a value may come from, with `_LOCAL_OPTION` for a local Option."""
    match value:
        case ast.IfExp(_, then, orelse):
            return _sources(then) | _sources(orelse)
        case ast.Call(ast.Name("Some") as name) if isinstance(name, DISTINCT):
            return {_LOCAL_OPTION}
        case ast.Name("NONE"):
            return {_LOCAL_OPTION}
    return {_callee_name(value)}


def _common_kind(sources: set[str], bare: Kinds) -> str:
    """Return the kind of bare value that all sources produce, or an empty string if they differ."""
    kinds = {"Option" if source == _LOCAL_OPTION else bare.get(source, "") for source in sources}
    return kinds.pop() if len(kinds) == 1 else ""


def _variable(value: ast.expr) -> str:
    """Return the variable that holds `value`, or an empty string."""
    named = value.target if isinstance(value, ast.NamedExpr) else value
    return named.id if isinstance(named, ast.Name) else ""


def _destructured_functions(functions: list[ast.FunctionDef], bare: Kinds) -> set[str]:
    """Return the functions whose results are destructured, directly or after being returned."""
    by_name = {function.name: function for function in functions}
    waiting = [
        n for caller in functions for called in _holders(caller, bare).values() for n in called
    ]
    destructured: set[str] = set()
    for name in waiting:
        if name in bare and name not in destructured:
            destructured.add(name)
            ends = (node for node in walk(by_name[name]) if isinstance(node, ast.Return))
            waiting += [other for end in ends if (other := _callee_name(end.value)) in bare]
    return destructured


def _simplify_lookup(value: ast.expr) -> ast.expr:
    """Simplify a lookup that maps `ABSENT` to `NONE` to `entries.get(key, NONE)`."""
    match value:
        case ast.IfExp(
            ast.Compare(
                ast.NamedExpr(target, ast.Call(_, [key, _]) as get),
                [ast.Is()],
                [ast.Name("ABSENT")],
            ),
            ast.Name("NONE") as nothing,
            ast.Name(name),
        ) if name == target.id:
            return replace(get, args=[key, nothing])
    return value


class _Rewriter:
    """A rewriter for one function."""

    def __init__(self, f: Lowerer, bare: Kinds, function: ast.FunctionDef) -> None:
        self._f = f
        self._bare = bare
        self._result_kind = bare.get(function.name)
        self._holders = {
            name: _common_kind(of, bare) for name, of in _holders(function, bare).items()
        }

    def block(self, body: Statements, failed: str = "") -> Statements:
        """Rewrite statements. `failed` names a variable known to hold a failure on entry."""
        py = self._f.py
        out: Statements = []
        for node in body:
            before = py.move_to(node)
            match node:
                case ast.Return(ast.expr() as value) if not out and is_name(value, failed):
                    out.append(node)
                case ast.Return(ast.expr() as value) if self._result_kind:
                    out.append(py.return_(self._rewrite_unwrapped(value)))
                case ast.If(test, then, orelse):
                    tested = variant_test(test)
                    then = self.block(
                        then, _variable(tested[0]) if tested and not tested[1] else ""
                    )
                    out.append(py.if_(self._rewrite_wrapped(test), then, self.block(orelse)))
                case ast.For() | ast.While() | ast.Try():
                    head = self._rewrite_wrapped(replace(node, body=[]))
                    out.append(replace(head, body=self.block(node.body)))
                case _:
                    out.append(self._rewrite_wrapped(node))
            py.back(before)
        return out

    def _kind(self, value: ast.expr) -> str | None:
        """Return "Option" or "Result" if `value` is in bare form, otherwise None."""
        return self._bare.get(_callee_name(value)) or self._holders.get(_variable(value))

    def _keep_bare(self, value: ast.expr) -> ast.expr:
        if isinstance(value, ast.NamedExpr):
            return replace(value, value=self._rewrite_unwrapped(value.value))
        if isinstance(value, ast.YieldFrom):
            return replace(value, value=self._keep_bare(value.value))
        return with_parts(value, self._rewrite_wrapped)

    def _rewrite_unwrapped(self, value: ast.expr) -> ast.expr:
        py = self._f.py
        if self._kind(value):
            return self._keep_bare(value)
        if isinstance(value, ast.IfExp):
            branches = self._rewrite_unwrapped(value.body), self._rewrite_unwrapped(value.orelse)
            return _simplify_lookup(py.choose(self._rewrite_wrapped(value.test), *branches))
        value = self._rewrite_wrapped(value)
        is_success = succeeds(value)
        if is_success is not None:
            return value.args[0] if is_success and isinstance(value, ast.Call) else value
        first, again = self._f.bind_for_reuse(value, "outcome")
        return py.choose(self._fails(first, self._result_kind), again, py.attribute(again, "_0"))

    def _fails(self, value: ast.expr, kind: str | None) -> ast.expr:
        f = self._f
        if kind == "Option":
            return f.py.compare(value, "is", f.py.name(f.runtime("meshrt.values", "NONE")))
        return f.py.class_is(value, f.runtime("meshrt.values", "Err"))

    def _rewrite_wrapped(self, node: N) -> N:
        """Rewrite a node so that it still evaluates to its original, wrapped value."""
        if isinstance(node, ast.Assign) and _variable(node.targets[0]) in self._holders:
            return replace(node, value=self._rewrite_unwrapped(node.value))
        if isinstance(node, ast.Lambda | ast.FunctionDef):
            return node
        new_node = None
        if isinstance(node, ast.expr):
            before = self._f.py.move_to(node)
            new_node = self._use(node)
            self._f.py.back(before)
        return new_node or with_parts(node, self._rewrite_wrapped)  # type: ignore[return-value]

    def _use(self, node: ast.expr) -> ast.expr | None:
        """Rewrite a use of a bare value, or return None if `node` is not such a use."""
        py = self._f.py
        tested = variant_test(node)
        if tested is not None and (kind := self._kind(tested[0])):
            fails = self._fails(self._keep_bare(tested[0]), kind)
            return py.negate(fails) if tested[1] else fails
        if isinstance(node, ast.Attribute) and node.attr == "_0":
            kind = self._kind(node.value)
            owner = node.owner if isinstance(node, Field) else None
            if kind == "Option" or (kind and owner == OK):
                return self._keep_bare(node.value)
            if kind and owner == ERR:
                return replace(node, value=self._keep_bare(node.value))
        if kind := self._kind(node):
            wrapper = self._f.runtime("meshrt.values.builtin", f"as_{kind.lower()}")
            return py.call(wrapper, [self._keep_bare(node)])
        return None
