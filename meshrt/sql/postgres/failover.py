"""The rules by which a connection follows the primary server through a failover."""

from __future__ import annotations

import re
from typing import Final

FAST_FAILURE: Final = {
    "connect_timeout": "3",
    "tcp_user_timeout": "3000",
    "keepalives_idle": "1",
    "keepalives_interval": "1",
    "keepalives_count": "2",
}
"""The libpq options that detect an unreachable server within 3 seconds. A URL can override them."""

REJECT_STANDBY: Final = "CASE WHEN pg_is_in_recovery() THEN pg_current_wal_lsn() END"
"""An expression that raises SQLSTATE 55000 on a standby.

A pooler can send any transaction to a standby, whatever it has reported at the login.
"""

# libpq reports no SQLSTATE for a failed connection.
_MISCONFIGURED: Final = re.compile(
    r"authentication|password|does not exist|invalid |pg_hba|permission denied|certificate|^URL "
    r"|does not support SSL|unsupported startup parameter"
)


def is_misconfigured(reason: str) -> bool:
    """Return whether a connection has failed for a reason that another attempt would not remove."""
    return _MISCONFIGURED.search(reason) is not None
