"""The pace of an operator's statements.

Nodes wait only briefly for a lock, so a large operation is a series of short statements.
"""

from collections.abc import Callable
from typing import Final

import trio

BATCH: Final = 250
"""The number of rows that one statement changes."""

PAGE: Final = 5000
"""The number of rows that one statement reads."""

POLL_INTERVAL: Final = 0.05
"""The seconds between two checks of a condition that another program fulfils."""

# The seconds between two writes, in which a waiting node takes SQLite's lock.
_WRITE_INTERVAL: Final = 0.003

Progress = Callable[[int], None]
"""A function that is called between statements, with the number of rows that are done so far.

It may raise an exception to stop the operation.
"""


async def yield_lock() -> None:
    """Let the nodes write before the next batch."""
    await trio.sleep(_WRITE_INTERVAL)
