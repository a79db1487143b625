"""The hook that delays an effect of an entity's handler until its turn is committed.

Process groups use it, and the entity runtime sets it, so neither imports the other.
"""

from collections.abc import Callable
from typing import Final

from meshrt.process.core.run_state import RunLocal

defer_until_commit: Final[RunLocal[Callable[[Callable[[], None]], bool]]] = RunLocal()
"""A function that takes an effect, and returns whether the running code is in a turn.

If it returns True, it calls the effect once after the turn is committed, in the order of the calls.
It discards the effect if the turn panics or is fenced. An effect never waits and never raises. The
value is None in a program without entities.
"""
