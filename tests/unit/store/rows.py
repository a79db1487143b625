"""Rows and members for the tests of the stores."""

from meshrt.store.conformance.nodes import Node, together
from meshrt.store.conformance.rows import (
    CENTS,
    OTHER_SHARD,
    SHARD,
    entry,
    message,
    published_view,
    references,
    request,
    run_row,
    state,
)

__all__ = [
    "CENTS",
    "OTHER_SHARD",
    "SHARD",
    "Node",
    "entry",
    "message",
    "published_view",
    "references",
    "request",
    "run_row",
    "state",
    "together",
]
