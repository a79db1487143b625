"""Structural fingerprints of the compiler's data.

A fingerprint covers every attribute of every object that is reachable from a value, so a new field
of a declaration needs no change here. It leaves out only what an edit may change without affecting
other modules: source positions, source text, directories and the bodies of functions.
"""

import marshal
from collections.abc import Callable, Iterable
from functools import cache
from hashlib import blake2b
from operator import attrgetter
from os.path import basename
from typing import Any, NamedTuple

from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.types.dictionaries import built_in_defaults
from meshc.types.environment import builtin_traits, declarations
from meshc.types.terms import term
from meshc.types.terms.term import GENERIC, TVar
from meshrt.library.functions import LibraryFunction

_DIGEST_BYTES = 16
_SCALARS = frozenset({str, int, bool, float, bytes, type(None)})


class Uncacheable(Exception):
    """The module cache cannot represent a value or a dependency. The program is still valid."""


class Fingerprint(NamedTuple):
    """The structure of a value.

    Attributes:
        digest: A hash of the structure. It is None if the value contains a type variable that
            later modules can bind, so that the value cannot be compared between builds.
        objects: The reachable objects, except for built-in ones. If two values have the same
            digest, their objects correspond by position.
    """

    digest: bytes | None
    objects: list[object]


def fingerprint(value: object, nodes: dict[tree.Node, Fingerprint] | None = None) -> Fingerprint:
    """Return the fingerprint of a value, in time proportional to the number of its objects.

    `nodes` memoizes the fingerprints of AST nodes, which no pass modifies.

    Raises Uncacheable if the value refers to an object that is not the compiler's data.
    """
    return _fingerprint(value, built_in_positions(), {} if nodes is None else nodes)


@cache
def built_in_objects() -> list[object]:
    """Return the built-in types, traits and declarations, in the same order in every process.

    The type checker recognizes some of them by identity, so they must never be copied.
    """
    constants = [
        value
        for module in (term, builtin_traits, declarations, built_in_defaults)
        for name, constant in vars(module).items()
        if name.isupper()
        for value in (constant.values() if isinstance(constant, dict) else (constant,))
        if _is_compiler_class(type(value)) or isinstance(value, LibraryFunction)
    ]
    return _fingerprint(constants, {}, None).objects


@cache
def built_in_positions() -> dict[int, int]:
    """Return the position of each of `built_in_objects`, keyed by its `id`."""
    return {id(value): position for position, value in enumerate(built_in_objects())}


def _fingerprint(
    root: object, built_in: dict[int, int], nodes: dict[tree.Node, Fingerprint] | None
) -> Fingerprint:
    tokens: list[object] = []
    objects: list[object] = []
    positions: dict[int, int] = {}
    is_open = False
    # Every marker is a tuple, which distinguishes it from the scalars.
    emit = tokens.append
    stack: list[Any] = [root]
    while stack:
        value = stack.pop()
        cls = value.__class__
        if cls in _SCALARS:
            emit(value)
        elif cls is tuple or cls is list:
            emit((len(value),))
            stack += value
        elif cls is dict:
            emit(("dict", len(value)))
            stack += value
            stack += value.values()
        elif cls is frozenset or cls is set:
            emit(("set", len(value)))
            stack += sorted(value, key=lambda item: _sort_key(item, built_in))
        elif cls is Span:
            # Whether two places share a span can depend on a function's body.
            emit(("span",))
            objects.append(value)
        elif (identity := id(value)) in positions:
            emit(("object", positions[identity]))
        elif identity in built_in:
            emit(("built-in", built_in[identity]))
        elif cls is LibraryFunction:
            emit(("library", value.name, value.signature))
            objects.append(value)
        elif cls is TVar and value.ref is not None:
            stack.append(value.ref)
        elif cls is TVar and value.level != GENERIC:
            is_open = True
        elif nodes is not None and isinstance(value, tree.Node):
            if value not in nodes:
                nodes[value] = _fingerprint(value, built_in, None)
            emit(("node", nodes[value].digest))
            objects += nodes[value].objects
        else:
            positions[identity] = len(objects)
            objects.append(value)
            marker, attributes = _layout(cls)
            emit(marker)
            stack += attributes(value)
    if is_open:
        return Fingerprint(None, objects)
    # Later versions of the format depend on whether equal strings are the same object.
    data = marshal.dumps(tokens, 2)
    return Fingerprint(blake2b(data, digest_size=_DIGEST_BYTES).digest(), objects)


def _sort_key(item: object, built_in: dict[int, int]) -> bytes:
    """Return a key that orders the items of a set in the same way in every process."""
    if item.__class__ in _SCALARS:
        return ascii(item).encode()
    return _fingerprint(item, built_in, None).digest or b""


@cache
def _layout(cls: type) -> tuple[tuple[str], Callable[[Any], Iterable[object]]]:
    """Return the marker of a class, and a function that returns the attributes of an instance."""
    if not _is_compiler_class(cls):
        raise Uncacheable(f"a value of class {cls.__qualname__} has no fingerprint")
    marker = (f"{cls.__module__}.{cls.__qualname__}",)
    names = [name for base in cls.__mro__ for name in vars(base).get("__slots__", ())]
    if issubclass(cls, tree.Block):
        names = []
    elif issubclass(cls, tuple):
        return marker, tuple
    elif issubclass(cls, Source):
        # The directory depends on the command line.
        return marker, lambda source: [basename(source.path)]
    elif cls is TVar:
        return marker, lambda variable: [variable.unsolved_bounds()]
    elif cls.__dictoffset__:
        names.append("__dict__")
    if len(names) > 1:
        return marker, attrgetter(*names)
    return marker, lambda value: [getattr(value, name) for name in names]


def _is_compiler_class(cls: type) -> bool:
    return cls.__module__.startswith("meshc.")
