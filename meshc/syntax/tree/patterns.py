"""AST nodes for patterns."""

from meshc.records import dataclass
from meshc.source import Span
from meshc.syntax.tree.node import Node


@dataclass(slots=True, eq=False)
class PWildcard(Node):
    """The wildcard pattern, `_`."""


@dataclass(slots=True, eq=False)
class PName(Node):
    """An unqualified name: a binding, or a constructor when it names a known variant."""

    name: str


@dataclass(slots=True, eq=False)
class PLiteral(Node):
    """An Int, Float, String or Bool literal, possibly negative. None represents `nil` and `()`."""

    value: int | float | str | bool | None


@dataclass(slots=True, eq=False)
class PAtom(Node):
    """An atom pattern, `:name`."""

    name: str


@dataclass(slots=True, eq=False)
class PTuple(Node):
    """A tuple pattern with two or more items. `()` parses as `PLiteral(None)`, and `(p)` as `p`."""

    items: tuple[Pattern, ...]


@dataclass(slots=True, eq=False)
class PConstructor(Node):
    """A variant pattern, such as `Some(x)`, `Parcel.Empty` or `Post.Parcel.Empty`.

    `qualifier` is everything before the last dot. `args` is None without parentheses.
    """

    qualifier: str | None
    name: str
    args: tuple[Pattern, ...] | None


@dataclass(slots=True, eq=False)
class PStruct(Node):
    """A struct pattern, `Module.Name { field: p, … }`. A lone `field` means `field: field`."""

    path: tuple[str, ...]
    fields: tuple[tuple[str, Pattern], ...]


@dataclass(slots=True, eq=False)
class PCons(Node):
    """A cons pattern, `head :: tail`."""

    head: Pattern
    tail: Pattern


@dataclass(slots=True, eq=False)
class PList(Node):
    """A list pattern of fixed length, such as `[]` or `[a, b]`."""

    items: tuple[Pattern, ...]


@dataclass(slots=True, eq=False)
class POr(Node):
    """An or-pattern, `p | q`, with two or more alternatives."""

    alternatives: tuple[Pattern, ...]


@dataclass(slots=True, eq=False)
class PAs(Node):
    """An as-pattern, `p as name`, which also binds the whole value."""

    pattern: Pattern
    name: str
    name_span: Span


Pattern = (
    PWildcard
    | PName
    | PLiteral
    | PAtom
    | PTuple
    | PConstructor
    | PStruct
    | PCons
    | PList
    | POr
    | PAs
)
