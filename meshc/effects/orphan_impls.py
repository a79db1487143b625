"""Coherence of orphan impls, which are outside the module of their type.

The runtime can format, compare and hash any value, and then calls the impl for its class. A module
that does not import an orphan impl has not been checked against it, which is safe only if the impl
fits every value of the class.
"""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.types.constraints.solver import Obligation
from meshc.types.constraints.structures import FORMATTING
from meshc.types.environment.builtin_traits import RUNTIME_TRAITS
from meshc.types.environment.global_env import reachable_from
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms.term import EQUALITY, KEY, SENT, free_variables
from meshc.types.typed import TypedModule

_UNIVERSAL = (*FORMATTING, "Eq", "Hash", EQUALITY, KEY, SENT)
"""The traits that the runtime can provide for any value."""


def conditional_orphans(module: TypedModule) -> list[ImplInfo]:
    """Return a module's orphan impls of built-in traits that fit only some type arguments."""
    return [
        impl
        for impl in module.interface.impls
        if impl.trait.key in RUNTIME_TRAITS
        and impl.head[0] != module.name
        and (impl.head[0] is not None or impl.is_registered)
        and (impl.is_partial or _has_bounds(impl))
    ]


def _has_bounds(impl: ImplInfo) -> bool:
    return any(
        isinstance(bound, Obligation) and getattr(bound, "trait", None) not in _UNIVERSAL
        for variable in free_variables(impl.variables)
        for bound in variable.bounds or ()
    )


def orphan_errors(modules: Sequence[TypedModule], unused: Container[str]) -> Iterator[Diagnostic]:
    """Yield E0026 for each module that a conditional orphan impl affects without an import."""
    interfaces = {module.name: module.interface for module in modules}
    for impl in (i for m in modules if m.name not in unused for i in conditional_orphans(m)):
        for user in modules:
            span = user.class_lookups.get((impl.trait.key, *impl.head))
            if span is not None and impl.module not in reachable_from(user.interface, interfaces):
                advice = "move the impl to the module of its type"
                if user.name not in reachable_from(interfaces[impl.module], interfaces):
                    advice += f", or add `import {impl.module}`"
                yield Diagnostic(
                    "E0026",
                    f"`impl {impl.title}` is in {impl.module}, which this module does not import",
                    user.source,
                    span,
                    f"this uses {impl.trait.name}, and the impl fits only some type arguments",
                    [Label(impl.header, "the impl is defined here", impl.source)],
                    helps=[advice],
                )
