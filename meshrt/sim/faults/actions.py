"""The faults and their repairs, for the functions of `Sim` and for `Sim.chaos`.

Each function has the name and the arguments of its function in `Sim`, which has validated them.
"""

from collections.abc import Sequence
from math import inf
from typing import Final

from meshrt.sim import boundaries, machines, outages
from meshrt.sim.fault_window import mark_fault
from meshrt.sim.kernel import sim
from meshrt.sim.world import network

# The one cause that represents all partitions, cuts and outages in the fault window.
_UNHEALED: Final = "unhealed"


def _record(text: str) -> None:
    """Record a fault or a repair, and check the invariants before the next event."""
    sim.record("", "fault", text)
    mark_fault()
    sim.notify_observers()


def _record_at_event(text: str, names: Sequence[str]) -> None:
    """Record a fault, with the boundary at which one of the machines `names` is waiting."""
    event = next(filter(None, map(boundaries.current_event, names)), "")
    _record(f"{text} ({event})" if event else text)


def _record_strike(kind: str, text: str, name: str, *, has_effect: bool) -> None:
    if has_effect:
        sim.coverage.struck[kind] += 1
    _record_at_event(text, [name])


def crash(name: str) -> None:
    """Kill the machine's program, if it is running."""
    incarnation = sim.machines[name].incarnation
    _record_strike("crash", f"crash {name}", name, has_effect=incarnation.alive)
    mark_fault(incarnation.machine, inf)
    incarnation.kill()


def stop(name: str) -> None:
    """Send SIGTERM to the machine's program."""
    incarnation = sim.machines[name].incarnation
    has_effect = incarnation.alive and not incarnation.is_stopping
    _record_strike("stop", f"stop {name}", name, has_effect=has_effect)
    machines.terminate(incarnation)


def restart(name: str) -> None:
    """Kill the machine's program if it is running, and start it again."""
    _record(f"restart {name}")
    sim.machines[name].incarnation.kill()
    machines.boot(sim.machines[name])


def pause(name: str) -> None:
    """Freeze the machine's program."""
    incarnation = sim.machines[name].incarnation
    has_effect = incarnation.alive and not incarnation.paused
    _record_strike("pause", f"pause {name}", name, has_effect=has_effect)
    mark_fault(incarnation, inf)
    incarnation.paused = True


def resume(name: str) -> None:
    """Continue the machine's program."""
    _record(f"resume {name}")
    incarnation = sim.machines[name].incarnation
    mark_fault(incarnation)
    incarnation.paused = False
    incarnation.wake(sim.now)


def skew(name: str, ms: int) -> None:
    """Move the machine's wall clock by `ms` milliseconds."""
    machine = sim.machines[name]
    skew = round(machine.skew + ms / 1000, 3)
    if abs(skew) > abs(machine.skew):
        _record_strike("skew", f"skew {name} {ms:+} ms", name, has_effect=True)
    else:
        _record(f"skew {name} {ms:+} ms")
    machine.skew = skew


def partition(names: Sequence[str]) -> network.Cut:
    """Hold the data between these machines and all others."""
    return _add_cut(network.Cut("partition", (names,)), names)


def cut(source: str, target: str) -> network.Cut:
    """Hold the data from `source` to `target`."""
    return _add_cut(network.Cut("cut", (source, target)), (source, target))


def _add_cut(added: network.Cut, names: Sequence[str]) -> network.Cut:
    network.CUTS.append(added)
    mark_fault(_UNHEALED, inf)
    _record_at_event(str(added), names)
    return added


def outage(names: Sequence[str]) -> outages.Outage:
    """Fail the requests of these machines to the store and to the shared databases."""
    outages.ACTIVE.append(added := outages.Outage([*names]))
    mark_fault(_UNHEALED, inf)
    _record_at_event(str(added), names)
    return added


def heal(only: network.Cut | outages.Outage | None = None) -> None:
    """Repair all partitions, cuts and outages. `Sim.chaos` repairs `only` one at a time."""
    if only is None:
        network.CUTS.clear()
        outages.ACTIVE.clear()
    elif isinstance(only, outages.Outage):
        outages.ACTIVE.remove(only)
    else:
        network.CUTS.remove(only)
    mark_fault(_UNHEALED, inf if network.CUTS or outages.ACTIVE else 0)
    network.retransmit()
    _record(f"heal {only}" if network.CUTS or outages.ACTIVE else "heal")
    machines.restart_after_outages()


def reset(first: str, other: str = "") -> None:
    """Break all connections between two machines, or those between `first` and any other."""
    names = [other] if other else [name for name in sim.machines if name != first]
    broken = sum(network.break_connections(first, name) for name in names)
    text = f"reset {first}, {other}" if other else f"reset {first}"
    _record_strike("reset", text, first, has_effect=broken > 0)


def drop(name: str, ms: int) -> None:
    """Lose the machine's next HTTP request or response, and reset its connection after `ms`."""
    _record_at_event(f"drop the next HTTP message of {name}", [name])
    sim.machines[name].drops.append(ms)


def delay(name: str, ms: int) -> None:
    """Delay the machine's next SQL statement, entity reply, step or HTTP message by `ms`."""
    _record_at_event(f"delay one operation of {name} by {ms} ms", [name])
    sim.machines[name].delays.append(ms)


def stall(name: str, ms: int) -> None:
    """Keep the machine's next process from running for `ms`. `stalls` records the strike."""
    sim.machines[name].stalls.append(ms)


def repeat(name: str) -> None:
    """Lose the result of the next step that a run finishes on the machine."""
    _record_at_event(f"repeat one step of {name}", [name])
    sim.machines[name].repeats += 1
