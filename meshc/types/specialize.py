"""Specialization of private generic functions that are used at only one type.

    fn dot(xs, ys) = xs.zip(ys).map(fn ((x, y)) -> x * y end).sum()

This function accepts Ints or Floats. If its module calls it only with Ints, the code generator can
emit `x * y` without a run-time type test.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TypeGuard

from meshc.syntax import tree
from meshc.types.environment.refs import DynamicMethodRef, FunctionRef, LibraryRef, MethodRef, Ref
from meshc.types.terms.term import TCon, TFun, TTuple, TVar, Type, free_variables, substitute
from meshc.types.typed import TypedModule

_BUILT_IN = frozenset(
    {"Int", "Float", "String", "Bool", "List", "Map", "Set", "Queue", "Range", "Option", "Result"}
)


def specialised(typed: TypedModule) -> TypedModule:
    """Return a shallow copy of the module with its private functions' types specialized."""
    known = _known(typed, _candidates(typed))
    types = typed.types
    if known:
        types = {node: substitute(type_, known) for node, type_ in types.items()}
    return replace(typed, types=types, refs=typed.refs | dict(_decided(typed.refs, types)))


def _decided(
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
    """Return the type variables of functions that are used only within this module."""
    started = {remote.target for remote in typed.remote_starts.values()}
    private: set[TVar] = set()
    others: set[TVar] = set()
    for function in typed.functions:
        is_known = not function.public and (
            FunctionRef(typed.name, function.name, function.arity) not in started
        )
        (private if is_known else others).update(function.scheme.variables)
    return private - others


def _is_built_in(type_: Type | None) -> TypeGuard[Type]:
    """Return whether code for `type_` behaves exactly like generic code for a value of that type.

    The checker did not resolve the operators of a generic function, so they must not depend on an
    impl of the program."""
    if isinstance(type_, TCon):
        return type_.built_in in _BUILT_IN
    return isinstance(type_, TTuple | TFun)


def _known(typed: TypedModule, candidates: set[TVar]) -> dict[TVar, Type]:
    """Return a substitution for the `candidates` that have the same built-in type in every use."""
    known: dict[TVar, Type] = {}
    while candidates:
        # Iterate to a fixed point, because a callee's types depend on those of its callers.
        given: dict[TVar, Type | None] = {}
        for mapping in typed.instances.values():
            for variable in candidates & mapping.keys():
                type_ = substitute(mapping[variable], known)
                if free_variables([type_]) or given.setdefault(variable, type_) != type_:
                    given[variable] = None
        new = {variable: type_ for variable, type_ in given.items() if _is_built_in(type_)}
        if not new:
            break
        known |= new
        candidates = candidates - new.keys()
    return known
