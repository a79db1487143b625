"""What a name means: hangs on the node that uses it, for effect analysis and lowering."""

from __future__ import annotations

from dataclasses import dataclass

from meshc.syntax import tree as syntax
from meshc.types.terms.term import TVar, Type
from meshrt.library import LibraryFunction


@dataclass(frozen=True, slots=True)
class LocalRef:
    """A parameter, `let`, pattern or loop variable; or a nested named function, by its name or
    by one of its `local_keys`."""

    name: str


def local_keys(name: str, arity: int) -> tuple[str, str]:
    """How a nested function is referred to where its name alone does not do: from behind
    another one of the same name, and from a function that stands before it."""
    return f"{name}/{arity}", f"{name}/{arity} later"


@dataclass(frozen=True, slots=True)
class FunctionRef:
    """A top-level function of a project module (`module` is its Mesh name, the entry
    module is always `Main`)."""

    module: str
    name: str
    arity: int


@dataclass(frozen=True, slots=True)
class ActorRef:
    module: str
    name: str
    arity: int


@dataclass(frozen=True, slots=True)
class ClientRef:
    """A function that a service definition makes: `Till.start` (`name` is `start`), or one
    that calls or casts to a handler."""

    module: str
    service: str
    name: str
    arity: int

    @property
    def unit(self) -> tuple[str, str, int]:
        """Its body of code, for effect analysis."""
        return (self.module, f"{self.service}.{self.name}", self.arity)


@dataclass(frozen=True, slots=True)
class SupervisorRef:
    module: str
    name: str


@dataclass(frozen=True, slots=True)
class GlobalRef:
    """A top-level `let`."""

    module: str
    name: str


@dataclass(frozen=True, slots=True)
class VariantRef:
    """A variant of a sum type. `module` is None for the built-in ones (Option, Result,
    Ordering). `arity` 0 is a constant."""

    module: str | None
    type_name: str
    name: str
    tag: int
    arity: int


@dataclass(frozen=True, slots=True)
class StructRef:
    """A struct type; `fields` in declaration order. `module` is None for one of the language."""

    module: str | None
    name: str
    fields: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class LibraryRef:
    function: LibraryFunction


@dataclass(frozen=True, slots=True)
class StaticRef:
    """A function that `deriving` generates for a type: `from_json`, `from_row`, or a schema
    function, which gives `constant`."""

    module: str
    type_name: str
    name: str
    constant: str | tuple[str, ...] | None = None


@dataclass(frozen=True, slots=True)
class TraitRef:
    """A method of a trait (`trait` is its key) for a value of a type that is a parameter:
    the impl is found by the value's class when the program runs."""

    trait: str
    method: str
    arity: int


LocalFunction = syntax.FunctionDef | syntax.PName
"""A function in a block by its first clause, or one that a `let` binds by the name there."""


@dataclass(slots=True, eq=False)
class Dictionary:
    """A parameter by which a generic function is told what it cannot know of its type parameter
    `variable` (`meshc.types.dictionaries`): the function that `method` of `trait`, a key, means for
    it; or, without a method, how its values are written (ToJson) or what its zero is (ZERO). In
    the function itself it is what its uses refer to."""

    variable: TVar
    trait: str
    method: str = ""


@dataclass(slots=True, eq=False)
class TypeEvidence:
    """What is passed for a dictionary parameter without a method: what `trait` asks of `type`."""

    trait: str
    type: Type


@dataclass(slots=True, eq=False)
class PartialRef:
    """A function that has dictionary parameters itself as what is passed for one; `passed` is what
    it gets."""

    function: FunctionRef
    passed: list[Passed | None]


@dataclass(frozen=True, slots=True)
class DynamicMethodRef:
    """A method that several traits or library modules have, for a value of a type that is a
    parameter, chosen by the value's class when the program runs: those of the program's own
    `traits`; then `functions`, by the name of the type; then that of a trait of the language,
    `otherwise`. `arity` counts the receiver."""

    name: str
    arity: int
    functions: tuple[tuple[str, LibraryFunction], ...]
    traits: tuple[TraitRef, ...] = ()
    otherwise: LibraryFunction | None = None


@dataclass(frozen=True, slots=True)
class MethodRef:
    """`receiver.name(args)` that means `function(receiver, args)`: hangs on the Field
    node that is the callee."""

    target: LibraryRef | FunctionRef | TraitRef | Dictionary | DynamicMethodRef


Passed = FunctionRef | LibraryRef | Dictionary | PartialRef | TypeEvidence
"""What a call passes for a dictionary parameter."""

Ref = (
    LocalRef
    | FunctionRef
    | ActorRef
    | ClientRef
    | SupervisorRef
    | GlobalRef
    | VariantRef
    | StructRef
    | LibraryRef
    | StaticRef
    | TraitRef
    | Dictionary
    | DynamicMethodRef
    | MethodRef
)
