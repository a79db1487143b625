"""The action `schemas`, which lists the schemas that a store has recorded."""

from __future__ import annotations

import argparse

from meshc.cli.output.reports import Report
from meshrt.durable.entities.schemas.records import History
from meshrt.durable.entities.schemas.tasks import complete
from meshrt.durable.schema.model import Schema
from meshrt.durable.store.tables import SqlStore


async def list_schemas(store: SqlStore, _options: argparse.Namespace) -> Report:
    """List the schemas, the most recently used one first."""
    history = History(store)
    await complete(history.read())
    rows = []
    for entry in reversed(history.entries):
        schema = history.schemas.get(entry.digest, Schema())
        rows.append(
            {
                "digest": entry.digest,
                "programs": entry.members,
                "entities": " ".join(sorted(schema.entities)) or None,
                "workflows": " ".join(sorted(schema.workflows)) or None,
                "error": history.damaged.get(entry.digest),
            }
        )
    return {"schemas": rows}
