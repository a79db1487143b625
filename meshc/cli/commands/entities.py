"""`meshc entities`: inspect, repair and upgrade the entities in a store."""

from __future__ import annotations

import argparse
import json
from contextlib import aclosing
from typing import Final

import trio

from meshc.cli.entities import inspection, repair
from meshc.cli.entities.reports import Rejected, Report, as_text
from meshc.cli.entities.terminal import Interrupted
from meshc.cli.node_client import failure, try_write
from meshrt.entities.store.interface import StoreError
from meshrt.entities.store.opening import existing_store
from meshrt.system import settings

_READING: Final = {
    "list": inspection.list_entities,
    "show": inspection.show,
    "failed": inspection.list_failed,
}
_WRITING: Final = {
    "upgrade": inspection.upgrade,
    "retry": repair.retry,
    "discard": repair.discard,
    "delete": repair.delete,
    "set-package": repair.set_package,
}


def entities(options: argparse.Namespace) -> int:
    """Run the command and return the exit status."""
    try:
        report = trio.run(_run, options)
    except (StoreError, Rejected) as error:
        return failure("entities", str(error))
    except Interrupted as interruption:
        failure("entities", str(interruption))
        return interruption.status
    try_write(json.dumps(report, indent=2) + "\n" if options.json else as_text(report))
    return 1 if report.get("failed") else 0


async def _run(options: argparse.Namespace) -> Report:
    store = await existing_store(settings.STORE.get(), read_only=options.action in _READING)
    async with aclosing(store):
        return await (_READING | _WRITING)[options.action](store, options)
