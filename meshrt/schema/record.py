"""A schema that a store has recorded."""

from __future__ import annotations

from typing import NamedTuple

from meshrt.schema.evidence import Evidence
from meshrt.schema.model import Schema


class Record(NamedTuple):
    """A schema that a store has recorded.

    Attributes:
        is_live: Whether a running member has this schema.
        absent: The evidence that an earlier check has not found, since the record was last used.
    """

    schema: Schema
    is_live: bool = False
    absent: frozenset[Evidence] = frozenset()
