"""The hosts of each workflow, and the workflows that have none, for example after a rollback.

A workflow is *absent* once it has had no host for so long that the steps of an evicted member have
stopped. That time also covers a new host that this node has not seen yet.

A body's request to an absent workflow fails at once, and the run waits for its retry without a
slot.
"""

from math import inf
from time import monotonic
from typing import Final

from meshrt.durable.entities.interface.runtime import Driver
from meshrt.process.core.run_state import per_run

# The times from which workflows are absent, by the id of this member and the entity type.
_absent_from: Final[dict[tuple[int, str], float]] = per_run({})


def hosts_of(driver: Driver, type: str) -> tuple[int, ...]:
    """Return the members that have an entity type, including those that are leaving."""
    members = driver.membership.me, *driver.membership.others()
    return tuple([member.id for member in members if type in member.types])


def absent_from(driver: Driver, type: str) -> float:
    """Return the monotonic time from which a workflow is absent, or `inf` if it has a host."""
    if hosts_of(driver, type):
        return inf
    grace = driver.settings.lease - driver.settings.disconnected_lease
    return _absent_from.setdefault((driver.membership.me.id, type), monotonic() + grace)


def forget_hosted(driver: Driver) -> None:
    """Forget the absence of the workflows that have returned. Call this after each snapshot."""
    for member, type_ in [*_absent_from]:
        if hosts_of(driver, type_):
            del _absent_from[member, type_]
