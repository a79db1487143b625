"""The rules by which a connection follows the primary server through a failover."""

import random
import re
from collections import deque
from collections.abc import Callable
from typing import Final, NamedTuple

from meshrt.process.core.run_state import per_run

FAST_FAILURE: Final = {
    "connect_timeout": "2",
    "tcp_user_timeout": "3000",
    "keepalives_idle": "1",
    "keepalives_interval": "1",
    "keepalives_count": "2",
}
"""The libpq options that detect an unreachable server within 3 seconds. A URL can override them."""

SPREAD: Final = random.SystemRandom().randrange(1 << 16)
"""The rotation of addresses that spreads the nodes over the servers of distributed SQL.

The queries of a node thus use the server of its store, and leave it when the store does.
"""

REJECT_STANDBY: Final = "CASE WHEN pg_is_in_recovery() THEN pg_current_wal_lsn() END"
"""An expression that raises SQLSTATE 55000 on a standby.

A pooler can send any transaction to a standby, whatever it has reported at the login.
"""

# libpq reports no SQLSTATE for a failed connection.
_MISCONFIGURED: Final = re.compile(
    r"authentication|password|does not exist|invalid |pg_hba|permission denied|certificate|^URL "
    r"|does not support SSL|unsupported startup parameter"
)


class Address(NamedTuple):
    """A server's address. The fields are libpq options. `hostaddr` is empty for a Unix socket."""

    host: str
    hostaddr: str
    port: str

    def matches(self, reported: Address) -> bool:
        """Compare with an address that libpq reports, in which it has filled the empty fields."""
        return all(mine in ("", theirs) for mine, theirs in zip(self, reported, strict=True))


# The addresses that have failed, oldest first.
_failed: Final[deque[Address]] = per_run(deque(maxlen=64))

READERS: Final[dict[Callable[[], None], Address]] = per_run({})
"""For each read-only connection, a function that closes it, and the address of its server."""


def avoid(address: Address) -> None:
    """Record that a server has failed, so that `by_health` puts it last."""
    if address in _failed:
        _failed.remove(address)
    _failed.append(address)


def by_health(addresses: list[Address]) -> list[Address]:
    """Return the addresses that have never failed, and then the others by their last failure.

    A frozen server would otherwise delay each new connection, and a replaced primary that still
    runs would be chosen again.
    """
    failed = list(enumerate(_failed, 1))
    return sorted(
        addresses, key=lambda mine: max((n for n, each in failed if mine.matches(each)), default=0)
    )


def abandon(address: Address) -> None:
    """Close the read-only connections to a server that is no longer the primary.

    If it is frozen, their queries would wait until their timeout, or until it returns stale rows.
    """
    for close in [close for close, server in READERS.items() if server == address]:
        close()


def is_misconfigured(reason: str) -> bool:
    """Return whether a connection has failed for a reason that another attempt would not remove."""
    return _MISCONFIGURED.search(reason) is not None
