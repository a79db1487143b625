"""Step policies: the differences between a `@step` and the step that runs clustered work.

Both kinds use the same dispatcher and executor, which ask the step's policy wherever they differ.
A `@step` is expected to return, and may run again. Clustered work may never return, and has one
attempt at a time in the whole cluster.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from meshrt.process.core.reason import Reason


class StepPolicy(NamedTuple):
    """The handling of a step's attempts. The defaults are those of a `@step`.

    Attributes:
        may_run_forever: Whether an attempt may never return. It then holds no ids and no runs,
            which would never expire, and has no streams. `Entity.advance` does not wait for it, and
            an isolated attempt does not stop it.
        needs_lease: Whether an attempt stops as soon as its member's lease has lapsed. Otherwise it
            continues until the member is evicted.
        awaits_threads: Whether the exit of an attempt is reported only when it is quiescent.
        is_excusable: Whether an attempt that an outage has stopped counts towards no limit.
        is_repeatable: Whether an attempt that its node has stopped runs again. Otherwise it fails.
        delays_shutdown: Whether a shutdown lets an attempt finish. Otherwise it kills it at once.
        explain: A function that returns the error for the exit reason of an attempt, or None for
            the error of a job.
    """

    may_run_forever: bool = False
    needs_lease: bool = False
    awaits_threads: bool = False
    is_excusable: bool = True
    is_repeatable: bool = True
    delays_shutdown: bool = True
    explain: Callable[[Reason], str] | None = None


def clustered_work(
    explain: Callable[[Reason], str], *, is_repeatable: bool, delays_shutdown: bool
) -> StepPolicy:
    """Return the policy for a `@cluster` function."""
    return StepPolicy(
        may_run_forever=True,
        needs_lease=True,
        awaits_threads=True,
        is_excusable=False,
        is_repeatable=is_repeatable,
        delays_shutdown=delays_shutdown,
        explain=explain,
    )
