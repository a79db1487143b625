"""Resolved references, which record the target of each name for effect analysis and lowering."""

from __future__ import annotations

from dataclasses import dataclass

from meshc.syntax import tree as syntax
from meshc.types.terms.term import TVar, Type
from meshrt.library.functions import LibraryFunction


@dataclass(frozen=True, slots=True)
class LocalRef:
    """A parameter, a `let`, pattern or loop variable, or a local function.

    For a local function, `name` is its name or one of its `local_keys`.
    """

    name: str


def local_keys(name: str, arity: int) -> tuple[str, str]:
    """Return the two keys that identify a local function when its name is not enough.

    The first is for uses after another function with the same name. The second is for forward
    references from an earlier function.
    """
    return f"{name}/{arity}", f"{name}/{arity} later"


@dataclass(frozen=True, slots=True)
class FunctionRef:
    """A top-level function. `module` is the Mesh module name, always `Main` for the entry
    module.
    """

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
    """A client function of a service or entity: `start`, `keys`, or the function of a handler."""

    module: str
    service: str
    name: str
    arity: int

    @property
    def unit(self) -> tuple[str, str, int]:
        """The key that identifies this function's code in effect analysis."""
        return (self.module, f"{self.service}.{self.name}", self.arity)


@dataclass(frozen=True, slots=True)
class SupervisorRef:
    module: str
    name: str
    arity: int


@dataclass(frozen=True, slots=True)
class GlobalRef:
    """A top-level `let`."""

    module: str
    name: str


@dataclass(frozen=True, slots=True)
class VariantRef:
    """A variant of a sum type.

    `module` is None for the built-in types, such as Option and Result. A variant with `arity` 0 is
    a constant.
    """

    module: str | None
    type_name: str
    name: str
    tag: int
    arity: int


@dataclass(frozen=True, slots=True)
class StructRef:
    """A struct type, with `fields` in declaration order. `module` is None if it is built in."""

    module: str | None
    name: str
    fields: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class LibraryRef:
    function: LibraryFunction


@dataclass(frozen=True, slots=True)
class StaticRef:
    """A derived function: `from_json`, `from_row`, or a schema function that returns `constant`."""

    module: str
    type_name: str
    name: str
    constant: str | tuple[str, ...] | None = None


@dataclass(frozen=True, slots=True)
class TraitRef:
    """A trait method on a generic receiver, dispatched at run time on the receiver's class.

    `trait` is the trait's key.
    """

    trait: str
    method: str
    arity: int


LocalFunction = syntax.FunctionDef | syntax.PName
"""The node that identifies a local function: its first clause, or the name in its `let`."""


@dataclass(slots=True, eq=False)
class Dictionary:
    """A hidden parameter that describes the type parameter `variable`
    (`meshc.types.dictionaries`).

    It holds the implementation of `method` from the trait with key `trait`. If `method` is empty,
    it holds type evidence instead, such as a JSON encoder (`ToJson`) or a zero value (`ZERO`).
    Inside the function, uses of the method refer to this object. `args` are the arguments of a
    generic trait.
    """

    variable: TVar
    trait: str
    method: str = ""
    args: tuple[Type, ...] = ()


@dataclass(slots=True, eq=False)
class TypeEvidence:
    """The argument for a dictionary parameter without a method: evidence of `trait` for `type`."""

    trait: str
    type: Type


@dataclass(slots=True, eq=False)
class PartialRef:
    """A function used as a dictionary argument, applied to its own dictionaries `passed`."""

    function: FunctionRef
    passed: list[Passed | None]


@dataclass(frozen=True, slots=True)
class DynamicMethodRef:
    """A method with several candidates, dispatched at run time on a generic receiver's class.

    The candidates are tried in this order: the user-defined `traits`, the standard library
    `functions` (paired with their type names), and the built-in trait method `otherwise`. `arity`
    includes the receiver.
    """

    name: str
    arity: int
    functions: tuple[tuple[str, LibraryFunction], ...]
    traits: tuple[TraitRef, ...] = ()
    otherwise: LibraryFunction | None = None


@dataclass(frozen=True, slots=True)
class MethodRef:
    """A call `receiver.name(args)` that resolves to `target(receiver, args)`.

    It is recorded on the callee's `Field` node.
    """

    target: LibraryRef | FunctionRef | TraitRef | Dictionary | DynamicMethodRef


Passed = FunctionRef | LibraryRef | TraitRef | Dictionary | PartialRef | TypeEvidence
"""An argument for a dictionary parameter."""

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


def target_of(ref: Ref | None) -> Ref | None:
    """Return the function of a method call, or any other reference unchanged."""
    return ref.target if isinstance(ref, MethodRef) else ref
