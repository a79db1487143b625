"""The mapping from file paths to Mesh module names and Python module names."""

from __future__ import annotations

import re
from functools import cache
from keyword import iskeyword

from meshrt.module_aliases import SEPARATOR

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


@cache
def python_name(mesh_name: str) -> str:
    """Return the name of the Python module that a Mesh module compiles to.

    `Stock.PriceList` becomes `mesh.stock__price_list`, which is a direct child of `mesh` (see
    `meshrt.module_aliases`). The last component is always an identifier and never a keyword.
    """
    words = "".join(map(_escaped, re.sub(r"(?<=[^.])(?=[A-Z])", "_", mesh_name).lower()))
    if not words.isidentifier() or mesh_name[:1].islower():
        words = f"_{words}"
    return f"mesh.{words}_" if iskeyword(words) else f"mesh.{words}"


def _escaped(character: str) -> str:
    if character == ".":
        return SEPARATOR
    return character if f"_{character}".isidentifier() else f"_{ord(character):x}_"
