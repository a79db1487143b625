"""Checks of impls that share a run-time class.

A class identifies neither type arguments nor trait arguments, and some library types share one. A
dispatch table has one entry for each class, so it can hold only one of these impls. Generic code
that sees several of them takes a dictionary instead. The code that remains is in earlier modules,
in processes and in the runtime. This module reports the programs in which it would call the wrong
impl (E0067).
"""

from __future__ import annotations

from collections.abc import Iterable

from meshc.diagnostics.diagnostic import Label
from meshc.syntax.tree import Span
from meshc.types.constraints.impl_lookup import fits
from meshc.types.constraints.solver import Context
from meshc.types.environment.builtin_traits import IMPLICIT_TRAITS
from meshc.types.terms.print import show
from meshc.types.terms.term import TCon, Type, children, prune


def check_shared_classes(cx: Context) -> None:
    """Choose the impls for the dispatch tables, and report conflicts.

    All functions must have been inferred, and `Interface.dispatched` must be set.
    """
    interfaces = cx.world.modules.values()
    dispatched = {key for interface in interfaces for key, _ in interface.dispatched}
    selected = {slot: name for other in interfaces for slot, name in other.selected.items()}
    for impl, span in cx.selections:
        if impl.trait.key not in dispatched:
            continue
        slot = impl.trait.key, impl.class_name
        earlier = selected.setdefault(slot, (impl.module, impl.title))
        cx.world.own.selected[slot] = earlier
        if earlier != (impl.module, impl.title):
            cx.error(
                "E0067",
                f"generic code cannot tell `impl {impl.title}` from `impl {earlier[1]}`",
                span,
                label=f"this needs `impl {impl.title}`, and other code needs the other impl",
                labels=[Label(impl.header, "the impl is defined here", impl.source)],
                helps=[
                    "call the method in a function of a module that defines or imports both "
                    "impls, or wrap one of the types in a struct"
                ],
                notes=[
                    f"an earlier module or a process calls a method of {impl.trait.name} on a "
                    "type parameter, where only the class of the value is known"
                ],
            )
    if not cx.errors:
        _check_implicit_impls(cx)


def _check_implicit_impls(cx: Context) -> None:
    """Report a value that the runtime would pass to an impl for other type arguments."""
    for key in IMPLICIT_TRAITS:
        for impl in cx.world.traits.impls_of(key):
            if not (impl.is_partial and impl.is_registered):
                continue
            for span, type_ in _values_of(cx):
                if (type_.module, type_.name) == impl.head and not fits(impl.target, type_):
                    cx.error(
                        "E0067",
                        f"`impl {impl.title}` would also apply to {show(type_)}",
                        span,
                        label=f"the type of this value contains {show(type_)}",
                        labels=[Label(impl.header, "the impl is defined here", impl.source)],
                        helps=[
                            f"implement {key} for `{type_.name}`, or for a struct that wraps it"
                        ],
                        notes=["the standard library selects this impl by the class of a value"],
                    )
                    break


def _values_of(cx: Context) -> Iterable[tuple[Span, TCon]]:
    """Yield the named types in the module's expressions, each with a place where it occurs."""
    seen: set[int] = set()
    for node, whole in cx.types.items():
        stack: list[Type] = [whole]
        while stack:
            part = prune(stack.pop())
            if id(part) not in seen:
                seen.add(id(part))
                stack.extend(children(part))
                if isinstance(part, TCon):
                    yield node.span, part
