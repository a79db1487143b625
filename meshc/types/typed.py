"""What type inference hands to effect analysis and lowering.

The tree itself is unchanged; facts hang on its nodes in side tables keyed by node
identity. Types are fully resolved (`meshc.types.terms.term`): no unification variable that was
bound remains; one that stayed free means "any type".
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from meshc.source import Source
from meshc.syntax import tree as syntax
from meshc.types.environment.declarations import ClusteredRoute, Interface
from meshc.types.environment.refs import (
    ActorRef,
    ClientRef,
    Dictionary,
    FunctionRef,
    LibraryRef,
    PartialRef,
    Passed,
    Ref,
    StructRef,
    VariantRef,
)
from meshc.types.terms.term import Scheme, TCon, TFun, TVar, Type


@dataclass(slots=True, eq=False)
class Function:
    """All clauses of one top-level or nested function, in order. `dictionaries` are the parameters
    that it has behind those that the program writes."""

    name: str
    arity: int
    public: bool
    clauses: tuple[syntax.FunctionDef, ...]
    scheme: Scheme
    dictionaries: tuple[Dictionary, ...] = ()

    @property
    def is_private(self) -> bool:
        """Whether nothing calls it that its module does not hand it to."""
        return not (self.public or self.clauses[0].cluster is not None or self.name == "main")


@dataclass(slots=True, eq=False)
class GenericLet:
    """A name that a `let` binds to a function, as `Function`."""

    scheme: Scheme
    dictionaries: tuple[Dictionary, ...] = ()


@dataclass(slots=True, eq=False)
class Impl:
    """An impl as later passes see it: `target` is the type that it is for, `methods` the function
    that answers to each method of the trait, inherited defaults included. `passed` is what the
    functions that have dictionary parameters get for them when they are looked up by class."""

    trait: str
    target: TCon
    methods: dict[str, FunctionRef]
    definition: syntax.ImplDef
    passed: dict[str, list[Passed | None]] = field(default_factory=dict)


@dataclass(slots=True, eq=False)
class Actor:
    definition: syntax.ActorDef
    scheme: Scheme
    dictionaries: tuple[Dictionary, ...] = ()


@dataclass(slots=True, eq=False)
class Handler:
    """A `call` or `cast` handler, and the client function made for it."""

    definition: syntax.Handler
    client: ClientRef


@dataclass(slots=True, eq=False)
class Service:
    """`init` are the clauses of the initialiser, none if there is none; `start` is the
    client function that runs it and starts the service. `begins_apart`: `init` runs in the new
    process, because that takes messages, or because objects of Python's belong to the process that
    made them."""

    definition: syntax.ServiceDef
    init: tuple[syntax.FunctionDef, ...]
    start: ClientRef
    handlers: tuple[Handler, ...]
    begins_apart: bool


@dataclass(slots=True, eq=False)
class Struct:
    definition: syntax.StructDef
    ref: StructRef
    derives: frozenset[str]


@dataclass(slots=True, eq=False)
class Sum:
    definition: syntax.SumDef
    variants: tuple[VariantRef, ...]
    derives: frozenset[str]


@dataclass(slots=True, eq=False)
class TypedModule:
    """`types`: the type of every expression and pattern node. `refs`: what every Name, Field
    callee/value, PName, PConstructor, PStruct and StructLiteral node means (a PName without an
    entry is a binding; a Field without an entry is a struct field access). `nested`: the clause
    groups of functions defined inside blocks, keyed by the first FunctionDef of the group.
    `generic_lets`: the names that a `let` binds to functions that have dictionary parameters.
    `dictionaries`: what each use of a function with such parameters passes for them; the use is a
    name, or what calls the function without naming it. `interpolated`: for each interpolated
    expression whose text form a function of the program gives, that function. `conversions`: for
    each `?` that converts its error, the function that does. `endings`: for each end of a function
    whose `()` counts as the success that a `?` makes the function give, the variant (`Ok` or
    `Some`). `remote_starts`: for each call of Node.spawn, Node.spawn_link, Node.call or
    Node.call_within, what is started; `clustered_routes`: for each call of HTTP.clustered, what it
    wraps; `linked_spawns`: for each call of `spawn_link`, the `spawn`
    that it is but for the link. `open_sends` are those whose message has a type that only the
    running program knows; `near_sends` those with an object of Python's in the message, each with
    the name of its class: no other node can get it. `time_limits`: the client functions in calls
    that have a time limit. `bodies`: expressions that are an HttpResponse and stand for its body.
    `instances`: what the type variables of a function of the module are in each use of it.
    `foreign`: the declared type of each function that is Python code.
    `globals` are top-level lets in order. `errors` counts what is wrong, also what is not reported
    because something else explains it. `interface` is what checking the importing modules needs."""

    name: str
    source: Source
    tree: syntax.Module
    interface: Interface
    functions: list[Function] = field(default_factory=list)
    actors: list[Actor] = field(default_factory=list)
    structs: list[Struct] = field(default_factory=list)
    sums: list[Sum] = field(default_factory=list)
    globals: list[syntax.Let] = field(default_factory=list)
    services: list[Service] = field(default_factory=list)
    supervisors: list[syntax.SupervisorDef] = field(default_factory=list)
    types: dict[syntax.Node, Type] = field(default_factory=dict)
    refs: dict[syntax.Node, Ref] = field(default_factory=dict)
    nested: dict[syntax.FunctionDef, Function] = field(default_factory=dict)
    generic_lets: dict[syntax.PName, GenericLet] = field(default_factory=dict)
    remote_starts: dict[syntax.Call, RemoteStart] = field(default_factory=dict)
    clustered_routes: dict[syntax.Call, ClusteredRoute] = field(default_factory=dict)
    dictionaries: dict[syntax.Node, list[Passed | None]] = field(default_factory=dict)
    interpolated: dict[syntax.Expr, PartialRef] = field(default_factory=dict)
    conversions: dict[syntax.Try, FunctionRef | LibraryRef] = field(default_factory=dict)
    endings: dict[syntax.Block | syntax.Return, Literal["Ok", "Some"]] = field(default_factory=dict)
    methods: list[Function] = field(default_factory=list)
    impls: list[Impl] = field(default_factory=list)
    errors: int = 0
    linked_spawns: dict[syntax.Call, syntax.Spawn] = field(default_factory=dict)
    open_sends: set[syntax.Send] = field(default_factory=set)
    near_sends: dict[syntax.Send, str] = field(default_factory=dict)
    time_limits: set[syntax.Expr] = field(default_factory=set)
    bodies: set[syntax.Expr] = field(default_factory=set)
    instances: dict[syntax.Node, dict[TVar, Type]] = field(default_factory=dict)
    foreign: dict[syntax.PythonCode, TFun] = field(default_factory=dict)


Manner = Literal["spawn", "spawn_link", "call", "call_within"]
"""The functions of `Node` that start something on another node."""


@dataclass(frozen=True, slots=True)
class RemoteStart:
    """`Node.spawn(node, target, args…)` and its like; `manner` is the name of the library
    function. `signature` is the printed parameter list, e.g. `(String, Int)`, and for a call
    `result` the printed result, that both nodes must agree on."""

    target: ActorRef | FunctionRef
    signature: str
    result: str
    manner: Manner
