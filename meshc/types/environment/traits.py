"""Symbol table entries for traits and impls.

A trait has one type variable for the implementing type (`self_type`), one per trait parameter, and
one per associated type. Its method types are expressed in these variables, and each use of a method
substitutes them.

If an interface omits an annotation, as in `fn scale(self, factor)`, each impl chooses that type.
This is modelled as an *implied* associated type, named after the method and the position.
"""

from dataclasses import field

from meshc.records import dataclass
from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.environment.functions import Functions, Overload
from meshc.types.terms.term import Bound, TCon, TFun, TTuple, TVar, Type, prune
from meshrt.library.types import LIBRARY_TYPES

Head = tuple[str | None, str]
"""A type constructor, as (Mesh module name, type name). The module is None for built-in types."""

OMITTED_ARGUMENT = "argument "
"""The start of the position of an implied type that is a part of an annotation, as in `List`."""

_OWNERS: dict[str, str] = {}
SHARED_CLASSES = {
    name: owner
    for name, type_ in LIBRARY_TYPES.items()
    for class_ in type_.classes
    if (owner := _OWNERS.setdefault(class_, name)) != name
}
"""Map from each type that shares a run-time class to the first type that uses that class."""


@dataclass(slots=True, eq=False)
class TraitMethod:
    """A method declaration in a trait.

    Attributes:
        has_self: False for a static function.
        variables: The method's own type variables.
        span: The span of the method's name.
        variable_names: The names of the first `variables`. The others are their associated types.
        bounds: The bounds of `variables` that its `where` clause declares.
    """

    name: str
    type: TFun
    has_self: bool
    required: bool
    variables: tuple[TVar, ...] = ()
    span: Span | None = None
    variable_names: tuple[str, ...] = ()
    bounds: tuple[tuple[TVar, Bound], ...] = ()


@dataclass(slots=True, eq=False)
class TraitInfo:
    """A trait declaration.

    Attributes:
        key: The name of a built-in trait, or else the name qualified by the module.
        module: The defining module, or None for a built-in trait.
        optional: The associated types that an impl may omit.
        undeclared: Whether the trait has impls but no `interface` declaration.
        extension: For a redeclared built-in trait, the key of the bound that its additional
            methods need. Only an impl of this declaration satisfies it.
    """

    key: str
    name: str
    module: str | None
    self_type: TVar
    params: tuple[TVar, ...] = ()
    associated: dict[str, TVar] = field(default_factory=dict)
    implied: dict[str, TVar] = field(default_factory=dict)
    methods: dict[str, TraitMethod] = field(default_factory=dict)
    defaults: dict[str, Overload] = field(default_factory=dict)
    optional: frozenset[str] = frozenset()
    definition: tree.InterfaceDef | None = None
    source: Source | None = None
    undeclared: bool = False
    extension: str | None = None


@dataclass(slots=True, eq=False)
class ImplInfo:
    """An `impl` declaration.

    Attributes:
        variables: The type parameters of a generic target, with the impl's bounds attached.
            `target`, `args` and `associated` are expressed in them.
        header: The span of `impl Trait for Type`.
        names_in_scope: The type names that annotations may use in addition to the module's.
        module: The module that contains the impl.
        title: `Trait<Args> for Type`, which is unique among the impls of the module.
        python_class: The Python class that the target represents, if it is a foreign type.
        class_name: The run-time class of the target (`GlobalEnv.class_name`).
        is_registered: Whether the runtime calls the impl for every value of the target's classes.
        has_bound_types: Whether a written bound has arguments or associated types.
        methods: The impl's own methods, excluding the trait's defaults.
    """

    trait: TraitInfo
    args: tuple[Type, ...]
    target: Type
    variables: tuple[TVar, ...]
    definition: tree.ImplDef
    source: Source
    header: Span
    names_in_scope: dict[str, Type]
    module: str
    title: str = ""
    python_class: str | None = None
    class_name: str = ""
    is_registered: bool = False
    has_bound_types: bool = False
    associated: dict[str, Type] = field(default_factory=dict)
    methods: dict[str, Functions] = field(default_factory=dict)
    statics: set[str] = field(default_factory=set)

    @property
    def head(self) -> Head:
        head = head_of(self.target)
        assert head is not None
        return head

    @property
    def is_partial(self) -> bool:
        """Whether the impl applies only to some type arguments, as one for `List<Int>` does."""
        target = prune(self.target)
        args = target.args if isinstance(target, TCon) else ()
        return len({arg for arg in map(prune, args) if isinstance(arg, TVar)}) < len(args)

    @property
    def target_name(self) -> str:
        """The name of the target type as written in the source."""
        return ".".join(self.definition.target)

    def method(self, name: str, arity: int | None = None) -> Overload | None:
        """Return the impl's own definition of a method, or else the trait's default, or None."""
        functions = self.methods.get(name)
        if functions is None:
            return self.trait.defaults.get(name)
        overloads = functions.overloads
        if arity not in overloads and name in self.trait.methods:
            arity = len(self.trait.methods[name].type.params)
        if arity is not None and arity in overloads:
            return overloads[arity]
        return next(iter(overloads.values()))

    def overloads(self) -> list[Overload]:
        """Return the impl's own methods, with each of their arities."""
        return [
            overload for methods in self.methods.values() for overload in methods.overloads.values()
        ]

    def has_self(self, name: str) -> bool:
        """Return whether an existing method takes `self`."""
        if name in self.methods:
            return name not in self.statics
        return self.trait.methods[name].has_self

    def names(self) -> list[str]:
        """Return the names of all methods, including inherited defaults."""
        return list(dict.fromkeys([*self.methods, *self.trait.defaults]))


