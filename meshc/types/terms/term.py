"""Type terms and type schemes.

A type is a constructor applied to arguments (`TCon`), a tuple (`TTuple`, where the empty tuple is
unit), a function (`TFun`) or a unification variable (`TVar`). Variables are union-find nodes, and
`ref` points to the type of a bound variable. Each variable has a *level*, the nesting depth of the
`let` that created it. Generalization therefore needs no scan of the environment: the variables
deeper than the current level are exactly those that are not free in it (D. Rémy, "Extension of ML
type system with a sorted equation theory on types", INRIA RR-1766, 1992).

Constraints on an unknown type are attached to its variable as *bounds*. They are solved when the
variable is bound (`meshc.types.constraints.solver`). Bounds that remain at generalization become
part of the scheme.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import field
from itertools import count
from math import inf
from operator import is_

from meshc.records import dataclass
from meshc.source import Source
from meshc.syntax.tree import Span

_ids = count(1)

# The level of a quantified variable, which is deeper than every `let`.
GENERIC = 1 << 30


class TVar:
    """A unification variable.

    `ref` is its type once bound, `bound_at` is the span that bound it, and `bounds` are its
    constraints. `name` is that of the declared type parameter which it represents, if any.
    """

    __slots__ = ("bound_at", "bounds", "id", "level", "name", "ref")

    def __init__(self, level: int, name: str = "") -> None:
        self.name = name
        self.id = next(_ids)
        self.level = level
        self.ref: Type | None = None
        self.bounds: list[Bound] | None = None
        self.bound_at: Span | None = None

    def unsolved_bounds(self) -> list[Bound]:
        """Return the bounds that still constrain the variable."""
        return [bound for bound in self.bounds or () if not bound.is_solved]

    def __repr__(self) -> str:
        return f"?{self.id}" if self.ref is None else f"?{self.id}={self.ref!r}"


@dataclass(slots=True, unsafe_hash=True)
class TCon:
    """A named type.

    `module` is the Mesh name of the defining project module, or None for a built-in type.
    `qualified` only controls whether diagnostics print the module name.

    `stored_name` is the name of a project's type or service in stored and sent data.
    `is_data` is set on a `@python` type with the option `:data`.

    `services` is set on a `Pid` that is known to belong to one of these services. It exists only
    for the type checker, so it is not part of the type's equality or of its signature for other
    nodes. The pid of a generic service has a second argument, its *instance*, which is the tuple of
    the service's type arguments (`meshc.types.terms.service_pids`).

    `pid` is set on a service that is used as a type argument, as in `Name<Counter>`. It is the type
    of the service's pid. No value has such a type. On a member of `services`, it is a pid with the
    service's shared instance.

    `is_declared` is set on a Json that a program or a library signature spells out. `mixed_at` is
    set on a String that may also be a Json. See `meshc.types.terms.subtypes` for both.
    """

    name: str
    args: tuple[Type, ...] = ()
    module: str | None = None
    qualified: bool = field(default=False, compare=False)
    services: frozenset[TCon] = field(default=frozenset(), compare=False)
    pid: TCon | None = field(default=None, compare=False)
    is_declared: bool = field(default=False, compare=False)
    mixed_at: tuple[tuple[Source, Span], ...] = field(default=(), compare=False)
    stored_name: str = field(default="", compare=False)
    is_data: bool = field(default=False, compare=False)

    @property
    def built_in(self) -> str:
        """The name of a built-in type, or "" for a project's type.

        A project may define its own `Result` or `List`, so `name` does not identify a type.
        """
        return self.name if self.module is None else ""


@dataclass(slots=True, unsafe_hash=True)
class TTuple:
    items: tuple[Type, ...]


@dataclass(slots=True, unsafe_hash=True)
class TFun:
    params: tuple[Type, ...]
    result: Type


Type = TCon | TTuple | TFun | TVar


class Bound:
    """A constraint that is attached to a type variable until the variable is bound.

    The subclasses and their solver are in `meshc.types.constraints`.
    """

    __slots__ = ()

    @property
    def blocks(self) -> bool:
        """Whether the bound prevents generalization, because a pending decision depends on it."""
        return False

    @property
    def is_weak(self) -> bool:
        """Whether the bound only passes information to callers, and is not shown in types."""
        return False

    @property
    def is_solved(self) -> bool:
        """Whether the bound represents a decision that has been made, and so has no effect."""
        return False

    def types(self) -> tuple[Type, ...]:
        """Return the types in the bound. They must not be more general than its variable."""
        return ()

    def general(self, source: Source | None) -> Bound | None:
        """Return the bound to store in a scheme, or None if it does not constrain the scheme's
        users.

        `source` is the file that contains the bound's span.
        """
        return None

    def map_types(self, change: Callable[[Type], Type]) -> Bound:
        """Return this scheme bound with `change` applied to its types."""
        return self

    def text(self, subject: str, show: Callable[[Type], str]) -> str:
        """Format the bound on `subject` for a `where` clause, or return "" to hide it."""
        return ""


SPAWNS, USES_SELF, MONITORS, RECEIVES = 1, 2, 3, 4
"""The degrees of access to a mailbox: `self()`, also typed monitors, and also `receive`.

