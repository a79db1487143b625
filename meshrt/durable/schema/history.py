"""Comparison of a build with all schemas that a store has recorded.

Data can outlive any number of builds, so the build must be able to read the data of each record.

A record that has the new name does not refute an apparent rename, because its build may have
started before there was data under the old name. The same holds for an optional field with a
changed type, and for a moved field. The history refutes the guess only in these cases:

* A record has both names.
* The new definition has or had `@stored` with its own name. If the old one had it, that permits the
  rollback.
* A record has the new name, and only forced records have the old one.
* A version of the same program has the parent and neither member, and was used between the two.
* The new member's `@stored` avoids or restores a name that a record has.

A rollback changes the order of the records. The admission therefore stores the last two refutations
as `unrelated` marks in the build's own record. They apply in both directions.
"""

from collections.abc import Sequence
from functools import partial
from typing import NamedTuple

from meshrt.durable.schema.carriers import with_carriers
from meshrt.durable.schema.comparison import differences
from meshrt.durable.schema.difference import Difference
from meshrt.durable.schema.evidence import WITH_KEY, WITHOUT_KEY, Evidence
from meshrt.durable.schema.model import Schema
from meshrt.durable.schema.record import FORCED_DEFAULT, UNRELATED, Record
from meshrt.durable.schema.renames import Part, Rename, is_declared_new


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


def conflicts_with(
    records: Sequence[Record], index: int, build: Schema, marks: set[Evidence] | None = None
) -> list[Conflict]:
    """Return the conflicts of `build` with the record `index`. See `differences_from`."""
    result, record = [], records[index]
    absent = frozenset() if record.is_live else record.absent
    # The default of a forced build was never the meaning of the values that lack the field.
    forced = {(mark.name, mark.detail) for mark in record.absent if mark.kind == FORCED_DEFAULT}
    for difference in differences_from(records, index, build, marks):
        if evidence := tuple(
            item
            for item in difference.evidence
            if item not in absent
            and not (item.kind == WITHOUT_KEY and (item.name, item.detail) in forced)
        ):
            is_certain = (
                record.is_live
                and (difference.is_silent or difference.is_suspicion)
                and any(_can_appear(item, records) for item in evidence)
            )
            result.append(Conflict(index, difference, evidence, is_certain))
    return result


def differences_from(
    records: Sequence[Record], index: int, build: Schema, marks: set[Evidence] | None = None
) -> list[Difference]:
    """Return all differences from the record `index` to `build`.

    Unlike `differences`, this reports no apparent rename that the other records refute. A rollback
    changes the order of the records, so `marks` receives the refutations that must be stored.
    """
    is_plausible = partial(_is_plausible, records, index, set() if marks is None else marks)
    old, schemas = records[index].schema, [record.schema for record in records]
    return [
        with_carriers(difference, old, schemas, build)
        for difference in differences(old, build, is_plausible)
    ]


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


def _is_plausible(
    records: Sequence[Record], index: int, marks: set[Evidence], rename: Rename
) -> bool:
    """Return whether the history allows that the build has renamed a part of the record `index`.

    A record with the new name does not refute that. Its build may have started before there was
    any data under the old name.
    """
    if rename.old == rename.new:
        return not _was_removed(records, index, rename)
    first, second = sorted(map(str, (rename.old, rename.new)))
    mark = Evidence(UNRELATED, first, second)
    if any(mark in record.absent for record in records):
        return False
    schemas = [record.schema for record in records if not record.is_forced]
    olds, news = ([part.find(schema) for schema in schemas] for part in (rename.old, rename.new))
    if any(old and new for old, new in zip(olds, news, strict=True)):
        return False
    if any(map(is_declared_new, filter(None, news))):
        return False
    # A rollback over a definition that was declared new, or over a start despite this conflict.
    if any(news) and (not any(olds) or any(map(is_declared_new, filter(None, olds)))):
        return False
    if _was_removed(records, index, rename) or any(map(rename.is_explained_by, schemas)):
        marks.add(mark)
        return False
    return True


def _was_removed(records: Sequence[Record], index: int, rename: Rename) -> bool:
    """Return whether a version of the same program with neither member separates the two."""
    if not rename.old.parent:
        # A build without a top-level definition may be another program, or a part of this one.
        return False
    # In a rollback, the gap is between a record with the new name and the record `index`.
    earlier = records[:index]
    first = next((at for at, r in enumerate(earlier) if rename.new.find(r.schema)), index)
    gaps = [*earlier[first:]] if rename.old != rename.new else []
    gaps += () if records[index].is_live else records[index + 1 :]
    return any(
        not record.is_forced
        and _has_neither(record.schema, rename.old, rename.new)
        and _share_rows(records[index].schema, record.schema)
        for record in gaps
    )


def _has_neither(schema: Schema, old: Part, new: Part) -> bool:
    has_parent = old.siblings(schema) is not None or new.siblings(schema) is not None
    return has_parent and not (old.find(schema) or new.find(schema))


def _share_rows(first: Schema, second: Schema) -> bool:
    return bool(
        first.entities.keys() & second.entities or first.workflows.keys() & second.workflows
    )
