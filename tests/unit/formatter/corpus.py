"""The Mesh sources of the repository, as input for the formatter."""

from functools import cache
from pathlib import Path

from meshc.source import Source, SourceError, decode_source

ROOT = Path(__file__).parents[3]
FILES = sorted(
    path
    for folder in ("samples", "scripts", "tests")
    for path in (ROOT / folder).rglob("*.mpl")
    if path.parent != ROOT / "tests/programs/everyday"
)
"""The everyday programs are left out. They are long, and `scripts/format --check` formats them."""


@cache
def sources() -> list[Source]:
    """Return the repository's Mesh files that are valid UTF-8. Some have syntax errors."""
    found = []
    for path in FILES:
        try:
            found.append(decode_source(path.read_bytes(), str(path)))
        except SourceError:
            continue
    return found