`SPAWNS` is less than all of them. The code only shares its message type with a new process.
"""


@dataclass(frozen=True, slots=True)
class MailboxNeed:
    """The message type and the degree of access that a function needs of its caller's mailbox.

    `message` is `NEVER` if the function works with every message type, and never exposes it.
    """

    message: Type
    access: int


@dataclass(frozen=True, slots=True, eq=False)
class Scheme:
    """A polymorphic type: `type` for all `variables` that satisfy the (variable, bound) pairs.

    `mailbox` is set for a function that has a message type. That type can contain `variables` too.
    """

    variables: tuple[TVar, ...]
    type: Type
    bounds: tuple[tuple[TVar, Bound], ...] = ()
    mailbox: MailboxNeed | None = None


INT = TCon("Int")
FLOAT = TCon("Float")
STRING = TCon("String")
BOOL = TCon("Bool")
ATOM = TCon("Atom")
RANGE = TCon("Range")
REGEX = TCon("Regex")
JSON = TCon("Json")
ORDERING = TCon("Ordering")
PID = TCon("Pid")
UNIT = TTuple(())
# The type of an expression that does not complete, such as `return`. It unifies with every type.
NEVER = TCon("Never")
# The type that the annotation `Never` denotes. Only its identity distinguishes it from `NEVER`.
UNINHABITED = TCon("Never")
# The type of an expression with an already reported error. It unifies with every type.
ERROR = TCon("<error>")
ANYTHING = frozenset({ERROR.name, NEVER.name})
"""The `built_in` names of the types that have no values."""

TEXT, KEY = "<text>", "<key>"
"""Pseudo-traits of the types that the runtime formats, or uses as keys of maps and sets.

The runtime can do both with any value. These bounds only check the requirements of the impls that
it calls on the way.
"""

DEBUG_TEXT = "<debug_text>"
"""Like `TEXT`, for a part of a value that `Debug` formats. Its own `impl Debug` takes priority."""

ERROR_TEXT, EQUALITY = "<error_text>", "<equality>"
"""Like `TEXT` for the message of a panic, and like Eq for ties in an order. Functions have both."""

CONCRETE = "Concrete"
"""The pseudo-trait of a type whose printed form is needed at run time. Every type satisfies it."""

DESCRIPTOR = "<descriptor>"
"""Pseudo-trait on a type whose values are converted for Python. Every type satisfies it."""

SENT = "<sent>"
"""Pseudo-trait on the type of a message, which Python code may read. Every type satisfies it."""

ZERO = "<zero>"
"""Pseudo-trait on the result type of a sum, and of a lookup in a map.

Every type satisfies it. It makes the callers of a generic function pass the zero of a number type.
A lookup ignores the zero, but the stored digests of code cover the dictionaries of each call.
"""

SUM = "<sum>"
"""Pseudo-trait on the result type of a sum, in addition to `ZERO`. Every type satisfies it."""

STARTED = "<started>"
"""Pseudo-trait on the result type of a spawned value. Only a pid has a dictionary for it."""

STATEFUL = "<stateful>"
"""Pseudo-trait on a type whose values a process may keep. Every type satisfies it."""

METHOD = "<method>"
"""The trait of a dictionary for a method that only standard library types have."""

STATIC = "<static>"
"""Pseudo-trait on a type whose static methods generic code calls. Every type satisfies it.

