"""Builds of an entity type with different views, and a simulated cluster on either database."""

from collections.abc import Callable, Collection
from functools import partial
from inspect import iscoroutinefunction
from typing import Any

import trio

from meshrt.cluster.terms.stored import decode_state
from meshrt.durable.entities.admin.views import ViewStatus, view_status
from meshrt.durable.entities.rules.protocol import OK
from meshrt.durable.entities.rules.turn import Behaviour
from meshrt.durable.entities.rules.view import View
from meshrt.durable.store.distributed.views import COCKROACH
from meshrt.durable.store.interface import StoreError, decode_key
from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.sqlite.views import SQLITE
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.store.view_tables import table_name
from meshrt.values import NONE
from meshrt.values.panic import Panic
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour, complete


class Parts(tuple[Any, ...]):
    """The struct that a view returns."""

    mesh_parts = tuple


def _delete(turn: Any, state: int) -> tuple[int, int]:
    turn.delete()
    return state, 0


def order(
    factor: int = 0,
    *,
    type: str = "Order",
    columns: tuple[str, ...] = ("cents",),
    panics_at: Collection[int] = (),
) -> Behaviour:
    """Define a type whose state is an Int. Its view multiplies a positive one by `factor`.

    With the factor 0, the type has no view.
    """

    def view(_me: object, state: int) -> object:
        if state in panics_at:
            raise Panic(f"cannot show {state}")
        return Parts([state * factor] * len(columns)) if state > 0 else NONE

    build = behaviour(type, 0, put=lambda _turn, _state, value: (value, value), delete=_delete)
    if factor:
        digest = f"{factor} {panics_at}"
        typed = [(name, "Int", False, digest) for name in columns]
        build.view = View("order", view, key_type="String", columns=typed, digest=digest)
    return build


class Blocking:
    """A store whose operations block instead of suspending, as `Cluster` requires."""

    def __init__(self, store: SqlStore) -> None:
        self._store = store

    def __getattr__(self, name: str) -> Any:
        if not iscoroutinefunction(attribute := getattr(self._store, name)):
            return attribute

        async def operation(*arguments: Any) -> Any:
            return trio.run(partial(attribute, *arguments))

        return operation


class ViewCluster(Cluster):
    """A cluster whose builds may have the relation `order`. Its default store is in memory."""

    def __init__(self, store: Any = None, seed: int = 0) -> None:
        super().__init__(seed=seed)
        if store is not None:
            self.store = store
        complete(self.store.open())

    def rows(self) -> dict[str, int] | None:
        """Return the relation, or None if the query fails."""
        try:
            return dict(self.select('SELECT key, cents FROM "order"'))
        except StoreError:
            return None

    def expected(self, factor: int, type: str = "Order") -> dict[Any, int]:
        """Return the rows for the committed states."""
        sql = f"SELECT key, state FROM _mesh_store_states WHERE deleted = 0 AND type = '{type}'"
        values = {decode_key(key): decode_state(data) for key, data in self.select(sql)}
        return {key: value * factor for key, value in values.items() if value > 0}

    def put(self, node: Node, type: str = "Order", **values: int | None) -> None:
        """Set the states of some keys. None deletes the entity."""
        calls = [
            node.call((type, key), *(["delete"] if value is None else ["put", value]))
            for key, value in values.items()
        ]
        outcomes = [self.outcome(call) for call in calls]
        assert all(outcome[0] == OK for outcome in outcomes), (outcomes, node.log)

    def admitted(self, name: str, *types: Behaviour) -> Node:
        """Start a node, and run until it is admitted."""
        node = self.start(name, *types)
        self.until(lambda: node.writer.admission.is_complete() or node.writer.refusal)
        return node

    def stop(self, node: Node) -> None:
        """Kill a node, and evict it at once."""
        node.kill()
        for member in complete(self.store.view(None)).members:
            if member.node == node.name:
                complete(self.store.evict(member.id, member.seq))

    def change(self, sql: str, *parameters: object) -> None:
        """Run a statement that returns no rows."""
        complete(self.store.select(sql, *parameters))

    def published(self) -> dict[str, int] | None:
        """Run until a member's view is served and needs no fill, and return the relation."""
        self.until(self._is_published)
        return self.rows()

    def _is_published(self) -> bool:
        # A query that fails closes a connection to PostgreSQL, so polling it would be slow.
        views = complete(view_catalogue.read(self.store))
        written = {host.view_id for host in complete(view_catalogue.read_hosts(self.store))}
        return any(view.is_final and view.is_served and view.id in written for view in views)

    def statuses(self) -> list[ViewStatus]:
        return list(complete(view_status(self.store)))

    def versions(self) -> int:
        """Return the number of views in the catalogue."""
        return len(self.select("SELECT id FROM _mesh_store_views"))

    def indexed(self) -> list[str]:
        """Return the columns of the indexes of the only view's table, or "?" for an invalid one."""
        (table,) = {table_name(view.table) for view in complete(view_catalogue.read(self.store))}
        dialect = self.store.view_dialect()
        sql = f"""SELECT CASE WHEN indisvalid THEN pg_get_indexdef(indexrelid) ELSE '?' END
            FROM pg_index WHERE indrelid = '{table}'::regclass"""
        if dialect is SQLITE:
            sql = f"SELECT sql FROM sqlite_master WHERE type = 'index' AND tbl_name = '{table}'"
        elif dialect is COCKROACH:
            sql = f"SELECT indexdef FROM pg_indexes WHERE tablename = '{table}'"
        texts = [text or "" for (text,) in complete(self.store.introspect(sql))]
        return [name for name in ("cents", "tax", "fee", "?") for text in texts if name in text]


class DistributedCluster(ViewCluster):
    """A cluster on distributed SQL, whose queries cannot write."""

    def change(self, sql: str, *parameters: object) -> None:
        complete(self.store.transact((sql, parameters)))


def logged(node: Node, text: str) -> Callable[[], bool]:
    """Return the condition that a line of the node's log contains `text`."""
    return lambda: any(text in line for line in node.log)


def rewritten(node: Node) -> list[bytes]:
    """Return the keys for which a node has run a turn of a fill."""
    return sorted(turn.request.key for turn in node.started if not turn.request.number)
