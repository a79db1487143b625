"""Simplification of the bounds that a scheme inherits from the functions that it calls.

Each use of a generic function copies its bounds, so their number would double with every layer of
functions that call the previous layer twice. Most duplicates merge when they are attached. Method
calls cannot, because `xs.map(f)` and `xs.map(g)` may have different types. They are merged here,
before generalization, when their types are as well known as they will be (M. P. Jones,
"Simplifying and improving qualified types", FPCA 1995).

Once a scheme has more than `MAX_COPIES` copies of one bound, the intermediate types of a chain such
as `step(step(x))` are unified too, so schemes cannot grow exponentially.
"""

from collections.abc import Collection, Container, Hashable, Iterable, Sequence

from meshc.syntax.tree import Span
from meshc.types.constraints.impl_lookup import fits
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.terms.term import Bound, TCon, TTuple, TVar, Type, children, free_variables, prune

MAX_COPIES = 128
"""The number of intermediate types for which a scheme keeps separate copies of one bound."""


def simplify_bounds(cx: Context, types: Sequence[Type], span: Span) -> None:
    """Merge duplicate bounds on the variables that generalizing `types` will quantify.

    `cx.level` must be the level of the generalization. A conflict is reported at `span`.
    """
    variables = _reachable(cx, types)
    if len(variables) > MAX_COPIES:
        _widen(cx, types, variables, span)
    while pairs := _remove_duplicates(cx, types, variables):
        for first, duplicate in pairs:
            _unify(cx, TTuple(first.types()), TTuple(duplicate.types()), span)
        variables = _reachable(cx, types)


def _reachable(cx: Context, types: Iterable[Type], fixed: Container[TVar] = ()) -> dict[TVar, None]:
    """Return the generalizable variables in `types` and in their bounds, stopping at `fixed`."""
    variables: dict[TVar, None] = {}
    pending = free_variables(types)
    for variable in pending:
        if variable.level > cx.level and variable not in variables and variable not in fixed:
            variables[variable] = None
            for bound in variable.bounds or ():
                if parts := bound.types():
                    pending += free_variables(parts)
    return variables


def _obligations(variable: TVar) -> list[Obligation]:
    return [bound for bound in variable.bounds or () if isinstance(bound, Obligation)]


def _remove_duplicates(
    cx: Context, types: Sequence[Type], variables: Collection[TVar]
) -> list[tuple[Obligation, Obligation]]:
    """Detach the bounds that repeat another one, and return (original, duplicate) pairs."""
    similar: dict[tuple[TVar, Hashable], list[Obligation]] = {}
    for variable in variables:
        for bound in _obligations(variable):
            similar.setdefault((variable, bound.subject()), []).append(bound)
    if all(len(bounds) == 1 for bounds in similar.values()):
        return []
    users: dict[TVar, list[tuple[TVar, Bound]]] = {}
    for variable in variables:
        for user in variable.bounds or ():
            for part in free_variables(user.types()):
                users.setdefault(part, []).append((variable, user))
    visible = free_variables(types)

    def private_to(holder: TVar, bound: Obligation) -> set[TVar]:
        """Return the variables that `types` reach only through `bound`."""
        fixed = {holder, *visible}
        # Stop early at a variable that the similar bounds share, or the search is quadratic.
        fixed.update(
            part
            for part in free_variables(bound.types())
            if any(owner is holder and user is not bound for owner, user in users.get(part, ()))
        )
        below = _reachable(cx, bound.types(), fixed)
        shared = [
            part
            for part in below
            if any(other.blocks for other in part.bounds or ())
            or any(user is not bound and owner not in below for owner, user in users[part])
        ]
        return below.keys() - _reachable(cx, shared, fixed).keys()

    pairs: list[tuple[Obligation, Obligation]] = []
    for (variable, _), bounds in similar.items():
        if len(bounds) == 1:
            continue
        by_key: dict[Hashable, Obligation] = {}
        for bound in bounds:
            first = by_key.setdefault(_key(bound, private_to(variable, bound)), bound)
            if first is not bound and all(map(fits, first.types(), bound.types(), strict=False)):
                pairs.append((first, bound))
    duplicates = {duplicate for _, duplicate in pairs}
    for variable in variables:
        if variable.bounds:
            variable.bounds = [bound for bound in variable.bounds if bound not in duplicates]
    return pairs


def _key(bound: Obligation, private: set[TVar]) -> Hashable:
    """Return a value that is equal for bounds that differ only in their `private` variables."""
    # The outputs matter only if they can determine a part of the inputs.
    is_determined = private.isdisjoint(free_variables(bound.inputs()))
    stack = list(bound.inputs() if is_determined else bound.types())
    key: list[Hashable] = []
    numbers: dict[TVar, int] = {}
    while stack:
        part = prune(stack.pop())
        if not isinstance(part, TVar):
            name = (part.module, part.name, part.services) if isinstance(part, TCon) else None
            key.append((type(part).__name__, name, len(children(part))))
            stack += children(part)
        elif part not in private:
            key.append(part)
        elif part in numbers:
            key.append(numbers[part])
        else:
            numbers[part] = len(numbers)
            key.append(tuple((inner.subject(), len(inner.types())) for inner in _obligations(part)))
            stack += (type_ for inner in _obligations(part) for type_ in inner.types())
    return tuple(key)


def _widen(cx: Context, types: Sequence[Type], variables: Iterable[TVar], span: Span) -> None:
    """Unify the intermediate types that have too many copies of one bound.

    In `fn twice(x) = step(step(x))` the copies are not duplicates, because each result may have
    another type. Requiring one type is sound, and keeps the scheme small.
    """
    visible = set(free_variables(types))
    copies: dict[int, dict[TVar, None]] = {}
    for variable in variables:
        for bound in _obligations(variable):
            if variable not in visible and bound.origin is not None and bound.types():
                copies.setdefault(id(bound.origin), {})[variable] = None
    for first, *others in copies.values():
        if len(others) >= MAX_COPIES:
            for other in others:
                _unify(cx, other, first, span)


def _unify(cx: Context, expected: Type, actual: Type, span: Span) -> None:
    failure = cx.unify(expected, actual, span)
    if failure is not None:
        label = "the functions that this calls need both {expected} and {found} for one value"
        advice = ["annotate the parameters of the functions that this calls"]
        cx.mismatch(failure, failure.left, failure.right, span, label, (), advice)
