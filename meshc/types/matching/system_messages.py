"""System messages, and the `receive` patterns that match them.

A *system pattern* is a tuple pattern with the tag and the length of a system message. It does not
constrain the mailbox's message type. Any other pattern, except `_`, has the message type, so it
must not bind a system message unless that is a valid value of the type.
"""

from collections.abc import Iterable, Mapping
from typing import Final

from meshc.syntax import tree
from meshc.types.constraints.structures import FORMATTING
from meshc.types.terms.schemes import requires_only
from meshc.types.terms.term import (
    ATOM,
    EQUALITY,
    INT,
    KEY,
    PID,
    STATEFUL,
    STRING,
    TCon,
    TTuple,
    TVar,
    Type,
    prune,
)

_PARTS: Final[dict[str, dict[str, Type]]] = {
    "exit": {"pid": PID, "reason": STRING},
    "down": {"ref": INT, "pid": PID, "reason": STRING},
    "nodedown": {"name": STRING},
    "nodeup": {"name": STRING},
    "global_conflict": {"name": STRING},
}

SYSTEM_TYPES: Final = {kind: TTuple((ATOM, *parts.values())) for kind, parts in _PARTS.items()}
"""The type of each kind of system message."""

ALL_KINDS: Final = frozenset(SYSTEM_TYPES)

# The traits that every system message and each of its parts implement.
_UNIVERSAL_TRAITS: Final = (*FORMATTING, KEY, EQUALITY, STATEFUL, "Eq", "Hash")


def alternatives(pattern: tree.Pattern) -> list[tree.Pattern]:
    """Return the alternatives of an or-pattern, or else the pattern itself."""
    if not isinstance(pattern, tree.POr):
        return [pattern]
    return [part for alternative in pattern.alternatives for part in alternatives(alternative)]


def bare_alternatives(pattern: tree.Pattern) -> list[tree.Pattern]:
    """Return the alternatives of a pattern, without the `as` around any of them."""
    if isinstance(pattern, tree.PAs):
        return bare_alternatives(pattern.pattern)
    if isinstance(pattern, tree.POr):
        return [
            part for alternative in pattern.alternatives for part in bare_alternatives(alternative)
        ]
    return [pattern]


def system_kinds(pattern: tree.Pattern) -> frozenset[str]:
    """Return the kinds of system message that a system pattern names. They have the same type.

    The result is empty for any other pattern.
    """
    kinds: set[str] = set()
    for part in bare_alternatives(pattern):
        if not isinstance(part, tree.PTuple):
            return frozenset()
        for tag in bare_alternatives(part.items[0]):
            if not isinstance(tag, tree.PAtom) or tag.name not in _PARTS:
                return frozenset()
            if len(SYSTEM_TYPES[tag.name].items) != len(part.items):
                return frozenset()
            kinds.add(tag.name)
    return frozenset(kinds if len({SYSTEM_TYPES[kind] for kind in kinds}) == 1 else ())


def system_type(pattern: tree.Pattern) -> Type | None:
    """Return the type of the system messages that a system pattern matches, or None."""
    kinds = system_kinds(pattern)
    return SYSTEM_TYPES[min(kinds)] if kinds else None


def system_pattern_help(pattern: tree.Pattern) -> list[str]:
    """Return help with the correct shape for a pattern that resembles a system message."""
    match bare_alternatives(pattern):
        case [tree.PTuple(items=(tree.PAtom(name=kind), *_))] if kind in _PARTS:
            return [f"the system message has the form `(:{kind}, {', '.join(_PARTS[kind])})`"]
    return []


def kinds_of_type(type_: Type, instances: Iterable[Mapping[TVar, Type]]) -> frozenset[str]:
    """Return the kinds of system message that are valid values of a type.

    `instances` are the type arguments at the uses of generic functions. A message must be valid for
    each type that replaces a type parameter.
    """

    def is_valid(expected: Type, actual: Type, chosen: dict[TVar, Type]) -> bool:
        expected = prune(expected)
        if isinstance(expected, TVar):
            if expected in chosen:
                return chosen[expected] == actual
            chosen[expected] = actual
            arguments = (mapping[expected] for mapping in instances if expected in mapping)
            return requires_only(expected, _UNIVERSAL_TRAITS) and all(
                is_valid(argument, actual, chosen) for argument in arguments
            )
        if isinstance(expected, TTuple) and isinstance(actual, TTuple):
            pairs = zip(expected.items, actual.items, strict=False)
            return len(expected.items) == len(actual.items) and all(
                is_valid(part, other, chosen) for part, other in pairs
            )
        if isinstance(expected, TCon) and isinstance(actual, TCon):
            return (expected.module, expected.name) == (None, actual.name)
        return False

    return frozenset(kind for kind, actual in SYSTEM_TYPES.items() if is_valid(type_, actual, {}))
