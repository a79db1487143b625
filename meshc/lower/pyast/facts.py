"""Facts that lowering records about generated code, as subclasses of AST nodes.

In Python's AST, `xs.append` looks the same whether `xs` is a Mesh list, a Python list, or a struct
with a field of that name. Lowering knows the types, so it records the difference in the class of
the node. The class survives copying, and passes match on it: `case Operation(items, "append")`.
`compile()` and `ast.unparse` treat these nodes as their base classes.
"""

import ast
from functools import cache
from typing import ClassVar

from meshc.types.environment.refs import StructRef, VariantRef

type Owner = StructRef | VariantRef


class _Fact:
    def __init_subclass__(cls) -> None:
        # `ast.unparse` dispatches on the name of the class.
        cls.__name__ = next(base for base in cls.__mro__[1:] if issubclass(base, ast.AST)).__name__


class Field(_Fact, ast.Attribute):
    """A struct field or a variant's payload field. `owner` is its constructor, if known."""

    owner: ClassVar[Owner | None]


@cache
def field_of(owner: Owner | None) -> type[Field]:
    """Return the node class for the fields of a constructor."""
    return type("Field", (Field,), {"owner": owner})


CONSTRUCTOR = "mesh_constructor"
"""The `Field` of a struct that an update calls to keep unknown fields (`meshrt.values.adt.Struct`).

It never changes, not even in an in-place update.
"""


class Method(_Fact, ast.Attribute):
    """A method of a Python object, such as a string. It never calls user code."""


class Changing(Method):
    """A method that modifies a Python list, deque or dict."""


class Sending(Method):
    """The `send` of a pid."""


class Operation(Method):
    """An operation of a Mesh list, queue, map or set, or of one of their classes."""


class KeyedOperation(Operation):
    """An operation of a map or set whose keys Python hashes and compares correctly."""


class Storage(_Fact, ast.Attribute):
    """The `items`, `start` or `stop` of a Mesh list, or the `entries` of a map or set."""


class KeyIn(_Fact, ast.In):
    """A membership test in a map or set whose keys Python hashes and compares correctly."""


class KeyNotIn(_Fact, ast.NotIn):
    """The negation of `KeyIn`."""


class Entry(_Fact, ast.Subscript):
    """A map lookup by key."""


class KeyedEntry(Entry):
    """An `Entry` for a key that Python hashes and compares correctly."""


class Component(_Fact, ast.Subscript):
    """A component of a tuple."""


class Inspecting(_Fact, ast.Name):
    """A function that formats or compares any value, called with lists, maps or sets."""


class Converting(_Fact, ast.Name):
    """The function of an implicit conversion. Without a plan, it converts a String to Json."""


class Quotient(_Fact, ast.IfExp):
    """An Int division or remainder: Python's operator if nothing is negative, otherwise a call."""


class BytesConcat(_Fact, ast.BinOp):
    """The concatenation of two Bytes."""


class MailboxScan(_Fact, ast.While):
    """The loop in which a selective `receive` finds a message and binds its variables."""


class MergedLoop(_Fact, ast.While):
    """The loop of some mutually recursive functions, which share the variables of the same name.

    Such a variable can have another type in each of the functions.
    """


class ActorTailCall(_Fact, ast.Return):
    """The call with which an actor becomes another actor."""
