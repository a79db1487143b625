"""In-memory cache of the modules of a REPL session, which compiles one program for each input.

The sources never change, so nothing is checked twice. Programs whose files can change use
`meshc.build.incremental`.
"""

from collections.abc import Hashable
from types import CodeType

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.effects import Effects, NodeBuild
from meshc.modules.project import Parsed
from meshc.syntax.tree import Module
from meshc.syntax.walk import descendants
from meshc.types.typed import TypedModule


class ModuleCache:
    """The parsed, type-checked and compiled forms of non-entry modules.

    Compiled code also depends on the rest of the program. The key of `codes` therefore includes the
    result of `whole_program_key` and the disabled optimizer passes. `node` is the build of the node
    that will run the code. Its modules get no code.
    """

    def __init__(self, node: NodeBuild | None = None) -> None:
        self.node = node
        self.parsed: Parsed = {}
        self.checked: dict[Module, tuple[TypedModule, list[Diagnostic]]] = {}
        self.codes: dict[tuple[TypedModule, Hashable, frozenset[str]], CodeType] = {}


def whole_program_key(effects: Effects, entry: TypedModule) -> Hashable:
    """Return a cache key for the whole-program facts that affect the non-entry modules' code.

    If the entry module has impls, it affects that code in further ways. The key is then unique,
    which disables sharing.
    """
    if entry.impls:
        return object()
    entry_nodes = set(descendants(entry.tree))
    return (
        frozenset(
            unit
            for unit in effects.suspending
            if not (unit[0] == entry.name if isinstance(unit, tuple) else unit in entry_nodes)
        ),
        frozenset(effects.inline_handlers - entry_nodes),
        frozenset(effects.value_arities),
        effects.uses_processes,
        effects.sends_functions,
        effects.has_lazy_globals,
        effects.defers_imports,
        frozenset(effects.needing_process),
        frozenset(effects.using_processes),
        effects.has_breakpoints,
        effects.uses_system_messages,
        effects.uses_typed_monitors,
        effects.has_keys,
        effects.serves_http,
        frozenset(effects.dispatched),
        frozenset(effects.implemented),
        effects.passes_optional,
        frozenset(effects.unused_modules),
    )
