"""Implicit conversions.

Where a value meets the type that its context requires, a typing rule calls `coerce` instead of
`Context.unify`. A subtype (`meshc.types.terms.subtypes`) converts to its supertype at no cost. The
opposite direction is checked at run time, and an HttpResponse converts to its body. Such a
conversion is recorded in `TypedModule.coercions` as a plan for `meshrt.coercion`.

Conversions extend to the components of a type according to their variance. A function is wrapped
(R. Findler and M. Felleisen, "Contracts for Higher-Order Functions", ICFP 2002).

Every function here tries unification first, so a program without conversions pays nothing.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from meshc.syntax import tree
from meshc.syntax.tail_calls import final_statements
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context, Pin
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.environment.refs import LibraryRef, target_of
from meshc.types.terms.service_pids import same_shape, widen
from meshc.types.terms.subtypes import JSON_TEXT, are_related, is_subtype
from meshc.types.terms.term import (
    JSON,
    STRING,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    children,
    expand_pid,
    free_variables,
    prune,
    rebuilt,
    resolve,
    substitute,
)
from meshc.types.terms.unify import Failure
from meshc.types.typed import Coercion
from meshrt.json.validate import is_valid
from meshrt.library_types import LIBRARY_TYPES

COLLECTIONS = frozenset({"List", "Set", "Queue", "Map"})
"""The built-in types whose elements can be checked without consuming them."""

NEUTRAL_TRAITS = frozenset({"Eq", "Ord", "Hash", "Display", "Debug"})
"""The traits for which it makes no difference whether a value is a String or a Json."""

_RESPONSE = TCon("HttpResponse")

# The prefixes of the encoders' names. `JSON.encode` is missing, because it returns any text.
_ENCODERS = ("Json.encode", "JSON.encode_", "Json.pretty", "JSON.pretty")

# A type whose recursion changes its arguments has infinitely many distinct components.
_MAX_DECLARATIONS = 100


def coerce(
    cx: Context, expected: Type, found: Type, span: Span, node: tree.Node | None = None
) -> Failure | None:
    """Convert a value of type `found` to the type `expected`. Return None or the failure.

    `node` is the expression or block that produces the value. Without it, no code can be inserted,
    so only the conversions that cost nothing apply.
    """
    if node is not None and prune(expected) == JSON and _is_determined_elsewhere(cx, node, found):
        infer_as_text(cx, found, span)
    failure = cx.unify(expected, found, span)
    if failure is None:
        return None
    is_body = prune(expected) == STRING and prune(found) == _RESPONSE
    if not (is_body or are_related(failure.left, failure.right)):
        return failure
    try:
        if _Planner(cx, span).plan_value(found, expected) is None:
            return None
        if node is None:
            return failure
        # Convert in the branches, so that a branch of the right type remains a tail call.
        for last in final_statements(node):
            if isinstance(last, tree.Return):
                continue
            source = found if last is node else cx.types.get(last, found)
            plan = _Planner(cx, span).plan_value(source, expected)
            if plan is None or (plan == ("json",) and _is_valid_json(cx, last)):
                continue
            # A pending expression may have been converted for its use already.
            if cx.typed.coercions.setdefault(last, plan) != plan:
                return failure
    except _Inconvertible as inconvertible:
        return inconvertible.failure or failure
    return None


def infer_as_text(cx: Context, type_: Type, span: Span) -> None:
    """Infer the type of a value that is used as Json, where any text is acceptable.

    An unknown type becomes `JSON_TEXT`. It becomes Json if the value is already encoded or passed
    to an interface, because that code has no conversion.
    """
    variable = prune(type_)
    if isinstance(variable, TVar):
        traits = {getattr(bound, "trait", None) for bound in variable.bounds or ()} - {None}
        is_text = traits <= NEUTRAL_TRAITS or "Concat" in traits
        cx.unify(variable, JSON_TEXT if is_text else JSON, span)


def _is_valid_json(cx: Context, node: tree.Node) -> bool:
    """Return whether a String expression is a valid literal, or the output of an encoder."""
    if isinstance(node, tree.Call | tree.Pipe):
        ref = target_of(cx.refs.get(node.callee))
        return isinstance(ref, LibraryRef) and ref.function.name.startswith(_ENCODERS)
    return isinstance(node, tree.String) and is_valid(node.value)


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
        failure = coerce(cx, parameter, argument, span, operands[at])
        if failure is not None:
            yield at, failure


def join(cx: Context, first: Type, second: Type, span: Span) -> tuple[Failure | None, Type]:
    """Unify the types of two values that share a place, such as the branches of an `if`.

    Return the failure or None, and a type to which both values convert at no cost. It may cover
    the pids of different services.
    """
    _keep_parameter_open(cx, first, second, span)
    failure = cx.unify(first, second, span, mixes=True)
    if failure is not None:
        if not are_related(failure.left, failure.right):
            return failure, first
        common = _common_type(first, second, is_upper=True)
        try:
            if any(_Planner(cx, span, mixes=True).plan(part, common) for part in (first, second)):
                return failure, first
        except _Inconvertible as inconvertible:
            return inconvertible.failure or failure, first
        first = common
    return None, widen(first, second) if cx.has_services else first


def widen_variable(cx: Context, variable: TVar, found: Type, span: Span) -> None:
    """Rebind `variable` to a supertype that covers `found`, if `found` would need a check.

    The caller guarantees that no code has consumed a value of the variable's current type.
    """
    if variable.ref is not None:
        _keep_parameter_open(cx, variable.ref, found, span)
        common = _common_type(variable.ref, found, is_upper=True)
        if common is not variable.ref and coerce(cx, common, variable.ref, span) is None:
            variable.ref = common


def _keep_parameter_open(cx: Context, first: Type, second: Type, span: Span) -> None:
    """Let an unannotated parameter accept any text if it only shares a place with a Json value."""
    function = cx.owner.type if cx.owner is not None else None
    for unknown, other in ((prune(first), second), (prune(second), first)):
        if (
            isinstance(unknown, TVar)
            and prune(other) == JSON
            and isinstance(function, TFun)
            and any(prune(parameter) is unknown for parameter in function.params)
        ):
            infer_as_text(cx, unknown, span)


def _common_type(first: Type, second: Type, *, is_upper: bool) -> Type:
    """Return the only candidate for the least upper or greatest lower bound of two types.

    The result is `first` itself if that needs no change. The caller must verify the candidate,
    because a declared type is not always covariant.
    """
    done: dict[tuple[int, int, bool], Type] = {}

    def visit(written: Type, other: Type, is_upper: bool) -> Type:
        part, other = prune(written), prune(other)
        key = (id(part), id(other), is_upper)
        if key not in done:
            common = part
            if is_subtype(part, other) if is_upper else is_subtype(other, part):
                common = JSON_TEXT if other == STRING else other
            elif part is not other and same_shape(part, other):
                inputs = len(part.params) if isinstance(part, TFun) else int(_is_pid(part))
                pairs = enumerate(zip(children(part), children(other), strict=True))
                parts = (visit(*pair, is_upper != (at < inputs)) for at, pair in pairs)
                common = rebuilt(part, tuple(parts))
            done[key] = common
        return written if done[key] is part else done[key]

    return visit(first, second, is_upper)


def _is_pid(type_: Type) -> bool:
    return isinstance(type_, TCon) and type_.built_in == "Pid"


class _Inconvertible(Exception):
    """No conversion exists. `failure` is set if two components have unrelated types."""

    def __init__(self, failure: Failure | None = None) -> None:
        self.failure = failure


class _Planner:
    """The construction of one conversion plan. It unifies the components that need no conversion.

    A plan of None means that the value already has the target type. The methods raise
    `_Inconvertible` if no plan exists.
    """

    def __init__(self, cx: Context, span: Span, *, mixes: bool = False) -> None:
        self._cx = cx
        self._span = span
        self._mixes = mixes
        self._declared: dict[tuple[Type, Type], Coercion | None] = {}
        self._recursive: set[tuple[Type, Type]] = set()

    def plan_value(self, source: Type, target: Type) -> Coercion | None:
        """Return the plan for the whole value of an expression."""
        if prune(source) == _RESPONSE and prune(target) == STRING:
            return ("body",)
        return self.plan(source, target)

    def plan(self, source: Type, target: Type, *, can_wrap: bool = True) -> Coercion | None:
        """Return the plan for a value. A value in a container can be checked, but not wrapped."""
        failure = self._cx.unify(target, source, self._span, mixes=self._mixes)
        if failure is None:
            return None
        if not are_related(failure.left, failure.right):
            raise _Inconvertible(failure)
        source, target = prune(source), prune(target)
        if is_subtype(source, target):
            return None
        if is_subtype(target, source):
            assert isinstance(target, TCon)
            if target == JSON:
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
        if _is_pid(source) and not any(
            self._checks(expand_pid(target).args, expand_pid(source).args)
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
        name = info.name.rpartition(".")[2]
        yield from ((name, at, type_) for at, type_ in enumerate(info.fields.values()))
    else:
        for name, variant in info.variants.items():
            yield from ((name, at, type_) for at, type_ in enumerate(variant.payload))


def _unless_trivial(kind: str, plans: Sequence[Coercion | None]) -> Coercion | None:
    return (kind, *plans) if any(plans) else None
