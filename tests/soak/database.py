"""The store of the shop's soak test: PostgreSQL with a synchronous replica.

The configuration follows "Failover" in `docs/topics/store.md`.
"""

import threading
from contextlib import ExitStack

from tests.support.free_ports import free_ports
from tests.support.postgres.databases import connect, run
from tests.support.postgres.replication import wait_for
from tests.support.postgres.server import Server, temporary_server

# Both servers require a replica, so a promoted server confirms no commit until it has a new one.
_SETTINGS = {
    "synchronous_standby_names": "*",
    "synchronous_commit": "on",
    "fsync": "on",
    "full_page_writes": "on",
    "wal_keep_size": "256MB",
    # Frequent vacuuming keeps the sawtooth of the size on disk small.
    "autovacuum_naptime": "15s",
}

# The numbered tables of views can be replaced by an upgrade. They count towards the size on disk.
_TABLES = "SELECT relname FROM pg_stat_user_tables WHERE relname !~ '[0-9]$' ORDER BY 1"
_STATES = "SELECT count(state), count(*) - count(state) FROM _mesh_store_states"
_DISK = "SELECT sum(pg_total_relation_size(relid))::bigint / 1000 FROM pg_stat_user_tables"


class Database(ExitStack):
    """Two servers, which stop when the context exits. `url` has the addresses of both."""

    def __init__(self) -> None:
        super().__init__()
        self._ports = free_ports(2)
        hosts = ",".join(f"127.0.0.1:{port}" for port in self._ports)
        self.url = f"postgres://mesh@{hosts}/postgres?sslmode=disable"
        self._lock = threading.Lock()

    def start(self) -> None:
        """Start the primary and its replica."""
        self._primary = self._server(None, self._ports[0])
        connect(self._primary.url).finish()
        self._attach_replica()

    def _server(self, primary: str | None, port: int) -> Server:
        return self.enter_context(temporary_server(primary, port=str(port), **_SETTINGS))

    def _attach_replica(self) -> None:
        self._replica = self._server(self._primary.url, self._ports[1])
        wait_for(self._primary.url, "SELECT FROM pg_stat_replication WHERE sync_state = 'sync'")

    def fail_over(self) -> None:
        """Crash the primary, promote the replica, and attach a new replica at the old address."""
        connection = connect(self._replica.url)
        with self._lock:
            self._primary.crash()
            run(connection, "SELECT pg_promote(wait => false)")
            connection.finish()
            self._primary = self._replica
            wait_for(self._primary.url, "SELECT WHERE NOT pg_is_in_recovery()")
        self._ports.reverse()
        self._attach_replica()

    def rows(self, sql: str) -> list[list[str]]:
        """Run a query on the primary."""
        with self._lock:
            connection = connect(self._primary.url)
            result = connection.exec_(sql.encode())
            connection.finish()
        assert not result.error_message, result.error_message.decode()
        return [
            [result.get_value(row, column).decode() for column in range(result.nfields)]
            for row in range(result.ntuples)
        ]

    def sizes(self) -> dict[str, int]:
        """Return the rows of each table, with tombstones apart, and the size on disk in kB."""
        counts = [f"SELECT '{name}', count(*) FROM {name}" for (name,) in self.rows(_TABLES)]
        sizes = dict(self.rows(" UNION ALL ".join(counts)))
        ((sizes["_mesh_store_states"], sizes["tombstones"]),) = self.rows(_STATES)
        ((sizes["kB"],),) = self.rows(_DISK)
        return {name.removeprefix("_mesh_store_"): int(size) for name, size in sizes.items()}
