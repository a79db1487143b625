"""Implicit conversions.

Where a value meets the type that its context requires, a typing rule calls `coerce` instead of
`Context.unify`. A subtype (`meshc.types.terms.subtypes`) converts to its supertype at no cost. The
opposite direction is checked at run time, and an HttpResponse converts to its body. Such a
conversion is recorded in `TypedModule.coercions` as a plan for `meshrt.values.json.coercion`.
Run-time text converts only to a Json that is declared (`meshc.types.constraints.json_mixes`).

Conversions extend to the components of a type according to their variance. A function is wrapped
(R. Findler and M. Felleisen, "Contracts for Higher-Order Functions", ICFP 2002).

Every function here tries unification first, so a program without conversions pays nothing.

A rule that merges values, such as the branches of an `if`, calls `join` instead.

`Lowerer.value` applies the plans. Code that lowers an expression in another way, for example by
inlining a callback, must consult `TypedModule.coercions` itself. A constraint has no expression, so
it allows only the conversions that need no code, and reports E0066 for the others.
"""

from collections.abc import Iterator, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tail_calls import final_statements
from meshc.syntax.tree import Span
from meshc.types.constraints.dropped_results import drop_result, may_drop_result
from meshc.types.constraints.errors import type_label
from meshc.types.constraints.json_mixes import (
    has_only_valid_json,
    infer_as_text,
    is_json_or_text,
    is_valid_json,
)
from meshc.types.constraints.send_status import as_status
from meshc.types.constraints.solver import Context, Pin
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.service_pids import instance_pairs, same_shape, widen
from meshc.types.terms.subtypes import (
    are_related,
    is_declared_json,
    is_mixed,
    is_subtype,
    mixed_text,
    related_types,
)
from meshc.types.terms.term import (
    INT,
    JSON,
    STRING,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    built_in_name,
    children,
    expand_pid,
    free_variables,
    prune,
    rebuilt,
    resolve,
    substitute,
    without_instance,
)
from meshc.types.terms.unify import Failure, reason
from meshc.types.typed import Coercion
from meshrt.library.types import LIBRARY_TYPES

COLLECTIONS = frozenset({"List", "Set", "Queue", "Map"})
"""The built-in types whose elements can be checked without consuming them."""

_RESPONSE = TCon("HttpResponse")

# A type whose recursion changes its arguments has infinitely many distinct components.
_MAX_DECLARATIONS = 100


def coerce(
    cx: Context, expected: Type, actual: Type, span: Span, node: tree.Node | None = None
) -> Failure | None:
    """Convert a value of type `actual` to the type `expected`. Return None or the failure.

    `node` is the expression or block that produces the value. Without it, no code can be inserted,
    so only the conversions that cost nothing apply.
    """
    if node is not None and is_declared_json(expected):
        if _is_determined_elsewhere(cx, node, actual):
            infer_as_text(cx, actual, span)
        if is_json_or_text(actual):
            actual = STRING
    elif _keeps_open(cx, expected, actual, span, node):
        return None
    failure = cx.unify(expected, actual, span)
    if failure is None:
        return None
    if node is not None and prune(expected) == INT and as_status(cx, node, actual) is INT:
        return None
    is_body = prune(expected) == STRING and prune(actual) == _RESPONSE
    if not (is_body or are_related(failure.left, failure.right)):
        return failure
    try:
        if _Planner(cx, span).plan_value(actual, expected) is None:
            return None
        if node is None:
            return failure
        # Convert in the branches, so that a branch of the right type remains a tail call.
        for last in final_statements(node):
            if isinstance(last, tree.Return):
                continue
            source = actual if last is node else cx.types.get(last, actual)
            planner = _Planner(cx, span, is_strict=not has_only_valid_json(cx, last))
            plan = planner.plan_value(source, expected)
            if plan is None or (plan == ("json",) and is_valid_json(cx, last)):
                continue
            # A pending expression may have been converted for its use already.
            if cx.typed.coercions.setdefault(last, plan) != plan:
                return failure
    except _Inconvertible as inconvertible:
        return inconvertible.failure or failure
    return None


