"""Random fault injection for `Sim.chaos`.

The whole plan is drawn first and depends only on the seed and the machines, so disabling one fault
does not change the plans of the others. `Options.anchors` also fixes the events where they strike.

A stop spares a host of a sharded service while its other hosts are all down or have not joined yet,
because its keys could not move.
"""

import itertools
import sys
from collections import Counter
from collections.abc import Generator, Sequence
from functools import partial
from math import inf
from typing import Any, Final, NamedTuple

from meshrt.sim import boundaries, machines, outages
from meshrt.sim.events.key_events import is_last_host
from meshrt.sim.faults import actions, fault_plan, scripted_faults
from meshrt.sim.faults.fault_plan import KINDS, NETWORK_KINDS, OPERATION_EVENTS, PlannedFault
from meshrt.sim.kernel import Incarnation, mesh_position, sim
from meshrt.sim.results import MACHINE, TEST, TIMEOUTS_FAULT, Fault, event_digest, with_machine
from meshrt.sim.world import environment, network
from meshrt.values import Panic

# The kinds that take a machine down.
_DOWNTIMES: Final = ("crash", "stop", "pause")

_DATABASES: Final = (*environment.STORE_USERS, "meshrt.sql.sqlite.session")
_HTTP: Final = ("meshrt.web.client.exchange", "meshrt.web.http.server")

# The kinds that affect only a program that uses one of these modules.
_REQUIREMENTS: Final = {
    "outage": _DATABASES,
    "drop": _HTTP,
    "delay": (*_DATABASES, *_HTTP),
    "repeat": ("meshrt.durable.workflows.definition",),
    "timeouts": ("meshrt.durable.entities.runtime", "meshrt.cluster.node.driver"),
}

_GRACE_PERIOD: Final = 120.0
"""The virtual time in which a machine that `Sim.chaos` stops must exit.

Limit (simulation, seconds): The machine is killed and restarted.
"""

_EXIT_POLL_INTERVAL: Final = 0.05

_SHORT_TIMEOUTS_SHARE: Final = 0.5

_executions: Final = itertools.count()

# The incarnations that a fault has asked to stop.
_stopping: Final[set[Incarnation]] = set()


def _is_up(name: str) -> bool:
    incarnation = sim.machines[name].incarnation
    return incarnation.alive and not incarnation.paused and incarnation not in _stopping


def _stays_up(name: str) -> bool:
    return _is_up(name) and not sim.machines[name].incarnation.is_stopping


class _Occurrence(NamedTuple):
    """An event, its number of occurrences so far, and its `rarity` for `PlannedFault.hazard`."""

    event: str
    number: int
    rarity: float


class _Tally:
    """The numbers of occurrences of some events since a call of `Sim.chaos`."""

    def __init__(self) -> None:
        self._before = boundaries.COUNTS.copy()
        self._counts: Counter[str] = Counter()
        self._total = 0

    def update(self, event: str) -> _Occurrence:
        """Count `event`, which a machine has just reached."""
        count = boundaries.COUNTS[event] - self._before[event]
        self._total += count - self._counts[event]
        self._counts[event] = count
        return _Occurrence(event, count, self._total / len(self._counts) / count)


class _Chaos:
    """One call of `Sim.chaos`, which affects the machines `names`.

    Attributes:
        last_events: The last event of each machine, with its count.
    """

    def __init__(self, call: int, names: Sequence[str]) -> None:
        self.call, self.names, self.start = call, names, sim.now
        self.injections: list[_Injection] = []
        self.last_events: dict[str, tuple[str, int]] = {}
        # Turns are so frequent that they would make every other event seem rare.
        self._turns, self._effects = _Tally(), _Tally()

    @property
    def elapsed(self) -> float:
        """The milliseconds since the call."""
        return (sim.now - self.start) * 1000

    def on_boundary(self, incarnation: Incarnation, event: str) -> None:
        """Let the first fault that aims at this event strike the running machine."""
        name, is_turn = incarnation.name, event.startswith(boundaries.PROCESS_EVENT)
        occurrence = (self._turns if is_turn else self._effects).update(event)
        if not is_turn:
            self.last_events[name] = occurrence[:2]
        for injection in self.injections:
            is_candidate = injection.is_pending and injection.is_stall == is_turn
            if is_candidate and injection.aims_at(name, occurrence):
                sim.at(-inf, partial(injection.strike, name, occurrence))
                sim.yield_to_due_events()
                return


