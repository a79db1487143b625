"""The cache of parsed documents, which lets many lookups in one string share a single parse.

The cache has the most recent document, and the largest earlier ones that the program still refers
to. A lookup in a large document thus stays cheap between lookups in its parts. Documents are found
by identity, because comparing them takes linear time.

A string cannot have a weak reference. The cache therefore checks reference counts when it adds a
document. Once it has had a large one, it also checks them at each garbage collection. This module
is not preemptible as a whole, because a process must not be suspended inside the collector.

Lookups of scalars directly after `Json.parse` use the tree of that call.
"""

import gc
from sys import getrefcount
lazy from typing import Any

from meshrt.values.json.parse import parse
from meshrt.values.json.strict_parser import JsonSyntaxError
from meshrt.values.preemption_marks import preemptible

type Entry = tuple[str, Any, bool, dict[str | int, str]]
"""A document, its shared tree, whether the tree is *exact*, and the strings of recent large parts.

An inexact tree has the same values, but another order of members or spelling of numbers. The parts
are direct members or elements, by key or index.
"""

MAX_DOCUMENTS = 32

MIN_KEPT_LENGTH = 1000
"""The length in characters below which parsing a document again takes only microseconds."""

MAX_KEPT_LENGTH = 1 << 20
"""The total length in characters of the earlier documents, apart from the `LARGEST` ones."""

LARGEST = 3
"""The number of earlier documents that are kept whatever their length."""

# The references to a string from its entry, and from the argument of `getrefcount`.
_OWN_REFERENCES = 2

# The list is replaced and never changed, so other threads may be reading it.
_entries: list[Entry] = []


@preemptible
def entry_of(document: str, must_be_exact: bool = False) -> Entry:
    """Return the entry of `document`, whose tree is None if the document is invalid."""
    for entry in _entries:
        if entry[0] is document and (entry[2] or not must_be_exact):
            return entry
    try:
        tree = parse(document)
    except JsonSyntaxError:
        tree = None
    return remember(document, tree, True)


def remember(document: str, tree: Any, is_exact: bool) -> Entry:
    """Add the most recent document, and return its entry."""
    global _entries
    newest: Entry = document, tree, is_exact, {}
    # Only a lookup justifies an earlier tree. Two entries for one string would keep each other.
    kept = [
        entry
        for entry in _entries
        if len(entry[0]) >= MIN_KEPT_LENGTH
        and entry[2]
        and entry[0] is not document
        and _is_in_use(entry)
    ]
    _entries = [newest, *(_within_limits(kept) if len(kept) > LARGEST else kept)]
    if len(document) > MAX_KEPT_LENGTH and _release_unused not in gc.callbacks:
        gc.callbacks.append(_release_unused)
    return newest


def _is_in_use(entry: Entry) -> bool:
    return getrefcount(entry[0]) > _OWN_REFERENCES


def _within_limits(entries: list[Entry]) -> list[Entry]:
    """Select the largest entries that the limits allow."""
    entries.sort(key=lambda entry: len(entry[0]), reverse=True)
    kept, room = entries[:LARGEST], MAX_KEPT_LENGTH
    for entry in entries[LARGEST:]:
        if len(entry[0]) <= room:
            kept.append(entry)
            room -= len(entry[0])
    return kept[: MAX_DOCUMENTS - 1]


def _release_unused(_phase: str, _details: object) -> None:
    global _entries
    _entries = list(filter(_is_in_use, _entries))
