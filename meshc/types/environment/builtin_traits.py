"""The traits that the language itself declares.

Which built-in types have them is the business of `meshc.types.constraints.traits`; here they are
given the shape of interfaces, so that a program's own impls of them are checked like any other.
"""

from __future__ import annotations

from collections.abc import Mapping

from meshc.types.environment.traits import TraitInfo, TraitMethod
from meshc.types.terms.term import (
    BOOL,
    GENERIC,
    INT,
    ORDERING,
    STRING,
    TFun,
    TVar,
    Type,
    option_of,
    result_of,
)

# No use sees these: it puts types of its own in their place.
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
    gives: Type,
    static: bool = False,
    required: bool = True,
    own: tuple[TVar, ...] = (),
) -> TraitMethod:
    """A method; `own` are type variables of its own, not of its trait."""
    type_ = TFun(params if static else (_SELF, *params), gives)
    return TraitMethod(name, type_, not static, required, own)


_TRAITS = (
    *(
        _trait(name, _method(name.lower(), _SELF, gives=_OUTPUT), optional={"Output": _OUTPUT})
        for name in ("Add", "Sub", "Mul", "Div", "Mod")
    ),
    _trait("Neg", _method("neg", gives=_OUTPUT), optional={"Output": _OUTPUT}),
    _trait("Not", _method("not", gives=BOOL)),
    _trait("Eq", _method("eq", _SELF, gives=BOOL)),
    _trait(
        "Ord",
        _method("lt", _SELF, gives=BOOL),
        _method("compare", _SELF, gives=ORDERING, required=False),
    ),
    _trait("Display", _method("to_string", gives=STRING)),
    _trait("Debug", _method("inspect", gives=STRING)),
    _trait("Hash", _method("hash", gives=INT)),
    _trait("Default", _method("default", gives=_SELF, static=True)),
    _trait("From", _method("from", _PARAM, gives=_SELF, static=True), params=(_PARAM,)),
    _trait("Into", _method("into", gives=_PARAM), params=(_PARAM,)),
    _trait(
        "TryFrom",
        _method("try_from", _PARAM, gives=result_of(_SELF, _ERROR), static=True, own=(_ERROR,)),
        params=(_PARAM,),
    ),
    _trait(
        "TryInto",
        _method("try_into", gives=result_of(_PARAM, _ERROR), own=(_ERROR,)),
        params=(_PARAM,),
    ),
    _trait("Iterator", _method("next", gives=option_of(_ITEM)), associated={"Item": _ITEM}),
    _trait("Iterable", _method("iter", gives=_ITER), associated={"Item": _ITEM, "Iter": _ITER}),
)
KNOWN: dict[str, TraitInfo] = {trait.name: trait for trait in _TRAITS}
