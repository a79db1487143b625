"""Initialization order check for top-level `let` bindings (E0004).

Top-level bindings are evaluated in source order, before `main`. An initializer can use earlier
bindings and call any function, but it must not reach a binding that is still uninitialized.

The analysis follows direct calls, closures and functions passed to a callee that is known to call
them (`List.map(xs, f)`, or a function in this module that calls its parameter), and the impls used
by operators and string interpolation. Any case that it misses panics at startup
(`meshrt.crash_report`).
"""

from __future__ import annotations

from collections.abc import Iterator

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.constraints.solver import Context
from meshc.types.declarations.declarations import pattern_names
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.environment.refs import (
    ClientRef,
    DynamicMethodRef,
    FunctionRef,
    GlobalRef,
    LibraryRef,
    LocalRef,
    MethodRef,
    Ref,
    TraitRef,
)
from meshc.types.environment.traits import head_of
from meshc.types.terms.term import TCon, TFun, Type, prune
from meshc.types.terms.term import children as parts

_DEFERRED = (tree.Closure, tree.FunctionDef)
_Called = FunctionRef | ClientRef | GlobalRef
"""A call target: a function, or a `let` binding that holds a function."""
_COMPARING = {"==": ("Eq",), "!=": ("Eq",), **dict.fromkeys(("<", ">", "<=", ">="), ("Ord",))}
_SHOWING = ("Display", "Debug")


def check_order(cx: Context) -> None:
    """Report each use of a top-level `let` binding before its initialization.

    All names in the module must already be resolved.
    """
    lets = [item for item in cx.scope.tree.items if isinstance(item, tree.Let)]
    if lets:
        _Order(cx, lets).check()


