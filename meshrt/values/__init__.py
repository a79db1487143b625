"""The run-time representation of Mesh values.

Python code imports `Ok`, `Err`, `Some`, `NONE` and `List` from here.

    Mesh                        Python
    Int, Float, Bool            int, float, bool
    String, Bytes               str, bytes
    (), nil                     None
    a tuple                     tuple
    Atom                        `Atom`, which is interned and has the attribute `name`
    a struct                    a subclass of `Struct`, with one slot for each field, in order
    a variant                   a subclass of `Variant`, with the slots `_0`, `_1` and so on
    Option, Result, Ordering    `Some`, `NONE`, `Ok`, `Err`, `LESS`, `EQUAL` and `GREATER`
    List, Map, Set, Queue       the persistent classes of `meshrt.values.collections`
    Range, Iter                 classes of the same package
    DateTime                    an int of milliseconds since 1970, or a `PreciseInstant`, which is
                                a `Fraction`, if the value has microseconds
    Decimal                     `meshrt.values.decimal.Decimal`, which wraps Python's class
    U64, U128, I128             classes with an int in the attribute `number`
    Json                        a str that contains valid JSON
    NULL or a blob in a row     subclasses of str (`meshrt.values.sql_strings`)
    Pid                         a local `Process`, a `RemotePid` or `NULL_PID`
    a function                  a callable, wrapped in `Suspending` if it may suspend

Equality and hashing are structural, and `display(value)` returns the string that interpolation
uses. Any other class has Python's own equality and hashing, and can define `mesh_display()`.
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