def coerce_argument(
    cx: Context, parameter: Type, actual: Type, span: Span, node: tree.Expr | None
) -> Failure | None:
    """Convert an argument with `coerce`. A callback may also have its result dropped."""
    expected = prune(parameter)
    if node is not None and isinstance(expected, TFun):
        function = prune(actual)
        if isinstance(function, TFun) and may_drop_result(expected, function):
            failure = coerce(cx, TFun(expected.params, function.result), actual, span, node)
            if failure is None:
                drop_result(cx, node, function)
            return failure
    return coerce(cx, parameter, actual, span, node)


def expect_coercible(
    cx: Context,
    expected: Type,
    actual: Type,
    span: Span,
    label: str = "",
    labels: Sequence[Label] = (),
    helps: Sequence[str] | None = None,
    *,
    node: tree.Node | None = None,
) -> None:
    """Convert a value with `coerce`, and report a failure with `Context.mismatch`."""
    failure = coerce(cx, expected, actual, span, node)
    if failure is not None:
        cx.mismatch(failure, expected, actual, span, label, labels, helps)


def _keeps_open(
    cx: Context, expected: Type, actual: Type, span: Span, node: tree.Node | None
) -> bool:
    """Return whether a value converts without deciding a type that may be Json or String."""
    if is_json_or_text(actual):
        return prune(expected) == STRING
    if not is_json_or_text(expected):
        return False
    if prune(actual) == JSON or (prune(actual) == STRING and has_only_valid_json(cx, node)):
        if _is_parameter(cx, expected):
            return True
        cx.unify(expected, JSON, span)
    return False


def _is_determined_elsewhere(cx: Context, node: tree.Node, type_: Type) -> bool:
    """Return whether `type_` is the unknown type of a field, or of a call that is still pending.

    It may become either String or Json, so the use must accept both.
    """
    variable = prune(type_)
    if not isinstance(variable, TVar):
        return False
    pending = [bound for bound in variable.bounds or () if bound.blocks]
    if not pending:
        return isinstance(node, tree.Field) and node not in cx.refs
    # Other pending work waits for this type, as `into()` does to select its impl.
    return all(isinstance(bound, Pin) for bound in pending)


def coerce_operands(
    cx: Context, callee: tree.Node, function: TFun, use: TFun, span: Span
) -> Iterator[tuple[int, Failure]]:
    """Convert the arguments of a call whose function is resolved after they were checked.

    `use` is the type that the call gave to `callee`, and has as many parameters as `function`.
    Yield the index and the failure of each argument that does not convert.
    """
    operands: Sequence[tree.Expr | None] = cx.operands.get(callee, ())
    # The receiver of a method is not among the operands.
    operands = [None] * (len(use.params) - len(operands)) + [*operands]
    for at, (parameter, argument) in enumerate(zip(function.params, use.params, strict=True)):
        failure = coerce_argument(cx, parameter, argument, span, operands[at])
        if failure is not None:
            yield at, failure


def join(
    cx: Context,
    first: Type,
    second: Type,
    span: Span,
    node: tree.Node | None = None,
    first_span: Span | None = None,
) -> tuple[Failure | None, Type]:
    """Unify the types of two values that share a place, such as the branches of an `if`.

    `span` and `node` belong to the second value, and `first_span` to the first. Return the failure
    or None, and a type to which both values convert. It may cover the pids of different services.
    """
    if _keep_parameter_open(cx, first, second, span):
        return None, second if prune(first) == JSON else first
    if _keeps_open(cx, first, second, span, node):
        return None, first
    if is_json_or_text(first) and prune(second) == STRING:
        first = JSON
    failure = cx.unify(first, second, span, mixes=True)
    if failure is not None:
        if not are_related(failure.left, failure.right):
            return failure, first
        keeps_json = failure.left == JSON and has_only_valid_json(cx, node)
        if keeps_json and coerce(cx, first, second, span, node) is None:
            return None, first
        common = _common_type(cx, first, second, first_span, span)
        try:
            if any(_Planner(cx, span, mixes=True).plan(part, common) for part in (first, second)):
                return failure, first
        except _Inconvertible as inconvertible:
            return inconvertible.failure or failure, first
        first = common
    return None, widen(first, second) if cx.has_services else first


def join_item(
    cx: Context,
    first: Type,
    second: Type,
    node: tree.Node,
    spans: tuple[Span, Span],
    noun: str,
    helps: Sequence[str] | None = None,
) -> Type:
    """Return the `join` of a branch or element with the earlier ones, and report a failure.

    `spans` locate the first value and `node`, and `noun` names them in the labels.
    """
    failure, common = join(cx, first, second, spans[1], node, spans[0])
    if failure is not None:
        labels = [type_label(spans[0], f"the first {noun} has type {{}}", common)]
        label = f"this {noun} has type {{found}}"
        cx.mismatch(failure, common, second, spans[1], label, labels, helps)
    return common


