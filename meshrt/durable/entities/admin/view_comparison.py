"""The comparison of the views in a snapshot with those that the loaded build computes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from meshrt.durable.entities.rules.turn import Behaviour
from meshrt.durable.store.bulk.transaction import Transaction
from meshrt.durable.store.bulk.views import CompleteView, complete_versions
from meshrt.durable.store.queries.view_catalogue import version_of
from meshrt.durable.store.statements import Row

# The statuses of a view. Only the first allows a comparison with the states.
COMPARED: Final = "compared"
INCOMPLETE: Final = "incomplete"
OTHER_BUILD: Final = "other build"


# The characters of a value that a message shows.
_MAX_VALUE_LENGTH: Final = 60


def difference(view: CompleteView, row: Row | None, computed: Row | None) -> str:
    """Describe how a row of `view.table` differs from the result of `View.row`, or return ""."""
    if row is None:
        return "" if computed is None else "the row is missing"
    if computed is None:
        return "the entity should have no row"
    expected = view.as_read(computed)
    return ", and ".join(
        f"its column `{column.name}` has {_text(actual)}, but `view` returns {_text(value)}"
        for column, actual, value in zip(view.definition.columns, row[2:], expected, strict=True)
        if actual != value
    )


def _text(value: object) -> str:
    text = (
        repr(value) if isinstance(value, str | bytes) else "NULL" if value is None else str(value)
    )
    return text if len(text) <= _MAX_VALUE_LENGTH else f"{text[:_MAX_VALUE_LENGTH]}…"


def find_views(
    snapshot: Transaction, types: Mapping[str, Behaviour]
) -> tuple[list[CompleteView], dict[str, str]]:
    """Return the views to compare, and the status of each view of the store or the build."""
    definitions = {name: type.view.definition for name, type in types.items() if type.view}
    statuses = {definition.name: INCOMPLETE for definition in definitions.values()}
    views = []
    for entry in complete_versions(snapshot):
        definition = definitions.get(entry.type)
        if definition and entry.version == version_of(definition):
            views.append(CompleteView(snapshot, entry, definition))
        else:
            statuses[entry.name] = OTHER_BUILD
    return views, statuses | {view.definition.name: COMPARED for view in views}
