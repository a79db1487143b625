"""Readable Python names for parameters that are patterns.

In order of preference, the name is a variable that a clause binds, the name after `as`, or a
description derived from the patterns. The description is the struct or sum type (`Purse { … }`
becomes `purse`), `elements` for a list, `pair` for a 2-tuple, or the kind of a literal. A parameter
that every clause ignores is named `unused`.
"""

import re
from collections.abc import Sequence

from meshc.lower.core import Lowerer
from meshc.syntax import tree
from meshc.types.environment.refs import StructRef, VariantRef

_OF_LITERALS = {bool: "flag", int: "number", float: "number", str: "text", type(None): "unit"}


def parameter_name(f: Lowerer, patterns: Sequence[tree.Pattern], at: int) -> str:
    """Choose a name for parameter `at` (zero-based), given its pattern in each clause."""
    names = [p.name for p in patterns if isinstance(p, tree.PName) and f.ref(p) is None]
    names += [p.name for p in patterns if isinstance(p, tree.PAs)]
    names += [name for p in patterns if (name := _name_for_pattern(f, p)) is not None]
    if not names and all(isinstance(p, tree.PWildcard) for p in patterns):
        return "unused"
    return names[0] if names else f"arg{at + 1}"


def _name_for_pattern(f: Lowerer, pattern: tree.Pattern) -> str | None:
    """Return a name that describes the values that a pattern matches, or None."""
    if isinstance(pattern, tree.POr):
        return _name_for_pattern(f, pattern.alternatives[0])
    if isinstance(pattern, tree.PCons | tree.PList):
        return "elements"
    if isinstance(pattern, tree.PTuple):
        return "pair" if len(pattern.items) == 2 else "parts"
    if isinstance(pattern, tree.PLiteral):
        return _OF_LITERALS[type(pattern.value)]
    if isinstance(pattern, tree.PAtom):
        return "atom"
    ref = f.ref(pattern)
    if isinstance(ref, VariantRef):
        return _lower_case(ref.type_name)
    if isinstance(ref, StructRef):
        return _lower_case(ref.name)
    return None


def _lower_case(name: str) -> str:
    """Convert a name to snake case: `UserInfo` becomes `user_info`."""
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", name).lower()
