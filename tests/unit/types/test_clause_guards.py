"""Side effects in the guards of function and closure clauses (E0013)."""

from collections.abc import Callable
from typing import Any

import pytest


@pytest.mark.parametrize(
    "text",
    [
        "fn f(n) when GUARD = 1\nfn f(n) = 2",
        "fn main() do\n fn f(n) when GUARD = 1\n fn f(n) = 2\n f(1)\nend",
        "fn f() = fn n when GUARD -> 1 | _ -> 2 end",
        "service S do\n fn init(n) when GUARD = 1\n fn init(n) = 2\nend",
    ],
)
def test_side_effect_causes_a_warning(check: Callable[[str], Any], text: str) -> None:
    [found] = check(text.replace("GUARD", 'println("a") == ()')).diagnostics
    assert (found.code, found.severity) == ("E0013", "warning")
    assert check(text.replace("GUARD", "n > 0")).codes == []
