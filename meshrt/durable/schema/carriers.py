"""The entity types and workflows to which a build may have passed unknown fields.

A build without a field keeps it, and can store the struct in a type that no schema associates with
that field. If a later build declares the field again, it reads the values there too.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from meshrt.durable.schema.difference import Difference
from meshrt.durable.schema.evidence import VALUE_KINDS, WITH_KEY, Evidence
from meshrt.durable.schema.model import Field, Schema, Struct
from meshrt.durable.schema.report import Use


def with_carriers(
    difference: Difference, old: Schema, schemas: Sequence[Schema], build: Schema
) -> Difference:
    """Extend the evidence of a difference from `old` to the carriers of the builds `schemas`."""
    # A separate item for each type keeps the marks of absent evidence valid if a type is added.
    added = {
        replace(extra, scope=item.scope)
        for item in difference.evidence
        if item.kind in VALUE_KINDS
        for struct, field in _enclosing_fields(item, old, build)
        for schema in schemas
        if _keeps_as_unknown(schema, struct, field)
        for use in _other_owners(item, schema, build)
        for extra in use.evidence(item.kind, item.name, item.detail)
    }
    return difference._replace(
        evidence=(*difference.evidence, *sorted(added.difference(difference.evidence)))
    )


def _enclosing_fields(item: Evidence, old: Schema, build: Schema) -> Iterator[tuple[Struct, Field]]:
    """Yield the optional fields of `old` that can contain `item`, if `build` has their names."""
    for name in sorted(old.structs.keys() & build.structs.keys()):
        struct = old.structs[name]
        for field_name, field in struct.fields.items():
            if field.default is None or field_name not in build.structs[name].fields:
                continue
            is_item = (item.kind, item.name, item.detail) == (WITH_KEY, struct.wire_name, field.key)
            if is_item or item.name.partition("#")[0] in old.reach(field.type.mentions):
                yield struct, field


def _keeps_as_unknown(schema: Schema, struct: Struct, field: Field) -> bool:
    version = schema.structs.get(struct.stored_name)
    return (
        version is not None
        and version.wire_name == struct.wire_name
        and all(other.key != field.key for other in version.fields.values())
    )


def _other_owners(item: Evidence, schema: Schema, build: Schema) -> Iterator[Use]:
    """Yield each entity type and workflow that both builds host, and that `item` leaves out."""
    for name in sorted((schema.entities.keys() & build.entities.keys()) - {*item.entities}):
        yield Use(entities=frozenset({name}))
    for name in sorted((schema.workflows.keys() & build.workflows.keys()) - {*item.workflows}):
        yield Use(workflows=frozenset({name}))
