"""A guard against switching greenlets near the C recursion limit.

When the C call depth approaches the interpreter's limit (10,000), CPython defers deallocations.
greenlet 3.5.6 frees the deferred objects a second time if a greenlet is suspended and resumed in
that state, which crashes the interpreter.
"""

from typing import Any, Final

# CPython defers deallocation within 50 calls of the limit, and catches up once 100 calls are
# available again.
_CALLS: Final = 110


def _nested_tuple(depth: int) -> Any:
    classes: Any = int
    for _ in range(depth):
        classes = (classes,)
    return classes


_CLASSES: Final = _nested_tuple(_CALLS)


def may_switch() -> bool:
    """Return whether enough C recursion depth remains to switch greenlets safely."""
    try:
        # This uses one C call per nested tuple. Dropping the list afterwards triggers the
        # deferred deallocations.
        isinstance([], _CLASSES)
    except RecursionError:
        return False
    return True
