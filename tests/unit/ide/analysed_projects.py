"""Projects for the tests of the analysis service."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

from meshc.discovery import discover
from meshc.tools.ide.workspace import Workspace

Make = Callable[..., Workspace]


def workspace_of(directory: Path, main: str, **others: str) -> Workspace:
    """A workspace of files: `main.mpl` by its text, others by name."""
    (directory / "main.mpl").write_text(main)
    for name, text in others.items():
        (directory / f"{name}.mpl").write_text(text)
    return Workspace(discover(str(directory)))
