"""Functions as they are checked: what is known of each, and those that share a name."""

from __future__ import annotations

from dataclasses import dataclass, field

from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.environment.refs import Dictionary, FunctionRef, LocalFunction
from meshc.types.terms.term import Scheme, Type


@dataclass(slots=True, eq=False)
class Overload:
    """One function. `dictionaries` are its dictionary parameters for methods. `of` is, of a method,
    the type that Self stands for in `type`. `type` is monomorphic while its group is being
    inferred. `apart` says that further clauses were written elsewhere, which has been reported.
    `because` are the places that decided its parameter types and its result type, where inference
    did.

    `local` tells of a function in a block, or one that a `let` binds, by what it is defined or
    bound; `outer` is the function around that, `level` the depth of the scope it is defined in."""

    ref: FunctionRef
    type: Scheme | Type
    clauses: tuple[tree.FunctionDef, ...]
    source: Source
    public: bool
    apart: bool = False
    dictionaries: list[Dictionary] = field(default_factory=list)
    of: Type | None = None
    because: tuple[Span | None, ...] = ()
    local: LocalFunction | None = None
    outer: Overload | None = None
    level: int = 0


@dataclass(slots=True, eq=False)
class Functions:
    """The functions of one name, by parameter count."""

    name: str
    overloads: dict[int, Overload] = field(default_factory=dict)
