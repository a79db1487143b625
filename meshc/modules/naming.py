"""The mapping from file paths to Mesh module names and Python module names."""

from __future__ import annotations

ENTRY = "Main"

INPUT = "input of repl"
"""The name of the function that wraps an input of `meshc repl`. It is not a valid identifier."""


def module_name(relative: str) -> str:
    """Return the Mesh module name for the `/`-separated path `relative`.

    Each component is converted to PascalCase by splitting it at `_` and capitalizing the first
    character of each word. For example, `types/user_id.mpl` becomes `Types.UserId`.
    """
    return ".".join(map(_pascal, relative.removesuffix(".mpl").split("/")))


def _pascal(part: str) -> str:
    return "".join(word[:1].upper() + word[1:] for word in part.split("_"))


def python_name(mesh_name: str) -> str:
    """Return the name of the Python module that a Mesh module compiles to."""
    return "mesh." + mesh_name.lower()