def head_of(type_: Type) -> Head | None:
    """Return the constructor of a type, or None for a type variable."""
    type_ = prune(type_)
    if type_.__class__ is TCon:
        return type_.module, type_.name
    if type_.__class__ is TTuple:
        return None, "Tuple"
    if type_.__class__ is TFun:
        return None, "Fun"
    return None


@dataclass(eq=False)
class Traits:
    """Lookup indexes over all traits and impls that are available to a module.

    `contested` holds the (trait key, type constructor) pairs that have impls in several modules.
    """

    by_key: dict[str, TraitInfo] = field(default_factory=dict)
    by_method: dict[str, list[TraitInfo]] = field(default_factory=dict)
    contested: dict[tuple[str, Head], None] = field(default_factory=dict)
    _impls: dict[tuple[str, Head], list[ImplInfo]] = field(default_factory=dict)
    _of_trait: dict[str, list[ImplInfo]] = field(default_factory=dict)
    _of_class: dict[tuple[str, str], list[ImplInfo]] = field(default_factory=dict)
    _of_method: dict[tuple[str, Head], list[ImplInfo]] = field(default_factory=dict)

    def add_trait(self, trait: TraitInfo) -> None:
        earlier = self.by_key.get(trait.key)
        # Several modules can redeclare a built-in trait, but only one of them adds methods.
        if (
            earlier is None
            or earlier.module is None
            or trait.methods.keys() > earlier.methods.keys()
        ):
            self.by_key[trait.key] = trait
        for name in trait.methods:
            self.by_method.setdefault(name, []).append(trait)

    def add_method(self, trait: TraitInfo, method: TraitMethod) -> None:
        """Add a method to a trait that is already registered."""
        trait.methods[method.name] = method
        self.by_method.setdefault(method.name, []).append(trait)

    def add_impl(self, impl: ImplInfo) -> None:
        head = impl.head
        impls = self._impls.setdefault((impl.trait.key, head), [])
        impls.append(impl)
        if impls[0].module != impl.module:
            self.contested[impl.trait.key, head] = None
        if impl.trait.extension is not None:
            self._impls.setdefault((impl.trait.extension, head), []).append(impl)
        self._of_trait.setdefault(impl.trait.key, []).append(impl)
        self._of_class.setdefault((impl.trait.key, impl.class_name), []).append(impl)
        for name in impl.names():
            self._of_method.setdefault((name, head), []).append(impl)

    def impls(self, key: str, head: Head) -> list[ImplInfo]:
        """Return a trait's impls for a type constructor. A generic trait can have several."""
        return self._impls.get((key, head), [])

    def impls_of(self, key: str) -> list[ImplInfo]:
        """Return all impls of a trait."""
        return self._of_trait.get(key, [])

    def has_rival(self, impl: ImplInfo) -> bool:
        """Return whether another impl of the same trait is for the same run-time class."""
        return any(i is not impl for i in self._of_class.get((impl.trait.key, impl.class_name), ()))

    def with_method(self, name: str, head: Head) -> list[ImplInfo]:
        """Return the impls for a type constructor that have a method called `name`."""
        return self._of_method.get((name, head), [])