class _Injection:
    """The execution of the planned fault with the number `number`."""

    def __init__(self, chaos: _Chaos, fault: PlannedFault, number: int, ms: int) -> None:
        self._chaos, self._fault, self._number = chaos, fault, number
        self.is_pending, self.is_active = True, False
        self.is_stall = fault.kind == "stall"
        self._random = sim.stream("aim", number)
        self._repetitions: Counter[str] = Counter()
        self._anchor = next(
            (entry[1:] for entry in sim.options.anchors if entry[0] == number), None
        )
        self._latest = fault.latest if self._anchor is None else ms - fault.duration
        if self._anchor is None and fault.kind not in OPERATION_EVENTS:
            sim.at(chaos.start + fault.latest / 1000, partial(self.strike, fault.victim, None))

    def aims_at(self, name: str, occurrence: _Occurrence) -> bool:
        """Decide whether to strike the machine `name`, which has reached an event."""
        chaos, fault, (event, number, rarity) = self._chaos, self._fault, occurrence
        if chaos.elapsed >= self._latest or not self._can_strike(name):
            return False
        if not event.startswith(OPERATION_EVENTS.get(fault.kind, "")):
            return False
        if self._anchor is not None:
            digest, count = self._anchor
            return event_digest(event) == digest and number >= count
        if chaos.elapsed < fault.earliest or fault.earliest == fault.latest:
            return False
        if fault.ignores(event, boundaries.COUNTS):
            return False
        self._repetitions[event] += 1
        return self._random.random() < fault.hazard(chaos.elapsed, self._repetitions[event], rarity)

    def _can_strike(self, name: str) -> bool:
        names, kind = self._chaos.names, self._fault.kind
        if kind in OPERATION_EVENTS:
            return name in names or sim.machines[name].is_external
        if kind not in _DOWNTIMES:
            return name in names
        incarnation = sim.machines[name].incarnation
        if kind == "stop" and (incarnation.is_stopping or is_last_host(incarnation)):
            return False
        is_last = len(names) > 1 and not any(_stays_up(other) for other in names if other != name)
        # The program may have exited, or the test may have taken it down. A repair would undo that.
        return name in names and _is_up(name) and not is_last

    def strike(self, name: str, occurrence: _Occurrence | None) -> None:
        """Inject the fault with the machine `name` as its victim, and schedule its repair.

        `occurrence` is the event at which it was aimed, or None if its planned time has come.
        """
        chaos, (kind, _, arguments, _, _, duration, *_) = self._chaos, self._fault
        if not (self.is_pending and self._can_strike(name)):
            return
        self.is_pending, self.is_active = False, kind not in ("reset", *OPERATION_EVENTS)
        # Only a fault that can strike any machine can move to an event.
        is_movable = arguments != with_machine(arguments, name)
        last_event = chaos.last_events.get(name, ("", 0)) if is_movable else ("", 0)
        event = last_event if occurrence is None else occurrence[:2]
        timing = round(chaos.elapsed), duration, *event, occurrence is not None
        sim.faults.append(Fault(self._number, chaos.call, kind, arguments, name, *timing))
        incarnation = sim.machines[name].incarnation
        if kind == "stop":
            _stopping.add(incarnation)
        effect = getattr(actions, kind)(*with_machine(arguments, name))
        if self.is_active:
            repair = partial(self._repair, incarnation, effect, sim.now + _GRACE_PERIOD)
            sim.at(sim.now + duration / 1000, repair)

    def _repair(self, incarnation: Incarnation, effect: Any, deadline: float) -> None:
        kind, name = self._fault.kind, incarnation.name
        if kind == "stop" and incarnation.alive and sim.now < deadline:
            repair = partial(self._repair, incarnation, effect, deadline)
            sim.at(sim.now + _EXIT_POLL_INTERVAL, repair)
            return
        self.is_active = False
        if kind == "skew":
            actions.skew(name, -self._fault.arguments[1])
        elif kind not in _DOWNTIMES:
            # The test may have called `Sim.heal`.
            if effect in network.CUTS or effect in outages.ACTIVE:
                actions.heal(effect)
        elif incarnation is not incarnation.machine.incarnation:
            # The test has restarted the machine in the meantime.
            return
        elif kind == "pause":
            if not incarnation.stays_paused:
                actions.resume(name)
        elif not incarnation.stays_down:
            actions.restart(name)


