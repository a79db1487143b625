"""Resolution of the type checker's references, and of names in source code, to symbols."""

from collections.abc import Callable, Iterable, Mapping
from functools import cached_property
from typing import Any

from meshc.modules.scope import ModuleScope
from meshc.tools.ide.symbols import Symbol
from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS
from meshc.types.environment.declarations import (
    BUILT_IN_STRUCTS,
    BUILT_IN_SUMS,
    AliasInfo,
    Interface,
    StructInfo,
    TypeInfo,
)
from meshc.types.environment.refs import (
    ActorRef,
    ClientRef,
    FunctionRef,
    GlobalRef,
    LibraryRef,
    Ref,
    StaticRef,
    StructRef,
    SupervisorRef,
    TraitRef,
    VariantRef,
    target_of,
)
from meshc.types.terms.term import Scheme, TCon, Type, monotype
from meshrt.library.types import LIBRARY_TYPES


class SymbolResolver:
    """The symbol resolver for one module.

    `scope` describes the module's imports. `modules` holds the interfaces of all modules that it
    may refer to, including its own.
    """

    def __init__(self, scope: ModuleScope, modules: Mapping[str, Interface]) -> None:
        self.scope = scope
        self.modules = modules

    # ------------------------------------------------------------ type checker references

    def of_ref(self, ref: Ref | None) -> Symbol | None:
        """Return the symbol of a reference, or None if it is local or anonymous."""
        ref = target_of(ref)
        symbol = _SYMBOLS.get(ref.__class__)
        return symbol(self, ref) if symbol is not None else None

    def _of_function(self, ref: FunctionRef) -> Symbol:
        return self._methods.get((ref.module, ref.name)) or Symbol("function", ref.module, ref.name)

    @cached_property
    def _methods(self) -> dict[tuple[str, str], Symbol]:
        """The interface method that a function implements, by the function's module and name."""
        return dict(_implementations(self.modules.values()))

    def _of_trait(self, key: str, method: str) -> Symbol:
        traits = (trait for other in self.modules.values() for trait in other.traits.values())
        module = next((trait.module for trait in traits if trait.key == key), None)
        return Symbol("method", module or "", method, key)

    # ------------------------------------------------------------ names in source code

    def type_named(self, path: tuple[str, ...]) -> Symbol | None:
        """Resolve the name of a type or interface, like the type checker's `find_type`."""
        name = path[-1]
        scope = self.scope
        if len(path) > 1:
            module = scope.module_of(path[-2], name)
            interface = self.modules.get(module) if module is not None else None
            if interface is not None and name in interface.services:
                return _type_or_trait_symbol(interface, name) or Symbol(
                    "service", interface.name, name
                )
            return _type_or_trait_symbol(interface, name) if interface is not None else None
        local_symbol = _type_or_trait_symbol(self.modules[scope.name], name)
        if local_symbol is not None:
            return local_symbol
        modules = list(scope.visible)
        if name in scope.names:
            modules.append(scope.names[name])
        elif "." in name:
            return self.type_named(tuple(name.rsplit(".", 1)))
        for module in reversed([*scope.reachable(self.modules), *modules]):
            symbol = _type_or_trait_symbol(self.modules[module], name)
            if symbol is not None and (module in modules or symbol.kind == "interface"):
                return symbol
        if name in BUILT_IN_TRAITS:
            return Symbol("interface", "", name)
        if name in BUILT_IN_SUMS:
            return Symbol("sum", "", name)
        if name in BUILT_IN_STRUCTS or name in LIBRARY_TYPES:
            return Symbol("struct", "", name)
        return self.service(name)

    def resolve_import(self, module: str, name: str) -> Symbol | None:
        """Resolve `from module import name` for a module of the project."""
        interface = self.modules.get(module)
        if interface is None:
            return None
        if name in interface.functions:
            return Symbol("function", module, name)
        if name in interface.actors:
            return Symbol("actor", module, name)
        if name in interface.supervisors:
            return Symbol("supervisor", module, name)
        if name in interface.services:
            return Symbol("service", module, name)
        return _type_or_trait_symbol(interface, name)

    def service(self, name: str) -> Symbol | None:
        """Resolve a name to a service, or return None."""
        imported = [self.scope.names[name]] if name in self.scope.names else []
        for module in (self.scope.name, *imported, *self.scope.qualified):
            if name in self.modules[module].services:
                return Symbol("service", module, name)
        return None

    def type_info(self, type_: Type | Scheme | None) -> TypeInfo | None:
        """Return the declaration of a named type, or None."""
        pruned = monotype(type_) if type_ else None
        if not isinstance(pruned, TCon):
            return None
        if pruned.module is None:
            return BUILT_IN_SUMS.get(pruned.name) or BUILT_IN_STRUCTS.get(pruned.name)
        interface = self.modules.get(pruned.module)
        return interface.types.get(pruned.name) if interface is not None else None

    def type_symbol(self, type_: Type | Scheme | None) -> Symbol | None:
        """Return the symbol of a named type, or None."""
        pruned = monotype(type_) if type_ else None
        if not isinstance(pruned, TCon):
            return None
        info = self.type_info(pruned)
        return Symbol(_kind(info) if info else "struct", pruned.module or "", pruned.name)

    def field(self, type_: Type | Scheme | None, name: str) -> Symbol | None:
        """Return the symbol of a struct field, or None if the type is not a struct."""
        info = self.type_info(type_)
        if not isinstance(info, StructInfo):
            return None
        return Symbol("field", info.module or "", name, info.name)


def _kind(info: TypeInfo) -> str:
    if isinstance(info, StructInfo):
        return "struct"
    return "alias" if isinstance(info, AliasInfo) else "sum"


def _type_or_trait_symbol(interface: Interface, name: str) -> Symbol | None:
    info = interface.types.get(name)
    if info is not None:
        return Symbol(_kind(info), interface.name, name)
    return Symbol("interface", interface.name, name) if name in interface.traits else None


def _implementations(
    modules: Iterable[Interface],
) -> Iterable[tuple[tuple[str, str], Symbol]]:
    """Yield the (module, name) of each impl function and default method, with its method symbol."""
    for interface in modules:
        for impl in interface.impls:
            for name, functions in impl.methods.items():
                symbol = Symbol("method", impl.trait.module or "", name, impl.trait.key)
                for overload in functions.overloads.values():
                    yield (overload.ref.module, overload.ref.name), symbol
        for trait in interface.traits.values():
            for name, overload in trait.defaults.items():
                symbol = Symbol("method", trait.module or "", name, trait.key)
                yield (overload.ref.module, overload.ref.name), symbol


_SYMBOLS: dict[type, Callable[[SymbolResolver, Any], Symbol]] = {
    FunctionRef: SymbolResolver._of_function,
    LibraryRef: lambda _, ref: Symbol("function", "", ref.function.name.partition("/")[0]),
    VariantRef: lambda _, ref: Symbol("variant", ref.module or "", ref.name, ref.type_name),
    ClientRef: lambda _, ref: Symbol("client", ref.module, ref.name, ref.service),
    StructRef: lambda _, ref: Symbol("struct", ref.module or "", ref.name),
    TraitRef: lambda resolver, ref: resolver._of_trait(ref.trait, ref.method),
    StaticRef: lambda _, ref: Symbol("derived", "", ref.name, ref.type_name),
    ActorRef: lambda _, ref: Symbol("actor", ref.module, ref.name),
    GlobalRef: lambda _, ref: Symbol("global", ref.module, ref.name),
    SupervisorRef: lambda _, ref: Symbol("supervisor", ref.module, ref.name),
}
