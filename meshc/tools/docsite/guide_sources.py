"""The documents that come with the compiler."""

from __future__ import annotations

import sys
from pathlib import Path

import meshc

_INSTALLED = Path("share", "doc", "mesh-lang-py")


def documents() -> Path | None:
    """The directory with the documents: of a checkout, or as a package has brought it."""
    for directory in (Path(meshc.__file__).parents[1] / "docs", Path(sys.prefix) / _INSTALLED):
        if (directory / "guide" / "README.md").is_file():
            return directory
    return None
