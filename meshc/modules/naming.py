"""Reserved names, stored names, and the mapping from Mesh module names to Python module names."""

import re
from functools import cache
from keyword import iskeyword

from meshc.syntax import tree
from meshrt.system.loading.module_aliases import SEPARATOR

Stored = tree.StructDef | tree.SumDef | tree.ServiceDef | tree.FunctionDef
"""A top-level definition that can have `@stored`."""

ENTRY = "Main"

INPUT = "input of repl"
"""The name of the function that wraps an input of `meshc repl`. It is not a valid identifier."""


def wire_name(module: str, name: str) -> str:
    """Return the name that other nodes use for a function or actor of `module`.

    Names from the entry module are unqualified, so that programs with different entry files can
    call each other.
    """
    return name if module == ENTRY else f"{module}.{name}"


def without_package(module: str) -> str:
    """Return `Utils` for `pricing.Utils`, the name of a dependency's module that is not unique."""
    return module.partition(".")[2] if module[0].islower() or module[0] == "_" else module


def stored_name_of(module: str | None, definition: Stored) -> str:
    """Return the name of a definition of `module` in stored and sent data."""
    if definition.stored is not None:
        return definition.stored.name
    return definition.name if module is None else default_stored_name(module, definition)


def default_stored_name(module: str, definition: Stored) -> str:
    """Return the stored name that a definition of `module` has without `@stored`."""
    match definition:
        case tree.FunctionDef() | tree.ServiceDef(is_entity=True):
            # A new module of the same name adds the package, and stored data must remain reachable.
            module = without_package(module)
    return f"{module}.{definition.name}"


@cache
def python_name(mesh_name: str) -> str:
    """Return the name of the Python module that a Mesh module compiles to.

    `Stock.PriceList` becomes `mesh.stock__price_list`, which is a direct child of `mesh` (see
    `meshrt.system.loading.module_aliases`). The last component is always an identifier and never a
    keyword.
    """
    words = "".join(map(_escape_character, re.sub(r"(?<=[^.])(?=[A-Z])", "_", mesh_name).lower()))
    if not words.isidentifier() or mesh_name[:1].islower():
        words = f"_{words}"
    return f"mesh.{words}_" if iskeyword(words) else f"mesh.{words}"


def _escape_character(character: str) -> str:
    if character == ".":
        return SEPARATOR
    return character if f"_{character}".isidentifier() else f"_{ord(character):x}_"
