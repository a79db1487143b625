"""Functions of the library through which a process may be interrupted, though not in them.

A process that computes is pre-empted where the program's own code runs, and the stack below may
be of emitted code and of the library (`meshrt.process.scheduling.preemption`). The program's
`impl Eq`, `Hash` and the like, and its callbacks, may run for ever, or wait, so nothing that calls
one may hold up the other processes. A module none of whose changes another process can see says
`__mesh_preemptible__ = True`. In the others, a function that calls the program's code is
`preemptible_in_callback` if

* it has changed nothing by then, or only what nobody else has: another process may use the same
  values meanwhile, and the call may end with an exit signal;
* what it has read of shared state it still knows to be true afterwards, or reads it again.

Where such a function works for long itself, and both holds at every step of it, it is
`preemptible`.

A function that calls the program's code through such a function only is
`preemptible_passthrough`: it may be interrupted there, but not where it does its own work.
"""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from types import CodeType
    from typing import Any, Final, TypeVar

    F = TypeVar("F", bound=Callable[..., Any])

PREEMPTIBLE_IN_CALLBACK: Final[set[CodeType]] = set()
PREEMPTIBLE_PASSTHROUGH: Final[set[CodeType]] = set()
PREEMPTIBLE: Final[set[CodeType]] = set()


def preemptible_in_callback(function: F) -> F:
    """Mark a function as one that may be interrupted while it calls the program's code."""
    PREEMPTIBLE_IN_CALLBACK.add(function.__code__)
    return function


def preemptible(function: F) -> F:
    """Mark a function as one that may be interrupted anywhere."""
    PREEMPTIBLE.add(function.__code__)
    return preemptible_in_callback(function)


FOREIGN: Final[set[CodeType]] = set()
"""The functions that the compiler has made of declarations of Python code. They have no line of
their own in reports, and a process is not left in the middle of the Python code that
they call."""


CALLS_IN_PLACE: Final[list[None]] = []
"""An item for each function of the program that Python code is calling in place."""


def foreign(function: F) -> F:
    """Mark the function that stands for a declaration of Python code."""
    FOREIGN.add(function.__code__)
    return function


def preemptible_passthrough(function: F) -> F:
    """Mark a function as one that may be interrupted while it calls a function that is
    `preemptible_in_callback` or `preemptible_passthrough`."""
    PREEMPTIBLE_PASSTHROUGH.add(function.__code__)
    return function
