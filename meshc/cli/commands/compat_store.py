"""`meshc compat NEW`: compare a build with a store, as its start-up would."""

from __future__ import annotations

from contextlib import aclosing

import trio

from meshc.cli.commands.compat import load_contract, print_differences
from meshc.cli.entities.terminal import Meter
from meshc.cli.node_client import failure
from meshc.cli.report import Reporter
from meshc.discovery import discover
from meshc.modules.project import package_name
from meshrt.entities.admin.package import recorded_package
from meshrt.entities.schemas.check import start_check
from meshrt.entities.schemas.tasks import complete
from meshrt.entities.store import view_catalogue
from meshrt.entities.store.interface import StoreError
from meshrt.entities.store.opening import existing_store
from meshrt.entities.store.tables import SqlStore
from meshrt.schema.difference import Difference
from meshrt.schema.history import differences_from
from meshrt.schema.model import Schema
from meshrt.schema.record import Record
from meshrt.workflows.evidence import add_sources


def compat_store(setting: str | None, new: str, *, strict: bool, no_color: bool) -> int:
    """Print the differences between a store and the program at `new`, and return the exit status.

    `setting` is a valid value of `MESH_STORE`, or None for the default. The store is only read.
    """
    if (build := load_contract(new, Reporter(no_color=no_color), only_stored=True)) is None:
        return 1
    try:
        changes = trio.run(_compare, setting, build, package_name(discover(new)))
    except StoreError as error:
        return failure("compat", str(error))
    return print_differences(changes, build, new, strict=strict)


async def _compare(setting: str | None, build: Schema, package: str) -> list[Difference]:
    """Return the differences. Exactly those that would stop the build are breaking."""
    add_sources()
    meter = Meter("checked {} rows")
    async with aclosing(await existing_store(setting, read_only=True)) as store:
        # The first schema has no package name.
        owner = await recorded_package(store) if store.version > 1 else ""
        if owner and package not in ("", owner):
            text = f"{store.name} belongs to the package {owner!r}, but the build is {package!r}"
            advice = f"if the package was renamed, run `meshc entities set-package {package}`"
            return [Difference("breaking", text, advice)]
        check = await complete(start_check(store, build, lambda _type, rows: meter.update(rows)))
        verdict = await complete(check.run())
        obstacles = await _taken_view_names(store, build)
    changes = {
        finding.difference.text: finding.difference._replace(severity="breaking", text=finding.text)
        for finding in verdict.findings
    }
    records = check.history.records()
    live = [index for index, record in enumerate(records) if record.is_live]
    for index in live or range(len(records))[-1:]:
        for difference in differences_from(records, index, build):
            changes.setdefault(difference.text, _without_evidence(difference, records[index]))
    return sorted(
        [*changes.values(), *obstacles], key=lambda change: (change.place or (), change.text)
    )


async def _taken_view_names(store: SqlStore, build: Schema) -> list[Difference]:
    """Return a difference for each view of the build that a foreign object keeps from starting."""
    return [
        Difference(
            "breaking",
            f"the view {entity.view.name} of {name} cannot be created: {view_catalogue.NAME_TAKEN}",
            view_catalogue.NAME_TAKEN_ADVICE,
            place=entity.place,
        )
        for name, entity in build.entities.items()
        if entity.view is not None and await view_catalogue.is_foreign(store, entity.view.name)
    ]


def _without_evidence(difference: Difference, record: Record) -> Difference:
    """Reclassify a difference that does not stop the build."""
    if difference.severity != "breaking":
        return difference
    if record.is_live:
        text = f"{difference.text}, and a running node has the old definition"
        return difference._replace(severity="staged", text=text)
    text = f"{difference.text}, but the build reads no data with the old definition"
    return Difference("safe", text, place=difference.place)
