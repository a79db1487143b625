"""Detection of values that escape the type checker.

The runtime uses the result to explain a Python `TypeError` (see `meshrt.system.crash.report`). In a
program without untyped values, such an exception is a bug in the compiler or the runtime.
"""

from meshc.types.environment.refs import library_name
from meshc.types.terms.term import TCon, all_subterms
from meshc.types.typed import TypedModule

# Without type arguments, these types do not describe the values that they refer to.
_UNTYPED = (TCon("Pid"), TCon("Ptr"), TCon("Any"))

# Another node may run a different build, so its messages and arguments can have any type.
_DISTRIBUTED = ("Node.", "Global.", "Name.", "Group.", "Continuity.")


def has_untyped_values(module: TypedModule) -> bool:
    """Return whether a module uses an untyped `Pid`, `Ptr` or `Any`, or talks to other nodes."""
    if module.remote_starts or module.clustered_routes:
        return True
    if any(function.clauses[0].cluster is not None for function in module.functions):
        return True
    if any(library_name(ref).startswith(_DISTRIBUTED) for ref in module.refs.values()):
        return True
    return any(type_ in _UNTYPED for type_ in all_subterms(module.types.values()))
