"""Opens connections, and loads what is needed for it at the first."""

from __future__ import annotations

import sys
from collections.abc import Generator
from math import inf
from typing import TYPE_CHECKING, Any, Final

from meshrt.sql.postgres.url import Address, InvalidAddress
from meshrt.values import Err, Ok, Variant

if TYPE_CHECKING:
    from meshrt.process import Process

_NOT_INSTALLED: Final = (
    "PostgreSQL needs the package psycopg, which is not installed: "
    f"{sys.executable} -m pip install 'psycopg[binary]'"
)


def open_session(me: Process, url: str, seconds: float = inf) -> Generator[Any, Any, Variant]:
    """`Ok` of a `PostgresSession`, or `Err`, also if it takes longer than so many seconds."""
    try:
        address = Address(url)
    except InvalidAddress as error:
        return Err(str(error))
    result: Variant = yield from me.trio(_open, address, seconds)
    return result


async def _open(address: Address, seconds: float) -> Variant:
    from trio import to_thread

    try:
        # It takes long enough to hold up others.
        await to_thread.run_sync(_load)
    except ImportError:
        return Err(_NOT_INSTALLED)
    from meshrt.sql.postgres.connecting import ConnectionFailed, connect
    from meshrt.sql.postgres.session import PostgresSession

    try:
        return Ok(PostgresSession(await connect(address, seconds)))
    except ConnectionFailed as error:
        return Err(str(error))


def _load() -> None:
    """Import psycopg. An ImportError may also say that its library libpq is missing."""
    import psycopg.adapt  # noqa: F401
