"""Declarations of the built-in traits.

They are represented as interfaces, so user impls of them are checked like any other impl.
`meshc.types.constraints.traits` defines which built-in types implement them.
"""

from collections.abc import Mapping

from meshc.types.environment.traits import TraitInfo, TraitMethod
from meshc.types.terms.term import (
    BOOL,
    CONCRETE,
    DEBUG_TEXT,
    DESCRIPTOR,
    EQUALITY,
    ERROR_TEXT,
    FLOAT,
    GENERIC,
    INT,
    METHOD,
    ORDERING,
    SENT,
    STRING,
    TEXT,
    ZERO,
    TCon,
    TFun,
    TVar,
    Type,
    list_of,
    map_of,
    option_of,
    result_of,
)
from meshrt.library.types import LIBRARY_TYPES

# These variables can be shared, because every use substitutes its own types for them.
_SELF, _PARAM, _ERROR, _OUTPUT, _ITEM, _ITER = (TVar(GENERIC) for _ in range(6))


def _trait(
    name: str,
    *methods: TraitMethod,
    params: tuple[TVar, ...] = (),
    associated: Mapping[str, TVar] = {},
    optional: Mapping[str, TVar] = {},
) -> TraitInfo:
    return TraitInfo(
        name,
        name,
        None,
        _SELF,
        params,
        {**associated, **optional},
        methods={method.name: method for method in methods},
        optional=frozenset(optional),
    )


def _method(
    name: str,
    *params: Type,
    returns: Type,
    static: bool = False,
    required: bool = True,
    variables: tuple[TVar, ...] = (),
) -> TraitMethod:
    """Create a trait method. `variables` lists the method's own type variables."""
    type_ = TFun(params if static else (_SELF, *params), returns)
    return TraitMethod(name, type_, not static, required, variables)


_TRAITS = (
    *(
        _trait(name, _method(name.lower(), _SELF, returns=_OUTPUT), optional={"Output": _OUTPUT})
        for name in ("Add", "Sub", "Mul", "Div", "Mod")
    ),
    _trait("Neg", _method("neg", returns=_OUTPUT), optional={"Output": _OUTPUT}),
    _trait("Not", _method("not", returns=BOOL)),
    _trait("Eq", _method("eq", _SELF, returns=BOOL)),
    _trait(
        "Ord",
        _method("lt", _SELF, returns=BOOL),
        _method("compare", _SELF, returns=ORDERING, required=False),
    ),
    _trait("Display", _method("to_string", returns=STRING)),
    _trait("Debug", _method("inspect", returns=STRING)),
    _trait("Hash", _method("hash", returns=INT)),
    _trait("Default", _method("default", returns=_SELF, static=True)),
    _trait("From", _method("from", _PARAM, returns=_SELF, static=True), params=(_PARAM,)),
    _trait("Into", _method("into", returns=_PARAM), params=(_PARAM,)),
    _trait(
        "TryFrom",
        _method(
            "try_from", _PARAM, returns=result_of(_SELF, _ERROR), static=True, variables=(_ERROR,)
        ),
        params=(_PARAM,),
    ),
    _trait(
        "TryInto",
        _method("try_into", returns=result_of(_PARAM, _ERROR), variables=(_ERROR,)),
        params=(_PARAM,),
    ),
    _trait("Iterator", _method("next", returns=option_of(_ITEM)), associated={"Item": _ITEM}),
    _trait("Iterable", _method("iter", returns=_ITER), associated={"Item": _ITEM, "Iter": _ITER}),
)
BUILT_IN_TRAITS: dict[str, TraitInfo] = {trait.name: trait for trait in _TRAITS}

_FROM_ROW = _method(
    "from_row", map_of(STRING, STRING), returns=result_of(_SELF, STRING), static=True
)
_LISTS = ("fields", "field_types", "column_types", "relationships", "relationship_meta")
_SCHEMA = {"table": STRING, "primary_key": STRING, **dict.fromkeys(_LISTS, list_of(STRING))}
_CONSTANTS = (_method(f"__{name}__", returns=type_, static=True) for name, type_ in _SCHEMA.items())
DERIVED = {"Row": _trait("Row", _FROM_ROW), "Schema": _trait("Schema", *_CONSTANTS)}
"""The traits that only `deriving` provides. They have no impls, so only a bound refers to them."""

BUILT_IN_CONVERSIONS: dict[str, tuple[TCon, frozenset[str]]] = {
    "Float": (FLOAT, frozenset({"Int"})),
    "String": (STRING, frozenset({"Int", "Float", "Bool"})),
}
"""The types that implement `From` without an impl, each with the names of its sources."""

RUNTIME_TRAITS = frozenset(
    {
        *("Display", "Debug", "Eq", "Ord", "Hash", "Iterable", "Iterator"),
        *("Add", "Sub", "Mul", "Div", "Mod", "Neg"),
    }
)
"""The traits whose impls are registered with the runtime (`meshrt.values.implement`)."""

OPTIONAL_TRAITS = RUNTIME_TRAITS | {TEXT, DEBUG_TEXT, ERROR_TEXT, EQUALITY, METHOD}
"""The traits whose dictionary may be None, which means the runtime's own implementation."""

EVIDENCE = (SENT, "FromJson", "ToJson", ZERO, CONCRETE, DESCRIPTOR)
"""The traits whose dictionary is one value that lowering derives from the structure of a type."""

WITHOUT_DEFAULT = ("FromJson", CONCRETE)
"""The evidence that every caller must pass, so its type must be known."""

RESERVED_KEYS = frozenset({*BUILT_IN_TRAITS, CONCRETE, "Json", *DERIVED}).union(
    *(type_.traits for type_ in LIBRARY_TYPES.values())
)
"""The keys of all traits that the compiler knows, including those without an interface."""
