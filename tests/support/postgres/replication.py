"""A primary server with a synchronous streaming replica."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from urllib.parse import urlsplit

from tests.support.postgres.databases import Unavailable, connect, run
from tests.support.postgres.gate import Gate
from tests.support.postgres.server import Server, temporary_server

# The time in seconds to wait for a change of the replication's state.
_TIMEOUT = 60

# The timeouts are off, so that a silent link stays silent until the test restores it.
_SETTINGS = {
    "synchronous_commit": "on",
    "synchronous_standby_names": "*",
    "wal_sender_timeout": "0",
    "wal_receiver_timeout": "0",
    "wal_retrieve_retry_interval": "20ms",
    "wal_keep_size": "256MB",
    "autovacuum": "off",
}


class ReplicatedPair:
    """Two servers. A commit on `primary` waits until `replica` has received it through `link`.

    Attributes:
        url: A URL with both addresses. A client that asks for a writable server follows a failover.
    """

    def __init__(self, primary: Server, replica: Server, link: Gate) -> None:
        self.primary, self.replica, self.link = primary, replica, link
        second = f"127.0.0.1:{urlsplit(replica.url).port}"
        self.url = primary.url.replace("/postgres?", f",{second}/postgres?")

    def cut(self) -> None:
        """Discard the replication's data silently. Commits then wait for the replica."""
        self.link.cut()

    def restore(self) -> None:
        """Undo `cut`, and wait until the replica has confirmed all earlier commits."""
        self.link.restore()
        self.wait_until_synchronous()

    def wait_until_synchronous(self) -> None:
        """Wait until the replica has confirmed all earlier commits."""
        wait_for(
            self.primary.url,
            "SELECT FROM pg_stat_replication "
            "WHERE sync_state = 'sync' AND flush_lsn >= pg_current_wal_flush_lsn()",
        )

    def wait_for_blocked_commit(self) -> int:
        """Wait until a commit waits for the replica, and return the pid of its backend."""
        sql = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
        return int(wait_for(self.primary.url, sql)[0])

    def restart_primary(self) -> None:
        """Crash the primary, and wait until it has recovered. It then shows unconfirmed commits."""
        self.primary.crash()
        self.primary.start()
        connect(self.primary.url).finish()

    def promote(self) -> None:
        """Crash the primary, and wait until the replica accepts writes in its place."""
        self.primary.crash()
        self.link.shut()
        connection = connect(self.replica.url)
        run(connection, "SELECT pg_promote(wait => false)")
        connection.finish()
        wait_for(self.replica.url, "SELECT WHERE NOT pg_is_in_recovery()")


@contextmanager
def replicated_pair(**settings: str) -> Iterator[ReplicatedPair]:
    """Run a `ReplicatedPair` in temporary folders. `settings` are as for `Server`."""
    settings = _SETTINGS | settings
    alone = settings | {"synchronous_standby_names": ""}
    with temporary_server(**settings) as primary, Gate.before(primary.url) as link:
        connect(primary.url).finish()
        with temporary_server(link.route(primary.url), **alone) as replica:
            pair = ReplicatedPair(primary, replica, link)
            pair.wait_until_synchronous()
            yield pair


def wait_for(url: str, sql: str) -> list[str]:
    """Repeat a query until it has a row, and return that row. Raises `Unavailable` after 60 s."""
    connection = connect(url)
    until = time.monotonic() + _TIMEOUT
    try:
        while not (result := connection.exec_(sql.encode())).ntuples:
            if result.error_message or time.monotonic() > until:
                raise Unavailable(f"no row for `{sql}` {result.error_message.decode()}")
            time.sleep(0.005)
        return [(result.get_value(0, column) or b"").decode() for column in range(result.nfields)]
    finally:
        connection.finish()
