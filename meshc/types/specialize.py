"""Specialization of private generic functions that are used at only one type.

    fn dot(xs, ys) = xs.zip(ys).map(fn ((x, y)) -> x * y end).sum()

This function accepts Ints or Floats. If its module calls it only with Ints, the code generator can
emit `x * y` without a run-time type test.

Definitions that are inferred together share their type variables, and the uses between them have no
recorded instance. A variable is therefore specialized only if it is confined to private functions.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TypeGuard

from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.environment.builtin_traits import OPTIONAL_TRAITS
from meshc.types.environment.refs import (
    DynamicMethodRef,
    FunctionRef,
    LibraryRef,
    MethodRef,
    Ref,
    target_of,
)
from meshc.types.environment.traits import head_of
from meshc.types.terms.term import TCon, TFun, TTuple, TVar, Type, free_variables, substitute
from meshc.types.typed import TypedModule

_BUILT_IN = frozenset(
    {"Int", "Float", "String", "Bool", "List", "Map", "Set", "Queue", "Range", "Option", "Result"}
)


def specialize_module(typed: TypedModule) -> TypedModule:
    """Return a shallow copy of the module with its private functions' types specialized."""
    substitution = _uniform_substitution(typed, _candidates(typed))
    types = typed.types
    if substitution:
        types = {node: substitute(type_, substitution) for node, type_ in types.items()}
    return replace(typed, types=types, refs=typed.refs | dict(_static_targets(typed.refs, types)))


def _static_targets(
    refs: Mapping[tree.Node, Ref], types: Mapping[tree.Node, Type]
) -> Iterator[tuple[tree.Node, Ref]]:
    """Yield static targets for dynamically dispatched methods whose receiver type is now known."""
    for node, ref in refs.items():
        match node, ref:
            case tree.Field(object=receiver), MethodRef(
                DynamicMethodRef(functions=functions, traits=())
            ):
                type_ = types.get(receiver)
                for name, function in functions:
                    if isinstance(type_, TCon) and type_.built_in == name:
                        yield node, MethodRef(LibraryRef(function))


def _candidates(typed: TypedModule) -> set[TVar]:
    """Return the type variables for which `typed.instances` lists every type argument.

    Only private functions that quantify such a variable may mention it, or use one another without
    a recorded instance. Any other code, such as an actor in the same group, can be entered with
    other types.
    """
    started = {remote.target for remote in typed.remote_starts.values()}
    quantified: dict[FunctionRef, frozenset[TVar]] = {}
    in_scope: dict[tree.Node, frozenset[TVar]] = {}
    for function in typed.functions:
        ref = FunctionRef(typed.name, function.name, function.arity)
        if function.scheme.variables and function.is_private and ref not in started:
            quantified[ref] = frozenset(function.scheme.variables)
            for clause in function.clauses:
                in_scope |= dict.fromkeys(descendants(clause), quantified[ref])
    candidates: set[TVar] = set().union(*quantified.values())
    if not candidates:
        return candidates
    types_by_scope: dict[frozenset[TVar], list[Type]] = {}
    for node, type_ in typed.types.items():
        types_by_scope.setdefault(in_scope.get(node, frozenset()), []).append(type_)
        if isinstance(node, tree.For):
            # A loop takes the keys of a known map, but the entries of a generic iterable.
            candidates -= {typed.types.get(node.iterable)}
    for variables, types in types_by_scope.items():
        candidates -= set(free_variables(types)) - variables
    for node, reference in typed.refs.items():
        target = target_of(reference)
        if isinstance(target, FunctionRef) and target in quantified:
            recorded = set(typed.instances.get(node, ())) or in_scope.get(node, frozenset())
            candidates -= quantified[target] - recorded
    return candidates


def _is_built_in(type_: Type | None) -> TypeGuard[Type]:
    """Return whether code for `type_` behaves exactly like generic code for a value of that type.

    The checker did not resolve the operators of a generic function, so they must not depend on an
    impl of the program."""
    if isinstance(type_, TCon):
        return type_.built_in in _BUILT_IN
    return isinstance(type_, TTuple | TFun)


def _uniform_substitution(typed: TypedModule, candidates: set[TVar]) -> dict[TVar, Type]:
    """Return a substitution for the `candidates` that have the same built-in type in every use."""
    substitution: dict[TVar, Type] = {}
    overloaded = {
        head_of(d.type)
        for d, instance in typed.resolved.items()
        if d.trait in OPTIONAL_TRAITS and (instance.trait or not free_variables([d.type]))
    }
    while candidates:
        # Iterate to a fixed point, because a callee's types depend on those of its callers.
        use_types: dict[TVar, Type | None] = {}
        for mapping in typed.instances.values():
            for variable in candidates & mapping.keys():
                type_ = substitute(mapping[variable], substitution)
                if type_ is variable:
                    continue
                if free_variables([type_]) or use_types.setdefault(variable, type_) != type_:
                    use_types[variable] = None
        new = {
            variable: type_
            for variable, type_ in use_types.items()
            if _is_built_in(type_) and head_of(type_) not in overloaded
        }
        if not new:
            break
        substitution |= new
        candidates = candidates - new.keys()
    return substitution
