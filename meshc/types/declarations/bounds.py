"""Conversion of `where` clauses to bounds on type variables.

The bounds are attached before any other annotation is converted, because `T.Item` denotes an
associated type of one of them. Bounds of one trait merge if their arguments may be equal, unless a
clause lists the trait several times (`TraitBound.is_distinct`).
"""

from collections.abc import Iterable
from functools import partial

from meshc.diagnostics.suggest import suggest, suggestion_for
from meshc.syntax import tree
from meshc.types.constraints.impl_lookup import find_trait
from meshc.types.constraints.iteration import ItemBound
from meshc.types.constraints.solver import Context
from meshc.types.constraints.traits import TraitBound
from meshc.types.declarations.annotations import (
    exported_elsewhere,
    may_be_unresolved,
    report_type_argument_count,
    written_type,
)
from meshc.types.declarations.hidden_names import report_hidden
from meshc.types.environment.builtin_traits import RESERVED_KEYS
from meshc.types.environment.scopes import Frame
from meshc.types.terms.print import show
from meshc.types.terms.term import TVar, Type, free_variables, prune


def declare_generics(cx: Context, frame: Frame, definition: tree.GenericDef) -> None:
    """Add the type parameters of a definition to its frame, with their bounds."""
    params = frame.type_params
    frame.rigid = definition.type_params
    for hidden in [name for name in params if name.partition(".")[0] in frame.rigid]:
        del params[hidden]
    params.update((name, TVar(cx.level, name)) for name in frame.rigid)
    declare_bounds(cx, definition.bounds, params)


def declare_bounds(cx: Context, bounds: Iterable[tree.Bound], params: dict[str, Type]) -> None:
    """Attach the bounds of a `where` clause to the type parameters in `params`.

    Call this before converting other annotations, because the bounds define `T.Item`.
    """
    bounds = sorted(bounds, key=lambda bound: len(bound.subject))
    for written in bounds:
        if (name := written.subject[0]) not in params:
            label = "not a type parameter here"
            helps = [f"declare it: add `<{name}>` after the name of the function or type"]
            cx.error("E0045", f"undefined type: {name}", written.span, label=label, helps=helps)
            continue
        subject = written_type(cx, tree.TypeName(written.span, written.subject, ()), params)
        bound = _bound(cx, written, params)
        bound.is_distinct = (
            sum(
                (other.subject, other.trait) == (written.subject, written.trait) for other in bounds
            )
            > 1
        )
        bound.is_distinct |= bound.trait in ("From", "TryFrom", "Into", "TryInto")
        items = [*bound.args, *filter(None, [bound.associated.get("Item")])]
        if bound.trait == "Iterable" and items:
            iterable = ItemBound(items[0], span=written.span)
            iterable.is_written = True
            cx.add_constraint(subject, iterable, written.span)
        elif bound.trait in ("Into", "TryInto") and bound.args:
            reverse = bound.trait.replace("Into", "From")
            if not isinstance(target := prune(bound.args[0]), TVar):
                message = f"the target of a bound on `{bound.trait}` must be a type parameter"
                helps = [f"declare an interface with a method that returns {show(target)}"]
                cx.error("E0006", message, written.span, label="in this bound", helps=helps)
                continue
            bound.trait, bound.args = reverse, (subject,)
            cx.add_constraint(target, bound, written.span)
        else:
            cx.add_constraint(subject, bound, written.span)


def associated_types(variable: TVar) -> list[TVar]:
    """Return the variables in the associated types that the bounds of `variable` mention."""
    bounds = variable.bounds or ()
    types = [bound.item for bound in bounds if isinstance(bound, ItemBound)]
    pairs = (pair for b in bounds if isinstance(b, TraitBound) for pair in b.associated.items())
    return free_variables([*types, *(type_ for key, type_ in pairs if ":" not in key)])


def _check_declared(cx: Context, written: tree.Bound) -> None:
    """Warn about a bound that names no interface, so that no type can satisfy it (W0014)."""
    name = written.trait[-1]
    if name in RESERVED_KEYS or find_trait(cx, written.trait):
        return
    if not (report_hidden(cx, written.trait, written.span) or may_be_unresolved(cx, name)):
        closest = suggest(name, [trait.name for trait in cx.world.traits.by_key.values()])
        helps = exported_elsewhere(cx, name) or ([suggestion_for(closest)] if closest else [])
        message, label = f"interface `{name}` is not declared", "no type satisfies this bound"
        cx.error("W0014", message, written.span, label=label, helps=helps, warning=True)


def _bound(cx: Context, written: tree.Bound, params: dict[str, Type]) -> TraitBound:
    """Return a bound without the arguments that its trait does not have, and report those."""
    trait, name = find_trait(cx, written.trait), written.trait[-1]
    if trait is None:
        cx.deferred.append(partial(_check_declared, cx, written))
    bound = TraitBound(trait.key if trait else name, span=written.span)
    args = tuple(written_type(cx, arg, params) for arg in written.args)
    needed = len(trait.params) if trait else 0
    if trait and trait.key == "Iterable":
        needed += 1
    declared = list(trait.associated) if trait else []
    if len(args) == needed:
        bound.args = args
    elif args:
        helps = [f"name an associated type: `{name}<{key} = …>`" for key in declared[:1]]
        report_type_argument_count(cx, f"trait `{name}`", written.span, needed, len(args), helps)
    for key, annotation in written.associated:
        if key in declared:
            declared.remove(key)
            bound.associated[key] = written_type(cx, annotation, params)
            continue
        closest = suggest(key, declared)
        problem = "repeated" if key in bound.associated else f"not declared by the trait `{name}`"
        helps = [suggestion_for(closest) if closest else "remove it"]
        message = f"associated type `{key}` is {problem}"
        cx.error("E0041", message, written.span, label="in this bound", helps=helps)
    return bound
