"""`meshc entities`: inspect, repair and upgrade the entities in a store."""

import argparse
from typing import Final

from meshc.cli.entities import inspection, repair
from meshc.cli.output.reports import Report
from meshc.cli.output.running import run_action
from meshrt.durable.store.tables import SqlStore

_READING: Final = {
    "list": inspection.list_entities,
    "show": inspection.show,
    "failed": inspection.list_failed,
    "views": inspection.list_views,
}
_WRITING: Final = {
    "upgrade": inspection.upgrade,
    "retry": repair.retry,
    "discard": repair.discard,
    "delete": repair.delete,
    "set-package": repair.set_package,
}


async def _act(store: SqlStore, options: argparse.Namespace) -> Report:
    if getattr(options, "type", None):
        options.type = await inspection.stored_type(store, options.type)
    return await (_READING | _WRITING)[options.action](store, options)


def entities(options: argparse.Namespace) -> int:
    """Run the command and return the exit status."""
    return run_action("entities", _act, options, read_only=options.action in _READING)
