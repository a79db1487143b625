"""External machines, which represent other systems. See `Sim.external`."""

import re
from collections.abc import Callable, Generator
from typing import TYPE_CHECKING, Any, Final

from meshrt.sim import addresses, machines, patches
from meshrt.sim.kernel import Incarnation, Machine, sim
from meshrt.sim.results import TEST
from meshrt.sim.world import guard, network
from meshrt.values import Panic

if TYPE_CHECKING:
    from meshrt.process.api import Process

_LABEL: Final = r"[a-z0-9]([a-z0-9_-]{0,61}[a-z0-9])?"
_RESERVED: Final = (TEST, "localhost", addresses.LOOPBACK, addresses.ANY_ADDRESS)
_DEFAULT_PORTS: Final = (80, 443)

_START_SECONDS: Final = 1.0
"""The virtual time for which `Sim.external` waits until the machine's server listens.

Limit (simulation, seconds): The call returns, although the machine may still refuse connections.
"""

# The virtual milliseconds between two checks during that wait.
_INTERVAL: Final = 5


def start(me: Process, host: str, function: Callable[[], Any]) -> Generator[Any, Any]:
    """Start an external machine, and wait for its server. Panics if an argument is invalid."""
    if len(host) > 253 or not re.fullmatch(rf"{_LABEL}(\.{_LABEL})*", host) or host in _RESERVED:
        raise Panic(
            f'Sim.external: "{host}" is not a valid host name. Use a name in lowercase, such as '
            f'"api.example.com", without a scheme or a port. "{TEST}" and "localhost" are reserved'
        )
    if host in sim.machines:
        raise Panic(f'Sim.external: the machine "{host}" already exists. Use `Sim.restart`')
    machine = Machine(host, {})
    machine.is_external = True
    machines.install(machine, function)
    machines.boot(machine)
    deadline = sim.now + _START_SECONDS
    while machine.incarnation.alive and not servers(host) and sim.now < deadline:
        yield from me.sleep(_INTERVAL)


def servers(name: str, address: str = addresses.ANY_ADDRESS) -> list[network.Listener]:
    """Return the HTTP listeners of the machine `name` for `address`, oldest first."""
    return [other for other in network.listeners(name, address) if other.scheme.startswith("http")]


def front(name: str, address: str, port: int) -> network.Listener | None:
    """Return the server that takes a connection to a closed port of the machine `name`, if any.

    An external machine acts as if a proxy forwarded the default ports to its first server. Any
    other closed port is a mistake in the test, which a refused connection could hide.
    """
    server = next(iter(servers(name, address)), None) if sim.machines[name].is_external else None
    if server and port not in _DEFAULT_PORTS:
        advice = f"The machine listens on port {server.port}. Serve the port of the URL instead"
        guard.reject(f'port {port} of "{name}"', advice)
    return server


@patches.on_start
def _set_run_mode(incarnation: Incarnation) -> None:
    from meshrt.system.run_mode import RUN_MODE

    if incarnation.machine.is_external:
        # A new store has no work, and polling it would only cost time.
        RUN_MODE.hosts_on_demand = not incarnation.number
        # With its own store, the machine would repeat each scheduled run of the cluster.
        RUN_MODE.runs_schedules = False
