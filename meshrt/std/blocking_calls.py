"""Calls that wait for the system: only the calling process does, and failures are values."""

from __future__ import annotations

from meshrt.crash_report import system_text
from meshrt.system.offload import OFFLOAD
from meshrt.values import Err, Ok, Variant

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

__mesh_preemptible__ = True


def attempt(action: Callable[..., Any], *arguments: Any) -> Variant:
    """`Ok` of what `action(*arguments)` gives, or `Err` with the words of the system. To be called
    by functions of the library that say `parks=True`."""
    try:
        return Ok(OFFLOAD.wait(action, *arguments))
    except (OSError, ValueError) as error:
        return Err(system_text(error))
