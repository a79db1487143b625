"""Blocking system calls that park only the calling process and return errors as values."""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.system.offload import OFFLOAD
from meshrt.system.os_errors import system_text
from meshrt.values import Err, Ok, Variant

__mesh_preemptible__ = True


def attempt(action: Callable[..., Any], *arguments: Any) -> Variant:
    """Return `Ok(action(*arguments))`, or `Err` with the operating system's message.

    The caller must be a library function that is declared with `parks=True`.
    """
    try:
        return Ok(OFFLOAD.wait(action, *arguments))
    except (OSError, ValueError) as error:
        return Err(system_text(error))
