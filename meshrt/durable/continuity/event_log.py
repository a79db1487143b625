"""A ring buffer of this node's recent clustered-work events, for `meshc cluster diagnostics`."""

import json
from collections import deque
from itertools import islice
from typing import Any, Final

from meshrt.process.core.run_state import per_run

CAPACITY: Final = 256
"""The recent events of a node that `meshc cluster diagnostics` shows.

Limit (compatibility, events): The node forgets the oldest event.
"""

_events: Final[deque[dict[str, Any]]] = per_run(deque(maxlen=CAPACITY))


def _total() -> int:
    """Return the number of events, including those that have been discarded."""
    return int(_events[-1]["number"]) if _events else 0


def log_event(transition: str, key: str, **metadata: str) -> None:
    """Append an event that concerns the work or request `key`."""
    pairs = [{"key": name, "value": value} for name, value in metadata.items() if value]
    _events.append(
        {"number": _total() + 1, "transition": transition, "request_key": key, "metadata": pairs}
    )


async def events_as_json(_key: str, limit: int) -> str:
    """Return up to `limit` recent events as JSON, newest first."""
    entries = list(islice(reversed(_events), max(limit, 0)))
    return json.dumps(
        {
            "total_entries": _total(),
            "dropped_entries": _total() - len(_events),
            "buffer_capacity": CAPACITY,
            "truncated": len(_events) > len(entries),
            "entries": entries,
        }
    )
