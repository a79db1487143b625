"""Python context managers that run inline, in the scheduler's thread.

    @python("open(path)", :with) fn reading<T>(path :: String, body :: Fun(File) -> T) -> T

A panic propagates even if the manager suppresses the exception, because the call has no value to
return.
"""

lazy from collections.abc import Callable
lazy from contextlib import AbstractContextManager
lazy from typing import Any

from meshrt.python.calls.awaitables import to_manager
from meshrt.python.exception_mapping import own_panic
from meshrt.values.preemption_marks import preemptible_in_callback


@preemptible_in_callback
def managed_here(
    manager: AbstractContextManager[Any], convert: Callable[[Any], Any], body: Callable[[Any], Any]
) -> Any:
    """Enter `manager`, and return the result of calling `body` with its converted value."""
    failure: Exception | None = None
    with to_manager(manager) as value:
        try:
            return body(convert(value))
        except Exception as error:
            failure = own_panic(error)
            raise failure from None
    assert failure is not None
    raise failure
