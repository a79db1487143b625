"""`Option`: optional values, either `Some(value)` or `None`."""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.std.prelude import panic
from meshrt.values import NONE, Err, Ok, Some, Variant

__mesh_preemptible__ = True


@mesh("Option.map", "(Option<T>, (T) -> U) -> Option<U>")
def map_value(option: Variant, function: Callable[[Any], Any]) -> Variant:
    """Apply `function` to the value in a `Some`. `None` is returned unchanged.

    Example: Option.map(Some(2), fn n -> n * 10 end)  # => Some(20)
    """
    return Some(function(option._0)) if option.__class__ is Some else NONE


@mesh("Option.and_then", "(Option<T>, (T) -> Option<U>) -> Option<U>")
def and_then(option: Variant, function: Callable[[Any], Variant]) -> Variant:
    """Call a function that returns an Option on the value in a `Some`, and return its result.

    `None` is returned unchanged.

    Example: Option.and_then(Some("12"), String.to_int)  # => Some(12)
    """
    return function(option._0) if option.__class__ is Some else NONE


@mesh("Option.or_else", "(Option<T>, () -> Option<T>) -> Option<T>")
def or_else(option: Variant, function: Callable[[], Variant]) -> Variant:
    """Return the option if it is a `Some`, and otherwise call `function` and return its result.

    Example: Option.or_else(String.to_int("x"), fn -> Some(7) end)  # => Some(7)
    """
    return option if option.__class__ is Some else function()


@mesh("Option.filter", "(Option<T>, (T) -> Bool) -> Option<T>")
def filter_value(option: Variant, predicate: Callable[[Any], bool]) -> Variant:
    """Return the option if it is a `Some` whose value satisfies `predicate`, and otherwise `None`.

    Example: Option.filter(Some(0), fn n -> n > 0 end)  # => None
    """
    return option if option.__class__ is Some and predicate(option._0) else NONE


@mesh("Option.unwrap_or", "(Option<T>, T) -> T")
def unwrap_or(option: Variant, default: Any) -> Any:
    """Return the value in a `Some`, or `default` for `None`.

    Example: Option.unwrap_or(String.to_int("x"), 7)  # => 7
    """
    return option._0 if option.__class__ is Some else default


@mesh("Option.unwrap", "(Option<T>) -> T")
def unwrap(option: Variant) -> Any:
    """Return the value in a `Some`. Panics with `Option.unwrap: None` for `None`.

    Example: Option.unwrap(Some(3))  # => 3
    """
    return option._0 if option.__class__ is Some else panic("Option.unwrap: None")


@mesh("Option.expect", "(Option<T>, String) -> T")
def expect(option: Variant, text: str) -> Any:
    """Return the value in a `Some`. Panics with the message `text` for `None`.

    Example: Option.expect(Some(3), "not a number")  # => 3
    """
    return option._0 if option.__class__ is Some else panic(text)


@mesh("Option.is_some", "(Option<T>) -> Bool")
def is_some(option: Variant) -> bool:
    """Return whether the option is a `Some`.

    Example: Option.is_some(Some(3))  # => true
    """
    return option.__class__ is Some


@mesh("Option.is_none", "(Option<T>) -> Bool")
def is_none(option: Variant) -> bool:
    """Return whether the option is `None`.

    Example: Option.is_none(Some(3))  # => false
    """
    return option.__class__ is not Some


@mesh("Option.ok_or", "(Option<T>, E) -> Result<T, E>")
def ok_or(option: Variant, error: Any) -> Variant:
    """Convert `Some(value)` to `Ok(value)`, and `None` to `Err(error)`.

    Example: Option.ok_or(String.to_int("x"), "not a number")  # => Err("not a number")
    """
    return Ok(option._0) if option.__class__ is Some else Err(error)
