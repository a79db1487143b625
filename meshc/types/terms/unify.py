"""First-order unification by union-find, with an occurs check.

Two constructors unify if they have the same name and defining module. These pairs also unify:

- the type of `return` or the error type, and any type
- a constructor without arguments and its applications, such as `Pid` and `Pid<M>`
- a database pool and its connections
- `Tuple<S>` (`tuple_of`) and a tuple that unifies with `S`

Pids that belong to different services do not unify. A pid of no known service unifies with both.

The traversal uses an explicit stack, so deep types cannot overflow the Python stack. Subterms that
both sides share are recognized by identity and skipped.
"""

from typing import Any, Literal

from meshc.records import dataclass
from meshc.syntax.tree import Span
from meshc.types.terms.service_pids import instance_pairs
from meshc.types.terms.term import (
    NEVER,
    UNIT,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    children,
    expand_pid,
    fits_anything,
    free_variables,
    is_open_address,
    prune,
    service_type,
    without_instance,
)

Triggered = list[tuple[list[Any], Type]]
"""The constraints of newly bound variables, each list with the type that it now applies to."""


@dataclass(frozen=True, slots=True)
class Failure:
    """A unification failure.

    `left` and `right` are the innermost conflicting subterms. `expected_because` and
    `found_because` are the spans where they were inferred, if they started as variables. The kind
    `undeclared` is that of a String for a Json that is only inferred.
    """

    kind: Literal["mismatch", "infinite", "arity", "undeclared"]
    left: Type
    right: Type
    expected_because: Span | None = None
    found_because: Span | None = None


def unify(
    left: Type,
    right: Type,
    triggered: Triggered,
    span: Span | None = None,
    *,
    mixes: bool = False,
) -> Failure | None:
    """Unify `left` and `right`. Return None on success, or else a `Failure`.

    Each newly bound variable records `span`. Its constraints are appended to `triggered` for the
    caller to solve. Bindings are not undone after a failure. If `mixes` is true, pids of different
    services unify.
    """
    if prune(left) is prune(right):
        return None
    stack: list[tuple[Type, Type]] = [(left, right)]
    visited_pairs: set[tuple[int, int]] = set()
    steps = 0
    while stack:
        original_pair = stack.pop()
        left = prune(original_pair[0])
        right = prune(original_pair[1])
        if left is right:
            continue
        steps += 1
        if steps > _MEMO_THRESHOLD:
            pair = (id(left), id(right))
            if pair in visited_pairs:
                continue
            visited_pairs.add(pair)
        if left.__class__ is TVar:
            failure = _bind(left, right, triggered, span)
        elif right.__class__ is TVar:
            failure = _bind(right, left, triggered, span)
        else:
            failure = _unify_heads(left, right, stack, mixes)
        if failure is not None:
            because = [reason(part) for part in original_pair]
            return Failure(failure.kind, failure.left, failure.right, *because)
    return None


def reason(type_: Type | None) -> Span | None:
    """Return the span that bound a type variable, or None if `type_` is not a bound variable."""
    binding_span = None
    while type_.__class__ is TVar and type_.ref is not None:
        binding_span = type_.bound_at
        type_ = type_.ref
    return binding_span


# Types this large usually share subterms, so skip visited pairs after this many steps.
_MEMO_THRESHOLD = 1000


