"""The global environment: this module's, other modules' and built-in declarations."""

from collections import ChainMap
from collections.abc import Iterable, Mapping

from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS
from meshc.types.environment.declarations import (
    BUILT_IN_STRUCTS,
    BUILT_IN_SUMS,
    Interface,
    ServiceInfo,
    StructInfo,
    SumInfo,
    TypeInfo,
)
from meshc.types.environment.refs import ClientRef
from meshc.types.environment.traits import SHARED_CLASSES, Head, Traits
from meshc.types.terms.term import TCon, Type, prune
from meshrt.library.types import LIBRARY_TYPES


class Interfaces:
    """The interfaces of the checked modules. A cache depends on the results of these queries."""

    def __init__(self, by_name: Mapping[str, Interface]) -> None:
        self.by_name = by_name

    def having(self, attribute: str) -> list[Interface]:
        """Return the interfaces in which an attribute is true or not empty."""
        return [module for module in self.by_name.values() if getattr(module, attribute)]

    def traits(self, names: Iterable[str]) -> Traits:
        """Return a new index of the traits and impls of some modules."""
        traits = Traits()
        for trait in BUILT_IN_TRAITS.values():
            traits.add_trait(trait)
        for name in names:
            for trait in self.by_name[name].traits.values():
                traits.add_trait(trait)
            for impl in self.by_name[name].impls:
                traits.add_impl(impl)
        return traits


class GlobalEnv:
    """All declarations available while checking a module.

    Args:
        current: The module's own interface.
        program: The interfaces of the modules that were checked earlier.
        sees_all: Whether the module sees all of them, and not only those that it imports.
        cycle: The interfaces that it sees of the members of its import cycle. They have no traits
            or impls, and replace those in `program`.

    Attributes:
        others: The modules that it imports, directly or indirectly. No other module can change
            its meaning.
        modules: The module itself and the `others`.
    """

    def __init__(
        self,
        current: Interface,
        program: Interfaces,
        *,
        sees_all: bool = False,
        cycle: Mapping[str, Interface] | None = None,
    ) -> None:
        self.current = current
        self.program = program
        cycle = cycle or {}
        # A copy of `program.by_name` would make the check depend on every module.
        known = ChainMap(cycle, program.by_name) if cycle else program.by_name  # type: ignore[arg-type]
        names = known if sees_all else reachable_from(current, known)[:-1]
        self.others = {name: known[name] for name in names}
        self.modules: Mapping[str, Interface] = {current.name: current, **self.others}
        self.traits = program.traits([name for name in self.others if name not in cycle])

    def service(self, ref: ClientRef) -> ServiceInfo:
        """Return the service that a client function belongs to."""
        return self.modules[ref.module].services[ref.service]

    def type_of(self, con: TCon) -> TypeInfo | None:
        """Return the declaration of a project type or a built-in struct or sum type, or None."""
        if con.module is None:
            return BUILT_IN_SUMS.get(con.name) or BUILT_IN_STRUCTS.get(con.name)
        module = self.modules.get(con.module)
        return module.types.get(con.name) if module is not None else None

    def class_name(self, head: Head) -> str:
        """Return a name for the run-time classes of a type. Types that share a class share it."""
        module, name = head
        if module is None:
            library = LIBRARY_TYPES.get(SHARED_CLASSES.get(name, name))
            return library.classes[0] if library is not None and library.classes else name
        info = self.type_of(TCon(name, (), module))
        if not isinstance(info, SumInfo) or info.python is None:
            return f"{module}:{name}"
        python = info.python.text.strip()
        return python if "." in python else f"builtins.{python}"

    def struct(self, type_: Type | None) -> StructInfo | None:
        """Return the declaration of a struct type, or None for any other type."""
        info = self.type_of(con) if isinstance(con := type_ and prune(type_), TCon) else None
        return info if isinstance(info, StructInfo) else None

    def sum(self, type_: Type) -> SumInfo | None:
        """Return the declaration of a sum type, or None for any other type."""
        info = self.type_of(con) if isinstance(con := prune(type_), TCon) else None
        return info if isinstance(info, SumInfo) else None

    def derives(self, con: TCon) -> frozenset[str] | None:
        """Return the traits that a project type derives, or None for any other type."""
        if con.module is None:
            return None
        if con.pid is not None:
            return frozenset()
        info = self.type_of(con)
        return info.derives if isinstance(info, StructInfo | SumInfo) else None


def reachable_from(module: Interface, others: Mapping[str, Interface]) -> list[str]:
    """Return the names of the `others` that `module` imports directly or indirectly, and its own.

    Each module follows those that it imports.
    """
    names: list[str] = []
    seen = {module.name}
    stack = [(module.name, iter(module.imports))]
    while stack:
        name = next((name for name in stack[-1][1] if name not in seen and name in others), None)
        if name is None:
            names.append(stack.pop()[0])
        else:
            seen.add(name)
            stack.append((name, iter(others[name].imports)))
    return names