def widen_variable(
    cx: Context, variable: TVar, actual: Type, span: Span, node: tree.Node | None
) -> None:
    """Rebind `variable` to a supertype that covers `actual`, if `actual` would need a check.

    `node` produces the value of type `actual`. The caller guarantees that no code has consumed a
    value of the variable's current type.
    """
    if variable.ref is None:
        return
    if _keep_parameter_open(cx, variable.ref, actual, span):
        if prune(variable) == JSON:
            variable.ref = actual
        return
    common = _common_type(cx, variable.ref, actual, reason(variable), span)
    if common is variable.ref or (
        JSON in related_types(variable) and has_only_valid_json(cx, node)
    ):
        return
    if coerce(cx, common, variable.ref, span) is None:
        variable.ref = common


def _keep_parameter_open(cx: Context, first: Type, second: Type, span: Span) -> bool:
    """Let an unannotated parameter accept any text if it only shares a place with a Json value.

    Return whether one of the types is that of such a parameter.
    """
    for unknown, other in ((first, second), (second, first)):
        if prune(other) == JSON and _is_parameter(cx, unknown):
            infer_as_text(cx, unknown, span)
            return True
    return False


def _is_parameter(cx: Context, type_: Type) -> bool:
    """Return whether `type_` is the unknown type of a parameter of the current function."""
    variable = prune(type_)
    function = cx.owner.type if cx.owner is not None else None
    return (
        isinstance(variable, TVar)
        and isinstance(function, TFun)
        and any(prune(parameter) is variable for parameter in function.params)
    )


def _common_type(
    cx: Context, first: Type, second: Type, first_span: Span | None, span: Span
) -> Type:
    """Return the only candidate for the least upper bound of two types.

    The result is `first` itself if that needs no change. The caller must verify the candidate,
    because a declared type is not always covariant.
    """
    done: dict[tuple[int, int, bool], Type] = {}

    def visit(original: Type, other: Type, is_upper: bool) -> Type:
        part, other = prune(original), prune(other)
        key = (id(part), id(other), is_upper)
        if key not in done:
            common = part
            if is_subtype(part, other) if is_upper else is_subtype(other, part):
                common = other
                if other == STRING and not is_mixed(other):
                    common = mixed_text((cx.source, first_span or span), (cx.source, span))
            elif part is not other and same_shape(part, other):
                is_pid = built_in_name(part) == "Pid"
                inputs = len(part.params) if isinstance(part, TFun) else int(is_pid)
                pairs = enumerate(zip(children(part), children(other), strict=True))
                parts = (visit(*pair, is_upper != (at < inputs)) for at, pair in pairs)
                common = rebuilt(part, tuple(parts))
            done[key] = common
        return original if done[key] is part else done[key]

    return visit(first, second, True)


class _Inconvertible(Exception):
    """No conversion exists. `failure` is set if two components have unrelated types."""

    def __init__(self, failure: Failure | None = None) -> None:
        self.failure = failure


