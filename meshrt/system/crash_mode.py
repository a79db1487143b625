"""The level of detail of crash reports, which `MESH_CRASH` selects.

This is separate from `meshrt.crash.report`, so that `meshc run` does not load that module.
"""

from __future__ import annotations

import os

MODES = ("short", "stack", "full")

_default = "stack"


def show_values_by_default() -> None:
    """Make `full` the default. Development commands call this, but built programs do not."""
    global _default
    _default = "full"


def crash_mode() -> str:
    """Return one of `MODES`. An invalid setting selects `stack`, which prints no values."""
    mode = os.environ.get("MESH_CRASH") or _default
    return mode if mode in MODES else "stack"
