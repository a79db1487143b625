"""Operations on the services that pid types record (`TCon.services`).

The pid of one service is a subtype of a pid of several services. Two pids that record different
services do not unify, so collections and branches use `join`, which records both. A pid that
records no service, such as a written `Pid`, is unchecked, and stays unchecked when it is mixed with
other pids. Generated code and the signatures for other nodes ignore the record.

The pid of a generic service has a second type argument, its *instance*: the tuple of the declared
type parameters, or else of the variables that remain in the state. Every client function mentions
the pid, so ordinary generalization infers separate types for each `start`. The instance is
invariant. `without_instance` removes it for signatures, schemas and Python.

A service that declares no type parameters also has a *shared instance* of level 0, which later
modules can bind. When a pid with an instance meets a pid without one, or `Context.widen` drops the
instance, it is unified with the shared one. Calls through an untyped `Pid` are therefore still
checked. The instance is unknown while the service's own group is inferred, so a service that uses
its own pid has only the shared instance. A module with an open shared instance is not cached.
"""

from collections.abc import Iterator
from dataclasses import replace

from meshc.types.terms.term import (
    TCon,
    TFun,
    TTuple,
    Type,
    all_subterms,
    children,
    expand_pid,
    instance_of,
    is_open_address,
    prune,
    rebuilt,
    without_instance,
)


def service_pids(type_: Type) -> Iterator[TCon]:
    """Yield the pids of known services in `type_`."""
    for part in all_subterms([type_]):
        if isinstance(part, TCon) and (pid := expand_pid(part)).services:
            yield pid


def has_service_pid(type_: Type) -> bool:
    """Return whether `type_` contains the pid of a known service."""
    return any(service_pids(type_))


def shared_instances(type_: Type) -> list[Type]:
    """Return the shared instances of the services whose pids occur in `type_`."""
    return [s.pid.args[1] for pid in service_pids(type_) for s in pid.services if s.pid]


def instance_pairs(left: TCon, right: TCon) -> list[tuple[Type, Type]]:
    """Return the instances that must be equal if two pid types describe the same value."""
    if left.services == right.services and instance_of(left) and instance_of(right):
        return [(left.args[1], right.args[1])]
    pids = filter(instance_of, (left, right))
    return [(s.pid.args[1], pid.args[1]) for pid in pids for s in pid.services if s.pid]


def same_shape(left: Type, right: Type) -> bool:
    """Return whether two pruned types have the same constructor and number of subterms."""
    if isinstance(left, TCon) and isinstance(right, TCon):
        if (left.name, left.module) != (right.name, right.module):
            return False
    elif not (isinstance(left, TTuple | TFun) and left.__class__ is right.__class__):
        return False
    return len(children(left)) == len(children(right))


def widen(type_: Type, other: Type, *, mixes: bool = True) -> Type:
    """Return `type_` with each pid also covering the pid at the same position in `other`.

    If `mixes` is false, only the unchecked pids of `other` have an effect.
    """
    if not has_service_pid(type_):
        return type_
    done: dict[tuple[int, int], Type] = {}

    def visit(original_type: Type, other: Type) -> Type:
        part, other = prune(original_type), prune(other)
        key = (id(part), id(other))
        if key not in done:
            if isinstance(part, TCon) and isinstance(other, TCon):
                part, other = expand_pid(part), expand_pid(other)
            new = part
            # A service both consumes and produces its type arguments, so they stay as they are.
            is_generic = isinstance(part, TCon) and instance_of(part)
            if part is not other and same_shape(part, other) and not is_generic:
                new = rebuilt(
                    part, tuple(map(visit, children(part), children(other), strict=False))
                )
            if isinstance(new, TCon) and new.services and isinstance(other, TCon):
                if other.built_in == "Pid" and not other.services and not is_open_address(other):
                    new = replace(without_instance(new), services=frozenset())
                elif mixes and not other.services <= new.services:
                    new = replace(without_instance(new), services=new.services | other.services)
            done[key] = new
        # An unchanged variable keeps the span that bound it, which diagnostics show.
        return original_type if done[key] is part else done[key]

    return visit(type_, other)


def erase_services(type_: Type) -> Type:
    """Return `type_` with a plain `Pid` in place of each pid of a known service."""
    type_ = prune(type_)
    if isinstance(type_, TCon) and type_.services:
        return TCon("Pid")
    if not has_service_pid(type_):
        return type_
    return rebuilt(type_, tuple(map(erase_services, children(type_))))
