"""Where a program begins."""

from __future__ import annotations

from meshc.syntax.soft_keywords import is_test_file
from meshc.types.typed import TypedModule


def missing_main(entry: TypedModule) -> str | None:
    """Why an entry module that has been checked cannot be started; None if it can."""
    arities = {function.arity for function in entry.functions if function.name == "main"}
    if 0 in arities:
        return None
    shown = entry.source.path
    if arities:
        return f"`main` in '{shown}' must not take parameters"
    if is_test_file(shown):
        return f"'{shown}' has no tests; one begins with `test(\"what it shows\") do`"
    return f"Entry file '{shown}' does not define a function `main`"
