"""Controls: the pauses and the changed limits that an operator has stored for a deployment.

Each control is a named integer in the store. Steps and workflows share a namespace.
"""

from typing import Final, Literal

Setting = Literal["pause", "concurrency", "rate", "total_concurrency", "total_rate"]
"""The kind of a control. A pause has the value 1, and a limit replaces that option of `@step`."""

PAUSE: Final = "pause"


def control_name(setting: Setting, name: str) -> str:
    """Return the name of a control for a step or a workflow, such as `Main.extract`."""
    return f"{setting} {name}"


def split_control_name(control: str) -> tuple[str, str]:
    """Invert `control_name`. A later release may have stored a setting that this one lacks."""
    setting, _, name = control.partition(" ")
    return setting, name
