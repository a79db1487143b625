"""What programs have in common that are compiled one after another, as the test files of a
project."""

from __future__ import annotations

from collections.abc import Hashable
from types import CodeType

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.effects import Effects
from meshc.modules.project import Parsed
from meshc.syntax.tree import Module, Node
from meshc.syntax.walk import children
from meshc.types.typed import TypedModule


class ModuleCache:
    """Modules that are no entry modules, so far as they are known: parsed, checked, and compiled
    for programs in which they become the same code (`needed_by_others`). The key of `codes` also
    holds the disabled optimizer passes."""

    def __init__(self) -> None:
        self.parsed: Parsed = {}
        self.checked: dict[Module, tuple[TypedModule, list[Diagnostic]]] = {}
        self.codes: dict[tuple[TypedModule, Hashable, frozenset[str]], CodeType] = {}


def needed_by_others(effects: Effects, entry: TypedModule) -> Hashable:
    """All that the code of the other modules of a program depends on besides themselves. It is a
    value of its own where the entry module has impls, or starts functions on other nodes: these
    leave traces in the others."""
    if entry.impls or entry.remote_starts:
        return object()
    own: set[Node] = set()
    stack: list[Node] = [entry.tree]
    while stack:
        own.add(stack[-1])
        stack.extend(children(stack.pop()))
    return (
        frozenset(
            unit
            for unit in effects.suspending
            if not (unit[0] == entry.name if isinstance(unit, tuple) else unit in own)
        ),
        frozenset(effects.brief - own),
        frozenset(effects.value_arities),
        effects.uses_processes,
        frozenset(effects.dispatched),
    )
