"""Module interface fingerprints.

A fingerprint is a textual form of everything that other modules can observe. While it is unchanged,
dependent modules need not be rechecked.
"""

from __future__ import annotations

from typing import NamedTuple

from meshc.source import Source
from meshc.syntax import tree
from meshc.types.environment.declarations import Interface
from meshc.types.environment.functions import Functions
from meshc.types.invalidation import Declared, declared_types
from meshc.types.terms.print import bound_kinds, show_result, show_scheme, show_signature
from meshc.types.terms.term import Scheme, Type

_DECLARATIONS = (tree.StructDef, tree.SumDef, tree.AliasDef, tree.InterfaceDef, tree.ImplDef)


class ModuleInterface(NamedTuple):
    """The fingerprint of a module.

    Attributes:
        shape: Its interfaces and impls, which affect all modules.
        types: Its types, which affect all modules.
        values: Its functions, actors, supervisors and services, which affect only its importers.
        lost: Names hidden by syntax errors. They affect only modules that have errors.
    """

    shape: tuple[str, ...]
    types: Declared
    values: Declared
    lost: frozenset[str]


def interface_of(source: Source, module: tree.Module, interface: Interface) -> ModuleInterface:
    """Return the fingerprint of a type-checked module."""
    text = source.text
    types, others = declared_types(
        (item for item in module.items if isinstance(item, _DECLARATIONS)), text
    )
    shape = [text[slice(*item.span)] for item in others]
    shape += [
        _functions(functions) for impl in interface.impls for functions in impl.methods.values()
    ]
    shape += sorted(map(str, interface.dispatched))
    shape += sorted(map(str, interface.selected.items()))
    values = {name: _functions(functions) for name, functions in interface.functions.items()}
    values |= {name: _type(actor.type) for name, actor in interface.actors.items()}
    values |= {name: f"supervisor{_type(s.type)}" for name, s in interface.supervisors.items()}
    for name, service in interface.services.items():
        clients = [
            f"{c.handler and c.handler.kind} {c.ref.name}{_type(c.type)}"
            for c in service.clients.values()
        ]
        values[name] = f"{name}{clients}{service.entity and service.entity.stored_name}"
    return ModuleInterface(tuple(shape), types, values, module.lost)


def _functions(functions: Functions) -> str:
    parts = [
        f"{arity}{overload.public}{_type(overload.type)}{len(overload.dictionaries)}"
        for arity, overload in functions.overloads.items()
    ]
    return f"{functions.name}{parts}"


def _type(type_: Scheme | Type) -> str:
    kinds = bound_kinds(type_)
    shown = show_signature(type_), show_result(type_), show_scheme(type_, qualified=True)
    return f"{shown}{kinds}"
