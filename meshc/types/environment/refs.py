"""Resolved references, which record the target of each name for effect analysis and lowering."""

from collections.abc import Callable, Sequence
from dataclasses import field
from itertools import chain

from meshc.records import dataclass
from meshc.types.terms.term import Type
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

    @property
    def unit(self) -> tuple[str, str, int]:
        """The key that identifies this function's code in effect analysis."""
        return (self.module, self.name, self.arity)


@dataclass(frozen=True, slots=True)
class ActorRef:
    module: str
    name: str
    arity: int


@dataclass(frozen=True, slots=True)
class ClientRef:
    """A client function of a service or entity: `start`, `keys`, or the function of a handler.

    `is_monitor` marks the function `monitor` of a sharded service. `is_watch` marks the function of
    a watch, which only creates a value, and sends no request.
    """

    module: str
    service: str
    name: str
    arity: int
    is_monitor: bool = False
    is_watch: bool = False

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
    """A trait method of a type parameter. `TypedModule.dispatch` has the dictionary that holds it.

    `trait` is the trait's key.
    """

    trait: str
    method: str
    arity: int


@dataclass(frozen=True, slots=True)
class DynamicMethodRef:
    """A method with several candidates, called on a generic receiver.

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

    target: LibraryRef | FunctionRef | TraitRef | DynamicMethodRef


@dataclass(frozen=True, slots=True)
class Dictionary:
    """The implementation of the trait with key `trait` and arguments `args` for `type`.

    It describes both a hidden parameter, whose type is a variable, and an argument for one
    (`meshc.types.dictionaries`).

    Attributes:
        method: The only method in the dictionary, if that needs to know `signature`, its type at
            the call. A method with several candidates belongs to no trait.
        is_static: Whether the code may call a static method of the type.
    """

    trait: str
    type: Type
    args: tuple[Type, ...] = ()
    method: str | DynamicMethodRef = ""
    signature: Type | None = None
    is_static: bool = field(default=False, compare=False)

    def types(self) -> tuple[Type, ...]:
        """Return all types in the dictionary."""
        return self.type, *self.args, *filter(None, [self.signature])

    def map_types(self, change: Callable[[Type], Type]) -> Dictionary:
        """Return the dictionary with `change` applied to its types."""
        args, signature = tuple(map(change, self.args)), self.signature and change(self.signature)
        return Dictionary(
            self.trait, change(self.type), args, self.method, signature, self.is_static
        )


@dataclass(slots=True, eq=False)
class PartialRef:
    """A method that is applied to its own dictionaries `passed`."""

    function: FunctionRef | LibraryRef
    passed: Sequence[Dictionary] = ()


@dataclass(slots=True, eq=False)
class Instance:
    """The contents of a dictionary for a known type.

    Attributes:
        trait: The key of the methods' trait, or "" if they are not those of an interface's impl.
        has_default: Whether the class of a receiver selects the same impl.
        parts: The other dictionaries that the runtime applies, by the name of a variant or by "".
            A *structure* has only these (`meshc.types.constraints.structures`).
    """

    trait: str
    methods: dict[str, PartialRef]
    has_default: bool
    parts: dict[str, list[Dictionary]] = field(default_factory=dict)

    @property
    def is_structure(self) -> bool:
        return bool(self.parts) and not self.methods

    def needs(self) -> list[Dictionary]:
        """Return the dictionaries of its methods and parts."""
        return [*chain(*(method.passed for method in self.methods.values()), *self.parts.values())]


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
    | DynamicMethodRef
    | MethodRef
)


def target_of(ref: Ref | None) -> Ref | None:
    """Return the function of a method call, or any other reference unchanged."""
    return ref.target if isinstance(ref, MethodRef) else ref


def library_name(ref: Ref | None) -> str:
    """Return the name of the library function that `ref` refers to, or "" for any other."""
    return ref.function.name if ref.__class__ is LibraryRef else ""
