"""Dictionary parameters, which follow the declared parameters of a generic function.

Method parameters come first (`meshc.types.dictionaries.passing`), then the types of messages,
decoders, encoders, zero values, printed types and the descriptors for conversions to Python.

The default encoder is `json_value`, which dispatches on the value's class. The default zero
is None, which causes `Map.get` to panic on a missing key. Callers pass only the arguments that
differ from the defaults. A caller without type information cannot supply a decoder, and the default
decoder panics when used.
"""

from __future__ import annotations

import ast
from collections.abc import Sequence

from meshc.lower.core import DictionaryScope, Lowerer
from meshc.lower.foreign.descriptors import descriptor
from meshc.lower.foreign.messages import message_descriptor
from meshc.lower.foreign.names import parse_expression
from meshc.lower.json.decoders import decoder
from meshc.lower.json.encoders import encoder
from meshc.types.constraints.traits import ZEROS
from meshc.types.dictionaries.type_evidence import decides
from meshc.types.environment.refs import Dictionary, TypeEvidence
from meshc.types.terms.print import show_identity
from meshc.types.terms.term import CONCRETE, DESCRIPTOR, SENT, TCon, TVar, Type, free_variables

DictionaryParams = list[tuple[str, Dictionary]]
"""Dictionary parameters, each with its Python name."""


def declare_dictionaries(f: Lowerer, dictionaries: Sequence[Dictionary]) -> DictionaryParams:
    """Allocate names for a function's dictionary parameters and bring them into scope in `f`."""
    methods, decoders = dict(f.dictionary_scope.methods), dict(f.dictionary_scope.decoders)
    encoders, zeros = dict(f.dictionary_scope.encoders), dict(f.dictionary_scope.zeros)
    printed = dict(f.dictionary_scope.printed)
    descriptors, sent = dict(f.dictionary_scope.descriptors), dict(f.dictionary_scope.sent)
    taken: DictionaryParams = []
    for dictionary in dictionaries:
        if dictionary.method:
            name = methods[dictionary] = f.names.claim(dictionary.method)
        elif dictionary.trait == "FromJson":
            name = decoders[dictionary.variable] = f.names.claim("decode")
        elif dictionary.trait == "ToJson":
            name = encoders[dictionary.variable] = f.names.claim("encode")
        elif dictionary.trait == CONCRETE:
            name = printed[dictionary.variable] = f.names.claim("type_name")
        elif dictionary.trait == DESCRIPTOR:
            name = descriptors[dictionary.variable] = f.names.claim("descriptor")
        elif dictionary.trait == SENT:
            name = sent[dictionary.variable] = f.names.claim("message_type")
        else:
            name = zeros[dictionary.variable] = f.names.claim("zero")
        taken.append((name, dictionary))
    f.dictionary_scope = DictionaryScope(
        methods, decoders, encoders, zeros, printed, descriptors, sent, f.dictionary_scope.received
    )
    return taken


def add_dictionaries(f: Lowerer, arguments: ast.arguments, taken: DictionaryParams) -> None:
    """Append the dictionary parameters to the signature of a lowered function."""
    for name, dictionary in taken:
        arguments.args.append(ast.arg(name, None, None, **f.py.place))
        if dictionary.trait == "FromJson":
            unknown = f.runtime("meshrt.json.decode", "json_to_unknown")
            arguments.defaults.append(f.py.name(unknown))
        elif dictionary.trait == "ToJson":
            json_value = f.runtime("meshrt.json.encode", "json_value")
            arguments.defaults.append(f.py.name(json_value))
        elif not dictionary.method:
            arguments.defaults.append(f.py.constant(None))


def evidence_value(f: Lowerer, passed: TypeEvidence) -> ast.expr:
    """Return the decoder, encoder, zero, printed type or descriptor that `passed` requests."""
    if passed.trait == "FromJson":
        return decoder(f.module, passed.type, f.dictionary_scope.decoders)
    if passed.trait == "ToJson":
        return encoder(f.module, passed.type, f.dictionary_scope.encoders)
    if passed.trait == CONCRETE:
        return _printed_type(f, passed.type)
    if passed.trait == DESCRIPTOR:
        known = f.dictionary_scope.descriptors.get
        return parse_expression(f, descriptor(f.module, passed.type, known))
    if passed.trait == SENT:
        return parse_expression(f, message_descriptor(f, passed.type))
    return zero(f, passed.type) or f.py.constant(None)


def _printed_type(f: Lowerer, type_: Type) -> ast.expr:
    """Return the string that identifies `type_`, with those of its type parameters filled in."""
    variables = free_variables([type_])
    text = show_identity(type_, {variable: f"{{{at}}}" for at, variable in enumerate(variables)})
    if not variables:
        return f.py.constant(text)
    type_names = f.dictionary_scope.printed
    parts = [
        f.py.name(type_names[v]) if v in type_names else f.py.constant(None) for v in variables
    ]
    fill = f.runtime("meshrt.values.structs.typed_names", "fill_type")
    return f.py.call(fill, [f.py.constant(text), *parts])


def is_default(f: Lowerer, passed: TypeEvidence) -> bool:
    """Return whether the parameter's default is correct for this type."""
    if passed.trait == SENT:
        return message_descriptor(f, passed.type) == "None"
    in_scope = f.dictionary_scope.encoders if passed.trait == "ToJson" else f.dictionary_scope.zeros
    return not decides(passed.type, passed.trait, in_scope.__contains__)


def zero(f: Lowerer, type_: Type | None) -> ast.expr | None:
    """Return the zero value of Int, Float, Bool, Decimal or a type parameter, otherwise None."""
    if isinstance(type_, TVar) and type_ in f.dictionary_scope.zeros:
        return f.py.name(f.dictionary_scope.zeros[type_])
    if not isinstance(type_, TCon) or type_.module is not None:
        return None
    if type_.built_in == "Decimal":
        constructor = f.module.names.import_name(
            "meshrt.values.decimal", "decimal_of", "Decimal_of"
        )
        return f.py.call(constructor, [f.py.constant(0)])
    return f.py.constant(ZEROS[type_.built_in]) if type_.built_in in ZEROS else None
