"""Bare results: known functions return the payload of `Ok` or `Some` without an allocation.

    def positive(n):                        def positive(n):
        if n > 0:                               if n > 0:
            return Ok(n)                            return n
        return Err('too small')                 return Err('too small')

    result = positive(count)                result = positive(count)
    if result.__class__ is Err:             if result.__class__ is Err:
        return result                           return result
    total = result._0 * 2                   total = result * 2

The *bare* form of a success is its payload, and a failure stays as it is. The two can be told apart
only if the payload is never a failure itself, so its type must be known, and be another one.

The pass chooses the functions that return the bare form, and the variables that hold it. Any choice
is correct, because it converts a value wherever the other form is expected. It runs after the
passes that follow values through `Ok` and `Some`.
"""

import ast
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.pyast.facts import Field, MergedLoop, Method
from meshc.lower.pyast.option_result import ERR, OK, SOME, succeeds, variant_test
from meshc.lower.pyast.rewriting import replace, with_parts
from meshc.lower.pyast.walking import parts_of, walk
from meshc.optimize.linking import Linking, Memo, request
from meshc.types.environment.declarations import SumInfo
from meshc.types.environment.refs import VariantRef
from meshc.types.terms.term import TCon, TFun, TVar, Type, prune
from meshrt.library.types import LIBRARY_TYPES

type Successes = Mapping[str, VariantRef]
"""The functions or variables with the bare form, each with the variant that it omits."""

type _Constraints = tuple[dict[str, str], list[str], list[str], dict[str, list[str]]]
"""The variant that each function of a module can omit, or "" for an imported clone; the functions
that it uses as values; those whose results it only tests; and those whose results each one returns.
"""

_FUNCTIONS = (ast.FunctionDef, ast.Lambda)


def return_bare_results(module: ModuleContext, body: Statements) -> Linking[None]:
    """Rewrite the known functions that return an Option or a Result, and their callers."""
    definitions = {node.name: node for node in body if isinstance(node, ast.FunctionDef)}
    candidates = {
        name: success
        for name, function in module.known_functions().items()
        if name in definitions
        and not definitions[name].decorator_list
        and (success := _omitted_variant(module, function.scheme.type))
    }
    if not (candidates or module.linked):
        return
    scopes = {node: list(_scopes(node)) for node in definitions.values()}
    every_scope = [each for inner in scopes.values() for each in inner]
    constraints = _constraints(module, candidates, body, every_scope)
    if module.linked:
        chosen = yield request(choose_bare_results, constraints)
    else:
        (chosen,) = choose_bare_results([constraints], Memo())
    functions = {
        name: OK if chosen[module.link_name(name)] == OK.name else SOME
        for name in (*candidates, *module.linked)
        if module.link_name(name) in chosen
    }
    # A lambda can appear several times in the tree, and must be rewritten once.
    unique = {s.function: (s, definition) for definition, inner in scopes.items() for s in inner}
    for scope, definition in unique.values():
        returned = functions.get(definition.name) if scope.function is definition else None
        if returned or not scope.calls.keys().isdisjoint(functions):
            f = module.reopen_function(definition)
            _Rewriter(f, functions, scope.bare_variables(functions), returned).run(scope)


def _omitted_variant(module: ModuleContext, type_: Type) -> VariantRef | None:
    """Return `OK` or `SOME` if a function of this type can return the bare form."""
    result = prune(type_.result) if isinstance(type_ := prune(type_), TFun) else None
    if not (isinstance(result, TCon) and result.built_in in ("Option", "Result")):
        return None
    match prune(result.args[0]):
        case TVar():
            return None
        case TCon(name, module=None) if name == result.name or not LIBRARY_TYPES[name].classes:
            return None
        case TCon(name, module=str(home)):
            # A Python object can be any value, even one of Mesh.
            declared = module.effects.modules[home].interface.types.get(name)
            if isinstance(declared, SumInfo) and declared.python is not None:
                return None
    return OK if result.name == "Result" else SOME


