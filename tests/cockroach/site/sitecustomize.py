"""Instrumentation of the store in a node that has this folder in `PYTHONPATH`.

It appends lines of the form `TIME CLIENT EVENT` to the file `STORE_EVENTS`. The time is monotonic.
"""

import os
import time
from typing import Any

from meshrt.durable.store.distributed.connection import DistributedConnection
from meshrt.durable.store.distributed.store import DistributedStore
from meshrt.durable.store.postgres.connection import sqlstate

_EVENTS = os.open(os.environ["STORE_EVENTS"], os.O_WRONLY | os.O_APPEND)


def _record(owner: type, method: str, event_of: Any) -> None:
    """Record `event_of(result, *arguments)` after each call of a method, unless it is false."""
    original = getattr(owner, method)

    async def recording(self: Any, *arguments: Any) -> Any:
        result = await original(self, *arguments)
        if event := event_of(result, *arguments):
            os.write(_EVENTS, f"{time.monotonic():.3f} {os.environ['CLIENT']} {event}\n".encode())
        return result

    setattr(owner, method, recording)


def _resolution(found: int | None, _member: int, seq: int) -> str:
    return {seq + 2: "applied", seq + 1: "not-applied"}.get(found or 0, "fenced")


_record(DistributedStore, "commit", lambda receipt, _: receipt is not None and "commit")
_record(DistributedStore, "resolve", _resolution)
_record(DistributedStore, "evict", lambda *_: "eviction")
_record(DistributedConnection, "_result", lambda r, _: sqlstate(r) == "40001" and "conflict")
