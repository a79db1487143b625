"""Rolling deployments for `Sim.rolling_deploy`.

The machines are replaced one at a time, and each step waits until all are ready, as an orchestrator
does. The seed chooses the order, the instant of each stop and the downtime. Keys then move only
from old builds to new ones. Some seeds therefore also restart a machine that has been replaced,
as an eviction would, which moves its keys back to the old build. They do not if the builds have
different state types, because an `upgrade` is one-way by design.

The readiness checks are the real ones, so a build that fails its trial stalls the deployment as it
would in production.
"""

import itertools
import sys
from collections.abc import Callable, Generator, Sequence
from random import Random
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from meshrt.sim import boundaries, machines
from meshrt.sim.faults import deployment
from meshrt.sim.faults.fault_plan import log_uniform
from meshrt.sim.kernel import Incarnation, Machine, Waiter, sim
from meshrt.sim.results import Position

if TYPE_CHECKING:
    from meshrt.process.api import Process
    from meshrt.process.observe.health import Health

# The shortest and the longest delay before a stop, and downtime after it, in milliseconds.
_DELAY: Final = (100, 3000)
_DOWNTIME: Final = (10, 3000)

# This share of the stops also waits for an event of the machine, for at most these seconds. Work
# that takes a millisecond would otherwise rarely be in flight.
_AIMED_SHARE: Final = 0.5
_AIM_SECONDS: Final = 1.0

_EVICTION_SHARE: Final = 1 / 3

_READY_SECONDS: Final = 300
"""The virtual time in which the machines must become ready at each step of `Sim.rolling_deploy`.

Limit (simulation, seconds): The run fails.

The launcher of a local cluster waits equally long for a node.
"""

_PROBE_INTERVAL_MS: Final = 200
_PROBE_SECONDS: Final = 2.0

_executions: Final = itertools.count()


class _Status(NamedTuple):
    """The readiness of a machine, and the state type of each of its sharded services by name."""

    health: Health
    state_types: dict[str, str]


def run(
    me: Process, targets: Sequence[Machine], function: Callable[[], Any], position: Position | None
) -> Generator[Any, Any]:
    """Deploy `function` to `targets`, and suspend `me` until all are ready.

    Fails the run at `position` if a machine does not become ready.
    """
    random = sim.stream("rollout", next(_executions))
    steps = random.sample(targets, len(targets))
    if len(steps) > 1 and random.random() < _EVICTION_SHARE:
        replaced = random.randrange(1, len(steps))
        steps.insert(replaced, random.choice(steps[:replaced]))
    statuses = yield from _await_readiness(me, targets, None, position)
    for index, machine in enumerate(steps):
        is_eviction = machine in steps[:index]
        if is_eviction and _have_different_states(statuses):
            continue
        yield from _await_instant(me, machine, random)
        downtime = log_uniform(random, *_DOWNTIME) / 1000
        if is_eviction:
            sim.record("", "fault", f"restart {machine.name} again, as an eviction would")
            yield from deployment.restart_gracefully(me, machine, downtime)
        else:
            yield from deployment.deploy(me, machine, function, downtime)
        statuses = yield from _await_readiness(me, targets, machine, position)


def _have_different_states(statuses: Sequence[_Status]) -> bool:
    pairs = {pair for status in statuses for pair in status.state_types.items()}
    return len(pairs) > len(dict(pairs))


def _await_instant(me: Process, machine: Machine, random: Random) -> Generator[Any, Any]:
    """Wait for a random time, and sometimes also for the next event of `machine`."""
    yield from me.sleep(log_uniform(random, *_DELAY))
    if random.random() >= _AIMED_SHARE:
        return
    waiter = Waiter(me)

    def on_boundary(incarnation: Incarnation, _event: str) -> None:
        if incarnation.machine is machine:
            waiter.wake()

    boundaries.LISTENERS.append(on_boundary)
    try:
        yield from waiter.wait(_AIM_SECONDS)
    finally:
        boundaries.LISTENERS.remove(on_boundary)


def _await_readiness(
    me: Process, targets: Sequence[Machine], started: Machine | None, position: Position | None
) -> Generator[Any, Any, list[_Status]]:
    """Wait until the machine `started` is ready, and each other one is ready or down."""
    deadline, statuses = sim.now + _READY_SECONDS, []
    for machine in targets:
        while machine is started or machine.incarnation.alive:
            status = yield from _probe(me, machine)
            if status is not None and not status.health.obstacle:
                statuses.append(status)
                break
            if sim.now >= deadline or (status is not None and status.health.is_final):
                silence = "it does not respond" if machine.incarnation.alive else "it is down"
                reason = silence if status is None else status.health.obstacle
                message = f'the deployment cannot continue, because "{machine.name}" is not ready'
                sim.fail("deployment", f"{message}: {reason}", position=position)
            yield from me.sleep(_PROBE_INTERVAL_MS)
    return statuses


def _probe(me: Process, machine: Machine) -> Generator[Any, Any, _Status | None]:
    """Run the readiness checks of `machine`, as `/readyz` does. Return None without an answer."""
    waiter = Waiter(me)

    def check(process: Process) -> Generator[Any, Any]:
        from meshrt.process.observe.health import readiness

        health = yield from readiness(process)
        # Importing this module would change the machine.
        module = sys.modules.get("meshrt.cluster.sharding.services")
        services = module.SERVICES if module else {}
        waiter.wake(_Status(health, {name: each.state_type for name, each in services.items()}))

    def start() -> None:
        from meshrt.process.api import scheduler, spawn

        if not scheduler.exiting:
            spawn(check)

    machines.post_when_started(machine.incarnation, start)
    status: _Status | None = yield from waiter.wait(_PROBE_SECONDS)
    return status
