"""Operators and method dispatch for operands of a generic type.

In `fn add(a, b) = a + b`, the operands may be Ints in one call and Floats in another. Generated
code then calls these functions, which dispatch on the value's class. An `impl` of Add or a similar
trait is installed as a Python operator (`meshrt.values.implement`). When the type is known,
generated code uses Python's operators and `meshrt.values.number` directly.
"""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.values.number import (
    INT_MAX,
    INT_MIN,
    divide,
    float_divide,
    float_remainder,
    remainder,
    wrap,
)
from meshrt.values.panic import Panic
from meshrt.values.structural import at_least
lazy from meshrt.values.dictionaries import ClassDictionary, Dictionary

__mesh_preemptible__ = True


class MethodTable(dict[type, "Callable[..., Any]"]):
    """The dispatch table for one method name, keyed by the class of the receiver.

    A function in a struct field of that name takes precedence over an impl, and an impl over the
    standard library.

    `otherwise` is the function for all other classes. `traits` has a pair for each interface with
    the method: its default dictionary, and the wrapper for its functions if they may suspend.
    """

    def __init__(
        self,
        name: str,
        functions: dict[type, Callable[..., Any]],
        otherwise: Callable[..., Any] | None = None,
        *traits: tuple[ClassDictionary, Callable[..., Any] | None],
    ) -> None:
        super().__init__(functions)
        self._name = name
        self._otherwise = otherwise
        self._traits = traits

    def select(self, dictionary: Dictionary | None, cls: type) -> Callable[..., Any]:
        """Return the method in the caller's dictionary, or else the one for the receiver's class.

        The dictionary is empty for a type without an impl, and None if the caller knows no types.
        """
        if dictionary:
            return dictionary[self._name]
        is_field = self._name in getattr(cls, "mesh_fields", ())
        for by_class, wrapper in self._traits if dictionary is None and not is_field else ():
            if impl := by_class.find(cls):
                return impl[self._name] if wrapper is None else wrapper(impl[self._name])
        return self[cls]

    def __missing__(self, cls: type) -> Callable[..., Any]:
        fields = getattr(cls, "mesh_fields", ())
        method = self._otherwise
        if self._name in fields:
            slot = cls.__dict__["__slots__"][fields.index(self._name)]
            return self.setdefault(cls, lambda value, *rest: getattr(value, slot)(*rest))
        if method is None:
            raise Panic(f"no method {self._name} on a value of type {cls.__name__}")
        self[cls] = method
        return method


def generic_add(a: Any, b: Any) -> Any:
    """Return `a + b`, wrapping Ints to 64 bits."""
    result = a + b
    return result if a.__class__ is not int or INT_MIN <= result <= INT_MAX else wrap(result)


def generic_subtract(a: Any, b: Any) -> Any:
    """Return `a - b`, wrapping Ints to 64 bits."""
    result = a - b
    return result if a.__class__ is not int or INT_MIN <= result <= INT_MAX else wrap(result)


def generic_multiply(a: Any, b: Any) -> Any:
    """Return `a * b`, wrapping Ints to 64 bits."""
    result = a * b
    return result if a.__class__ is not int or INT_MIN <= result <= INT_MAX else wrap(result)


def generic_quotient(a: Any, b: Any) -> Any:
    """Return `a / b`. Raises ZeroDivisionError for an Int divisor of 0."""
    if a.__class__ is int:
        return divide(a, b)
    return float_divide(a, b) if a.__class__ is float else a / b


def generic_modulo(a: Any, b: Any) -> Any:
    """Return `a % b`. Raises ZeroDivisionError for an Int divisor of 0."""
    if a.__class__ is int:
        return remainder(a, b)
    return float_remainder(a, b) if a.__class__ is float else a % b


def generic_negate(a: Any) -> Any:
    """Return `-a`, wrapping an Int to 64 bits."""
    return -a if a.__class__ is not int else wrap(-a)


def generic_concatenate(a: Any, b: Any) -> Any:
    """Return `a <> b` for strings or lists."""
    return a + b if a.__class__ is str else a.concat(b)


def generic_at_most(a: Any, b: Any) -> bool:
    """Return `a <= b`, which is false if either operand is NaN."""
    return bool(a <= b) if a.__class__ is float else at_least(b, a)


def generic_at_least(a: Any, b: Any) -> bool:
    """Return `a >= b`, which is false if either operand is NaN."""
    return bool(a >= b) if a.__class__ is float else at_least(a, b)