class _Planner:
    """The construction of one conversion plan. It unifies the components that need no conversion.

    A plan of None means that the value already has the target type. The methods raise
    `_Inconvertible` if no plan exists. If `is_strict` is true, a String converts only to a declared
    Json.
    """

    def __init__(
        self, cx: Context, span: Span, *, mixes: bool = False, is_strict: bool = False
    ) -> None:
        self._is_strict = is_strict
        self._cx = cx
        self._span = span
        self._mixes = mixes
        self._declared: dict[tuple[Type, Type], Coercion | None] = {}
        self._recursive: set[tuple[Type, Type]] = set()

    def plan_value(self, source: Type, target: Type) -> Coercion | None:
        """Return the plan for the whole value of an expression."""
        if prune(source) == _RESPONSE and prune(target) == STRING:
            return ("body",)
        if is_json_or_text(source):
            source = STRING
        return self.plan(source, target)

    def plan(self, source: Type, target: Type, *, can_wrap: bool = True) -> Coercion | None:
        """Return the plan for a value. A value in a container can be checked, but not wrapped."""
        failure = self._cx.unify(target, source, self._span, mixes=self._mixes)
        if failure is None:
            return None
        if not are_related(failure.left, failure.right):
            raise _Inconvertible(failure)
        because = reason(target)
        source, target = prune(source), prune(target)
        if is_subtype(source, target):
            return None
        if is_subtype(target, source):
            assert isinstance(target, TCon)
            if target == JSON:
                if self._is_strict and not target.is_declared:
                    raise _Inconvertible(Failure("undeclared", target, source, because))
                return ("json",)
            return ("class", LIBRARY_TYPES[target.name].classes[0], target.name)
        plan = self._plan_components(source, target)
        if plan is not None and plan[0] in ("function", "iterator") and not can_wrap:
            raise _Inconvertible
        return plan

    def _plan_components(self, source: Type, target: Type) -> Coercion | None:
        if isinstance(source, TFun) and isinstance(target, TFun):
            pairs = [
                *zip(target.params, source.params, strict=True),
                (source.result, target.result),
            ]
            return _unless_trivial("function", [self.plan(*pair) for pair in pairs])
        if isinstance(source, TTuple) and isinstance(target, TTuple):
            return _unless_trivial("tuple", self._checks(source.items, target.items))
        assert isinstance(source, TCon) and isinstance(target, TCon)
        info = self._cx.world.type_of(source)
        if isinstance(info, StructInfo | SumInfo):
            return self._plan_declared(info, source, target)
        if source.name in COLLECTIONS:
            kind = "map" if source.name == "Map" else "items"
            return _unless_trivial(kind, self._checks(source.args, target.args))
        if source.name == "Iter":
            return _unless_trivial("iterator", [self.plan(source.args[0], target.args[0])])
        # A pid consumes its messages, and has no place to check them.
        if source.built_in == "Pid":
            source, target = expand_pid(source), expand_pid(target)
            pairs = instance_pairs(target, source)
            messages = (without_instance(pid).args for pid in (target, source))
            if not any(self._cx.unify(*pair, self._span) for pair in pairs) and not any(
                self.plan(*pair, can_wrap=False) for pair in zip(*messages, strict=False)
            ):
                return None
        raise _Inconvertible

    def _checks(self, sources: Sequence[Type], targets: Sequence[Type]) -> list[Coercion | None]:
        return [self.plan(*pair, can_wrap=False) for pair in zip(sources, targets, strict=True)]

    def _plan_declared(
        self, info: StructInfo | SumInfo, source: TCon, target: TCon
    ) -> Coercion | None:
        """Return the plan for a struct or sum type, which checks its fields."""
        key = (resolve(source), resolve(target))
        if key in self._declared:
            if self._declared[key] == _PENDING:
                self._recursive.add(key)
                return None
            return self._declared[key]
        if len(self._declared) > _MAX_DECLARATIONS:
            raise _Inconvertible
        self._declared[key] = _PENDING
        # An argument that no field mentions must agree exactly.
        mentioned = free_variables(type_ for _, _, type_ in _fields(info))
        for variable, left, right in zip(info.variables, target.args, source.args, strict=True):
            if variable not in mentioned and (failure := self._cx.unify(left, right, self._span)):
                raise _Inconvertible(failure)
        before, after = (dict(zip(info.variables, c.args, strict=True)) for c in (source, target))
        checks: list[Coercion | None] = []
        for constructor, at, type_ in _fields(info):
            plan = self.plan(substitute(type_, before), substitute(type_, after), can_wrap=False)
            if plan is not None:
                checks.append((constructor, at, plan))
        if checks and key in self._recursive:
            raise _Inconvertible
        self._declared[key] = _unless_trivial("fields", checks)
        return self._declared[key]


_PENDING: Coercion = ("pending",)


def _fields(info: StructInfo | SumInfo) -> Iterator[tuple[str, int, Type]]:
    """Yield the printed name of the constructor, the position and the type of each field."""
    if isinstance(info, StructInfo):
        yield from ((info.name, at, type_) for at, type_ in enumerate(info.fields.values()))
    else:
        for name, variant in info.variants.items():
            yield from ((name, at, type_) for at, type_ in enumerate(variant.payload))


def _unless_trivial(kind: str, plans: Sequence[Coercion | None]) -> Coercion | None:
    return (kind, *plans) if any(plans) else None
