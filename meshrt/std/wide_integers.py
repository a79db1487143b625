"""`U64`, `U128` and `I128`: integers beyond the range of Int, with checked arithmetic.

The three modules have the same functions. An error names its type in lower case.
"""

lazy from collections.abc import Callable

from meshrt.library.functions import mesh
from meshrt.values import INT_MAX, INT_MIN, Err, Ok, Variant
from meshrt.values.wide_integers import I128, U64, U128, WIDE_INTEGERS, WideInteger

__mesh_preemptible__ = True


def _in_each_module[F: Callable[..., object]](name: str, signature: str) -> Callable[[F], F]:
    """Return a decorator that registers a function for each type, which `signature` calls `{0}`."""

    def register(function: F) -> F:
        for type_name in WIDE_INTEGERS:
            function = mesh(f"{type_name}.{name}", signature.format(type_name))(function)
        return function

    return register


@mesh("U64.parse", "(String) -> Result<U64, String>")
def parse_u64(text: str) -> Variant:
    """Parse ASCII digits, after an optional `+`, as a number from 0 to 2^64 - 1.

    Returns `Err` for any other text, including whitespace.

    Example: U64.parse("18446744073709551616")  # => Err("invalid u64")
    """
    return _parse(U64, text)


@mesh("U128.parse", "(String) -> Result<U128, String>")
def parse_u128(text: str) -> Variant:
    """Parse ASCII digits, after an optional `+`, as a number from 0 to 2^128 - 1.

    Returns `Err` for any other text, including whitespace.

    Example: U128.parse("18446744073709551616")?  # prints as 18446744073709551616
    """
    return _parse(U128, text)


@mesh("I128.parse", "(String) -> Result<I128, String>")
def parse_i128(text: str) -> Variant:
    """Parse ASCII digits, after an optional `+` or `-`, as a number from -2^127 to 2^127 - 1.

    Returns `Err` for any other text, including whitespace.

    Example: I128.parse("-007")?  # prints as -7
    """
    return _parse(I128, text)


def _parse(cls: type[WideInteger], text: str) -> Variant:
    value = cls.parse(text)
    return Err(f"invalid {cls.__name__.lower()}") if value is None else Ok(value)


@_in_each_module("add", "({0}, {0}) -> Result<{0}, String>")
def add(a: WideInteger, b: WideInteger) -> Variant:
    """Return `a + b`, or `Err` if the sum is outside the range of the type.

    Example: U64.add(U64.parse("40")?, U64.parse("2")?)?  # prints as 42
    """
    return _in_range(a.__class__, a.number + b.number, "addition")


@_in_each_module("subtract", "({0}, {0}) -> Result<{0}, String>")
def subtract(a: WideInteger, b: WideInteger) -> Variant:
    """Return `a - b`, or `Err` if the difference is outside the range of the type.

    Example: U64.subtract(U64.parse("1")?, U64.parse("2")?)  # => Err("u64 subtraction overflow")
    """
    return _in_range(a.__class__, a.number - b.number, "subtraction")


@_in_each_module("multiply", "({0}, {0}) -> Result<{0}, String>")
def multiply(a: WideInteger, b: WideInteger) -> Variant:
    """Return `a * b`, or `Err` if the product is outside the range of the type.

    Example: U128.multiply(U128.parse("6")?, U128.parse("7")?)?  # prints as 42
    """
    return _in_range(a.__class__, a.number * b.number, "multiplication")


@_in_each_module("divide", "({0}, {0}) -> Result<{0}, String>")
def divide(a: WideInteger, b: WideInteger) -> Variant:
    """Return `a / b`, truncated towards zero.

    Returns `Err` if `b` is zero, or if the quotient is outside the range of the type.

    Example: I128.divide(I128.parse("-7")?, I128.parse("2")?)?  # prints as -3
    """
    dividend, divisor = a.number, b.number
    if not divisor:
        return _error(a.__class__, "division by zero")
    quotient = -(-dividend // divisor) if (dividend ^ divisor) < 0 else dividend // divisor
    return _in_range(a.__class__, quotient, "division")


@_in_each_module("compare", "({0}, {0}) -> Int")
def compare(a: WideInteger, b: WideInteger) -> int:
    """Return -1 if `a < b`, 0 if `a == b`, and 1 if `a > b`.

    Example: U64.compare(U64.parse("9")?, U64.parse("10")?)  # => -1
    """
    return (a.number > b.number) - (a.number < b.number)


@_in_each_module("to_int", "({0}) -> Result<Int, String>")
def to_int(value: WideInteger) -> Variant:
    """Convert the number to an Int. Returns `Err` if it is outside the range of Int.

    Example: U64.to_int(U64.parse("9223372036854775808")?)  # => Err("u64 does not fit Int")
    """
    if INT_MIN <= value.number <= INT_MAX:
        return Ok(value.number)
    return _error(value.__class__, "does not fit Int")


@_in_each_module("to_string", "({0}) -> String")
def to_string(value: WideInteger) -> str:
    """Return the number in decimal, as string interpolation does.

    Example: I128.to_string(I128.parse("+42")?)  # => "42"
    """
    return str(value)


def _in_range(cls: type[WideInteger], number: int, operation: str) -> Variant:
    if cls.lowest <= number <= cls.highest:
        return Ok(cls(number))
    return _error(cls, f"{operation} overflow")


def _error(cls: type[WideInteger], problem: str) -> Variant:
    return Err(f"{cls.__name__.lower()} {problem}")
