"""The test mode, which `meshc test`, the pytest plugin and the simulator switch on."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from meshrt.process.core.run_state import per_run


class _TestMode:
    """The state of the test mode.

    Attributes:
        is_active: Whether entities use an in-memory store and a clock that tests control.
        stubs: The function values that replace steps in the running test, by the name of the step.
    """

    def __init__(self) -> None:
        self.is_active = False
        self.stubs: dict[str, Callable[..., Any]] = per_run({})


TEST_MODE: Final = _TestMode()
