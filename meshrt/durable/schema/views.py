"""The comparison of the views of an entity type in two builds."""

from typing import Final

from meshrt.durable.schema.model import Entity, ViewSchema
from meshrt.durable.schema.report import Report

_FILLED: Final = "until all nodes run the new build and the view is filled"


def compare_views(report: Report, subject: str, old: Entity, new: Entity) -> None:
    """Report the differences between the views of the entity type `subject`."""
    before = old.view
    after = new.view
    if before is not None and after is not None:
        if (before.name, before.digest) != (after.name, after.digest):
            _compare(report, f"view {before.name} of {subject}", new, before, after)
    elif before is not None:
        advice = "stop querying it before the first node runs the new build"
        report.add(new, "staged", f"view {before.name} of {subject} was removed", advice)
    elif after is not None:
        text = f"view {after.name} of {subject} was added"
        report.add(new, "staged", text, f"queries fail {_FILLED}")


def _compare(report: Report, view: str, entity: Entity, old: ViewSchema, new: ViewSchema) -> None:
    for name in sorted(new.columns.keys() - old.columns.keys()):
        advice = f"queries of that column, and of `*` in the new build, fail {_FILLED}"
        report.add(entity, "staged", f"column {name} of {view} was added", advice)
    for name in sorted(old.columns.keys() - new.columns.keys()):
        advice = (
            "queries of that column, and of `*` in the old build, fail once the first node runs "
            "the new build"
        )
        report.add(entity, "staged", f"column {name} of {view} was removed", advice)
    recomputed = []
    for name in sorted(old.columns.keys() & new.columns.keys()):
        if name in old.types and old.types[name] != new.types[name]:
            text = f"column {name} of {view} changed from {old.types[name]} to {new.types[name]}"
            advice = (
                f"queries of that column, and of `*`, fail {_FILLED}. To avoid that, add a column "
                "with a new name, and remove the old one later"
            )
            report.add(entity, "staged", text, advice)
        elif old.columns[name] != new.columns[name]:
            recomputed.append(name)
    if recomputed:
        columns = f"column{'s' * (len(recomputed) > 1)} {', '.join(recomputed)}"
        advice = (
            f"queries see rows of both builds {_FILLED}. To change the meaning of a column for all "
            "rows at once, give it a new name"
        )
        report.add(entity, "safe", f"the code of {columns} of {view} changed", advice)
    if old.name != new.name:
        advice = "other SQL clients must use the new name within an hour of the upgrade"
        report.add(entity, "safe", f"{view} was renamed to {new.name}", advice)
    elif old.columns == new.columns:
        report.add(entity, "safe", f"{view} changed, but has the same rows")
