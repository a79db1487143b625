"""The size limits of a serialized value.

Strings and bytes take about as much memory as their encoding. An element of a collection can take
one byte, and over 50 once it is decoded. Bytes and elements therefore have separate limits.
"""

from typing import Any, Final

import msgpack

from meshrt.cluster.terms.codec import MAX_ARRAY

MAX_VALUE_BYTES: Final = (16 << 20) + (64 << 10)
"""The size of the largest HTTP body, with room for its encoding and for other arguments."""

MAX_ELEMENTS: Final = 1 << 20
"""The items, map keys, fields and tags at all levels of a run's arguments, a signal or a result. A
`String` or `Bytes` counts as one.

Limit (workflows, elements): Arguments and signals panic the caller, and a result blocks the run.

It also limits the arguments from a client with a token.
"""


def excess(data: bytes) -> str:
    """Return the limit that a serialized value exceeds, as in "has more than …", or ""."""
    if len(data) > MAX_VALUE_BYTES:
        return f"has {len(data):,} bytes, but the limit is 16 MiB"
    if len(data) > MAX_ELEMENTS and count_elements(data) > MAX_ELEMENTS:
        return f"has more than {MAX_ELEMENTS:,} elements"
    return ""


def count_elements(data: bytes) -> int:
    """Count the elements of a serialized value, without building it.

    Stop above `MAX_ELEMENTS`. Malformed data counts as one element for each byte.
    """
    count = 0

    def add(items: list[Any], weight: int = 1) -> None:
        nonlocal count
        count += weight * len(items)
        if count > MAX_ELEMENTS:
            raise OverflowError

    try:
        msgpack.unpackb(
            data,
            raw=True,
            strict_map_key=False,
            list_hook=add,
            object_pairs_hook=lambda pairs: add(pairs, 2),
            ext_hook=lambda code, content: None,
            max_array_len=MAX_ARRAY,
            max_map_len=MAX_ARRAY,
            max_ext_len=0,
        )
    except OverflowError, ValueError, msgpack.UnpackException:
        return len(data)
    return count
