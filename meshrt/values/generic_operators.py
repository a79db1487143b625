"""Operators and method dispatch for operands of a generic type.

In `fn add(a, b) = a + b`, the operands may be Ints in one call and Floats in another. Generated
code then calls these functions, which dispatch on the value's class. An `impl` of Add or a similar
trait is installed as a Python operator (`meshrt.values.implement`). When the type is known,
generated code uses Python's operators and `meshrt.values.number` directly.
"""

from __future__ import annotations

from meshrt.values.number import (
    INT_MAX,
    INT_MIN,
    divide,
    float_divide,
    float_remainder,
    not_equal_float,
    remainder,
    wrap,
)
from meshrt.values.panic import Panic
from meshrt.values.structural import equal, less

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

__mesh_preemptible__ = True


class MethodTable(dict[type, "Callable[..., Any]"]):
    """The dispatch table for one method name, keyed by the class of the receiver.

    A function in a struct field of that name takes precedence over an impl, and an impl over the
    standard library.

    `methods` returns a pair for each trait that has the method: the trait's dispatch table, and a
    function that calls through it. Those tables are complete only after all modules are imported.
    `otherwise` is the fallback for all other classes.
    """

    def __init__(
        self,
        name: str,
        functions: dict[type, Callable[..., Any]],
        methods: Callable[[], tuple[tuple[dict[type, Any], Callable[..., Any]], ...]] | None = None,
        otherwise: Callable[..., Any] | None = None,
    ) -> None:
        super().__init__(functions if methods is None else {})
        self._name = name
        self._functions = functions
        self._methods = methods
        self._otherwise = otherwise

    def __missing__(self, cls: type) -> Callable[..., Any]:
        method = self[cls] = self._find(cls)
        return method

    def _find(self, cls: type) -> Callable[..., Any]:
        fields = getattr(cls, "mesh_fields", ())
        if self._name in fields:
            slot = cls.__dict__["__slots__"][fields.index(self._name)]
            return lambda receiver, *arguments: getattr(receiver, slot)(*arguments)
        for table, method in self._methods() if self._methods is not None else ():
            try:
                table[cls]
            except KeyError:
                continue
            return method
        function = self._functions.get(cls, self._otherwise)
        if function is None:
            raise Panic(f"no method {self._name} on a value of type {cls.__name__}")
        return function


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


def generic_not_equal(a: Any, b: Any) -> bool:
    """Return `a != b`, which is false if either operand is NaN."""
    return not_equal_float(a, b) if a.__class__ is float else not equal(a, b)


def generic_at_most(a: Any, b: Any) -> bool:
    """Return `a <= b`, which is false if either operand is NaN."""
    return bool(a <= b) if a.__class__ is float else not less(b, a)


def generic_at_least(a: Any, b: Any) -> bool:
    """Return `a >= b`, which is false if either operand is NaN."""
    return bool(a >= b) if a.__class__ is float else not less(a, b)
