"""The cache of parsed documents, which lets many lookups in one string share a single parse.

The cache has the most recent document, and the largest earlier ones that the program still refers
to. A lookup in a large document thus stays cheap between lookups in its parts. Documents are found
by identity, because comparing them takes linear time.
"""

from sys import getrefcount
lazy from typing import Any

from meshrt.values.json.parse import parse
from meshrt.values.json.strict_parser import JsonSyntaxError

__mesh_preemptible__ = True

MAX_DOCUMENTS = 32

MIN_KEPT_LENGTH = 1000
"""The length in characters below which parsing a document again takes only microseconds."""

# The references to a string from its entry, and from the argument of `getrefcount`.
_OWN_REFERENCES = 2

# The list is replaced and never changed, so other threads may be reading it.
_entries: list[tuple[str, Any]] = []


def tree_of(document: str) -> Any:
    """Return the parsed form of `document`, or None if it is invalid. The result is shared."""
    global _entries
    for entry in _entries:
        if entry[0] is document:
            return entry[1]
    try:
        tree = parse(document)
    except JsonSyntaxError:
        tree = None
    kept = [
        entry
        for entry in _entries
        if len(entry[0]) >= MIN_KEPT_LENGTH and getrefcount(entry[0]) > _OWN_REFERENCES
    ]
    if len(kept) >= MAX_DOCUMENTS:
        kept.sort(key=lambda entry: len(entry[0]), reverse=True)
        kept.pop()
    _entries = [(document, tree), *kept]
    return tree
