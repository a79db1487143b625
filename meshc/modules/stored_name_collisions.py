"""Collisions between the stored names of top-level definitions, in all modules of a program."""

from collections.abc import Sequence

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.modules.naming import Stored, stored_name_of
from meshc.modules.project import ProjectModule
from meshc.syntax import tree

# The error code of each namespace. A type and an entity, for example, can share a stored name.
_CODES = {"types": "E0084", "services": "E0084", "entities": "E0056", "functions": "E0074"}


def stored_name_collisions(modules: Sequence[ProjectModule]) -> list[Diagnostic]:
    """Return an error for each definition that has the stored name of an earlier one."""
    diagnostics = []
    owners: dict[tuple[str, str], tuple[ProjectModule, Stored]] = {}
    for module in modules:
        for item in module.tree.items:
            if not isinstance(item, Stored) or not (namespace := _namespace(item)):
                continue
            name = stored_name_of(module.name, item)
            other, first = owners.setdefault((namespace, name), (module, item))
            if other is module and first.name == item.name:
                # The type checker reports a duplicate definition.
                continue
            diagnostics.append(
                Diagnostic(
                    _CODES[namespace],
                    f"two {namespace} have the stored name `{name}`",
                    module.source,
                    item.name_span,
                    f"stored and sent data would confuse this with `{other.name}.{first.name}`",
                    [Label(first.name_span, "first definition", other.source)],
                    helps=[f'give the newer one another stored name: `@stored("{name}2")`'],
                )
            )
    return diagnostics


def _namespace(item: Stored) -> str:
    """Return the namespace of the stored name of a definition, or "" if it has no such name."""
    if isinstance(item, tree.FunctionDef):
        return "functions" if item.kind else ""
    if isinstance(item, tree.ServiceDef):
        return "entities" if item.is_entity else "services"
    return "types"