def _unify_heads(
    left: Type, right: Type, stack: list[tuple[Type, Type]], mixes: bool
) -> Failure | None:
    """Compare two known head constructors, and push their argument pairs onto `stack`."""
    if left.__class__ is TCon and right.__class__ is TCon:
        if left.built_in == right.built_in == "Pid":
            left, right = expand_pid(left), expand_pid(right)
            if _names_service(left, right, stack) or _names_service(right, left, stack):
                return None
            if left.services and right.services and left.services != right.services and not mixes:
                return Failure("mismatch", left, right)
            if len(left.args) == 2 or len(right.args) == 2:
                stack += instance_pairs(left, right)
                left, right = without_instance(left), without_instance(right)
        if left.name == right.name and left.module == right.module:
            if len(left.args) == len(right.args):
                stack.extend(zip(reversed(left.args), reversed(right.args), strict=True))
                return None
            if not left.args or not right.args:
                return None
        elif _agree_by_name(left, right):
            return None
    elif left.__class__ is TTuple and right.__class__ is TTuple:
        if len(left.items) == len(right.items):
            stack.extend(zip(reversed(left.items), reversed(right.items), strict=True))
            return None
    elif left.__class__ is TFun and right.__class__ is TFun:
        if len(left.params) != len(right.params):
            return Failure("arity", left, right)
        stack.append((left.result, right.result))
        stack.extend(zip(reversed(left.params), reversed(right.params), strict=True))
        return None
    elif left.__class__ is TCon or right.__class__ is TCon:
        con, other = (left, right) if left.__class__ is TCon else (right, left)
        assert isinstance(con, TCon)
        if fits_anything(con):
            return None
        if con.built_in == "Tuple" and con.args and other.__class__ is TTuple:
            stack.append((con.args[0], right) if con is left else (left, con.args[0]))
            return None
    return Failure("mismatch", left, right)


def _names_service(open_: TCon, pid: TCon, stack: list[tuple[Type, Type]]) -> bool:
    """Infer the `T` of a name or group as the service of `pid`, if that service has no `receive`.

    `open_` is the `Pid<T>`. Otherwise `T` would be `()`, which all such services share.
    """
    if (
        not is_open_address(open_)
        or len(pid.services) != 1
        or [*map(prune, pid.args[:1])] != [UNIT]
    ):
        return False
    stack += [(open_, pid), (open_.args[0], service_type(pid))]
    return True


# A connection supports the same operations as its pool, for example inside a transaction.
_DATABASES = frozenset({"PoolHandle", "PgConn"})


def _agree_by_name(left: TCon, right: TCon) -> bool:
    if fits_anything(left) or fits_anything(right):
        return True
    return {left.built_in, right.built_in} == _DATABASES


def _bind(variable: TVar, type_: Type, triggered: Triggered, span: Span | None) -> Failure | None:
    if type_ is NEVER:
        # Unreachable code must not constrain the type of reachable code.
        return None
    if type_.__class__ is TVar:
        type_.name = type_.name or variable.name
        if type_.level > variable.level:
            lower_level(type_, variable.level)
    elif (type_.__class__ is not TCon or type_.args) and _occurs_or_lower(variable, type_):
        return Failure("infinite", variable, type_)
    variable.ref = type_
    variable.bound_at = span
    if variable.bounds:
        triggered.append((variable.bounds, type_))
    return None


def _occurs_or_lower(variable: TVar, type_: Type) -> bool:
    """Return whether `variable` occurs in `type_`, and lower the other variables to its level."""
    for part in (parts := free_variables([type_])):
        if part.level > variable.level:
            lower_level(part, variable.level)
    return variable in parts


def lower_level(type_: Type, level: int) -> None:
    """Lower every variable in `type_` and in its bounds to at most `level`."""
    for variable in deeper(type_, level):
        variable.level = level


def deeper(type_: Type, level: int) -> list[TVar]:
    """Return the variables deeper than `level` in `type_` and in their bounds."""
    if type_.__class__ is TCon and not type_.args:
        return []
    variables: dict[TVar, None] = {}
    seen: set[int] = set()
    stack = [type_]
    while stack:
        part = prune(stack.pop())
        if part.__class__ is TVar:
            if part.level > level and part not in variables:
                variables[part] = None
                for bound in part.bounds or ():
                    stack.extend(bound.types())
            continue
        parts = children(part)
        if parts and id(part) not in seen:
            seen.add(id(part))
            stack.extend(reversed(parts))
    return list(variables)
