"""The choice among the versions of a view: which one can be read, and which are obsolete.

The arguments are a reading of the catalogue, `entries`, and a later one of the members, `hosts`.

The relation shows a version with the columns that all members write. A version that inherits from
an exact one that is not mixed needs no fill. That covers a change of the indexes, the name or the
order, and the removal of a column.

A version that no member writes is *retired* when a member's version is complete, not mixed and not
opposed. Otherwise it stays for `RETENTION`, so that a short rollback fills only the touched rows.
It also stays while the relation shows it and a member needs that name, so that the next publication
keeps the grants. The view of a type that no program hosts stays complete.

A version that changes only the code inherits at once, and both versions are then mixed. The
relation needs no change until the fill has finished. A member removes a retired version if it
opposes or covers it. The table is dropped with its last version.
"""

from collections.abc import Sequence
from typing import Final

from meshrt.durable.store.queries.view_catalogue import Entry, Writing

RETENTION: Final = 3600 * 1000
"""The time for which the store keeps a view that no running build has, or the old name of a renamed
view.

Limit (views, milliseconds): It is removed, so a later rollback must fill it again.

A view that another one replaces is removed earlier.
"""


def common_columns(
    own: Entry, entries: Sequence[Entry], hosts: Sequence[Writing]
) -> frozenset[str] | None:
    """Return the names in the table of the columns of `own` that every member writes.

    The result is None if no relation is possible, as when a member does not write the table.
    """
    written = {entry.id: entry.names for entry in entries if entry.table == own.table}
    names = own.names
    for host in hosts:
        if host.type == own.type or host.name == own.name:
            if host.view_id not in written:
                return None
            names &= written[host.view_id]
    return names if names or own.key_type else None


def complete_columns(
    own: Entry, entries: Sequence[Entry], hosts: Sequence[Writing]
) -> frozenset[str] | None:
    """Return the part of `common_columns` that needs no fill, or None if the relation needs one."""
    if (common := common_columns(own, entries, hosts)) is None:
        return None
    choices = [common & e.names for e in entries if e.table == own.table and e.is_complete]
    names = max(choices, key=len, default=None)
    return names if names or own.key_type else None


def version_with(own: Entry, names: frozenset[str], entries: Sequence[Entry]) -> Entry | None:
    """Return a version of the relation of `own` that has exactly the columns `names`."""
    versions = [
        entry
        for entry in entries
        if entry.version and (entry.table, entry.name, entry.names) == (own.table, own.name, names)
    ]
    return min(versions, key=lambda e: (e.id != own.id, e.id != own.relation, e.id), default=None)


def source_of(view: Entry, entries: Sequence[Entry]) -> Entry | None:
    """Return the complete version whose rows `view` can inherit, preferably with the same code."""
    sources = [entry for entry in entries if entry.is_complete and entry.id in view.marks]
    return max(sources, key=lambda e: e.is_final and e.id in view.exact_marks, default=None)


def is_fillable(view: Entry, hosts: Sequence[Writing]) -> bool:
    """Return whether a view needs a fill whose rows the members' commits would keep."""
    if not view.is_complete:
        return not any(host.opposes(view) for host in hosts)
    is_written = any(host.view_id == view.id for host in hosts)
    return view.is_mixed and is_written and not any(host.differs_from(view) for host in hosts)


def is_obsolete(entry: Entry, entries: Sequence[Entry], hosts: Sequence[Writing]) -> bool:
    """Return whether the version of another build is of no use, not even to a rollback."""
    written = {host.view_id for host in hosts}
    if entry.id in written:
        return False
    # The next publication replaces the relation. Dropping it instead would lose its grants.
    if entry.relation == entry.id and any(host.name == entry.name for host in hosts):
        return False
    # SQL clients may still query the former name of a view.
    if entry.is_complete and entry.relation == entry.id:
        return entry.age >= RETENTION
    # A member that opposes the successor may be about to publish this version.
    is_replaced = any(
        other.is_final and not any(host.opposes(other) for host in hosts)
        for other in entries
        if other.type == entry.type and other.id in written
    )
    return entry.version is None or is_replaced or entry.age >= RETENTION