No value can select such a method, so the type must be known.
"""

SHARED_ENCODINGS = ("Json", "DateTime")
"""The types that share a class with String or Int, but have another encoding in JSON."""


def fits_anything(type_: Type) -> bool:
    """Return whether a pruned type unifies with every type, and satisfies every bound."""
    return type_.__class__ is TCon and type_.built_in in ANYTHING and type_ is not UNINHABITED


def list_of(item: Type) -> TCon:
    return TCon("List", (item,))


def map_of(key: Type, value: Type) -> TCon:
    return TCon("Map", (key, value))


def option_of(item: Type) -> TCon:
    return TCon("Option", (item,))


def result_of(ok: Type, error: Type) -> TCon:
    return TCon("Result", (ok, error))


def tuple_of(shape: Type) -> TCon:
    """Return the type of `self` in `impl … for Tuple`. It unifies with the tuple type `shape`."""
    return TCon("Tuple", (shape,))


def pid_of(message: Type) -> TCon:
    return TCon("Pid", (message,))


def service_pid(service: TCon, message: Type | None, instance: tuple[Type, ...] = ()) -> TCon:
    """Return the type of a service's pid. If `message` is None, it accepts every message."""
    args: tuple[Type, ...] = () if message is None else (message,)
    if instance:
        args = (message or NEVER, TTuple(instance))
    return TCon("Pid", args, services=frozenset({service}))


def instance_of(con: TCon) -> tuple[Type, ...]:
    """Return the type arguments of the generic service whose pid has the type `con`, or ()."""
    return children(prune(con.args[1])) if con.services and len(con.args) == 2 else ()


def without_instance(con: TCon) -> TCon:
    """Return `con` without the type arguments of a generic service. Other nodes see this type."""
    if not instance_of(con):
        return con
    return TCon("Pid", () if con.args[0] is NEVER else con.args[:1], services=con.services)


def service_type(pid: TCon) -> TCon:
    """Return the service of a `service_pid` as a type argument. Only declared arguments remain."""
    (service,) = pid.services
    args, pid = instance_of(pid) if service.pid is None else (), without_instance(pid)
    return TCon(service.name, args, service.module, pid=pid, stored_name=service.stored_name)


def expand_pid(con: TCon) -> TCon:
    """Return the service's pid type if `con` is `Pid<T>` for a `service_type`, or else `con`."""
    argument = prune(con.args[0]) if con.built_in == "Pid" and con.args else None
    if not isinstance(argument, TCon) or argument.pid is None:
        return con
    (service,), messages = argument.pid.services, argument.pid.args
    return (
        service_pid(service, next(iter(messages), None), argument.args)
        if argument.args
        else argument.pid
    )


def is_open_address(con: TCon) -> bool:
    """Return whether `con` is the `Pid<T>` of a name or group whose `T` is not inferred yet."""
    argument = prune(con.args[0]) if con.built_in == "Pid" and con.args else None
    bounds = argument.bounds if isinstance(argument, TVar) else None
    return any(getattr(bound, "trait", None) == CONCRETE for bound in bounds or ())


def is_address(con: TCon) -> bool:
    """Return whether values of a type are addresses, and so do not contain its argument."""
    return con.built_in in ("Pid", "Name", "Group", "Run", "Signal", "Stream")


def prune(type_: Type) -> Type:
    """Follow variable bindings to the representative of `type_`, with path halving."""
    if type_.__class__ is not TVar:
        return type_
    target = type_.ref
    while target is not None:
        if target.__class__ is not TVar:
            return target
        further = target.ref
        if further is None:
            return target
        type_.ref = further
        type_.bound_at = target.bound_at
        if further.__class__ is not TVar:
            return further
        type_ = further
        target = type_.ref
    return type_


def built_in_name(type_: Type | None) -> str:
    """Return the `TCon.built_in` of a type, or "" if it is not a named type."""
    pruned = type_ and prune(type_)
    return pruned.built_in if pruned.__class__ is TCon else ""


def type_argument(type_: Type | None, name: str, at: int) -> Type | None:
    """Return argument number `at` if a type is the built-in type `name`, or else None."""
    con = type_ and prune(type_)
    if con.__class__ is TCon and con.built_in == name and len(con.args) > at:
        return con.args[at]
    return None


def monotype(scheme: Scheme | Type) -> Type:
    """Return the pruned type of a scheme, with its quantified variables."""
    return prune(scheme.type if isinstance(scheme, Scheme) else scheme)


def function_type(scheme: Scheme | Type) -> TFun:
    """Return the `monotype` of a function's scheme."""
    type_ = monotype(scheme)
    assert isinstance(type_, TFun)
    return type_


