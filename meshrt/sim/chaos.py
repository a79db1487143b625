"""Random fault injection for `Sim.chaos`.

Each call uses a random subset of the kinds, because faults that are always mixed mask each other
(Groce et al., "Swarm Testing", 2012). The whole plan is drawn first and depends only on the seed
and the machines, so disabling one fault does not change the others. Each step is recorded as a
call of a public `Sim` function, so that a report can print it as Mesh.
"""

from __future__ import annotations

from collections.abc import Generator, Sequence
from random import Random
from typing import Any, Final, NamedTuple

from meshrt.sim import faults, network
from meshrt.sim.kernel import Machine, sim
from meshrt.sim.results import TEST, Fault
from meshrt.values import Panic

KINDS: Final = ("crash", "stop", "pause", "partition", "cut", "reset", "skew")

# The kinds that take a machine down, with their repairs.
_OUTAGES: Final = {"crash": "restart", "stop": "restart", "pause": "resume"}
_NETWORK_KINDS: Final = ("partition", "cut", "reset")

_MAX_FAULTS: Final = 10
_MAX_DRAWS: Final = 100
_SHORTEST: Final = 100
_MAX_SKEW: Final = 60_000
_TRIGGERED_SHARE: Final = 0.25


class PlannedFault(NamedTuple):
    """A call of `Sim.<kind>(*arguments)`. Times are milliseconds since the start of the chaos.

    It strikes right after the victim's first note or commit from `earliest` on, but not later than
    `latest`. It is repaired after `duration`.
    """

    kind: str
    victim: str
    arguments: tuple[Any, ...]
    earliest: int
    latest: int
    duration: int

    def overlaps(self, other: PlannedFault) -> bool:
        """Return whether both faults can be in effect at once."""
        return (
            self.earliest <= other.latest + other.duration
            and other.earliest <= self.latest + self.duration
        )


def draw_plan(
    random: Random, names: Sequence[str], kinds: Sequence[str], ms: int
) -> list[PlannedFault]:
    """Return 1 to 10 faults for the machines `names` that are all repaired within `ms`.

    Outages of one machine never overlap. Of several machines, at least one is always up.
    """
    kinds = random.sample(kinds, random.randint(1, len(kinds)))
    fault_count = random.randint(1, _MAX_FAULTS)
    plan: list[PlannedFault] = []
    for _ in range(_MAX_DRAWS):
        fault = _draw_fault(random, names, random.choice(kinds), ms)
        down = {
            planned_fault.victim
            for planned_fault in plan
            if planned_fault.kind in _OUTAGES and planned_fault.overlaps(fault)
        }
        if (
            fault.kind in _OUTAGES
            and down
            and (fault.victim in down or len(down) + 1 == len(names))
        ):
            continue
        plan.append(fault)
        if len(plan) == fault_count:
            break
    return sorted(plan, key=lambda fault: fault.earliest)


def _draw_fault(random: Random, names: Sequence[str], kind: str, ms: int) -> PlannedFault:
    victim, *others = random.sample(names, len(names))
    arguments: tuple[Any, ...] = (victim,)
    if kind == "partition":
        arguments = (sorted([victim, *others[: random.randrange(len(names) // 2)]]),)
    elif kind in _NETWORK_KINDS:
        arguments = (victim, others[0])
    elif kind == "skew":
        arguments = (victim, random.choice((-1, 1)) * _log_uniform(random, _MAX_SKEW))
    duration = 0 if kind == "reset" else _log_uniform(random, ms)
    earliest = latest = random.randint(0, ms - duration)
    if random.random() < _TRIGGERED_SHARE:
        latest = random.randint(earliest, ms - duration)
    return PlannedFault(kind, victim, arguments, earliest, latest, duration)


def _log_uniform(random: Random, longest: int) -> int:
    return min(longest, round(_SHORTEST * (longest / _SHORTEST) ** random.random()))


def _is_up(machine: Machine) -> bool:
    return machine.incarnation.alive and not machine.incarnation.paused


class _Injection:
    """The execution of the planned fault with the number `number`."""

    def __init__(self, fault: PlannedFault, number: int, start: float) -> None:
        self.fault, self.number = fault, number
        self.victim = sim.machines[fault.victim]
        self.has_struck = self.is_over = False
        sim.at(start + fault.latest / 1000, self._strike)

    def _log(self, function: str, arguments: tuple[object, ...]) -> None:
        sim.faults.append(Fault(sim.now, self.number, function, arguments))

    def _apply(self, function: str, *arguments: object) -> None:
        self._log(function, arguments)
        getattr(faults, function)(*arguments)

    def _strike(self) -> None:
        if self.has_struck:
            return
        self.has_struck = True
        if self.fault.kind in _OUTAGES and not _is_up(self.victim):
            # The program has exited, or the test has taken it down. A repair would undo that.
            self.is_over = True
            return
        self._apply(self.fault.kind, *self.fault.arguments)
        sim.at(sim.now + self.fault.duration / 1000, self._repair)

    def _repair(self) -> None:
        self.is_over = True
        kind, arguments = self.fault.kind, self.fault.arguments
        if kind == "skew":
            self._apply(kind, self.victim.name, -arguments[1])
        elif kind in _OUTAGES:
            self._apply(_OUTAGES[kind], self.victim.name)
        elif (cut := network.Cut(kind, arguments)) in network.CUTS:
            faults.heal(cut)
            # `Sim.heal` repairs every cut, so the equivalent Mesh restores the others.
            for call in (("heal", ()), *network.CUTS):
                self._log(*call)


def run(me: Any, ms: int, kinds: Sequence[str]) -> Generator[Any, Any, None]:
    """Inject faults into the machines that are up, and suspend `me` for `ms` milliseconds.

    Panics if a kind is unknown, or if none of the kinds can affect these machines.
    """
    kind_list = ", ".join(f":{kind}" for kind in KINDS)
    for kind in kinds:
        if kind not in KINDS:
            raise Panic(f"Sim.chaos: there is no kind of fault :{kind}. The kinds are {kind_list}")
    if not kinds:
        raise Panic(f"Sim.chaos: the list of kinds is empty. Choose from {kind_list}")
    names = [name for name, machine in sim.machines.items() if name != TEST and _is_up(machine)]
    if not names:
        raise Panic("Sim.chaos: no machine is running. Start one with `Sim.start`")
    usable = [
        candidate
        for candidate in KINDS
        if candidate in kinds and (names[1:] or candidate not in _NETWORK_KINDS)
    ]
    if not usable:
        raise Panic(f"Sim.chaos: :{kinds[0]} needs two running machines, but only one is running")
    plan = draw_plan(sim.stream("chaos", sim.planned), names, usable, ms)
    enabled = sim.options.faults
    injections = [
        _Injection(fault, number, sim.now)
        for number, fault in enumerate(plan, sim.planned)
        if enabled is None or number in enabled
    ]
    sim.planned += len(plan)
    sim.faults.append(Fault(sim.now, -1, "chaos", (ms,)))
    yield from me.sleep(ms)
    while not all(injection.is_over for injection in injections):
        yield from me.sleep(1)
