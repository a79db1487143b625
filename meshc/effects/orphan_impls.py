"""Coherence of orphan impls, which are outside the module of their type.

The runtime can format, compare and hash any value, and then calls the impl for its class. A module
that does not import an orphan impl has not been checked against it, which is safe only if the
class selects the same code as the type would.
"""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence
from itertools import combinations

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.modules.naming import ENTRY
from meshc.syntax.soft_keywords import is_test_file
from meshc.syntax.tree import Span
from meshc.types.constraints.impl_lookup import fits
from meshc.types.constraints.solver import Obligation
from meshc.types.constraints.structures import FORMATTING
from meshc.types.environment.builtin_traits import RUNTIME_TRAITS
from meshc.types.environment.global_env import reachable_from
from meshc.types.environment.traits import ImplInfo, head_of
from meshc.types.terms.term import EQUALITY, KEY, SENT, children, free_variables, prune
from meshc.types.typed import TypedModule

_UNIVERSAL = (*FORMATTING, "Eq", "Hash", EQUALITY, KEY, SENT)
"""The traits that the runtime can provide for any value."""


def orphans_of(module: TypedModule) -> list[ImplInfo]:
    """Return a module's orphan impls of built-in traits."""
    return [
        impl
        for impl in module.interface.impls
        if impl.trait.key in RUNTIME_TRAITS and impl.head[0] != module.name
    ]


def orphan_errors(
    modules: Sequence[TypedModule], unused: Container[str], is_interactive: bool
) -> Iterator[Diagnostic]:
    """Yield E0026 for conflicting orphan impls, and for each module that has to import one.

    The impls of the `unused` modules are not registered. The REPL imports every module.
    """
    used = [module for module in modules if module.name not in unused]
    orphans = [impl for module in used for impl in orphans_of(module)]
    interfaces = {module.name: module.interface for module in modules}
    packages = {module.name: module.package for module in modules}
    imported: Container[str] = interfaces
    if orphans and not is_interactive:
        yield from _duplicates(orphans)
        # A test imports only a part of its program.
        for entry in (m for m in used if m.name == ENTRY and not is_test_file(m.source.path)):
            imported = reachable_from(entry.interface, interfaces)
    for impl in orphans:
        # An input of the REPL cannot import a later one, nor a module its test.
        if (
            not impl.is_registered
            and impl.head[0] is None
            and (is_interactive or is_test_file(impl.source.path))
        ):
            continue
        reason = _reason_to_import(impl, used, imported)
        for user in (modules if impl.is_registered else used) if reason else ():
            span = _affected_use(impl, packages[impl.module], user)
            if span is not None and impl.module not in reachable_from(user.interface, interfaces):
                place = (
                    "the module of its type" if impl.head[0] else "a module that this one imports"
                )
                advice = f"move the impl to {place}"
                if user.name not in reachable_from(interfaces[impl.module], interfaces):
                    advice += f", or add `import {impl.module}`"
                yield Diagnostic(
                    "E0026",
                    f"`impl {impl.title}` is in {impl.module}, which this module does not import",
                    user.source,
                    span,
                    f"this uses {impl.trait.name}, and {reason}",
                    [Label(impl.header, "the impl is defined here", impl.source)],
                    helps=[advice],
                )


def _affected_use(impl: ImplInfo, package: str, user: TypedModule) -> Span | None:
    """Return a place in `user` whose result depends on an impl of `package`, or None."""
    is_library = impl.head[0] is None and not impl.is_registered
    # A package must not change how the library's types behave in another one.
    if is_library and user.package != package:
        return None
    declared = [*map(head_of, children(prune(impl.target)))]
    for (key, head, arguments), span in user.class_lookups.items():
        if (key, head) == (impl.trait.key, impl.head) and all(
            impl.is_registered or expected in (None, actual) or actual is None
            for expected, actual in zip(declared, arguments, strict=False)
        ):
            return span
    return None


def _reason_to_import(impl: ImplInfo, used: list[TypedModule], imported: Container[str]) -> str:
    """Return why lookup by class is unsafe for an orphan impl, or "" if it is safe."""
    bounds = [
        getattr(bound, "trait", None)
        for variable in free_variables(impl.variables)
        for bound in variable.bounds or ()
        if isinstance(bound, Obligation)
    ]
    if impl.is_partial or any(trait not in _UNIVERSAL for trait in bounds):
        return "the impl fits only some type arguments"
    if not impl.is_registered:
        return "the impl would be ignored here"
    if impl.module not in imported:
        return "the entry module does not import the impl either"
    for other in (other for module in used for other in module.impls):
        if bounds and other.needs_dictionaries and other.trait in _UNIVERSAL:
            return f"the impl needs its type arguments to select `impl {other.title}`"
        # A module calls the impl that it sees directly, or through a dictionary.
        is_bypassed = other.trait == "Debug" or other.needs_dictionaries
        is_rival = {impl.trait.key, other.trait} == {"Display", "Debug"} and is_bypassed
        if is_rival and (other.target.module, other.target.name) == impl.head:
            return f"it would call `impl {other.title}` instead"
    return ""


def _duplicates(orphans: list[ImplInfo]) -> Iterator[Diagnostic]:
    """Report the impls that would replace each other, although no module imports both."""
    for first, impl in combinations((impl for impl in orphans if impl.is_registered), 2):
        if first.trait.key == impl.trait.key and fits(first.target, impl.target):
            yield Diagnostic(
                "E0026",
                f"duplicate impl: {impl.title} is in {first.module} and in {impl.module}",
                impl.source,
                impl.header,
                "the program loads both modules",
                [Label(first.header, "first implementation", first.source)],
                helps=["move one of them to the module of its type, and remove the other"],
            )
