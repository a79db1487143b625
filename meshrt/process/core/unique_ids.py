"""IDs for the resources of a node that a program holds as an `Int`.

An `Int` can be sent to another node, or stored and read after a restart. Each run therefore counts
from a random start, so that such an ID is unknown there instead of naming an unrelated resource.
"""

import os
from itertools import count
from typing import Final

from meshrt.process.core.run_state import RunLocal

_ids: Final[RunLocal[count[int]]] = RunLocal()


def new_id() -> int:
    """Return a positive ID below 2^53, which JavaScript reads exactly."""
    if _ids.value is None:
        _ids.value = count(1 + (int.from_bytes(os.urandom(8)) >> 12))
    return next(_ids.value)
