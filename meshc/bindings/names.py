"""The Python names of Mesh definitions.

A definition has the same name in Python, except that a Python keyword gets a trailing underscore.
If a definition or parameter shadows a built-in name, the generated code uses an alias for that
built-in (see `Renaming`).
"""

import ast
import builtins
import re
from collections import Counter
from collections.abc import Iterable, Mapping

from meshc.discovery import PACKAGE_SEPARATOR
from meshc.lower.pyast.names import Globals, slot_name
from meshc.types.typed import TypedModule

Key = tuple[str | int, ...]
"""The identity of a definition: `("fn", name, arity)`, `("type", name)`, `("variant", type,
name)`, `("exception", type)`, `("actor", name)` or `("service", name)`.
"""

_BUILTINS = frozenset(dir(builtins))


def module_path(relative: str) -> str:
    """Return the name, within its package, of the wrapper module for the file at `relative`."""
    first, *others = relative.removesuffix(".mpl").replace(PACKAGE_SEPARATOR, "_/").split("/")
    path = ".".join([_definition_name(first), *map(slot_name, others)])
    return re.sub(r"(?:^|(?<=\.))(?=\d)", "_", path)


def _definition_name(name: str) -> str:
    # `aio` is reserved for the async subpackage.
    return "aio_" if name == "aio" else slot_name(name)


def public_names(typed: TypedModule) -> dict[Key, str]:
    """Return the Python names of a module's definitions.

    A function that is overloaded by arity gets the arity as a suffix, as in `sort_2`.
    """
    names = Globals()
    python_names: dict[Key, str] = {}
    for struct in typed.structs:
        python_names["type", struct.ref.name] = names.claim(_definition_name(struct.ref.name))
    for sum_ in typed.sums:
        for variant in sum_.variants:
            name = names.claim(_definition_name(variant.name))
            python_names["variant", sum_.definition.name, variant.name] = name
    for sum_ in typed.sums:
        type_name = sum_.definition.name
        if [variant.name for variant in sum_.variants] == [type_name]:
            python_names["type", type_name] = python_names["variant", type_name, type_name]
        else:
            python_names["type", type_name] = names.claim(_definition_name(type_name))
    arities = Counter(function.name for function in typed.functions if function.public)
    for function in typed.functions:
        if function.public:
            name = _definition_name(function.name)
            name = f"{name}_{function.arity}" if arities[function.name] > 1 else name
            python_names["fn", function.name, function.arity] = names.claim(name)
    for actor in typed.actors:
        name = actor.definition.name
        python_names["actor", name] = names.claim(_definition_name(name))
    for service in typed.services:
        name = service.definition.name
        python_names["service", name] = names.claim(_definition_name(name))
    # These come last, so that they never displace a name of the program.
    for type_key in [key[1] for key in python_names if key[0] == "type"]:
        python_names["exception", type_key] = names.claim(f"{slot_name(str(type_key))}Exception")
    return python_names


class Renaming(ast.NodeTransformer):
    """An AST transformer that renames variables, but not the parameters in signatures."""

    def __init__(self, names: Mapping[str, str]) -> None:
        self.names = names

    def visit_Name(self, node: ast.Name) -> ast.Name:
        return ast.Name(self.names.get(node.id, node.id), node.ctx)


def hidden_builtins(names: Globals, taken: Iterable[str]) -> dict[str, str]:
    """Import each built-in that a name in `taken` shadows, and return the aliases by name."""
    return {
        name: names.import_name("builtins", name, f"builtin_{name}")
        for name in sorted(_BUILTINS.intersection(taken))
    }
