"""The check of data that no record describes, for example because the record is damaged.

Without the old schema, the rows are compared with the build itself. That finds the data that the
build cannot read, but not a changed default or a renamed optional field.
"""

from __future__ import annotations

from collections.abc import Collection
from functools import partial
from typing import Final

from meshrt.durable.entities.schemas.facts import Fact, TermReader
from meshrt.durable.entities.schemas.search import Search, any_data, limited_to
from meshrt.durable.entities.schemas.tasks import Task
from meshrt.durable.schema.difference import Difference
from meshrt.durable.schema.evidence import MESSAGE, RUN, STATE, STRUCT, VARIANT, Evidence
from meshrt.durable.schema.model import Definition, Endpoint, Entity, Schema
from meshrt.durable.schema.renames import rename_advice, short_name
from meshrt.durable.store.interface import INTERNAL_PREFIX, NEVER, Address
from meshrt.durable.store.queries import state_table
from meshrt.durable.store.shards import WORKFLOW_PREFIX
from meshrt.durable.store.tables import SqlStore

_EVERYTHING: Final = [Evidence(kind) for kind in (STATE, MESSAGE, RUN, STRUCT, VARIANT)]


def hosted_types(schema: Schema) -> dict[str, Entity | Endpoint]:
    """Return the entities and workflows of a schema, by the entity type of their rows."""
    workflows = {WORKFLOW_PREFIX + name: item for name, item in schema.workflows.items()}
    return {**schema.entities, **workflows}


def stored_types(store: SqlStore) -> Task[set[str]]:
    """Return the programs' types that have states or stored messages. This reads only indexes."""
    stored: set[str] = yield partial(state_table.entity_types, store)
    stored.update(queue.type for queue in (yield partial(store.due_queues, NEVER)))
    # The runtime defines its own types, among them a workflow for each clustered function.
    return {
        type_
        for type_ in stored
        if not type_.removeprefix(WORKFLOW_PREFIX).startswith(INTERNAL_PREFIX)
    }


def check_unrecorded(
    store: SqlStore,
    search: Search,
    build: Schema,
    recorded: Collection[str],
    forced: Collection[str],
    retired: Collection[tuple[str, str]],
) -> Task[dict[Difference, Address]]:
    """Return the problems in the rows of the types that are not `recorded`, each with an example.

    `forced` are the types of the records that were admitted despite a conflict.
    `retired` has the `RETIRED_FIELDS` of the build.
    """
    hosted = hosted_types(build)
    if not (new_types := sorted(hosted.keys() - recorded)):
        return {}
    stored = yield from stored_types(store)
    orphans = sorted(stored.difference(recorded, hosted))
    examples: dict[Difference, Address] = {}
    evidence_of: dict[Difference, set[Evidence]] = {}
    for type_ in new_types:
        definition = hosted[type_]

        def visit(fact: Fact, address: Address, type_: str = type_) -> None:
            if problem := _row_problem(fact, hosted[type_]) or _value_problem(fact, build, retired):
                kind, name, detail = fact
                item = Evidence(kind, name, "" if kind == STRUCT else str(detail))
                examples.setdefault(problem, address)
                evidence_of.setdefault(problem, set()).add(limited_to(item, type_))

        if type_ in stored:
            yield from search.scan(type_, _EVERYTHING, TermReader(build), visit)
        if (type_ not in stored or type_ in forced) and not definition.explicit_name:
            for orphan in [orphan for orphan in orphans if _is_namesake(orphan, type_)]:
                item = any_data(orphan)
                if example := (yield from search.find([item])).get(item):
                    move = _move(orphan, definition)
                    examples[move] = example
                    evidence_of[move] = {item}
    return {
        problem._replace(evidence=tuple(sorted(evidence_of[problem]))): example
        for problem, example in examples.items()
    }


def _is_namesake(first: str, second: str) -> bool:
    is_same_kind = first.startswith(WORKFLOW_PREFIX) == second.startswith(WORKFLOW_PREFIX)
    return is_same_kind and short_name(first) == short_name(second)


def _move(old_type: str, new: Definition) -> Difference:
    name = old_type.removeprefix(WORKFLOW_PREFIX)
    kind = "entity" if isinstance(new, Entity) else "workflow"
    text = f"{kind} {name} appears to have moved to {new.source_name}"
    advice = rename_advice(Definition(source_name=name), new, kind)
    return Difference("breaking", text, advice, new.place, is_silent=True)


def _row_problem(fact: Fact, owner: Entity | Endpoint) -> Difference | None:
    kind, name, detail = fact
    if not isinstance(owner, Entity):
        if kind != RUN or detail == owner.signature:
            return None
        text = f"workflow {owner.source_name} changed from {detail} to {owner.signature}"
        advice = "keep the workflow until its runs have finished, and add one with another name"
    elif kind == STATE and name not in (owner.state.signature, *owner.upgrades):
        text = f"state of entity {owner.source_name} changed from {name} to {owner.state.signature}"
        advice = (
            "keep the old type, and add an `upgrade` function that takes it. If the type was only "
            "renamed or moved, give it `@stored` with its old name"
        )
    elif kind == MESSAGE and (
        name not in owner.handlers or owner.handlers[name].signature != detail
    ):
        text = f"entity {owner.source_name} no longer has the handler {name}{detail}"
        advice = "keep the handler until no stored cast or timer is left"
    else:
        return None
    return Difference("breaking", text, advice, owner.place)


def _value_problem(
    fact: Fact, build: Schema, retired: Collection[tuple[str, str]]
) -> Difference | None:
    """Return the problem of a struct or variant.

    A type that the build lacks is built in, or is inside of a value that has a problem of its own.
    """
    kind, name, detail = fact
    if kind == VARIANT and (sum_ := build.sums.get(name)) is not None:
        if all(variant.wire_name != detail for variant in sum_.variants.values()):
            text = f"variant {sum_.source_name}.{_plain(detail)} was removed or changed"
            advice = "keep the variant as it was, and add one with another name"
            return Difference("breaking", text, advice, sum_.place)
    elif kind == STRUCT and (struct := build.structs.get(_plain(name))) is not None:
        if struct.wire_name != name:
            text = f"the fields without defaults of {struct.source_name} changed"
            advice = "keep those fields as they were, and give each new field a default"
            return Difference("breaking", text, advice, struct.place)
        for key in detail:
            field = struct.fields.get(_plain(key))
            if field and field.key not in detail and (_plain(name), key) not in retired:
                text = f"the type of field {struct.source_name}.{field.source_name} changed"
                advice = "restore the type, and add a field with another name"
                return Difference("breaking", text, advice, field.place)
    return None


def _plain(wire_name: object) -> str:
    return str(wire_name).partition("#")[0]
