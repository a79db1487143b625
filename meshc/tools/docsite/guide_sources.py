"""Location of the Markdown documents that ship with the compiler."""

from __future__ import annotations

import sys
from pathlib import Path

import meshc

_INSTALLED = Path("share", "doc", "mesh-lang-py")


def documents() -> Path | None:
    """Return the `docs` directory of the checkout or of the installed package, if there is one."""
    for directory in (Path(meshc.__file__).parents[1] / "docs", Path(sys.prefix) / _INSTALLED):
        if (directory / "guide" / "README.md").is_file():
            return directory.resolve()
    return None
