"""Which types have values on both sides, and why others have none."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from meshc.types.terms.term import ANYTHING, UNIT, TCon, TFun, TTuple, TVar, Type, prune

CROSSING = frozenset(
    {
        *("Int", "Float", "String", "Bool", "Bytes", "Atom", "Json", "DateTime", "Decimal"),
        *("Option", "Result", "Ordering", "List", "Map", "Set", "Iter", "Pid", "Python"),
    }
)
"""The types of the library whose values cross."""

NO_TYPE = "the parameter needs a type"
NO_ORIGIN = "no parameter says what this type is"
FUNCTION_RESULT = "declare a type for the function and how it is called"
ASYNC_FUNCTION = "async code cannot call a Mesh function; give it a Pid"
TWO_MEANINGS = "None would have two meanings"
NOTHING_ALIKE = "Python has nothing like it"
ITERATOR_PARAMETER = "give Python a list: `List.collect(iterator)`"
ERROR_TYPE = "an exception becomes a String, a Python, or a type declared for its class"
ASYNC_ITERATOR = "collect the items in a Python function"


@dataclass(frozen=True, slots=True)
class Unmarshallable:
    """A type whose values cannot cross, and why."""

    type: Type
    reason: str


@dataclass(slots=True)
class Marshalling:
    """What is known where a declaration is checked: the type parameters that it declares, those of
    them whose values Python gets, whether it is for async code, and whether Python may give
    functions."""

    declared: set[TVar]
    is_async: bool
    given: set[TVar]
    takes_functions: bool = False

    def refusal(self, type_: Type, *, to_python: bool) -> Unmarshallable | None:
        """What of a type cannot be given to Python, or cannot come from it; None if all can."""
        type_ = prune(type_)
        if isinstance(type_, TCon) and type_.name in ANYTHING:
            return None
        if isinstance(type_, TVar):
            if type_ not in self.declared:
                return Unmarshallable(type_, NO_TYPE)
            return None if to_python or type_ in self.given else Unmarshallable(type_, NO_ORIGIN)
        if isinstance(type_, TFun):
            if not to_python and not self.takes_functions:
                return Unmarshallable(type_, FUNCTION_RESULT)
            if to_python and self.is_async:
                return Unmarshallable(type_, ASYNC_FUNCTION)
            found = self.first(type_.params, to_python=not to_python)
            return found or self.refusal(type_.result, to_python=to_python)
        if isinstance(type_, TTuple):
            return self.first(type_.items, to_python=to_python)
        if type_.module is not None or type_.name == "Result":
            # An object of the program's own, whatever is in it.
            return None
        reason = self._of_library(type_, to_python)
        if reason:
            return Unmarshallable(type_, reason)
        if type_.name == "Pid":
            # Python sends what the process takes; a pid of anything takes it as it is.
            messages = [t for t in type_.args if not isinstance(prune(t), TVar)]
            return self.first(messages, to_python=False) if to_python else None
        return self.first(type_.args, to_python=to_python)

    def first(self, types: Iterable[Type], *, to_python: bool) -> Unmarshallable | None:
        """The first refusal among some types."""
        return next(
            filter(None, (self.refusal(type_, to_python=to_python) for type_ in types)), None
        )

    def _of_library(self, type_: TCon, to_python: bool) -> str:
        if type_.name not in CROSSING:
            return NOTHING_ALIKE
        if type_.name == "Iter":
            if to_python:
                return ITERATOR_PARAMETER
            return ASYNC_ITERATOR if self.is_async else ""
        if type_.name == "Option":
            item = prune(type_.args[0])
            if item == UNIT or (isinstance(item, TCon) and item.name == "Option"):
                return TWO_MEANINGS
        return ""


def given_variables(type_: Type, *, to_python: bool = True) -> set[TVar]:
    """The type variables whose values Python gets with a value of `type_`, or in place of one that
    it gives."""
    type_ = prune(type_)
    if isinstance(type_, TVar):
        return {type_} if to_python else set()
    if isinstance(type_, TFun):
        parts = [(part, not to_python) for part in type_.params] + [(type_.result, to_python)]
    elif isinstance(type_, TTuple):
        parts = [(part, to_python) for part in type_.items]
    else:
        parts = [(part, to_python) for part in type_.args]
    return {found for part, way in parts for found in given_variables(part, to_python=way)}
