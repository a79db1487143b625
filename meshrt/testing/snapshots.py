"""Snapshot storage: a readable file next to the test file, meant for version control.

    = prices > are shown
    | Tea 4.00
    | Cake 2.50

Each line of a snapshot starts with `|`, so a snapshot can contain any text.
"""

from __future__ import annotations

import os
import re

from meshrt.testing.diff import brackets
from meshrt.values import Map, Set, Struct, Variant, inspect

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator
    from typing import Any

__mesh_preemptible__ = True

_WIDTH = 80  # A longer value is split over several lines.
_DEPTH = 30  # Values that are nested more deeply are written on one line.


# The suffix that distinguishes snapshots with the same test name.
_SUFFIX = re.compile(r" \([0-9.]+\)\Z")


class Snapshots:
    """The snapshots in the file at `path`, by name.

    `asked` holds the names that tests have used.
    """

    def __init__(self, path: str) -> None:
        """Load the file if it exists. Raises OSError if it cannot be read."""
        self.path = path
        self.texts: dict[str, str] = {}
        self.asked: set[str] = set()
        self.is_changed = False
        lines: list[str] = []
        name = None
        try:
            with open(path, encoding="utf-8", errors="replace", newline="\n") as file:
                content = file.read()
        except FileNotFoundError:
            return
        for line in [*content.split("\n"), "= "]:
            if line.startswith("= "):
                if name is not None:
                    self.texts[name] = "\n".join(lines)
                name = line[2:]
                lines = []
            elif line.startswith("|"):
                lines.append(line[2:])

    def text(self, name: str) -> str | None:
        """Return the stored snapshot, or None if it does not exist yet, and mark it as used."""
        self.asked.add(name)
        return self.texts.get(name)

    def put(self, name: str, text: str) -> None:
        """Set a snapshot in memory. `write` saves it."""
        self.is_changed = self.is_changed or self.texts.get(name) != text
        self.texts[name] = text

    def drop_others(self) -> None:
        """Delete the snapshots that no test has used."""
        for name in sorted(self.texts.keys() - self.asked):
            del self.texts[name]
            self.is_changed = True

    def write(self) -> None:
        """Save any changes, deleting the file if no snapshots remain. Raises OSError."""
        if not self.is_changed:
            return
        if not self.texts:
            os.remove(self.path)
            return
        content = "\n".join(
            "".join(
                [f"= {name}\n", *(f"| {line}\n" if line else "|\n" for line in text.split("\n"))]
            )
            for name, text in sorted(self.texts.items())
        )
        with open(self.path, "w", encoding="utf-8", newline="\n") as file:
            file.write(content)


def name_of(test: str, occurrence: int, number: int) -> str:
    """Return the unique name of a snapshot.

    The first snapshot has the name of its test. The second one has the suffix ` (2)`, and the first
    one in the second test of the same name has ` (2.1)`. If a test's own name ends in such a
    suffix, another suffix is always added.
    """
    place = str(number) if occurrence == 1 else f"{occurrence}.{number}"
    return test if place == "1" and not _SUFFIX.search(test) else f"{test} ({place})"


def format_snapshot(value: Any) -> str:
    """Format a value for a snapshot, on several lines if it is long. A String is unchanged."""
    return value if isinstance(value, str) else "\n".join(_lines("", value, 0))


def _lines(label: str, value: Any, depth: int) -> Iterator[str]:
    indent = "  " * depth
    text = inspect(value)
    around = brackets(value)
    if around is None or depth >= _DEPTH or len(indent + label + text) <= _WIDTH:
        yield indent + label + text.replace("\n", "\\n")
        return
    yield indent + label + around[0]
    for name, part in _parts(value):
        yield from _lines(name, part, depth + 1)
    yield indent + around[1]


def _parts(value: Any) -> Iterator[tuple[str, Any]]:
    if isinstance(value, Map):
        pairs = {inspect(key): part for key, part in value.pairs()}
        yield from ((f"{key} => ", pairs[key]) for key in sorted(pairs))
    elif isinstance(value, Set):
        yield from (("", part) for part in sorted(value, key=inspect))
    elif isinstance(value, Struct | Variant):
        parts = value.__class__.mesh_parts(value)
        names = value.mesh_fields if isinstance(value, Struct) else ()
        yield from ((f"{names[n]}: " if names else "", part) for n, part in enumerate(parts))
    else:
        yield from (("", part) for part in value)
