"""The search for stored data that a new build cannot read.

A higher layer adds a `Source` to `SOURCES` for each kind of its rows. It does so in a function of
`runtime.BEFORE_SEARCH`, so that a program with an unchanged schema does not load the search.
"""

from meshrt.durable.entities.schemas.facts import Fact
from meshrt.durable.entities.schemas.records import History, parse_schema, read_marks, read_schema
from meshrt.durable.entities.schemas.search import SOURCES, Contents, Source
from meshrt.durable.entities.schemas.tasks import complete

__all__ = [
    "SOURCES",
    "Contents",
    "Fact",
    "History",
    "Source",
    "complete",
    "parse_schema",
    "read_marks",
    "read_schema",
]
