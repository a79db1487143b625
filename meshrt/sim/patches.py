"""The hooks that install patches and listeners. They run only in the simulator's OS process.

Only the package `world` may call `replace`.
"""

from collections.abc import Callable
from typing import Any, Final

lazy from meshrt.sim.kernel import Incarnation

PROCESS: Final[list[Callable[[], object]]] = []
COPIES: Final[dict[str, list[Callable[[Any], object]]]] = {}
START: Final[list[Callable[[Incarnation], object]]] = []
SWITCH: Final[list[Callable[[Incarnation], object]]] = []


def once[F: Callable[..., object]](patch: F) -> F:
    """Register `patch()` to run once, before any module is copied."""
    PROCESS.append(patch)
    return patch


def each_copy[F: Callable[..., object]](*modules: str) -> Callable[[F], F]:
    """Register `patch(copy)` to run after each copy of these private modules has been executed.

    No machine is running at that time, and the copy may be made before the run begins.
    """

    def register(patch: F) -> F:
        for module in modules:
            COPIES.setdefault(module, []).append(patch)
        return patch

    return register


def on_start[F: Callable[..., object]](hook: F) -> F:
    """Register `hook(incarnation)` to run inside each incarnation, before its runtime starts."""
    START.append(hook)
    return hook


def on_switch[F: Callable[..., object]](hook: F) -> F:
    """Register `hook(incarnation)` to run whenever another incarnation continues. Keep it cheap."""
    SWITCH.append(hook)
    return hook


def replace(owner: object, name: str, value: object) -> Any:
    """Replace an attribute and return its old value. Raises AttributeError if it does not exist."""
    old = getattr(owner, name)
    setattr(owner, name, value)
    return old
