"""Detection of a test whose last expression was meant as a check."""

from meshrt.values.collections.iter import Iter


def unchecked_result(result: object) -> str:
    """Return a failure message if the value of a test is a check that had no effect, or ""."""
    if result is False:
        problem = "`false`. Pass it to `assert`"
    elif isinstance(result, Iter):
        problem = "an iterator, which is lazy. Loop over it with `for`"
    elif callable(result):
        problem = "a function that is never called. Call it"
    else:
        return ""
    return f"the last expression is {problem}, or add a last line `()` to ignore it"
