"""Copies of function values for another thread."""

from __future__ import annotations

from functools import partial
from types import FunctionType
from typing import Any

import pytest

from meshrt.process.core.suspending import Suspending
from meshrt.python.thread_copy import copy_for_thread
from meshrt.values import List, Map, Some

# Each function captures `value` in one of the ways of generated code, and returns it when called.
CLOSURES = """
def cell(value):
    return lambda: value

def default(value):
    return lambda value=value: value

def keyword_default(value):
    return lambda *, value=value: value

def nested(value):
    inner = (Some(cell(value)),)
    return lambda: inner[0]._0()

def recursive(value):
    def even(n=3):
        return odd(n - 1)
    def odd(n):
        return even(n - 1) if n else value
    return even

def unassigned_variable(value):
    return lambda: value if value is not None else later
    later = None

def suspending(value):
    return Suspending(lambda me: value)

def partial_argument(value):
    return partial(lambda argument: argument, value)

def partial_keyword(value):
    return partial(lambda argument: argument, argument=value)

def partial_function(value):
    return partial(cell(value))
"""
MODULE: dict[str, Any] = {
    "__mesh__": "Main",
    "Some": Some,
    "Suspending": Suspending,
    "partial": partial,
}
exec(CLOSURES, MODULE)
MAKERS = {name: value for name, value in MODULE.items() if isinstance(value, FunctionType)}

each_closure = pytest.mark.parametrize("kind", sorted(MAKERS))


def captured_by(function: Any) -> Any:
    return function.generator(None) if isinstance(function, Suspending) else function()


@each_closure
def test_captured_collection_is_copied(kind: str) -> None:
    page = Map({1: 2})
    function = MAKERS[kind](page)
    first, second = copy_for_thread(List.of(function, function))
    assert first is second
    assert captured_by(first) == page
    assert captured_by(first) is not page
    assert captured_by(function) is page


@each_closure
def test_function_without_a_collection_keeps_its_identity(kind: str) -> None:
    function = MAKERS[kind](Some((1, [2])))
    assert copy_for_thread(function) is function
    assert copy_for_thread(MAKERS["cell"]((function, List.of(1))))()[0] is function


def test_python_functions_are_not_copied() -> None:
    page = Map({1: 2})
    for function in (lambda: page, partial(len, page), Suspending(lambda me: page), page.get):
        closure = MAKERS["cell"](function)
        assert copy_for_thread(function) is function
        assert copy_for_thread(closure) is closure
