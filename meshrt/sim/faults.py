"""The faults and their repairs, for the functions of `Sim` and for `Sim.chaos`.

Each function has the name and the arguments of its function in `Sim`, which has validated them.
"""

from __future__ import annotations

from meshrt.sim import machines, network
from meshrt.sim.kernel import sim


def _record(text: str) -> None:
    """Record a fault or a repair, and check the invariants before the next event."""
    sim.record("", "fault", text)
    sim.notify_observers()


def crash(name: str) -> None:
    """Kill the machine's program, if it is running."""
    _record(f"crash {name}")
    sim.machines[name].incarnation.kill()


def stop(name: str) -> None:
    """Send SIGTERM to the machine's program."""
    _record(f"stop {name}")
    machines.terminate(sim.machines[name].incarnation)


def restart(name: str) -> None:
    """Kill the machine's program if it is running, and start it again."""
    _record(f"restart {name}")
    sim.machines[name].incarnation.kill()
    machines.boot(sim.machines[name])


def pause(name: str) -> None:
    """Freeze the machine's program."""
    _record(f"pause {name}")
    sim.machines[name].incarnation.paused = True


def resume(name: str) -> None:
    """Continue the machine's program."""
    _record(f"resume {name}")
    incarnation = sim.machines[name].incarnation
    incarnation.paused = False
    incarnation.wake(sim.now)


def skew(name: str, ms: int) -> None:
    """Move the machine's wall clock by `ms` milliseconds."""
    _record(f"skew {name} {ms:+} ms")
    sim.machines[name].skew += ms / 1000


def partition(names: list[str]) -> None:
    """Hold the data between these machines and all others."""
    _add_cut(network.Cut("partition", (names,)))


def cut(source: str, target: str) -> None:
    """Hold the data from `source` to `target`."""
    _add_cut(network.Cut("cut", (source, target)))


def _add_cut(added: network.Cut) -> None:
    network.CUTS.append(added)
    _record(str(added))


def heal(only: network.Cut | None = None) -> None:
    """Repair all partitions and cuts. `Sim.chaos` repairs `only` one at a time."""
    if only is None:
        network.CUTS.clear()
    else:
        network.CUTS.remove(only)
    network.retransmit()
    _record(f"heal {only}" if network.CUTS else "heal")


def reset(first: str, other: str) -> None:
    """Break all connections between two machines."""
    network.break_connections(first, other)
    _record(f"reset {first}, {other}")


def drop(name: str, ms: int) -> None:
    """Lose the machine's next HTTP request or response, and reset its connection after `ms`."""
    _record(f"drop the next HTTP message of {name}")
    sim.machines[name].drops.append(ms)
