"""The limits of a stored state, and the errors of the turn that exceeds them."""

from typing import Final

from meshrt.cluster.terms.codec import Unsendable
from meshrt.cluster.terms.stored import TOO_LARGE_REMEDY
from meshrt.values.panic import Panic

MAX_STATE: Final = 64 << 20
"""The size of a serialized state.

Limit (entities, bytes): The turn fails with `Crashed`, and the entity keeps its previous state.

The size includes the pages. A rewrite of all of them must fit into one commit.
"""

MAX_PART: Final = 1 << 20
"""The size of one part of a state: an item of a collection, a map key, a string, or everything
outside the large collections. It also limits a view's row.

Limit (entities, bytes): The turn fails with `Crashed`. A large collection inside an item is stored
separately and does not count, except in a map key or a set's member.
"""


class TooLarge(Exception):
    """A plan has stopped at the limit. `size` is an estimate of the bytes that it would write."""

    def __init__(self, size: int) -> None:
        super().__init__(size)
        self.size = size


def too_large(size: int, *, is_exact: bool) -> Panic:
    """Return the error for a state of `size` bytes."""
    return Panic(
        f"the state would have {'' if is_exact else 'about '}{size} bytes, but the limit is "
        f"{MAX_STATE} ({MAX_STATE >> 20} MiB). Remove old items, or divide the data among several "
        "entities, such as one for each month"
    )


def checked_part(data: bytes) -> bytes:
    """Return a serialized value that cannot be divided. Raises `Panic` above `MAX_PART`."""
    if len(data) > MAX_PART:
        raise Panic(
            f"the state would have {len(data)} bytes in one piece, but the limit is {MAX_PART} "
            f"for each item of a collection, and for the rest of the state. {TOO_LARGE_REMEDY}"
        )
    return data


def unstorable(error: Unsendable) -> Panic:
    """Return the error for a state that cannot be serialized."""
    return Panic(f"the state cannot be stored: it contains {error.kind}")
