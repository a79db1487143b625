"""Symbol tables for the definitions inside inline modules and blocks.

Each inline module has a `LocalScope`, as does each block that defines more than functions and
`let`s. Its definitions are lifted to the top level under qualified names, such as `Shapes.area`, or
`main.Point` for a type inside `main`. These names are not valid identifiers, so they cannot collide
with user code. The tables map source names to qualified names.

Names are looked up in a chain of `Frame`s, which mirrors the nesting of the blocks. A frame holds
either local variables or definitions.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from meshc.syntax import tree
from meshc.syntax.walk import children

# The definitions that a block or inline module may contain, besides functions and `let`s.
DEFINITIONS = (
    tree.StructDef,
    tree.SumDef,
    tree.AliasDef,
    tree.InterfaceDef,
    tree.ImplDef,
    tree.ActorDef,
    tree.ServiceDef,
    tree.SupervisorDef,
    tree.ModuleDef,
    tree.Import,
)
_TYPES = (tree.StructDef, tree.SumDef, tree.AliasDef, tree.InterfaceDef)
_VALUES = (tree.FunctionDef, tree.ActorDef, tree.ServiceDef, tree.SupervisorDef)

Space = Literal["value", "type", "variant"]


class Member(NamedTuple):
    """A definition's qualified name and visibility. For a variant, `name` is that of its type.

    If the source name is ambiguous, `rivals` holds the qualified names of all its meanings.
    """

    name: str
    public: bool
    rivals: tuple[str, ...] = ()

    def beside(self, other: Member) -> Member:
        """Return this member, marked as ambiguous if `other` is a different one."""
        names = dict.fromkeys((*(self.rivals or [self.name]), *(other.rivals or [other.name])))
        return self._replace(rivals=tuple(names)) if len(names) > 1 else self


@dataclass(slots=True, eq=False)
class LocalScope:
    """The definitions of a file, an inline module or a block.

    `prefix` qualifies their names, and is empty for a file. `modules` holds the nested inline
    modules by name. `qualifiers` holds the names under which this scope imports other files.
    `rivals` holds the full names of the modules that each ambiguous name in `modules` represents.
    """

    prefix: str
    values: dict[str, Member] = field(default_factory=dict)
    types: dict[str, Member] = field(default_factory=dict)
    variants: dict[str, Member] = field(default_factory=dict)
    modules: dict[str, LocalScope] = field(default_factory=dict)
    qualifiers: set[str] = field(default_factory=set)
    rivals: dict[str, tuple[str, ...]] = field(default_factory=dict)

    @property
    def name(self) -> str:
        """The module's name in diagnostics."""
        return self.prefix.rstrip(".")

    def table(self, space: Space) -> dict[str, Member]:
        if space == "value":
            return self.values
        return self.types if space == "type" else self.variants

    def declare(self, item: tree.Statement) -> None:
        """Add the names that `item` defines. The caller handles inline modules."""
        if isinstance(item, tree.Let):
            for name in bound_names(item.pattern):
                self.values[name] = Member(self.prefix + name, False)
        elif isinstance(item, _VALUES):
            previous = self.values.get(item.name)
            public = getattr(item, "public", True) or (previous is not None and previous.public)
            self.values[item.name] = Member(self.prefix + item.name, public)
        elif isinstance(item, _TYPES):
            public = item.public or isinstance(item, tree.InterfaceDef)
            full = Member(self.prefix + item.name, public)
            self.types[item.name] = full
            if isinstance(item, tree.SumDef):
                for variant in item.variants:
                    self.variants[variant.name] = full

    def import_(self, item: tree.Import) -> None:
        """Record an import of another file.

        Whether an imported name is a value or a type is not known yet, so it is declared as both.
        """
        if item.names is None:
            self.qualifiers.add(item.qualifier)
            return
        for name, _ in item.names:
            self.values[name] = self.types[name] = Member(self.prefix + name, False)

    def open_modules(self) -> None:
        """Bring the public types and variants of the inline modules into scope, like imports."""
        spaces: tuple[Space, ...] = ("type", "variant")
        for space in spaces:
            opened: dict[str, Member] = {}
            for module in self.modules.values():
                for name, member in module.table(space).items():
                    if member.public and name not in self.table(space):
                        opened[name] = opened.get(name, member).beside(member)
            self.table(space).update(opened)

    def find(self, path: tuple[str, ...]) -> LocalScope | None:
        """Return the inline module at `path` relative to this scope, or None."""
        scope: LocalScope | None = self
        for name in path:
            scope = scope.modules.get(name) if scope is not None else None
        return scope


class Frame:
    """One link in the scope chain, holding local variables, definitions or type parameters.

    Local variables outside a `barrier` frame cannot be captured. `block_names` holds all variables
    of a block, including those that are bound later.
    """

    __slots__ = ("barrier", "block_names", "names", "parent", "scope", "type_params")

    def __init__(
        self,
        parent: Frame | None,
        scope: LocalScope | None = None,
        *,
        barrier: bool = False,
        type_params: tuple[str, ...] = (),
    ) -> None:
        self.parent = parent
        self.scope = scope
        self.barrier = barrier
        self.type_params = type_params
        self.names: set[str] = set()
        self.block_names: set[str] = set()


class Uncaptured:
    """The result of `lookup` for a local variable that a nested definition cannot capture."""


def lookup(
    frame: Frame | None, name: str, *spaces: Space
) -> tuple[Space, Member] | Uncaptured | None:
    """Resolve an unqualified name to its namespace and definition.

    Returns None for a local variable, a type parameter, or a name that the file does not define.
    Returns `Uncaptured` for a local variable outside a barrier.
    """
    uncaptured = False
    passed = False
    while frame is not None:
        if "type" in spaces and name in frame.type_params:
            return None
        if "value" in spaces:
            if name in frame.names and not passed:
                return None
            uncaptured |= passed and (name in frame.names or name in frame.block_names)
        if frame.scope is not None:
            for space in spaces:
                member = frame.scope.table(space).get(name)
                if member is not None:
                    return space, member
        passed = passed or frame.barrier
        frame = frame.parent
    return Uncaptured() if uncaptured else None


def lookup_module(frame: Frame | None, name: str) -> LocalScope | None:
    """Return the inline module called `name`, or None if it is undefined or shadowed."""
    scope = scope_of_module(frame, name)
    return scope.modules[name] if scope is not None else None


def scope_of_module(frame: Frame | None, name: str) -> LocalScope | None:
    """Return the scope in which `lookup_module` finds `name`, or None."""
    passed = False
    while frame is not None:
        if name in frame.names and not passed:
            return None
        if frame.scope is not None and name in frame.scope.modules:
            return frame.scope
        if frame.scope is not None and name in frame.scope.qualifiers:
            return None
        passed = passed or frame.barrier
        frame = frame.parent
    return None


def lookup_qualifier(frame: Frame | None, name: str) -> str:
    """Return the lifted name of a qualifier that an enclosing module or block imports.

    Any other name is returned unchanged.
    """
    passed = False
    while frame is not None:
        if name in frame.names and not passed:
            return name
        if frame.scope is not None and name in frame.scope.qualifiers:
            return frame.scope.prefix + name
        passed = passed or frame.barrier
        frame = frame.parent
    return name


def bound_names(pattern: tree.Pattern) -> list[str]:
    """Return the names that a pattern binds. Every unqualified name is treated as a binding."""
    names: list[str] = []
    stack: list[tree.Node] = [pattern]
    while stack:
        node = stack.pop()
        if isinstance(node, tree.PName | tree.PAs):
            names.append(node.name)
        stack.extend(children(node))
    return names
