"""`Result`: the outcome of an operation that can fail, either `Ok(value)` or `Err(error)`."""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import NONE, Err, List, Ok, Panic, Some, Variant
from meshrt.values.to_string import error_text

__mesh_preemptible__ = True


@mesh("Result.map", "(Result<T, E>, (T) -> U) -> Result<U, E>")
def map_value(result: Any, function: Callable[[Any], Any]) -> Variant:
    """Apply `function` to the value in an `Ok`. An `Err` is returned unchanged.

    Example: Result.map(Ok(2), fn n -> n * 10 end)  # => Ok(20)
    """
    return Ok(function(result._0)) if result.__class__ is Ok else result


@mesh("Result.and_then", "(Result<T, E>, (T) -> Result<U, E>) -> Result<U, E>")
def and_then(result: Any, function: Callable[[Any], Variant]) -> Variant:
    """Call a function that returns a Result on the value in an `Ok`, and return its result.

    An `Err` is returned unchanged.

    Example: Result.and_then(Ok("b"), fn s -> Err("no ${s}") end)  # => Err("no b")
    """
    return function(result._0) if result.__class__ is Ok else result


@mesh("Result.or_else", "(Result<T, E>, (E) -> Result<T, F>) -> Result<T, F>")
def or_else(result: Any, function: Callable[[Any], Variant]) -> Variant:
    """Call a function that returns a Result on the error in an `Err`, and return its result.

    An `Ok` is returned unchanged.

    Example: Result.or_else(Err("abc"), fn e -> Ok(String.length(e)) end).unwrap_or(0)  # => 3
    """
    return result if result.__class__ is Ok else function(result._0)


@mesh("Result.map_err", "(Result<T, E>, (E) -> F) -> Result<T, F>")
def map_err(result: Any, function: Callable[[Any], Any]) -> Variant:
    """Apply `function` to the error in an `Err`. An `Ok` is returned unchanged.

    Example: Result.map_err(Err("a"), String.to_upper)  # => Err("A")
    """
    return result if result.__class__ is Ok else Err(function(result._0))


@mesh("Result.unwrap_or", "(Result<T, E>, T) -> T")
def unwrap_or(result: Any, default: Any) -> Any:
    """Return the value in an `Ok`, or `default` for an `Err`.

    Example: Result.unwrap_or(File.read("no such file"), "")  # => ""
    """
    return result._0 if result.__class__ is Ok else default


@mesh("Result.unwrap", "(Result<T, E>) -> T")
def unwrap(result: Any) -> Any:
    """Return the value in an `Ok`. Panics with `Result.unwrap: Err(…)` for an `Err`.

    Example: Result.unwrap(Ok(3))  # => 3
    """
    if result.__class__ is Ok:
        return result._0
    raise Panic(f"Result.unwrap: {error_text(result)}")


@mesh("Result.expect", "(Result<T, E>, String) -> T")
def expect(result: Any, text: str) -> Any:
    """Return the value in an `Ok`. Panics with the message `text` and the error for an `Err`.

    Example: Result.expect(Ok(3), "not a number")  # => 3
    """
    if result.__class__ is Ok:
        return result._0
    raise Panic(f"{text}: {error_text(result._0)}")


@mesh("Result.is_ok", "(Result<T, E>) -> Bool")
def is_ok(result: Any) -> bool:
    """Return whether the result is an `Ok`.

    Example: Result.is_ok(Ok(3))  # => true
    """
    return result.__class__ is Ok


@mesh("Result.is_err", "(Result<T, E>) -> Bool")
def is_err(result: Any) -> bool:
    """Return whether the result is an `Err`.

    Example: Result.is_err(Ok(3))  # => false
    """
    return result.__class__ is not Ok


@mesh("Result.ok", "(Result<T, E>) -> Option<T>")
def ok(result: Any) -> Variant:
    """Convert `Ok(value)` to `Some(value)`, and an `Err` to `None`, discarding the error.

    Example: Result.ok(Err("no"))  # => None
    """
    return Some(result._0) if result.__class__ is Ok else NONE


@mesh("Result.all", "(List<Result<T, E>>) -> Result<List<T>, E>")
def all_values(results: List) -> Variant:
    """Return `Ok` with the list of all values if every result is `Ok`, and otherwise the first
    `Err`.

    Example: Result.all([Ok(1), Err("b"), Err("c")])  # => Err("b")
    """
    values = []
    for result in results:
        if result.__class__ is not Ok:
            error: Variant = result
            return error
        values.append(result._0)
    return Ok(List.adopt(values))
