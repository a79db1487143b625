"""The fault window: the time in which a fault excuses a failed call or an error exit.

It is open while any fault is in force, and for the time in which a cluster recovers afterwards.

A machine that is down, stopping or paused is a fault in force. So is a partition, a cut or an
outage until it heals. A delay or a drop is in force only once it has hit an operation.
"""

from math import inf
from typing import Final

from meshrt.sim.kernel import sim
from meshrt.system import settings

_RECOVERY_SECONDS: Final = 30.0
"""The virtual time after the repair of a fault in which calls may still fail.

Limit (simulation, seconds): A later call that panics fails the run. The limit is at least twice the
longest `MESH_NET_TICKTIME_MS` or `MESH_LEASE_MS` that a machine sets.
"""

# For each cause, the time at which its last fault was or will be over.
_ends: Final[dict[object, float]] = {}


def mark_fault(cause: object = None, seconds: float = 0.0) -> None:
    """Note that the fault with the hashable identity `cause` is in force for `seconds` from now.

    If the duration is not known, pass `inf` at the start, and the same `cause` alone at the end.
    """
    _ends[cause] = sim.now + seconds


def was_open_since(time: float) -> bool:
    """Return whether the window has been open at any moment from `time` until now."""
    return max(_ends.values(), default=-inf) + _recovery_seconds() >= time


def _recovery_seconds() -> float:
    # The nodes notice some faults only when a heartbeat or a lease expires.
    texts = [
        setting.text(machine.environment)
        for machine in sim.machines.values()
        for setting in (settings.NET_TICKTIME_MS, settings.LEASE_MS)
    ]
    return max([_RECOVERY_SECONDS, *(2 * int(text) / 1000 for text in texts if text.isdecimal())])
