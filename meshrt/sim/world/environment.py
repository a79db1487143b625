"""The environment variables, the host name, the OS process ID and the DNS of each machine."""

import os
import platform
import socket
import sys
import uuid
from collections.abc import Iterator, MutableMapping
from typing import Any, Final
from zlib import crc32

from meshrt.sim import patches
from meshrt.sim.addresses import address_of, locate
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.results import TEST
from meshrt.sim.world import files
from meshrt.sim.world.clocks import virtualize
from meshrt.system import settings

_DEFAULT_SEED: Final = "cluster.sim"

STORE_USERS: Final = tuple(
    f"meshrt.durable.entities.{name}" for name in ("definition", "lease_driver", "database")
)
"""The modules of entities, workflows, leases and `Entity.database`.

The entity runtime proves nothing, because every test loads it.
"""

# This is above every real ID, so that C code cannot send a signal to an unrelated OS process.
_PARENT_PID: Final = 5_000_000

_variables: Final[dict[Incarnation, dict[str, str]]] = {}
_inherited: Final[dict[str, str]] = {}
# The incarnations that have started a node.
_nodes: Final[set[Incarnation]] = set()


class _EncodedVariables(MutableMapping[bytes, bytes]):
    """A view of the running machine's variables as bytes, which replaces `os.environb`."""

    def __getitem__(self, name: bytes) -> bytes:
        return os.fsencode(os.environ[os.fsdecode(name)])

    def __setitem__(self, name: bytes, value: bytes) -> None:
        os.environ[os.fsdecode(name)] = os.fsdecode(value)

    def __delitem__(self, name: bytes) -> None:
        del os.environ[os.fsdecode(name)]

    def __iter__(self) -> Iterator[bytes]:
        return map(os.fsencode, os.environ)

    def __len__(self) -> int:
        return len(os.environ)

    def copy(self) -> dict[bytes, bytes]:
        return dict(self)


def _uses_store() -> bool:
    """Return whether the running machine's program needs a store."""
    work = sys.modules.get("meshrt.process.cluster_functions")
    has_work = work is not None and bool(work.DECLARED.is_used or work.DECLARED.routes)
    return has_work or any(name in sys.modules for name in STORE_USERS)


def is_store_configured() -> bool:
    """Return whether the caller's program needs a store, or the test has given a machine one."""
    explicit = (settings.STORE.text(machine.environment) for machine in sim.machines.values())
    return _uses_store() or any(explicit)


def _initial_variables(incarnation: Incarnation) -> dict[str, str]:
    """Return the variables of `Sim.start`, with defaults that form one cluster."""
    if incarnation.name == TEST:
        return dict(_inherited)
    name, explicit = incarnation.name, incarnation.machine.environment
    if incarnation.machine.is_external:
        return {settings.STORE.name: "sqlite:store.db"} | explicit
    host = settings.NODE_HOST.text(explicit) or name
    port = settings.CLUSTER_PORT.text(explicit) or settings.CLUSTER_PORT.default
    defaults = {
        settings.NODE_NAME.name: f"{name}@{host}:{port}",
        settings.DISCOVERY_SEED.name: _DEFAULT_SEED,
        settings.CONNECT.name: _DEFAULT_SEED,
        # The trace has its own events for peers that join and leave.
        settings.LOG.name: "mesh.node=warning",
    }
    # In production, such a program needs this setting on several machines, and any other does not.
    if _uses_store():
        defaults[settings.STORE.name] = "sqlite:" + files.shared_path("store.db")
    if settings.PEERS.text(explicit):
        # Discovery would hide a mistake in the list.
        del defaults[settings.DISCOVERY_SEED.name]
    if settings.CLUSTER_COOKIE_FILE.name not in explicit:
        defaults[settings.CLUSTER_COOKIE.name] = "the cookie of a simulated cluster"
    variables = defaults | dict(sim.options.timeouts) | explicit
    # An empty value unsets any other default, but would be an error for this one.
    if variables.get(settings.STORE.name) == "":
        del variables[settings.STORE.name]
    return variables


@patches.once
def _replace_host() -> None:
    # The runtime's settings would make a trace depend on the shell that started the test.
    _inherited.update(
        (name, value)
        for name, value in os.environ.items()
        if not (name.startswith((settings.PREFIX, "OTEL_")) or name.lower().endswith("_proxy"))
    )
    patches.replace(os, "environb", _EncodedVariables())
    system, _, *versions = os.uname()
    virtualize(socket, "gethostname", _host_name)
    virtualize(os, "uname", lambda: os.uname_result((system, _host_name(), *versions)))
    virtualize(uuid, "getnode", lambda: 0x02_00_00_00_00_00 + crc32(_host_name().encode()))
    virtualize(os, "getppid", lambda: _PARENT_PID)
    virtualize(os, "getpid", _pid)


def _host_name() -> str:
    return sim.current.name if sim.current else TEST


def _pid() -> int:
    return _PARENT_PID + 1 + (sim.incarnations.index(sim.current) if sim.current else 0)


@patches.on_switch
def _switch_variables(incarnation: Incarnation) -> None:
    if incarnation not in _variables:
        _variables[incarnation] = _initial_variables(incarnation)
    patches.replace(os, "environ", _variables[incarnation])
    patches.replace(platform, "_uname_cache", None)


async def _resolve_seed(seed: str) -> list[str]:
    """Return the address of the host `seed`, or those of the live nodes that have this seed.

    A starting node waits for every address, so a machine that is down or runs no node has none.
    """
    try:
        return [locate(seed)[1]]
    except socket.gaierror:
        return sorted(
            address_of(name)
            for name, machine in sim.machines.items()
            if name != TEST and machine.incarnation.alive and machine.incarnation in _nodes
            if settings.DISCOVERY_SEED.text(_variables[machine.incarnation]) == seed
        )


@patches.each_copy("meshrt.cluster.formation.discovery_task")
def _discover_machines(module: object) -> None:
    from meshrt.cluster.formation.discovery_task import SEED_FILTERS

    def choose_seed(node: str, seed: str) -> str:
        _nodes.add(sim.running)
        # A program that chooses its own name with `Node.start` has not asked for the default seed.
        return "" if seed == _DEFAULT_SEED and node != settings.NODE_NAME.get() else seed

    SEED_FILTERS.append(choose_seed)
    patches.replace(module, "_resolve", _resolve_seed)


@patches.each_copy("meshrt.cluster.clients.client.target")
def _resolve_for_clients(module: Any) -> None:
    async def look_up(host: str, _port: int) -> list[str]:
        return await _resolve_seed(host)

    patches.replace(module, "_look_up", look_up)
    # The real name depends on the command that started the test.
    patches.replace(module, "_program_name", lambda: "client")
