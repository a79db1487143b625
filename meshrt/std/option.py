"""`Option`: a value, or none."""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.std.prelude import panic
from meshrt.values import NONE, Err, Ok, Some, Variant

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

__mesh_preemptible__ = True


@mesh("Option.map", "(Option<T>, (T) -> U) -> Option<U>")
def map_value(option: Variant, function: Callable[[Any], Any]) -> Variant:
    """What the function makes of the value; `None` stays.

    Example: Option.map(Some(2), fn n -> n * 10 end) == Some(20)
    """
    return Some(function(option._0)) if option.__class__ is Some else NONE


@mesh("Option.and_then", "(Option<T>, (T) -> Option<U>) -> Option<U>")
def and_then(option: Variant, function: Callable[[Any], Variant]) -> Variant:
    """What the function gives for the value, which may be `None` too; `None` stays.

    Example: Option.and_then(Some("12"), String.to_int) == Some(12)
    """
    return function(option._0) if option.__class__ is Some else NONE


@mesh("Option.unwrap_or", "(Option<T>, T) -> T")
def unwrap_or(option: Variant, default: Any) -> Any:
    """The value, or the default.

    Example: Option.unwrap_or(String.to_int("x"), 7) == 7
    """
    return option._0 if option.__class__ is Some else default


@mesh("Option.unwrap", "(Option<T>) -> T")
def unwrap(option: Variant) -> Any:
    """The value; panics with `Option.unwrap: None` if there is none.

    Example: Option.unwrap(Some(3)) == 3
    """
    return option._0 if option.__class__ is Some else panic("Option.unwrap: None")


@mesh("Option.expect", "(Option<T>, String) -> T")
def expect(option: Variant, text: str) -> Any:
    """The value; panics with the text if there is none.

    Example: Option.expect(Some(3), "no number") == 3
    """
    return option._0 if option.__class__ is Some else panic(text)


@mesh("Option.is_some", "(Option<T>) -> Bool")
def is_some(option: Variant) -> bool:
    """Whether there is a value.

    Example: Option.is_some(Some(3)) == true
    """
    return option.__class__ is Some


@mesh("Option.is_none", "(Option<T>) -> Bool")
def is_none(option: Variant) -> bool:
    """Whether there is no value.

    Example: Option.is_none(Some(3)) == false
    """
    return option.__class__ is not Some


@mesh("Option.ok_or", "(Option<T>, E) -> Result<T, E>")
def ok_or(option: Variant, error: Any) -> Variant:
    """The value as `Ok`, or the error as `Err`.

    Example: Option.ok_or(String.to_int("x"), "no number") == Err("no number")
    """
    return Ok(option._0) if option.__class__ is Some else Err(error)
