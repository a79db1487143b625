"""The events of database sessions, in the style of `trio.abc.Instrument`."""

from collections.abc import Generator
from typing import Any, Final, Protocol

from meshrt.process.api import Process
from meshrt.values import Variant

Steps = Generator[Any, Any, Variant]
"""A statement that has not started yet. It returns `Ok` or `Err`."""


class SqlInstrument(Protocol):
    """A listener, such as `meshrt.sql.spans`."""

    def statement_started(self, me: Process, system: str, sql: str, steps: Steps) -> Steps:
        """Return `steps`, or a generator that delegates to it. `system` is the database product."""


INSTRUMENTS: Final[list[SqlInstrument]] = []


def instrumented(me: Process, system: str, sql: str, steps: Steps) -> Steps:
    """Announce a statement to all `INSTRUMENTS`, and return the generator that runs it."""
    for instrument in INSTRUMENTS:
        steps = instrument.statement_started(me, system, sql, steps)
    return steps
