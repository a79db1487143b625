"""Dictionary parameters of the functions that are lowered, behind those that the program writes.

What stands for methods comes first (`meshc.types.dictionaries.passing`). Behind it are decoders,
then encoders and zeros, which have defaults: `json_value`, which goes by the value's class, and
None, with which `Map.get` of a missing key is a panic. Callers pass what differs from these. Who
calls a function without knowing types has no decoder: then it is a panic to use it.
"""

from __future__ import annotations

import ast
from collections.abc import Sequence

from meshc.lower.core import DictionaryScope, Lowerer
from meshc.lower.json.decoders import decoder
from meshc.lower.json.encoders import encoder
from meshc.types.constraints.traits import ZEROS
from meshc.types.dictionaries.type_evidence import decides
from meshc.types.environment.refs import Dictionary, TypeEvidence
from meshc.types.terms.term import TCon, TVar, Type

Taken = list[tuple[str, Dictionary]]
"""The Python names of dictionary parameters."""


def take_dictionaries(f: Lowerer, dictionaries: Sequence[Dictionary]) -> Taken:
    """Name the dictionary parameters of a function that is about to be lowered by `f`."""
    methods, decoders = dict(f.told.methods), dict(f.told.decoders)
    encoders, zeros = dict(f.told.encoders), dict(f.told.zeros)
    taken: Taken = []
    for each in dictionaries:
        if each.method:
            name = methods[each] = f.names.claim(each.method)
        elif each.trait == "FromJson":
            name = decoders[each.variable] = f.names.claim("decode")
        elif each.trait == "ToJson":
            name = encoders[each.variable] = f.names.claim("encode")
        else:
            name = zeros[each.variable] = f.names.claim("zero")
        taken.append((name, each))
    f.told = DictionaryScope(methods, decoders, encoders, zeros)
    return taken


def add_dictionaries(f: Lowerer, arguments: ast.arguments, taken: Taken) -> None:
    """Give a lowered function its dictionary parameters."""
    for name, each in taken:
        arguments.args.append(ast.arg(name, None, None, **f.py.place))
        if each.trait == "FromJson":
            unknown = f.runtime("meshrt.json.decode", "json_to_unknown")
            arguments.defaults.append(f.py.name(unknown))
        elif each.trait == "ToJson":
            json_value = f.runtime("meshrt.json.encode", "json_value")
            arguments.defaults.append(f.py.name(json_value))
        elif not each.method:
            arguments.defaults.append(f.py.constant(None))


def of_type(f: Lowerer, passed: TypeEvidence) -> ast.expr:
    """The decoder, the encoder or the zero of a type."""
    if passed.trait == "FromJson":
        return decoder(f.module, passed.type, f.told.decoders)
    if passed.trait == "ToJson":
        return encoder(f.module, passed.type, f.told.encoders)
    return zero(f, passed.type) or f.py.constant(None)


def is_default(f: Lowerer, passed: TypeEvidence) -> bool:
    """Whether the default does for a type."""
    known = f.told.encoders if passed.trait == "ToJson" else f.told.zeros
    return not decides(passed.type, passed.trait, known.__contains__)


def zero(f: Lowerer, type_: Type | None) -> ast.expr | None:
    """The zero of Int, Float, Bool or Decimal, or the parameter for that of a type parameter; None
    of any other type."""
    if isinstance(type_, TVar) and type_ in f.told.zeros:
        return f.py.name(f.told.zeros[type_])
    if not isinstance(type_, TCon) or type_.module is not None:
        return None
    if type_.name == "Decimal":
        made = f.module.names.import_name("meshrt.values.decimal", "decimal_of", "Decimal_of")
        return f.py.call(made, [f.py.constant(0)])
    return f.py.constant(ZEROS[type_.name]) if type_.name in ZEROS else None
