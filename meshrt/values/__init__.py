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
    not_equal_float,
    remainder,
    truncate,
    wrap,
)
from meshrt.values.panic import Panic
from meshrt.values.structural import at_least, equal, less, order
from meshrt.values.to_string import display, float_text, inspect

# Many programs do not use these names, so their modules are imported on first access.
_LAZY_MODULES = {
    "hash_value": "hashing",
    "Map": "collections.map",
    "Queue": "collections.queue",
    "Range": "collections.range",
    "Set": "collections.set",
}

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.values.collections.map import Map
    from meshrt.values.collections.queue import Queue
    from meshrt.values.collections.range import Range
    from meshrt.values.collections.set import Set
    from meshrt.values.hashing import hash_value
else:

    def __getattr__(name):
        if name not in _LAZY_MODULES:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        module = __import__(f"{__name__}.{_LAZY_MODULES[name]}", fromlist=[name])
        attribute = globals()[name] = getattr(module, name)
        return attribute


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
    "not_equal_float",
    "order",
    "remainder",
    "truncate",
    "update",
    "wrap",
]
