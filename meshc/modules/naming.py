"""From file names to Mesh module names to Python module names."""

from __future__ import annotations

ENTRY = "Main"

INPUT = "input of repl"
"""The function that an expression becomes which `meshc repl` runs, in its process. No program can
write that name."""


def module_name(relative: str) -> str:
    """The Mesh name of the file at `relative` (parts separated by `/`).

    Each part is converted to PascalCase: split into words at `_`, the first character of each
    word upper-cased, the rest left alone: `types/user_id.mpl` is `Types.UserId`.
    """
    return ".".join(map(_pascal, relative.removesuffix(".mpl").split("/")))


def _pascal(part: str) -> str:
    return "".join(word[:1].upper() + word[1:] for word in part.split("_"))


def python_name(mesh_name: str) -> str:
    """The name of the Python module that a Mesh module becomes."""
    return "mesh." + mesh_name.lower()
