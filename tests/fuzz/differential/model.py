"""Types and scopes of generated programs."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import NamedTuple


class Type(NamedTuple):
    """A Mesh type. The last argument of a `Fun` is its result."""

    name: str
    args: tuple[Type, ...] = ()

    def __str__(self) -> str:
        args = [*map(str, self.args)]
        if self.name == "Tuple":
            return f"({', '.join(args)})"
        if self.name == "Fun":
            return f"Fun({', '.join(args[:-1])}) -> {args[-1]}"
        if self.name == "Result":
            args.append("String")
        return f"{self.name}<{', '.join(args)}>" if args else self.name

    def parts(self) -> Iterator[Type]:
        """Yield this type and all types nested in it."""
        yield self
        for arg in self.args:
            yield from arg.parts()

    def substitute(self, bindings: Mapping[Type, Type]) -> Type:
        """Return this type with the keys of `bindings` replaced."""
        if not self.args:
            return bindings.get(self, self)
        return Type(self.name, tuple(arg.substitute(bindings) for arg in self.args))


def of(name: str, *args: Type) -> Type:
    """Return the type `name<args>`."""
    return Type(name, args)


INT, BOOL, STRING, FLOAT = map(Type, ("Int", "Bool", "String", "Float"))
T = Type("T")
"""The type parameter of a generated generic function."""

TRAITS = frozenset({"Add", "Neg", "Eq", "Ord", "Display", "Sized"})


class Variable(NamedTuple):
    """A variable, or a field of one.

    A *growing* value may depend on earlier iterations of a loop. The generator neither loops over
    such values nor concatenates them freely, which keeps time and memory polynomial.
    """

    text: str
    type: Type
    growing: bool = True


@dataclass(frozen=True)
class Scope:
    """The context of an expression."""

    variables: tuple[Variable, ...] = ()
    loops: int = 0
    """The number of enclosing loops and callbacks, including those of the callers."""
    returns: Type | None = None
    """The result type of the enclosing function, if `?` and `return` are allowed."""
    in_impl: bool = False
    """Whether this is a method body. Methods call no functions or methods, to avoid recursion."""

    def bounded(self) -> Scope:
        """Return this scope without its growing variables."""
        kept = (each for each in self.variables if not each.growing or each.type == T)
        return replace(self, variables=tuple(kept))

    def named(self, type_: Type) -> list[str]:
        """Return the variables of a type."""
        return [each.text for each in self.variables if each.type == type_]


@dataclass
class Struct:
    """A struct. `methods` are its function fields of the type `Fun(Int) -> Self`."""

    fields: dict[str, Type]
    methods: list[str]
    position: int
    """The index of its declaration."""


class Function(NamedTuple):
    """A declared function. A caller may be inside at most `loops` loops."""

    name: str
    params: tuple[Type, ...]
    result: Type
    loops: int
    traits: frozenset[str] = frozenset()
