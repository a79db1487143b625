"""The heuristic that recognizes a field that was moved into or out of a nested struct."""

from collections.abc import Iterator
from typing import NamedTuple

from meshrt.durable.schema.model import Field, Struct
from meshrt.durable.schema.renames import Part, Rename, is_declared_new
from meshrt.durable.schema.report import Report


class Move(NamedTuple):
    """An apparent move of the field `source` of `origin` to the struct `target`.

    `added` is the new field: the one in `target`, or else the one through which `target` is nested.
    """

    origin: Struct
    source: Field
    target: Struct
    added: Field


def apparent_move(report: Report, names: tuple[str, str], removed: Field) -> Move | None:
    """Return the move that explains a removed field, or a field of a struct inside it.

    `names` are the old and the new stored name of the struct that has lost the field.
    """
    old = report.old
    sources = [(names[0], removed)] + [
        (name, field)
        for name in sorted(old.reach(removed.type.mentions) & old.structs.keys())
        for field in old.structs[name].fields.values()
    ]
    for origin, source in sources:
        for target, parent, added in _destinations(report, names[1], source):
            parts = Part("field", source.key, origin), Part("field", added.key, parent)
            # Another use of the same struct does not move any of its fields.
            is_move = origin != target.stored_name and not is_declared_new(added)
            if is_move and report.renames.is_plausible(Rename(*parts, source, added)):
                return Move(old.structs[origin], source, target, added)
    return None


def _destinations(report: Report, name: str, source: Field) -> Iterator[tuple[Struct, str, Field]]:
    """Yield the structs that now have a field like `source`, in or around the struct `name`.

    Each comes with the field that was added, and with the stored name of that field's struct.
    """
    new = report.new
    for other, struct in sorted(new.structs.items()):
        for field in struct.fields.values():
            if source.source_name != field.source_name or source.type.text != field.type.text:
                continue
            if _is_added(report, other, field):
                if other in new.reach([name]) or name in new.reach([other]):
                    yield struct, other, field
                continue
            for outer in new.structs[name].fields.values():
                if _is_added(report, name, outer) and other in new.reach(outer.type.mentions):
                    yield struct, name, outer


def _is_added(report: Report, name: str, field: Field) -> bool:
    """Return whether a field of the new struct `name` was not in the old one."""
    before = next((first for first, second in report.uses if second == name), name)
    struct = report.old.structs.get(before)
    return struct is None or field.stored_name not in struct.fields
