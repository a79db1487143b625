"""The data of entity types and workflows that a build does not host. It never stops the build."""

from functools import partial

from meshrt.durable.entities.schemas.records import History
from meshrt.durable.entities.schemas.tasks import Task
from meshrt.durable.schema.model import Schema
from meshrt.durable.store.interface import INTERNAL_PREFIX, NEVER
from meshrt.durable.store.queries import state_table
from meshrt.durable.store.shards import WORKFLOW_PREFIX
from meshrt.durable.store.tables import SqlStore


def unhosted_types(store: SqlStore, history: History, build: Schema) -> Task[list[str]]:
    """Return the programs' types that have rows, and that neither `build` nor a member hosts."""
    return sorted((yield from _stored_types(store)) - _hosted(history, build))


def abandoned_types(store: SqlStore, history: History, build: Schema) -> Task[list[str]]:
    """Return the names of the types with states that only the program's previous build hosted."""
    schemas = [record.schema for record in reversed(history.records())]
    previous = next((schema for schema in schemas if _names(schema) & _names(build)), build)
    abandoned = []
    for type_ in sorted(_types_of(previous) - _hosted(history, build)):
        if (yield partial(state_table.has_state, store, type_)):
            abandoned.append(type_.removeprefix(WORKFLOW_PREFIX))
    return abandoned


def _stored_types(store: SqlStore) -> Task[set[str]]:
    """Return the programs' types that have states or stored messages. This reads only indexes."""
    stored: set[str] = yield partial(state_table.entity_types, store)
    stored.update(queue.type for queue in (yield partial(store.due_queues, NEVER)))
    # The runtime defines its own types, among them a workflow for each clustered function.
    return {
        type_
        for type_ in stored
        if not type_.removeprefix(WORKFLOW_PREFIX).startswith(INTERNAL_PREFIX)
    }


def _types_of(schema: Schema) -> set[str]:
    """Return the entity types of the rows of a schema's entities and workflows."""
    return {*schema.entities, *(WORKFLOW_PREFIX + name for name in schema.workflows)}


def _hosted(history: History, build: Schema) -> set[str]:
    schemas = [build, *(record.schema for record in history.records() if record.is_live)]
    return {type_ for schema in schemas for type_ in _types_of(schema)}


def _names(schema: Schema) -> set[str]:
    """Return the names by which the builds of one program are recognized."""
    return {*_types_of(schema), *schema.steps, *schema.structs, *schema.sums}