def message_of(scheme: Scheme | Type) -> Type | None:
    """Return the message type of a function, or None if it works with every mailbox."""
    need = scheme.mailbox if isinstance(scheme, Scheme) else None
    return None if need is None or need.message is NEVER else need.message


def arity_of(scheme: Scheme | Type | None) -> int | None:
    """Return the number of parameters of a function type, or None for any other type."""
    type_ = scheme and monotype(scheme)
    return len(type_.params) if type_.__class__ is TFun else None


def children(type_: Type) -> tuple[Type, ...]:
    """Return the direct subterms of a pruned type."""
    if type_.__class__ is TCon:
        return type_.args
    if type_.__class__ is TTuple:
        return type_.items
    if type_.__class__ is TFun:
        return (*type_.params, type_.result)
    return ()


def all_subterms(types: Iterable[Type]) -> Iterator[Type]:
    """Yield `types` and their subterms, pruned. A shared subterm is yielded only once."""
    seen: set[int] = set()
    stack = list(types)
    while stack:
        type_ = prune(stack.pop())
        if id(type_) not in seen:
            seen.add(id(type_))
            yield type_
            stack += children(type_)


def free_variables(types: Iterable[Type]) -> list[TVar]:
    """Return the distinct unbound variables in `types`, in order of first appearance."""
    variables: dict[TVar, None] = {}
    seen: set[int] = set()
    stack = list(types)
    stack.reverse()
    while stack:
        type_ = prune(stack.pop())
        if type_.__class__ is TVar:
            variables.setdefault(type_)
            continue
        parts = children(type_)
        if not parts or id(type_) in seen:
            continue
        seen.add(id(type_))
        stack.extend(reversed(parts))
    return list(variables)


def resolve(type_: Type, memo: dict[int, Type] | None = None) -> Type:
    """Replace all bound variables in `type_` with their types, preserving shared subterms.

    `memo` extends the sharing across calls. It is keyed by `id`, so it must not outlive the types.
    """
    return _replace_variables(type_, {}, {} if memo is None else memo, inf)


def rebuilt(type_: Type, parts: tuple[Type, ...]) -> Type:
    """Return `type_` with the direct subterms `parts`, or `type_` itself if they are unchanged."""
    if all(map(is_, parts, children(type_), strict=False)):
        return type_
    if type_.__class__ is TCon:
        return TCon(
            type_.name,
            parts,
            type_.module,
            type_.qualified,
            type_.services,
            type_.pid,
            stored_name=type_.stored_name,
            is_data=type_.is_data,
        )
    if type_.__class__ is TTuple:
        return TTuple(parts)
    return TFun(parts[:-1], parts[-1])


class TypeTooLarge(Exception):
    """An inferred type exceeds the size limit.

    Types can be exponentially larger than the program (H. Mairson, "Deciding ML typability is
    complete for deterministic exponential time", POPL 1990).
    """


_MAX_TYPE_SIZE = 20_000
"""The size of an inferred type. Each distinct tuple, function or generic type in it is one part.

Limit (language, parts): The compiler reports E0002. Define a struct for the repeated part.
"""


def substitute(type_: Type, mapping: dict[TVar, Type]) -> Type:
    """Apply the substitution `mapping` to `type_`, sharing unchanged subterms.

    Raise TypeTooLarge if the result exceeds the size limit.
    """
    return _replace_variables(type_, mapping, {}, _MAX_TYPE_SIZE)


def _replace_variables(
    type_: Type, mapping: dict[TVar, Type], done: dict[int, Type], max_size: float
) -> Type:
    """Replace the bound variables in `type_` with their types, and the free ones by `mapping`.

    `done` holds the results for compound subterms by `id`. Raise TypeTooLarge if it grows beyond
    `max_size` entries. The loop uses no recursion, because types can be nested very deeply.
    """
    type_ = prune(type_)
    if type_.__class__ is TVar:
        return mapping.get(type_, type_)
    if not children(type_):
        return type_
    stack: list[Type] = [type_]
    while stack:
        top = stack[-1]
        if id(top) in done:
            stack.pop()
            continue
        pruned = [prune(part) for part in children(top)]
        waiting = [part for part in pruned if children(part) and id(part) not in done]
        if waiting:
            stack.extend(waiting)
            continue
        stack.pop()
        replaced = tuple(
            mapping.get(part, part) if part.__class__ is TVar else done.get(id(part), part)
            for part in pruned
        )
        done[id(top)] = rebuilt(top, replaced)
        if len(done) > max_size:
            raise TypeTooLarge
    return done[id(type_)]