class _Scope:
    """The code of one Python function or lambda, without that of the functions inside it.

    Attributes:
        calls: The number of calls of each name.
        inner: The functions directly inside it.
        tested: The expressions of which the code reads only the variant or the payload.
        returned: The expressions that it returns.
    """

    def __init__(self, function: ast.FunctionDef | ast.Lambda) -> None:
        self.function = function
        self.calls: Counter[str] = Counter()
        self.inner: list[ast.FunctionDef | ast.Lambda] = []
        self.tested: list[ast.expr] = []
        self.returned: list[ast.expr] = []
        self._assigned: list[tuple[str, ast.expr]] = []
        self._is_merged = False
        self._nodes: list[ast.AST] = (
            [*function.body] if isinstance(function, ast.FunctionDef) else [function.body]
        )
        for node in self._nodes:
            if isinstance(node, _FUNCTIONS):
                self.inner.append(node)
            else:
                self._nodes += parts_of(node)
                self._note(node)

    def _note(self, node: ast.AST) -> None:
        match node:
            case ast.Call(ast.Name(name)):
                self.calls[name] += 1
            case ast.Assign([ast.Name(name)], value):
                self._assigned.append((name, value))
            case ast.NamedExpr(ast.Name(name), value) if _callee(value):
                self._assigned.append((name, value))
            case ast.Return(ast.expr() as value):
                self.returned += _branches(value)
            case Field(value, "_0", ast.Load()) | Method(value, "_0"):
                self.tested.append(value)
            case ast.Compare() if test := variant_test(node):
                self.tested.append(test[0])
            case MergedLoop():
                self._is_merged = True

    def bare_variables(self, functions: Successes) -> Successes:
        """Return the variables that get the result of a bare function, and never need its wrapper.

        The call also shows that the variable has a type with a bare form. In a `MergedLoop`, it
        shows that only for its own assignment, so every assignment must have such a call.
        """
        chosen = {
            name: functions[callee]
            for name, value in self._assigned
            for callee in map(_callee, _branches(value))
            if callee in functions
        }
        if not chosen:
            return chosen
        for name, value in self._assigned if self._is_merged else ():
            if any(functions.get(_callee(each)) != chosen.get(name) for each in _branches(value)):
                chosen.pop(name, None)
        moved = [branch for _, value in self._assigned for branch in _branches(value)]
        uses = Counter(name for name, _ in self._assigned)
        uses.update(map(_variable, [*self.tested, *self.returned, *moved]))
        # An inner function, a parameter or a `global` statement is a use that `uses` lacks.
        for node in walk(self.function):
            if isinstance(node, ast.Name | ast.NamedExpr):
                uses[_variable(node)] -= 1
            elif isinstance(node, ast.arg):
                chosen.pop(node.arg, None)
            elif isinstance(node, ast.Global | ast.Nonlocal):
                chosen = {name: ref for name, ref in chosen.items() if name not in node.names}
        return {name: success for name, success in chosen.items() if uses[name] == 0}

    def bare_consumers(self, functions: Successes) -> set[str]:
        """Return the names of the functions of which the code only tests a result."""
        variables = self.bare_variables(functions)
        stored = [value for name, value in self._assigned if name in variables]
        return {_callee(branch) for value in (*self.tested, *stored) for branch in _branches(value)}


def _scopes(function: ast.FunctionDef | ast.Lambda) -> Iterator[_Scope]:
    yield (scope := _Scope(function))
    for inner in scope.inner:
        yield from _scopes(inner)


def _constraints(
    module: ModuleContext, candidates: Successes, body: Statements, scopes: list[_Scope]
) -> _Constraints:
    others = Counter(node.id for part in body for node in walk(part) if isinstance(node, ast.Name))
    for scope in scopes:
        others.subtract(scope.calls)
    # Only the solver knows which variant an imported clone can omit.
    known = {**dict.fromkeys(module.linked, OK), **candidates}
    called = {name: success for name, success in known.items() if not others[name]}
    returned = {getattr(scope.function, "name", ""): scope.returned for scope in scopes}
    wanted = {name for scope in scopes for name in scope.bare_consumers(called) if name in called}
    link_name = module.link_name
    return (
        {link_name(name): candidates[name].name if name in candidates else "" for name in known},
        [link_name(name) for name in known if name not in called],
        sorted(map(link_name, wanted)),
        {link_name(name): [link_name(_callee(r)) for r in returned[name]] for name in candidates},
    )


def choose_bare_results(modules: Sequence[_Constraints], _memo: Memo) -> list[dict[str, str]]:
    """Return the functions that have only known calls, and for which the bare form pays."""
    values = {name for _, own, _, _ in modules for name in own}
    candidates = {name: variant for own, *_ in modules for name, variant in own.items() if variant}
    returned = {name: callees for *_, own in modules for name, callees in own.items()}
    wanted = [name for _, _, own, _ in modules for name in own]
    chosen: dict[str, str] = {}
    for name in wanted:
        if name in candidates and name not in values and name not in chosen:
            chosen[name] = candidates[name]
            wanted += returned[name]
    return [{name: chosen[name] for name in known if name in chosen} for known, *_ in modules]


def _branches(value: ast.expr) -> list[ast.expr]:
    """Return the expressions from which a conditional expression takes its value."""
    if isinstance(value, ast.IfExp):
        return [*_branches(value.body), *_branches(value.orelse)]
    return [value]