class _Order:
    def __init__(self, cx: Context, lets: list[tree.Let]) -> None:
        self._cx = cx
        self._lets = lets
        self._index: dict[str, int] = {}
        self._calling: dict[tuple[FunctionRef, int], bool] = {}
        for at, let in enumerate(lets):
            for name in pattern_names(let.pattern):
                self._index[name] = at

    def check(self) -> None:
        for at, let in enumerate(self._lets):
            for node, ref, is_called in self._mentioned(let.value):
                if isinstance(ref, GlobalRef) and not is_called:
                    if self._index.get(ref.name, -1) >= at:
                        self._report(at, node, ref.name, f"`{ref.name}` is not initialized yet")
                    continue
                later = [name for name in self._reach(ref) if self._index[name] >= at]
                if later:
                    name = min(later)
                    message = f"`{self._name(ref)}` uses `{name}`, which is not initialized yet"
                    self._report(at, node, name, message)

    def _report(self, at: int, node: tree.Node, name: str, message: str) -> None:
        """Report that `node`, in the initializer of binding number `at`, uses `name` too early."""
        needed = self._index[name]
        let = self._lets[needed]
        advice = "top-level `let`s are evaluated in order: move this `let` down"
        if needed == at:
            advice = "a `let` binding cannot depend on itself"
        self._cx.error(
            "E0004",
            message,
            node.span,
            label="used before initialization",
            labels=[Label(let.span, f"`{name}` is initialized here")],
            helps=[advice],
        )

    def _mentioned(self, root: tree.Node) -> Iterator[tuple[tree.Node, _Called, bool]]:
        """Yield this module's bindings and functions that evaluating `root` reads or calls.

        Each item is (node, reference, whether it is called).
        """
        refs = self._cx.refs
        for node, called in self._running(root):
            for callee in called:
                yield from ((callee, found, True) for found in self._called(refs.get(callee)))
            if isinstance(node, tree.Binary | tree.Unary | tree.Try):
                yield from ((node, found, True) for found in self._called(self._implied(node)))
            yield from ((node, found, True) for found in self._by_library(node))
            ref = refs.get(node)
            if isinstance(ref, GlobalRef) and self._is_own(ref):
                yield node, ref, False

    def _running(self, root: tree.Node) -> Iterator[tuple[tree.Node, list[tree.Expr]]]:
        """Yield each node that is evaluated with `root`, and the expressions that the node calls.

        The body of a closure is included only if the closure is called immediately.
        """
        stack = [root]
        at_once: set[tree.Node] = set()
        while stack:
            node = stack.pop()
            if isinstance(node, _DEFERRED) and node not in at_once:
                continue
            called = self._called_values(node)
            at_once.update(called)
            yield node, called
            stack.extend(reversed(list(children(node))))

    def _called_values(self, node: tree.Node) -> list[tree.Expr]:
        """Return the callee of a call, and the arguments that the callee is known to call."""
        if isinstance(node, tree.Call):
            callee, args = node.callee, list(node.args)
        elif isinstance(node, tree.Pipe):
            right = node.right
            callee = right.callee if isinstance(right, tree.Call) else right
            args = list(right.args) if isinstance(right, tree.Call) else []
            args.insert(min(node.slot - 1, len(args)), node.left)
        else:
            return []
        ref = self._cx.refs.get(callee)
        if isinstance(ref, MethodRef) and isinstance(callee, tree.Field):
            ref, args = ref.target, [callee.object, *args]
        if isinstance(ref, LibraryRef) and not ref.function.process:
            types = self._cx.types
            result = prune(types[node]) if node in types else None
            # Iterator adapters are lazy, so they do not call their arguments yet.
            if not (isinstance(result, TCon) and result.built_in == "Iter"):
                functions = [a for a in args if a in types and isinstance(prune(types[a]), TFun)]
                return [callee, *functions]
        elif isinstance(ref, FunctionRef) and self._is_own(ref):
            return [callee, *(arg for at, arg in enumerate(args) if self._calls(ref, at))]
        return [callee]

    def _calls(self, function: FunctionRef, at: int) -> bool:
        """Return whether `function` calls its parameter at index `at` before it returns."""
        key = function, at
        if key not in self._calling:
            # Passing the parameter to a recursive call does not count as calling it.
            self._calling[key] = False
            self._calling[key] = any(
                self._is_called(pattern.name, clause)
                for clause in self._clauses(function)
                if at < len(clause.params)
                and isinstance(pattern := clause.params[at].pattern, tree.PName)
            )
        return self._calling[key]

    def _is_called(self, name: str, clause: tree.Clause) -> bool:
        return any(
            self._cx.refs.get(callee) == LocalRef(name)
            for _, called in self._running(clause)
            for callee in called
        )

    def _implied(self, node: tree.Node) -> Ref | None:
        """Return the impl method that an operator or `?` calls implicitly, or None."""
        typed = self._cx.typed
        if isinstance(node, tree.Try):
            return typed.conversions.get(node)
        return typed.refs.get(node)

    def _by_library(self, node: tree.Node) -> Iterator[_Called]:
        """Yield the impl methods that the runtime calls to format or compare the operands of
        `node`.

        This includes the impls for values nested inside the operands.
        """
        if isinstance(node, tree.Interpolation):
            shown = [part for part in node.parts if not isinstance(part, str)]
            yield from self._impls_inside(shown, _SHOWING)
        elif isinstance(node, tree.Binary) and node.op in _COMPARING:
            yield from self._impls_inside([node.left], _COMPARING[node.op])

    def _impls_inside(self, values: list[tree.Expr], traits: tuple[str, ...]) -> Iterator[_Called]:
        world = self._cx.world
        stack: list[Type] = [self._cx.types[value] for value in values if value in self._cx.types]
        seen = set()
        while stack:
            type_ = prune(stack.pop())
            stack += parts(type_)
            head = head_of(type_)
            if not isinstance(type_, TCon) or head is None or head in seen:
                continue
            seen.add(head)
            impl = next((i for key in traits for i in world.traits.impls(key, head)), None)
            if impl is not None:
                found = (impl.method(name) for name in impl.names())
                yield from (each.ref for each in found if each and self._is_own(each.ref))
                continue
            info = world.type_of(type_)
            if isinstance(info, StructInfo):
                stack += info.fields.values()
            elif isinstance(info, SumInfo):
                stack += (part for variant in info.variants.values() for part in variant.payload)

    def _called(self, ref: Ref | None) -> Iterator[_Called]:
        """Yield the functions in this module that `ref` may resolve to."""
        if isinstance(ref, MethodRef):
            ref = ref.target
        if isinstance(ref, _Called):
            if self._is_own(ref):
                yield ref
        elif isinstance(ref, TraitRef | DynamicMethodRef):
            for method in ref.traits if isinstance(ref, DynamicMethodRef) else (ref,):
                for impl in self._cx.world.traits.impls_of(method.trait):
                    overload = impl.method(method.method, method.arity)
                    if overload is not None and self._is_own(overload.ref):
                        yield overload.ref

    def _name(self, called: _Called) -> str:
        own = self._cx.world.own
        method = own.methods.get((called.name, getattr(called, "arity", 0)))
        return method.clauses[0].name if method is not None else called.name

    def _is_own(self, ref: _Called) -> bool:
        return ref.module == self._cx.scope.name

    def _reach(self, function: _Called) -> set[str]:
        """Return the top-level bindings that a call to `function` may read, transitively."""
        found: set[str] = set()
        seen = {function}
        stack = [function]
        while stack:
            for clause in self._clauses(stack.pop()):
                for _, ref, is_called in self._mentioned(clause):
                    if isinstance(ref, GlobalRef) and not is_called:
                        found.add(ref.name)
                    elif ref not in seen:
                        seen.add(ref)
                        stack.append(ref)
        return found

    def _clauses(self, called: _Called) -> tuple[tree.Clause, ...]:
        """Return the clauses that a call to `called` runs directly. Service handlers are
        excluded.
        """
        own = self._cx.world.own
        if isinstance(called, GlobalRef):
            value = self._lets[self._index[called.name]].value
            if isinstance(value, tree.Closure):
                return value.clauses
            named = self._cx.refs.get(value)
            if not isinstance(named, FunctionRef) or not self._is_own(named):
                return ()
            called = named
        if isinstance(called, FunctionRef):
            method = own.methods.get((called.name, called.arity))
            if method is not None:
                definitions = method.clauses
            else:
                definitions = own.functions[called.name].overloads[called.arity].clauses
        else:
            service = own.services[called.service]
            definitions = service.init if called.name == "start" and not service.entity else ()
        return tuple(definition.clause for definition in definitions)
