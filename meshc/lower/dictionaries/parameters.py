"""Dictionary parameters, which follow the declared parameters of a generic function.

`meshc.types.dictionaries.passing.parameters` defines their order. Each has a default for callers
without types, and other callers omit the trailing arguments that equal it:

* An interface has its `ClassDictionary`. A built-in trait has None, for the runtime's own version.
* The default encoder is `json_value`, which dispatches on the value's class.
* The default zero is None, with which an empty sum is the Int 0.
* The default decoder panics.
"""

import ast
from collections.abc import Sequence
from copy import copy
from dataclasses import replace

from meshc.lower.core import DictionaryScope, Lowerer
from meshc.lower.foreign.descriptors import descriptor
from meshc.lower.foreign.messages import message_descriptor
from meshc.lower.foreign.names import parse_expression
from meshc.lower.json.decoders import decoder
from meshc.lower.json.encoders import dictionary_encoder
from meshc.types.constraints.impl_lookup import trait_name
from meshc.types.constraints.traits import SUMMED, ZEROS
from meshc.types.environment.builtin_traits import EVIDENCE, OPTIONAL_TRAITS
from meshc.types.environment.refs import Dictionary
from meshc.types.terms.print import show_identity
from meshc.types.terms.term import (
    CONCRETE,
    DESCRIPTOR,
    SENT,
    SHARED_ENCODINGS,
    STARTED,
    ZERO,
    TCon,
    TVar,
    Type,
    all_subterms,
    free_variables,
)

DICTIONARIES = "meshrt.values.dictionaries"

# The names of the parameters for the traits in `EVIDENCE`, in that order.
_EVIDENCE_NAMES = ("message_type", "decode", "encode", "zero", "type_name", "descriptor")

DictionaryParams = list[tuple[str, Dictionary]]
"""Dictionary parameters, each with its Python name."""


def declare_dictionaries(f: Lowerer, dictionaries: Sequence[Dictionary]) -> DictionaryParams:
    """Allocate names for a function's dictionary parameters and bring them into scope in `f`."""
    scope = f.dictionary_scope = DictionaryScope._make(map(copy, f.dictionary_scope))
    taken: DictionaryParams = []
    for dictionary in f.module.emitted(dictionaries):
        assert isinstance(dictionary.type, TVar)
        if dictionary.trait in EVIDENCE:
            at = EVIDENCE.index(dictionary.trait)
            name = scope.evidence()[at][dictionary.type] = f.names.claim(_EVIDENCE_NAMES[at])
        else:
            name = scope.methods[dictionary] = f.names.claim(_base_name(dictionary))
        taken.append((name, dictionary))
    f.dictionary_params = [name for name, _ in taken]
    return taken


def _base_name(dictionary: Dictionary) -> str:
    method = dictionary.method
    word = trait_name(dictionary.trait).strip("<>").lower()
    return (
        f"{method if isinstance(method, str) else method.name}_impl" if method else f"{word}_impl"
    )


def add_dictionaries(f: Lowerer, arguments: ast.arguments, taken: DictionaryParams) -> None:
    """Append the dictionary parameters to the signature of a lowered function."""
    for name, dictionary in taken:
        arguments.args.append(ast.arg(name, None, None, **f.py.place))
        arguments.defaults.append(default_value(f, dictionary.trait))


def default_value(f: Lowerer, trait: str) -> ast.expr:
    """Return the dictionary that serves a caller who does not know the type."""
    if trait == "FromJson":
        return f.py.name(f.runtime("meshrt.values.json.decode", "json_to_unknown"))
    if trait == "ToJson":
        return f.py.name(f.runtime("meshrt.values.json.encode", "json_value"))
    if trait in ("", STARTED, *EVIDENCE) or trait in OPTIONAL_TRAITS:
        return f.py.constant(None)
    if "." not in trait:
        return f.py.name(f.runtime(DICTIONARIES, "UNKNOWN"))
    return f.py.name(f.module.definition(f.module.effects.traits[trait], ("table", trait)))


def parameter_for(f: Lowerer, needed: Dictionary) -> Dictionary | None:
    """Return the parameter in scope that provides a trait for a type variable, or None."""
    scope = f.dictionary_scope.methods
    if needed in scope:
        return needed
    # A part of the signature can be unknown, if no dictionary depends on it.
    similar = replace(needed, signature=None)
    return next((other for other in scope if replace(other, signature=None) == similar), None)


def evidence_value(f: Lowerer, passed: Dictionary) -> ast.expr:
    """Return the decoder, encoder, zero, printed type or descriptor that `passed` requests."""
    if passed.trait == "FromJson" and is_default(f, passed):
        return default_value(f, passed.trait)
    if passed.trait == "FromJson":
        return decoder(f.module, passed.type, f.dictionary_scope.decoders)
    if passed.trait == "ToJson":
        return dictionary_encoder(f.module, passed.type, f.dictionary_scope.encoders)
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


def is_default(f: Lowerer, passed: Dictionary) -> bool:
    """Return whether the parameter's default is correct for this type, or the best there is."""
    scope, trait, type_ = f.dictionary_scope, passed.trait, passed.type
    if trait not in EVIDENCE:
        if isinstance(type_, TVar):
            return parameter_for(f, passed) is None
        instance = f.module.typed.resolved.get(passed)
        return instance is None or (instance.is_structure and not f.module.effects.passes_optional)
    if trait == SENT:
        return message_descriptor(f, type_) == "None"
    if trait == "FromJson":
        return not scope.decoders.keys() >= set(free_variables([type_]))
    if trait == ZERO:
        return (
            type_ not in scope.zeros
            if isinstance(type_, TVar)
            else getattr(type_, "built_in", "") not in SUMMED
        )
    # Json and DateTime share their classes with String and Int.
    return trait == "ToJson" and not any(
        part in scope.encoders
        if isinstance(part, TVar)
        else getattr(part, "built_in", "") in SHARED_ENCODINGS
        for part in all_subterms([type_])
    )


def has_evidence(f: Lowerer, needed: Dictionary) -> bool:
    """Return whether a parameter in scope provides this evidence for a type variable."""
    return needed.type in f.dictionary_scope.evidence()[EVIDENCE.index(needed.trait)]


def zero(f: Lowerer, type_: Type | None) -> ast.expr | None:
    """Return the zero value of Int, Float, Decimal or a type parameter, otherwise None."""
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
