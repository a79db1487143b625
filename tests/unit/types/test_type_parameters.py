"""A function must be generic in the type parameters that it declares."""

from collections.abc import Callable
from typing import Any

import pytest

Check = Callable[[str], Any]
SHAPE = "interface I do\n fn m(self, x :: T) -> T\nend\nstruct S do\n a :: Int\nend\n"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("fn f<T>(x :: T) -> T = 1", "expected T, found Int"),
        ('fn f<T>(x :: T) -> List<T> = [x, "a"]', "expected T, found String"),
        ("fn f<T, U>(x :: T, y :: U) -> T = y", "expected U, found T"),
        ("fn f<T>(x :: T) = f(1)", "expected T, found Int"),
        ("fn f<T>(x :: T) = case x do\n true -> 1\n _ -> 2\nend", "expected T, found Bool"),
        ("fn f(y :: Int) do\n fn g<T>(x :: T) -> T = y\n g(1)\nend", "expected T, found Int"),
        ("fn f<T>(y :: T) do\n fn g<U>(x :: U) -> U = y\n g(y)\nend", "expected U, found T"),
        (SHAPE + "impl I for S do\n fn m<T>(self, x :: T) -> T = 1\nend", "expected T, found Int"),
        ("interface I<T> do\n fn m(self) -> T do 1 end\nend", "expected T, found Int"),
        ("interface I do\n fn m(self, x :: T) -> T do 1 end\nend", "expected T, found Int"),
        (
            "service S do\n fn init<T>(x :: T) = x\n cast Add() do |n| n + 1 end\nend",
            "expected T, found Int",
        ),
    ],
)
def test_narrowed_type_parameter_is_rejected(check: Check, text: str, message: str) -> None:
    assert [(d.code, d.message) for d in check(text).diagnostics] == [("E0001", message)]


@pytest.mark.parametrize(
    "text",
    [
        "fn f<T>(x :: T) -> T = x + x",
        "fn f<T>(x :: T) = x.name",
        "fn f<T>(x :: T) -> T = g(x)\nfn g<U>(x :: U) -> U = f(x)",
        "fn f<T>(y :: T) do\n fn g<T>(x :: T) -> T = x\n (g(y), g(1))\nend",
        SHAPE + "impl I for S do\n fn m<T>(self, x :: T) -> T = x\nend",
        "interface I<T> do\n fn a(self) -> T\n fn b(self) -> List<T> do [self.a()] end\nend",
    ],
)
def test_generic_body_is_accepted(check: Check, text: str) -> None:
    assert check(text).report() == ""
