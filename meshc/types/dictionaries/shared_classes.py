"""Checks of impls that share a run-time class.

A class identifies neither type arguments nor trait arguments, and some library types share one. A
dispatch table has one entry for each class, so it can hold only one of these impls. Generic code
that sees several of them takes a dictionary instead. The code that remains is in earlier modules,
in processes, and in calls of a name that several traits or library types share. This module reports
the programs in which it would call the wrong impl (E0067).
"""

from __future__ import annotations

from meshc.diagnostics.diagnostic import Label
from meshc.types.constraints.impl_lookup import trait_name
from meshc.types.constraints.solver import Context
from meshc.types.environment.traits import NO_IMPL


def check_shared_classes(cx: Context) -> None:
    """Choose the impls for the dispatch tables, and report conflicts.

    All functions must have been inferred, and `Interface.dispatched` must be set.
    """
    interfaces = cx.world.modules.values()
    dispatched = {key for interface in interfaces for key, _ in interface.dispatched}
    selected = {slot: name for other in interfaces for slot, name in other.selected.items()}
    for slot, impl, span in cx.selections:
        if slot[0] not in dispatched:
            continue
        needed = NO_IMPL if impl is None else (impl.module, impl.title)
        earlier = cx.world.current.selected[slot] = selected.setdefault(slot, needed)
        if earlier != needed:
            this, other = (
                "another method of that name" if name == NO_IMPL else f"`impl {name[1]}`"
                for name in (needed, earlier)
            )
            cx.error(
                "E0067",
                f"generic code cannot tell {this} from {other}",
                span,
                label=f"this needs {this}, and other code needs {other}",
                labels=[Label(impl.header, "the impl is defined here", impl.source)]
                if impl
                else [],
                helps=[
                    "call the method where the type is known, or in a function with a `where` "
                    "clause in a module that has all impls; or wrap one of the types in a struct"
                ],
                notes=[
                    f"the program calls a method of {trait_name(slot[0])} where only the class of "
                    "the value is known"
                ],
            )
