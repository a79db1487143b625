"""Symbol table entries for functions and their overloads."""

from dataclasses import field

from meshc.records import dataclass
from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.environment.refs import FunctionRef
from meshc.types.terms.term import Scheme, TTuple, Type


@dataclass(slots=True, eq=False)
class Overload:
    """A function with a specific arity.

    Attributes:
        type: The function's type. It is monomorphic while its binding group is being inferred.
        has_scattered_clauses: Whether its clauses are not adjacent, which is already reported.
        of: For a method, the type of `Self` in `type`.
        trait_args: For a method, the arguments of its trait in `type`.
        because: The spans from which each parameter type and the result type were inferred.
        is_pure: Whether other modules know it as pure (`meshc.types.declarations.purity`).
        is_update: Whether they know that it computes a new value, whatever else it does.
    """

    ref: FunctionRef
    type: Scheme | Type
    clauses: tuple[tree.FunctionDef, ...]
    source: Source
    public: bool
    has_scattered_clauses: bool = False
    of: Type | None = None
    trait_args: tuple[Type, ...] = ()
    because: tuple[Span | None, ...] = ()
    is_pure: bool = False
    is_update: bool = False

    def with_context(self, type_: Type) -> Type:
        """Return a type with all variables of `type_`, `of` and `trait_args`.

        The signature of a static method need not mention the type parameters of its impl.
        """
        return type_ if self.of is None else TTuple((type_, self.of, *self.trait_args))

    @property
    def kind(self) -> str:
        """The function's `tree.FunctionDef.kind`, or `""` if it has no clause."""
        return self.clauses[0].kind if self.clauses else ""


@dataclass(slots=True, eq=False)
class Functions:
    """The overloads of a function name, keyed by arity."""

    name: str
    overloads: dict[int, Overload] = field(default_factory=dict)
