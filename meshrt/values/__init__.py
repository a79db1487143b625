"""The run-time representation of Mesh values. See the overview in `docs/internals`.

Python code imports `Ok`, `Err`, `Some`, `NONE` and `List` from here.
"""

from meshrt.values.adt import TYPES, Struct, Variant, implement, update
from meshrt.values.atom import Atom
from meshrt.values.builtin import (
    EQUAL,
    GREATER,
    LESS,
    NONE,
    EqualVariant,
    Err,
    GreaterVariant,
    LessVariant,
    NoneVariant,
    Ok,
    Some,
    compare,
)
from meshrt.values.collections.list import EMPTY_LIST, List
from meshrt.values.collections.undo_log import ABSENT
from meshrt.values.number import (
    INT_MAX,
    INT_MIN,
    divide,
    float_divide,
    float_remainder,
    remainder,
    truncate,
    wrap,
)
from meshrt.values.panic import Panic
from meshrt.values.structural import at_least, equal, less, order
from meshrt.values.to_string import display, float_text, inspect
lazy from meshrt.values.collections.map import Map
lazy from meshrt.values.collections.queue import Queue
lazy from meshrt.values.collections.range import Range
lazy from meshrt.values.collections.set import Set
lazy from meshrt.values.hashing import hash_value

__all__ = [
    "ABSENT",
    "EMPTY_LIST",
    "EQUAL",
    "GREATER",
    "INT_MAX",
    "INT_MIN",
    "LESS",
    "NONE",
    "TYPES",
    "Atom",
    "EqualVariant",
    "Err",
    "GreaterVariant",
    "LessVariant",
    "List",
    "Map",
    "NoneVariant",
    "Ok",
    "Panic",
    "Queue",
    "Range",
    "Set",
    "Some",
    "Struct",
    "Variant",
    "at_least",
    "compare",
    "display",
    "divide",
    "equal",
    "float_divide",
    "float_remainder",
    "float_text",
    "hash_value",
    "implement",
    "inspect",
    "less",
    "order",
    "remainder",
    "truncate",
    "update",
    "wrap",
]
