"""The optional fields whose values the keys of a sharded service would lose in another build.

Generated code describes a sharded service as an entity type, so the same heuristics apply.
"""

from dataclasses import replace

from meshrt.durable.schema.comparison import differences
from meshrt.durable.schema.difference import Difference
from meshrt.durable.schema.evidence import WITH_KEY
from meshrt.durable.schema.model import Schema
from meshrt.durable.schema.renames import Rename, is_declared_new


def ignored_fields(old: Schema, new: Schema, name: str) -> list[Difference]:
    """Return the optional fields of the service `name` that `new` appears to rename or move.

    This ignores the changes that make a key unreadable, because the trial of a node detects them.
    """
    before, after = old.entities[name], new.entities[name]
    # A key is upgraded when it arrives, so it has only the state type of its host.
    reader = after.upgrades.get(before.state.signature, after.state)
    old = replace(old, entities={name: replace(before, upgrades={})})
    new = replace(new, entities={name: replace(after, state=reader, upgrades={})})
    return [
        difference
        for difference in differences(old, new, _is_plausible)
        if difference.is_silent and any(item.kind == WITH_KEY for item in difference.evidence)
    ]


def _is_plausible(rename: Rename) -> bool:
    """Refute the rollback over a field that was declared new, and a change of a field's type."""
    old, new, before, after = rename
    is_retyped = old != new and (old.parent, before.stored_name) == (new.parent, after.stored_name)
    return not (is_declared_new(before) or is_retyped)
