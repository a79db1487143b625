"""The level of detail of crash reports, which `MESH_CRASH` selects.

This is separate from `meshrt.system.crash.report`, so that `meshc run` does not load that module.
"""

from meshrt.system import settings

_default = "stack"


def show_values_by_default() -> None:
    """Make `full` the default. Development commands call this, but built programs do not."""
    global _default
    _default = "full"


def crash_mode() -> str:
    """Return `short`, `stack` or `full`.

    A crash report must not fail. If Python code has made the setting invalid since start-up, the
    result is `stack`, which prints no values.
    """
    mode = settings.CRASH.text() or _default
    return mode if mode in settings.CRASH.choices else "stack"


def shows_tracebacks() -> bool:
    """Return whether internal errors include Python's traceback. This is never the default."""
    return settings.CRASH.text() == "full"
