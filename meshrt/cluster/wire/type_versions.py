"""The versions of the structs and sum types in a printed type, and their comparison."""

import re

from meshrt.values.adt import TYPES, wire_name

TypeVersion = tuple[str, ...]
"""The stored name of a type, and then the wire name of the struct or of each variant."""


def versions_in(printed: str) -> tuple[TypeVersion, ...]:
    """Return this build's version of each type of the project that occurs in `printed`."""
    names = dict.fromkeys(re.findall(r"\w+(?:\.\w+)+", printed))
    return tuple((name, *_wire_names(name)) for name in names if name in TYPES)


def difference(version: TypeVersion) -> str | None:
    """Return the reason why this node and a client with `version` cannot share values, or None.

    Either side may have further variants, because a message need not have one of them.
    """
    name, *remote = version
    if name not in TYPES:
        return f"the node has no type {name}"
    local = set(_wire_names(name))
    members = {wire.partition("#")[0] for wire in local}
    is_changed = any(wire not in local and wire.partition("#")[0] in members for wire in remote)
    if is_changed or local.isdisjoint(remote):
        return f"{name} has different fields in this client and on the node"
    return None


def _wire_names(name: str) -> list[str]:
    entry = TYPES[name]
    return [*entry] if isinstance(entry, dict) else [wire_name(name, entry.mesh_shape)]
