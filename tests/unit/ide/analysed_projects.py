"""Workspace construction for the IDE analysis tests."""

from collections.abc import Callable
from pathlib import Path

from meshc.discovery import discover
from meshc.tools.ide.workspace import Workspace

WorkspaceFactory = Callable[..., Workspace]


def workspace_of(directory: Path, main: str, **others: str) -> Workspace:
    """Create a workspace from the source of `main.mpl` and of other files, keyed by stem."""
    (directory / "main.mpl").write_text(main)
    for name, text in others.items():
        (directory / f"{name}.mpl").write_text(text)
    return Workspace(discover(str(directory)))
