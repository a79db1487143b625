"""The IP addresses of the machines."""

import socket
from functools import cache
from ipaddress import IPv4Address
from typing import Final

from meshrt.sim.kernel import sim

ANY_ADDRESS: Final = "0.0.0.0"
LOOPBACK: Final = "127.0.0.1"


@cache
def address_of(name: str) -> str:
    """Return the IP address of a machine: 10.0.0.1 for the first one that was started."""
    return str(IPv4Address("10.0.0.0") + [*sim.machines].index(name))


def locate(host: str) -> tuple[str, str]:
    """Return the machine and the IP address that `host` means here. Raises `socket.gaierror`."""
    for name in sim.machines:
        if host in (name, address_of(name)):
            return name, address_of(name)
    if host in (ANY_ADDRESS, "::"):
        return sim.running.name, ANY_ADDRESS
    if host in ("localhost", LOOPBACK, "::1"):
        return sim.running.name, LOOPBACK
    raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
