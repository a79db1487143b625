"""Module interface fingerprints.

A fingerprint covers everything that other modules can observe. While it is unchanged, dependent
modules need not be rechecked. The rule for what they can observe is that of the build cache
(`meshc.build.fingerprints`). This module groups the parts by the modules that they affect.
"""

from collections.abc import Iterable
from dataclasses import fields
from itertools import count
from typing import NamedTuple

from meshc.build.fingerprints import Uncacheable, fingerprint
from meshc.source import Source
from meshc.syntax import tree
from meshc.types.environment.declarations import Interface
from meshc.types.invalidation import Declared, declared_types
from meshc.types.terms.term import TCon

_TYPES = (tree.StructDef, tree.SumDef, tree.AliasDef)
_VALUES = ("functions", "actors", "supervisors", "services")

_unique = count()


class ModuleInterface(NamedTuple):
    """The fingerprint of a module.

    Attributes:
        shape: Everything that is not in another attribute, such as its interfaces and impls. It
            affects all modules.
        types: Its types, which affect all modules.
        values: Its functions, actors, supervisors and services, which affect only its importers.
        lost: Names hidden by syntax errors. They affect only modules that have errors.
    """

    shape: tuple[str, ...]
    types: Declared
    values: Declared
    lost: frozenset[str]


def interface_of(source: Source, module: tree.Module, interface: Interface) -> ModuleInterface:
    """Return the fingerprint of a type-checked module."""
    text = source.text
    types, others = declared_types((i for i in module.items if isinstance(i, _TYPES)), text)
    shape = [text[slice(*item.span)] for item in others]
    shape += [
        _text(getattr(interface, field.name))
        for field in fields(interface)
        if field.name not in (*_VALUES, "types", "lost")
    ]
    values: dict[str, str] = {}
    for table in _VALUES:
        for name, declaration in getattr(interface, table).items():
            values[name] = values.get(name, "") + _text(declaration)
    return ModuleInterface(tuple(shape), types, values, module.lost)


def _text(value: object) -> str:
    """Return the digest of a value, followed by the names of the types that it mentions."""
    digest: bytes | None
    objects: Iterable[object]
    try:
        digest, objects = fingerprint(value)
    except Uncacheable:
        digest, objects = None, ()
    # A value without a digest differs from every other value.
    words = [str(next(_unique)) if digest is None else digest.hex()]
    return " ".join(words + sorted({part.name for part in objects if isinstance(part, TCon)})) + " "
