"""Check that the entry module has a valid `main` function."""

from meshc.syntax.soft_keywords import is_test_file
from meshc.types.typed import TypedModule


def missing_main(entry: TypedModule) -> str | None:
    """Return the reason why a checked entry module cannot be started, or None if it can."""
    mains = [function for function in entry.functions if function.name == "main"]
    if any(function.arity == 0 for function in mains):
        return None
    path = entry.source.path
    if mains:
        line, column = entry.source.position(mains[0].clauses[0].name_span.start)
        return f"{path}:{line}:{column}: `main` must not take parameters"
    if is_test_file(path):
        return f"'{path}' has no tests; define one with `test(\"description\") do … end`"
    return f"Entry file '{path}' does not define a function `main`"
