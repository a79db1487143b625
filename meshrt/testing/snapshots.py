"""Texts that tests have given before, kept in a file beside the test file, to be read and kept with
the program.

    = prices > are shown
    | Tea 4.00
    | Cake 2.50

Lines of the text have a bar before them, so that it can hold anything.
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

_WIDTH = 80  # What is longer has its parts on lines of their own.
_DEPTH = 30  # What lies deeper is written in one line.


# What stands behind the name of a test where that alone does not tell which snapshot it is.
_PLACE = re.compile(r" \([0-9.]+\)\Z")


class Snapshots:
    """Those of the file at `path`, by name. `asked` says for which tests have asked."""

    def __init__(self, path: str) -> None:
        """Raises OSError if the file is there, but cannot be read."""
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
        """What is kept for the snapshot that a test asks for; None if there is nothing yet."""
        self.asked.add(name)
        return self.texts.get(name)

    def put(self, name: str, text: str) -> None:
        """Keep a text, once `write` is called."""
        self.is_changed = self.is_changed or self.texts.get(name) != text
        self.texts[name] = text

    def drop_others(self) -> None:
        """Forget what nothing has asked for."""
        for name in self.texts.keys() - self.asked:
            del self.texts[name]
            self.is_changed = True

    def write(self) -> None:
        """Write the file if anything has changed, and remove it if nothing is left. Raises
        OSError."""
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
    """The name of a snapshot: that of its test, with ` (2)` behind it for the second one there, and
    with ` (2.1)` for the first one in the second test of that name.

    No two are called the same: a test whose own name ends like that has something behind it in any
    case."""
    place = str(number) if occurrence == 1 else f"{occurrence}.{number}"
    return test if place == "1" and not _PLACE.search(test) else f"{test} ({place})"


def laid_out(value: Any) -> str:
    """The text of a value, over several lines if it is long; a String as it is."""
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
