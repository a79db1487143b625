"""The data of entity types and workflows that a build does not host. It never stops the build."""

from __future__ import annotations

from functools import partial

from meshrt.durable.entities.schemas.records import History
from meshrt.durable.entities.schemas.tasks import Task
from meshrt.durable.entities.schemas.unrecorded import hosted_types, stored_types
from meshrt.durable.schema.model import Schema
from meshrt.durable.store.queries import state_table
from meshrt.durable.store.shards import WORKFLOW_PREFIX
from meshrt.durable.store.tables import SqlStore


def unhosted_types(store: SqlStore, history: History, build: Schema) -> Task[list[str]]:
    """Return the programs' types that have rows, and that neither `build` nor a member hosts."""
    return sorted((yield from stored_types(store)) - _hosted(history, build))


def abandoned_types(store: SqlStore, history: History, build: Schema) -> Task[list[str]]:
    """Return the names of the types with states that only the program's previous build hosted."""
    schemas = [record.schema for record in reversed(history.records())]
    previous = next((schema for schema in schemas if _names(schema) & _names(build)), build)
    abandoned = []
    for type_ in sorted(hosted_types(previous).keys() - _hosted(history, build)):
        if (yield partial(state_table.has_state, store, type_)):
            abandoned.append(type_.removeprefix(WORKFLOW_PREFIX))
    return abandoned


def _hosted(history: History, build: Schema) -> set[str]:
    schemas = [build, *(record.schema for record in history.records() if record.is_live)]
    return {type_ for schema in schemas for type_ in hosted_types(schema)}


def _names(schema: Schema) -> set[str]:
    """Return the names by which the builds of one program are recognized."""
    return {*hosted_types(schema), *schema.steps, *schema.structs, *schema.sums}
