"""Member lookup for completion after a dot: module members, variants, fields and methods."""

from collections.abc import Iterator
from typing import NamedTuple

from meshc.library_table import LIBRARY
from meshc.modules.exports import library_modules
from meshc.tools.ide.symbol_info import header_of, library_signature, signatures
from meshc.tools.ide.symbols import Symbol
from meshc.tools.ide.workspace import Analysis
from meshc.tools.library_index import INTERNAL
from meshc.types.constraints.stdlib_signatures import inherited_functions, library_function
from meshc.types.declarations.declarations import public_functions
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.environment.traits import head_of
from meshc.types.resolution.methods_by_receiver import takes
from meshc.types.terms.print import show
from meshc.types.terms.term import Scheme, TCon, TVar, Type, monotype


class Member(NamedTuple):
    """A completion candidate. `kind` is `field`, `method`, `function` or `variant`."""

    name: str
    kind: str
    header: str
    doc: str = ""


def members_of_module(analysis: Analysis, name: str) -> list[Member] | None:
    """Return the members of the module, service or type `name`, or None if it is none of these."""
    meanings = analysis.meanings
    members: list[Member] = []
    is_known = False
    module = analysis.scope.qualifiers.get(name)
    if module is not None:
        is_known = True
        for function, overloads in meanings.modules[module].functions.items():
            if public_functions(overloads) is not None:
                members += _members(analysis, Symbol("function", module, function), "function")
        imported = meanings.modules[module]
        exports = {
            "actor": [*imported.actors],
            "supervisor": [*imported.supervisors],
            "service": [*imported.services],
            "type": [type_name for type_name, _ in imported.public_types()],
            "variant": [variant.ref.name for variant in imported.constructors()],
        }
        for kind, names in exports.items():
            members += [Member(member, kind, f"{kind} {member}") for member in names]
    service = meanings.service(name)
    if service is not None:
        is_known = True
        clients = meanings.modules[service.module].services[service.name].clients
        for client in clients:
            symbol = Symbol("client", service.module, client, service.name)
            members += _members(analysis, symbol, "function")
    type_ = meanings.type_named((name,)) if name[:1].isupper() else None
    interface = meanings.modules.get(type_.module) if type_ is not None else None
    info = interface.types.get(type_.name) if interface is not None and type_ is not None else None
    if isinstance(info, SumInfo):
        is_known = True
        members += [Member(variant, "variant", name) for variant in info.variants]
    if name in library_modules() and service is None and module is None:
        is_known = True
        members += library_members(name)
    return members if is_known else None


def _members(analysis: Analysis, symbol: Symbol, kind: str) -> Iterator[Member]:
    for signature in signatures(analysis, symbol)[:1]:
        yield Member(symbol.name, kind, header_of(signature), signature.doc)


def library_members(module: str) -> list[Member]:
    """Return the functions of a standard library module."""
    members = []
    inherited = {f"Iter.{name}" for name in inherited_functions(module)}
    for name, function in LIBRARY.items():
        owner, _, short = name.rpartition(".")
        if (owner == module or name in inherited) and "/" not in short and name not in INTERNAL:
            doc = library_signature(function).doc
            members.append(Member(short, "function", function.heading, doc))
    return members


def library_methods(type_name: str) -> Iterator[Member]:
    """Yield the standard library functions that are methods of a built-in type."""
    for member in library_members(type_name):
        function = library_function(f"{type_name}.{member.name}")
        if function is not None and takes(function, TCon(type_name)):
            yield member._replace(kind="method")


def members_of_value(analysis: Analysis, type_: Type | Scheme | None) -> list[Member]:
    """Return the fields of a type, followed by its methods."""
    pruned = monotype(type_) if type_ else None
    if pruned is None or isinstance(pruned, TVar):
        return []
    members: list[Member] = []
    info = analysis.meanings.type_info(pruned)
    if isinstance(info, StructInfo):
        members += [Member(name, "field", show(field)) for name, field in info.fields.items()]
    head = head_of(pruned)
    for interface in analysis.meanings.modules.values():
        for impl in interface.impls:
            if impl.head == head:
                for name in impl.names():
                    if impl.has_self(name):
                        symbol = Symbol("method", impl.trait.module or "", name, impl.trait.key)
                        methods = list(_members(analysis, symbol, "method"))
                        members += methods or [Member(name, "method", impl.trait.name)]
    if head is not None and head[0] is None:
        members += library_methods(head[1])
    return members
