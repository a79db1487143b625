"""Comparison of a build with all schemas that a store has recorded.

Data can outlive any number of builds, so the build must be able to read the data of each record.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import NamedTuple

from meshrt.schema.comparison import differences
from meshrt.schema.difference import Difference
from meshrt.schema.evidence import WITH_KEY, WITHOUT_KEY, Evidence
from meshrt.schema.model import Schema
from meshrt.schema.record import Record
from meshrt.schema.renames import Rename


class Conflict(NamedTuple):
    """A difference that stops a build if the store has any of `evidence`.

    Attributes:
        record: The index of the record. Several records can have the same difference.
        evidence: The evidence of the difference that is not known to be absent. It is not empty.
        is_certain: Whether the build must stop even without evidence. That is so if a live member
            can still write data that the build would misread, or has a name that appears renamed.
    """

    record: int
    difference: Difference
    evidence: tuple[Evidence, ...]
    is_certain: bool


def conflicts(records: Sequence[Record], build: Schema) -> list[Conflict]:
    """Return the conflicts of `build` with `records`, which are ordered by their last use.

    The last record is the most recently used one, and its conflicts come first.
    """
    indexes = reversed(range(len(records)))
    return [conflict for index in indexes for conflict in conflicts_with(records, index, build)]


def conflicts_with(records: Sequence[Record], index: int, build: Schema) -> list[Conflict]:
    """Return the conflicts of `build` with the record `index`."""
    result, record = [], records[index]
    absent = frozenset() if record.is_live else record.absent
    for difference in differences_from(records, index, build):
        if evidence := tuple(item for item in difference.evidence if item not in absent):
            is_certain = (
                record.is_live
                and (difference.is_silent or difference.is_suspicion)
                and any(_can_appear(item, records) for item in evidence)
            )
            result.append(Conflict(index, difference, evidence, is_certain))
    return result


def differences_from(records: Sequence[Record], index: int, build: Schema) -> list[Difference]:
    """Return all differences from the record `index` to `build`.

    Unlike `differences`, this reports no apparent rename that the other records refute.
    """
    return differences(records[index].schema, build, partial(_is_plausible, records, index))


def retired_fields(
    records: Sequence[Record], build: Schema, all_conflicts: Sequence[Conflict] | None = None
) -> set[tuple[str, str]]:
    """Return the stored fields whose names `build` uses for new fields of other types.

    Each is a pair of a struct's stored name and a key. A field whose type appears to have changed
    is not included, so that its values are rejected instead of being ignored. A caller that has the
    result of `conflicts` passes it as `all_conflicts`.
    """
    retired = {
        (name, field.key)
        for record in records
        for name, struct in record.schema.structs.items()
        if name in build.structs
        for field_name, field in struct.fields.items()
        if field.default is not None
        and build.structs[name].fields.get(field_name, field).key != field.key
    }
    if not retired:
        return retired
    return retired - {
        (item.name.rpartition("#")[0] or item.name, item.detail)
        for conflict in (conflicts(records, build) if all_conflicts is None else all_conflicts)
        for item in conflict.evidence
        if item.kind == WITH_KEY
    }


def _can_appear(evidence: Evidence, records: Sequence[Record]) -> bool:
    """Return whether the live members can write `evidence` of a conflict with one of them."""
    if evidence.kind != WITHOUT_KEY:
        return True
    # A build writes every field that it declares, so only a build without the field omits it.
    return any(
        struct.wire_name == evidence.name
        and all(field.key != evidence.detail for field in struct.fields.values())
        for record in records
        if record.is_live
        for struct in record.schema.structs.values()
    )


def _is_plausible(records: Sequence[Record], index: int, rename: Rename) -> bool:
    """Return whether the history allows that the build has renamed a part of the record `index`."""
    if any(rename.has_new_name(record.schema) for record in records):
        return False
    schema = records[index].schema
    # If a later version of the same program has removed a member, a new member is unrelated to it.
    return records[index].is_live or not any(
        rename.has_parent(later.schema) and _share_rows(schema, later.schema)
        for later in records[index + 1 :]
    )


def _share_rows(first: Schema, second: Schema) -> bool:
    return bool(
        first.entities.keys() & second.entities or first.workflows.keys() & second.workflows
    )