def _callee(value: ast.expr) -> str:
    """Return the name of the function whose result `value` is, or ""."""
    call = value.value if isinstance(value, ast.YieldFrom) else value
    return call.func.id if isinstance(call, ast.Call) and isinstance(call.func, ast.Name) else ""


def _variable(value: ast.expr) -> str:
    """Return the name of the variable that has the value of `value`, or ""."""
    name = value.target if isinstance(value, ast.NamedExpr) else value
    return name.id if isinstance(name, ast.Name) else ""


class _Rewriter:
    """A rewriter for one scope. `returned` is the variant that the scope's result omits."""

    def __init__(
        self, f: Lowerer, functions: Successes, variables: Successes, returned: VariantRef | None
    ) -> None:
        self._f = f
        self._functions = functions
        self._variables = variables
        self._returned = returned

    def run(self, scope: _Scope) -> None:
        # The function is modified, because portable functions are recorded by node identity.
        if isinstance(scope.function, ast.Lambda):
            scope.function.body = self._ordinary(scope.function.body)
        else:
            scope.function.body = [*map(self._ordinary, scope.function.body)]

    def _omitted(self, value: ast.expr) -> VariantRef | None:
        """Return the variant that `value` omits before any conversion."""
        return self._functions.get(_callee(value)) or self._variables.get(_variable(value))

    def _ordinary[N: ast.AST](self, node: N) -> N:
        """Rewrite a statement, or an expression whose context expects the ordinary form."""
        if isinstance(node, (*_FUNCTIONS, ast.Constant)):
            return node
        if not isinstance(node, ast.expr | ast.Assign | ast.Return):
            return with_parts(node, self._ordinary)
        before = self._f.py.move_to(node)
        result = self._replacement(node) or with_parts(node, self._ordinary)
        self._f.py.back(before)
        return result  # type: ignore[return-value]

    def _replacement(self, node: ast.AST) -> ast.AST | None:
        py = self._f.py
        match node:
            case ast.Return(ast.expr() as value) if self._returned:
                return replace(node, value=self._bare(value, self._returned))
            case ast.Assign([ast.Name(name)], value) if name in self._variables:
                return replace(node, value=self._bare(value, self._variables[name]))
            case ast.Compare() if (test := variant_test(node)) and self._omitted(test[0]):
                return py.negate(self._failed(test[0])) if test[1] else self._failed(test[0])
            case Field(value, "_0") | Method(value, "_0") if success := self._omitted(value):
                owner = node.owner if isinstance(node, Field) else None
                if success is SOME or owner == OK:
                    return self._unconverted(value)
                if owner == ERR:
                    return replace(node, value=self._unconverted(value))
                if isinstance(value, ast.Name):
                    return py.choose(self._failed(value), node, value)
            case ast.expr() if success := self._omitted(node):
                if isinstance(node, ast.Name):
                    wrapped = py.call(self._f.runtime("meshrt.values", success.name), [node])
                    return py.choose(self._failed(node), node, wrapped)
                wrap = "as_result" if success is OK else "as_option"
                convert = self._f.runtime("meshrt.values.builtin", wrap)
                return py.call(convert, [self._unconverted(node)])
        return None

    def _failed(self, value: ast.expr) -> ast.expr:
        """Return a test for whether a bare value is a failure."""
        f, bare = self._f, self._unconverted(value)
        if self._omitted(value) is OK:
            return f.py.class_is(bare, f.runtime("meshrt.values", "Err"))
        return f.py.compare(bare, "is", f.py.name(f.runtime("meshrt.values", "NONE")))

    def _unconverted(self, value: ast.expr) -> ast.expr:
        """Rewrite the operands of an expression that has the bare form."""
        match value:
            case ast.NamedExpr(ast.Name(name), inner):
                return replace(value, value=self._bare(inner, self._variables[name]))
            case ast.YieldFrom(inner):
                return replace(value, value=self._unconverted(inner))
        return with_parts(value, self._ordinary)

    def _bare(self, value: ast.expr, success: VariantRef) -> ast.expr:
        """Rewrite an expression whose context expects the bare form."""
        if isinstance(value, ast.IfExp):
            then, orelse = self._bare(value.body, success), self._bare(value.orelse, success)
            return replace(value, test=self._ordinary(value.test), body=then, orelse=orelse)
        if self._omitted(value) is success:
            return self._unconverted(value)
        if succeeds(value) and isinstance(value, ast.Call):
            return self._ordinary(value.args[0])
        if succeeds(value) is False:
            return self._ordinary(value)
        py = self._f.py
        before = py.move_to(value)
        first, again = self._f.bind_for_reuse(self._ordinary(value), "outcome")
        test = py.class_is(first, self._f.runtime("meshrt.values", success.name))
        result = py.choose(test, py.field(again, "_0", success), again)
        py.back(before)
        return result
