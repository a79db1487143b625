"""Decorators that mark where runtime functions may be preempted.

A CPU-bound process is preempted while it runs user code, and the stack below may contain both
generated code and runtime functions (`meshrt.process.scheduling.preemption`). Callbacks and impls
of traits such as `Eq` and `Hash` may block or run forever, so their callers must not prevent other
processes from running.

A module that never exposes intermediate state to other processes sets `__mesh_preemptible__ =
True`. In any other module, a function that calls user code is `preemptible_in_callback` if it meets
two conditions:

* At the call, it has not modified any shared state. Another process may use the same values during
  the call, and an exit signal may abort the call.
* After the call, any shared state that it has read is still valid or is read again.

A long-running function that meets both conditions at every step is `preemptible`.

A function that reaches user code only through such functions is `preemptible_passthrough`. It may
be preempted inside those calls, but not in its own code.
"""

lazy from collections.abc import Callable
lazy from types import CodeType
lazy from typing import Any, Final

PREEMPTIBLE_IN_CALLBACK: Final[set[CodeType]] = set()
PREEMPTIBLE_PASSTHROUGH: Final[set[CodeType]] = set()
PREEMPTIBLE: Final[set[CodeType]] = set()


def preemptible_in_callback[F: Callable[..., Any]](function: F) -> F:
    """Mark a function as preemptible while it calls user code."""
    PREEMPTIBLE_IN_CALLBACK.add(function.__code__)
    return function


def preemptible[F: Callable[..., Any]](function: F) -> F:
    """Mark a function as preemptible at any point."""
    PREEMPTIBLE.add(function.__code__)
    return preemptible_in_callback(function)


FOREIGN: Final[set[CodeType]] = set()
"""The code of the wrappers that the compiler generates for declarations of Python functions.

Stack traces omit them, and a process is not preempted inside the Python code that they call.
"""


CALLS_IN_PLACE: Final[list[None]] = []
"""One item for each active, direct call from Python code to a Mesh function."""


def foreign[F: Callable[..., Any]](function: F) -> F:
    """Mark the generated wrapper for a declared Python function."""
    FOREIGN.add(function.__code__)
    return function


def preemptible_passthrough[F: Callable[..., Any]](function: F) -> F:
    """Mark a function as preemptible only inside its calls of other marked functions.

    Those are the functions that are `preemptible_in_callback` or `preemptible_passthrough`.
    """
    PREEMPTIBLE_PASSTHROUGH.add(function.__code__)
    return function
