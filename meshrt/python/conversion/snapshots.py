"""Detection of the changes that Python code makes to the converted fields of a record."""

from collections import deque
from operator import is_
lazy from collections.abc import Iterable
lazy from typing import Any

from meshrt.python.conversion.bound_classes import BOUND_ATTRIBUTES, DECODED_CLASSES
from meshrt.python.conversion.classes import MeshType
from meshrt.values import Err, Ok, Some
from meshrt.values.structural import LEAVES

__mesh_preemptible__ = True


class Snapshot:
    """A newly converted `value`, with a shallow copy of each container in it.

    It does not look inside `records`, which have their own snapshots. `is_flat` says that the value
    is a list of scalars.
    """

    __slots__ = ("copies", "records", "value")

    copies: Iterable[tuple[Any, list[Any]]]
    records: Iterable[Any]

    def __init__(self, value: Any, is_flat: bool = False) -> None:
        self.value = value
        if is_flat:
            self.copies, self.records = ((value, value[:]),), ()
        elif type(value) in LEAVES:
            self.copies = self.records = ()
        else:
            self.copies, self.records = _containers_in(value)


def _containers_in(value: Any) -> tuple[Iterable[tuple[Any, list[Any]]], list[Any]]:
    """Return each container in a value with a copy of its parts, and the records."""
    copies: dict[int, tuple[Any, list[Any]]] = {}
    records = []
    pending = [value]
    for item in pending:
        if type(type(item)) is MeshType:
            records.append(item)
        elif id(item) not in copies and (parts := _parts(item)) is not None:
            copies[id(item)] = item, parts
            pending += [part for part in parts if type(part) not in LEAVES]
    return copies.values(), records


def has_changed(snapshots: Iterable[Snapshot]) -> bool:
    """Return whether a container differs from its copy, at any depth that Python has read."""
    pending = list(snapshots)
    for snapshot in pending:
        for container, before in snapshot.copies:
            after = _parts(container) or ()
            if len(before) != len(after) or not all(map(is_, before, after, strict=False)):
                return True
        for record in snapshot.records:
            pending += record.mesh_snapshots.values()
    return False


def _parts(value: Any) -> list[Any] | None:
    cls = type(value)
    if cls in DECODED_CLASSES:
        # Only encoding the object again can reveal a change, so it always counts as changed.
        return [object()]
    if cls in (list, tuple, set, deque):
        return [*value]
    if cls is dict or cls is frozendict:
        return [*value, *value.values()]
    if issubclass(cls, (Ok, Err, Some)):
        return [value._0]
    names = BOUND_ATTRIBUTES.get(cls)
    return None if names is None else [getattr(value, name, None) for name in names]