def _usable_kinds(kinds: Sequence[str], machine_count: int) -> list[str]:
    """Return the kinds that can affect the program. Panics if an argument is invalid."""
    kind_list = ", ".join(f":{kind}" for kind in KINDS)
    for kind in kinds:
        if kind not in KINDS:
            raise Panic(f"Sim.chaos: there is no kind of fault :{kind}. The kinds are {kind_list}")
    if not kinds:
        raise Panic(f"Sim.chaos: the list of kinds is empty. Choose from {kind_list}")
    usable = [
        kind for kind in KINDS if kind in kinds and (machine_count > 1 or kind not in NETWORK_KINDS)
    ]
    if not usable:
        raise Panic(f"Sim.chaos: :{kinds[0]} needs two running machines, but only one is running")
    return [kind for kind in usable if _is_relevant(kind)] or usable


def _is_relevant(kind: str) -> bool:
    if kind in ("outage", "delay") and environment.is_store_configured():
        return True
    return kind not in _REQUIREMENTS or any(map(machines.uses_module, _REQUIREMENTS[kind]))


def _is_enabled(number: int) -> bool:
    return sim.options.faults is None or number in sim.options.faults


def _vary_timeouts(ms: int) -> None:
    """Let some seeds start again with timeouts that the faults of this chaos can outlast.

    The machines have read their settings by now. A run that never calls `Sim.chaos` keeps the
    defaults, because its faults have the durations that the test has chosen.
    """
    if sim.stream("timeouts").random() >= _SHORT_TIMEOUTS_SHARE:
        return
    sim.planned += 1
    if sim.options.timeouts or not _is_enabled(TIMEOUTS_FAULT):
        return
    # All nodes of a cluster must agree on these settings.
    explicit = {name for machine in sim.machines.values() for name in machine.environment}
    timeouts = tuple(pair for pair in fault_plan.short_timeouts(ms) if pair[0] not in explicit)
    if timeouts and _is_relevant("timeouts"):
        sim.rerun = sim.options._replace(timeouts=timeouts)
        sim.finish()


def run(me: Any, ms: int, kinds: Sequence[str]) -> Generator[Any, Any]:
    """Inject faults into the machines that are up, and suspend `me` until all are repaired.

    That takes `ms` milliseconds, or longer if a stopped machine is still draining then. Panics if a
    kind is unknown, or if none of the kinds can affect these machines.
    """
    running = [name for name in sim.machines if name != TEST and _is_up(name)]
    external = [name for name in running if sim.machines[name].is_external]
    names = [name for name in running if name not in external]
    if not names:
        raise Panic("Sim.chaos: no machine is running. Start one with `Sim.start`")
    usable = _usable_kinds(kinds, len(running))
    # The statements of a regression test replace a call in the source, which may be in a loop.
    position = mesh_position(sys._getframe())
    sim.chaos_calls[position] = max(ms, sim.chaos_calls.get(position, 0))
    call = [*sim.chaos_calls].index(position)
    sim.active_chaos += 1
    try:
        if (script := sim.options.script) is None:
            yield from _inject_plan(me, _Chaos(call, names), external, usable, ms)
        else:
            yield from scripted_faults.perform(me, script[min(call, len(script) - 1)], MACHINE)
    finally:
        sim.active_chaos -= 1


def _inject_plan(
    me: Any, chaos: _Chaos, external: Sequence[str], kinds: Sequence[str], ms: int
) -> Generator[Any, Any]:
    execution = next(_executions)
    if not execution:
        _vary_timeouts(ms)
    sim.coverage.offered.update(kinds)
    random, kind = sim.stream("chaos", execution), fault_plan.focused_kind(sim.options.seed)
    # Only a program that a delay can affect has the events at which a focused plan aims.
    if kind in kinds and _is_relevant("delay"):
        plan = fault_plan.draw_focused_plan(random, chaos.names, kind, ms)
    else:
        plan = fault_plan.draw_plan(random, chaos.names, external, kinds, ms)
    chaos.injections = [
        _Injection(chaos, fault, number, ms)
        for number, fault in enumerate(plan, sim.planned)
        if _is_enabled(number)
    ]
    sim.planned += len(plan)
    boundaries.LISTENERS.append(chaos.on_boundary)
    try:
        yield from me.sleep(ms)
    finally:
        boundaries.LISTENERS.remove(chaos.on_boundary)
        # If the caller has been killed, the faults that have struck are still repaired.
        for injection in chaos.injections:
            injection.is_pending = False
    while any(injection.is_active for injection in chaos.injections):
        yield from me.sleep(round(_EXIT_POLL_INTERVAL * 1000))
