"""Muting of a program's output while a workflow replays its journal.

A replay executes code that has already printed and logged. Every output that a workflow's body may
use therefore does nothing `if MUTED and MUTED[0]()`. Without a replay, that costs one test.
"""

lazy from collections.abc import Callable
lazy from typing import Final

MUTED: Final[list[Callable[[], bool]]] = []
"""Empty, or functions of which the first returns whether the running process is muted.

Workflows append theirs. The trial of a build mutes an `upgrade`, and inserts one that also asks the
last.
"""
