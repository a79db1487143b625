"""AST nodes for type annotations."""

from meshc.records import dataclass
from meshc.syntax.tree.node import Node


@dataclass(slots=True, eq=False)
class TypeName(Node):
    """A named type, such as `Int`, `List<Int>`, `Orders.OrderId` or `Self.Elem`."""

    path: tuple[str, ...]
    args: tuple[TypeExpr, ...]


@dataclass(slots=True, eq=False)
class TypeTuple(Node):
    """A tuple type, `(A, B)`. The empty tuple is the unit type."""

    items: tuple[TypeExpr, ...]


@dataclass(slots=True, eq=False)
class TypeFun(Node):
    """A function type, `Fun(A, B) -> R`."""

    params: tuple[TypeExpr, ...]
    result: TypeExpr


@dataclass(slots=True, eq=False)
class TypeOption(Node):
    """The shorthand `T?` for `Option<T>`."""

    item: TypeExpr


@dataclass(slots=True, eq=False)
class TypeResult(Node):
    """The shorthand `T!E` for `Result<T, E>`."""

    ok: TypeExpr
    error: TypeExpr


TypeExpr = TypeName | TypeTuple | TypeFun | TypeOption | TypeResult
