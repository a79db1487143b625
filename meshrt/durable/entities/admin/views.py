"""The status of the views in a store."""

from itertools import groupby
from typing import Final, NamedTuple

from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.queries.view_catalogue import Count, Entry, Failure
from meshrt.durable.store.tables import SqlStore

NOT_HOSTED: Final = "no running program has this view"


class ViewStatus(NamedTuple):
    """The progress of the view `name` of the entity type `type`.

    Attributes:
        is_complete: Whether queries of all its columns succeed.
        filled: The number of states whose rows have all its columns.
        total: The number of states.
        waiting_for: The nodes whose builds do not have this version of the view. A program that is
            not a node appears as "".
        failing: The first entities whose rows cannot be written.
        problem: The reason why the relation or an index cannot be created, or "".
        is_hosted: Whether a running program has this version of the view.
        other_build: The number of states whose rows a build with another view has computed.
    """

    name: str
    type: str
    is_complete: bool
    filled: int
    total: int
    waiting_for: list[str]
    failing: list[Failure]
    problem: str
    is_hosted: bool = True
    other_build: int = 0


async def view_status(store: SqlStore, limit: int = 10) -> list[ViewStatus]:
    """Return the status of each view, with at most `limit` failures.

    Versions that have been replaced are left out. This reads the keys of the views' entity types.
    """
    views = [view for view in await view_catalogue.read(store) if view.version is not None]
    views = [view for view in views if not view.is_common]
    hosts = await view_catalogue.read_hosts(store)
    hosted = {host.view_id for host in hosts}
    views.sort(key=lambda view: (view.id in hosted, view.is_complete))
    statuses = []
    for position, view in enumerate(views):
        if view.id not in hosted and _is_replaced(view, views[position + 1 :]):
            continue
        count = Count()
        while count.start is not None:
            count = await view_catalogue.count_page(store, view, count)
        statuses.append(
            ViewStatus(
                view.name,
                view.type,
                view.is_served,
                count.total - count.unfilled,
                count.total,
                list(dict.fromkeys(host.node for host in hosts if host.differs_from(view))),
                await view_catalogue.read_failures(store, view, limit),
                view.problem,
                view.id in hosted,
                count.other,
            )
        )
    # Versions that differ only in their indexes have the same status.
    return [status for status, _ in groupby(sorted(statuses))]


def _is_replaced(view: Entry, later: list[Entry]) -> bool:
    return any(other.type == view.type or other.name == view.name for other in later)
