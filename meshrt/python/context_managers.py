"""Context managers of Python code that is called in place.

    @python("open(path)", :with) fn reading<T>(path :: String, body :: Fun(File) -> T) -> T

A manager may suppress an exception; a panic goes on all the same, for there is no value to go on
with.
"""

from __future__ import annotations

from meshrt.python.exception_mapping import own_panic
from meshrt.values.preemption_marks import preemptible_in_callback

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from contextlib import AbstractContextManager
    from typing import Any


@preemptible_in_callback
def managed_here(
    manager: AbstractContextManager[Any], convert: Callable[[Any], Any], body: Callable[[Any], Any]
) -> Any:
    """What `body` gives for what the manager gives, which is converted for it."""
    failure: Exception | None = None
    with manager as value:
        try:
            return body(convert(value))
        except Exception as found:
            failure = own_panic(found)
            raise failure from None
    assert failure is not None
    raise failure
