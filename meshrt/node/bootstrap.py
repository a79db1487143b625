"""Node configuration from environment variables: name, cookie and discovery seed.

Setting `MESH_CLUSTER_COOKIE` or `MESH_CLUSTER_COOKIE_FILE` enables clustering. Without any of the
cluster variables, the program runs standalone. A partial configuration is an error, so that a typo
in one variable does not silently create a one-node cluster.

The node name is `MESH_NODE_NAME` if that is set. Otherwise it is built from Fly.io's machine
variables, if present, or from the host name, with `MESH_NODE_HOST` as the advertised address.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from meshrt.node.wire import names
from meshrt.node.wire.cookies import COOKIE, COOKIE_FILE, NoCookie, cookie_from

SEED = "MESH_DISCOVERY_SEED"
INTERVAL = "MESH_DISCOVERY_INTERVAL_MS"
NAME = "MESH_NODE_NAME"
HOST = "MESH_NODE_HOST"
PORT = "MESH_CLUSTER_PORT"
BIND = "MESH_NODE_BIND"

DEFAULT_PORT = 4370
DEFAULT_INTERVAL = 5.0

_PROVIDER = ("FLY_APP_NAME", "FLY_REGION", "FLY_MACHINE_ID", "FLY_PRIVATE_IP")


class BadEnvironment(Exception):
    """The environment variables are not a valid node configuration."""


@dataclass(frozen=True, slots=True)
class Plan:
    """A node configuration. `name` is empty if the program runs standalone.

    `peers` names the nodes of the same launcher, except those that have exited for good.
    """

    name: str = ""
    cookie: str = field(default="", repr=False)
    seed: str = ""
    port: int = DEFAULT_PORT
    cookie_file: str = ""
    peers: tuple[str, ...] = ()


LAUNCHED: list[Plan] = []
"""The configuration that the launcher has assigned to this OS process, if any."""


def plan(environment: Mapping[str, str], host_name: str) -> Plan:
    """Read the node configuration from `environment`. Raises `BadEnvironment`.

    `host_name` is the machine's host name.
    """
    port = cluster_port(environment)
    try:
        cookie = cookie_from(environment)
    except NoCookie as error:
        raise BadEnvironment(str(error)) from None
    seed = environment.get(SEED, "").strip()
    if cookie is None:
        hints = [hint for hint in (SEED, NAME, HOST, PORT) if environment.get(hint, "").strip()]
        if hints:
            raise BadEnvironment(f"{hints[0]} is set, but neither {COOKIE} nor {COOKIE_FILE} is")
        return Plan(port=port)
    if not seed:
        raise BadEnvironment(f"a cookie is set, but {SEED} is not set")
    text = _name(environment, host_name, port)
    try:
        name = names.parse(text)
    except names.InvalidName as error:
        raise BadEnvironment(str(error)) from None
    if name.port != port:
        raise BadEnvironment(
            f"the port of {text} is {name.port}, but the cluster port is {port} ({PORT})"
        )
    return Plan(text, cookie, seed, port, environment.get(COOKIE_FILE, ""))


def is_configured(environment: Mapping[str, str]) -> bool:
    """Return whether the launcher or `environment` makes this OS process a node."""
    has_cookie = any(environment.get(variable) for variable in (COOKIE, COOKIE_FILE))
    has_identity = any(environment.get(variable, "").strip() for variable in (SEED, NAME))
    return bool(LAUNCHED) or (has_cookie and has_identity)


def cluster_port(environment: Mapping[str, str]) -> int:
    """Return the port that all nodes of the cluster listen on. Raises `BadEnvironment`."""
    text = environment.get(PORT, "").strip()
    if not text:
        return DEFAULT_PORT
    if not (text.isascii() and text.isdigit() and len(text) <= 5 and 0 < int(text) < 65536):
        raise BadEnvironment(f"{PORT} is not a number from 1 to 65535: {text}")
    return int(text)


def bind_address(environment: Mapping[str, str], name: names.NodeName) -> names.NodeName:
    """Return `name` with the address on which the node listens. Raises `InvalidName`."""
    address = environment.get(BIND, "").strip()
    return names.bound_to(name, address) if address else name


def describe_bind(environment: Mapping[str, str], name: str) -> str:
    """Return the address on which the node `name` listens, for an error message."""
    address = environment.get(BIND, "").strip()
    return f"{address} ({BIND})" if address else name


def discovery_interval(environment: Mapping[str, str]) -> float:
    """Return the seconds between two DNS lookups of the seed. Invalid values are ignored."""
    text = environment.get(INTERVAL, "").strip()
    if text.isascii() and text.isdigit() and int(text) > 0:
        return int(text) / 1000
    return DEFAULT_INTERVAL


def _name(environment: Mapping[str, str], host_name: str, port: int) -> str:
    explicit = environment.get(NAME, "").strip()
    if explicit:
        return explicit
    provider = [environment.get(variable, "").strip() for variable in _PROVIDER]
    if all(provider):
        *identity, address = provider
        return f"{'-'.join(identity)}@{_bracketed(address)}:{port}"
    host = environment.get(HOST, "").strip() or host_name
    return f"{host_name}@{_bracketed(host)}:{port}"


def _bracketed(host: str) -> str:
    """Put brackets around an IPv6 address, so that a port can follow it."""
    return f"[{host}]" if ":" in host and not host.startswith("[") else host
