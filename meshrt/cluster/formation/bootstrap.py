"""Node configuration from environment variables: name, cookie, discovery seed and peers.

Setting `MESH_CLUSTER_COOKIE` or `MESH_CLUSTER_COOKIE_FILE` enables clustering. Without any of the
cluster variables, the program runs standalone. A partial configuration is an error, so that a typo
in one variable does not silently create a one-node cluster.

The node name is `MESH_NODE_NAME` if that is set. Otherwise it is built from Fly.io's machine
variables, if present, or from the host name, with `MESH_NODE_HOST` as the advertised address.
"""

import errno
import socket
from dataclasses import dataclass, field

from meshrt.cluster.formation.static_peers import configured_peers
from meshrt.cluster.wire import names
from meshrt.cluster.wire.cookies import NoCookie, configured_cookie
from meshrt.system.settings import (
    CLUSTER_COOKIE,
    CLUSTER_COOKIE_FILE,
    CLUSTER_PORT,
    DISCOVERY_SEED,
    FLY_APP_NAME,
    FLY_MACHINE_ID,
    FLY_PRIVATE_IP,
    FLY_REGION,
    NODE_BIND,
    NODE_HOST,
    NODE_NAME,
    NODES,
    PEERS,
    InvalidSetting,
)

_PROVIDER = (FLY_APP_NAME, FLY_REGION, FLY_MACHINE_ID, FLY_PRIVATE_IP)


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
    port: int = CLUSTER_PORT.default
    cookie_file: str = ""
    peers: tuple[str, ...] = ()


LAUNCHED: list[Plan] = []
"""The configuration that the launcher has assigned to this OS process, if any."""


def plan(host_name: str) -> Plan:
    """Read the node configuration from the environment. Raises `BadEnvironment`.

    `host_name` is the machine's host name.
    """
    port = cluster_port()
    try:
        cookie, peers = configured_cookie(), configured_peers()
    except (NoCookie, names.InvalidName) as error:
        raise BadEnvironment(str(error)) from None
    seed = discovery_seed()
    if cookie is None:
        hints = [
            hint
            for hint in (DISCOVERY_SEED, PEERS, NODE_NAME, NODE_HOST, CLUSTER_PORT)
            if hint.is_set()
        ]
        if hints:
            raise BadEnvironment(
                f"{hints[0]} is set, but neither {CLUSTER_COOKIE} nor {CLUSTER_COOKIE_FILE} is"
            )
        return Plan(port=port)
    if not seed and not peers:
        raise BadEnvironment(
            f"a cookie is set, but {DISCOVERY_SEED} is not set. Set it to a DNS name of all nodes, "
            f"list the nodes in {PEERS}, or set {NODES}=1 for a single machine"
        )
    text = _name(host_name, port)
    try:
        name = names.parse(text)
    except names.InvalidName as error:
        raise BadEnvironment(str(error)) from None
    if name.port != port and not names.has_port(text):
        raise BadEnvironment(f"{NODE_NAME} has no port: {text}{names.port_advice(text)}")
    # Only discovery needs the same port on all nodes.
    if name.port != port and (seed or CLUSTER_PORT.is_set()):
        raise BadEnvironment(
            f"the port of {text} is {name.port}, but the cluster port is {port} ({CLUSTER_PORT})"
        )
    return Plan(text, cookie, seed, name.port, CLUSTER_COOKIE_FILE.get())


def is_configured() -> bool:
    """Return whether the launcher or the environment makes this OS process a node."""
    has_cookie = CLUSTER_COOKIE.is_set() or CLUSTER_COOKIE_FILE.is_set()
    has_identity = DISCOVERY_SEED.is_set() or PEERS.is_set() or NODE_NAME.is_set()
    return bool(LAUNCHED) or (has_cookie and has_identity)


def cluster_port() -> int:
    """Return the port that all nodes of the cluster listen on. Raises `BadEnvironment`."""
    try:
        return CLUSTER_PORT.get()
    except InvalidSetting:
        text = f"{CLUSTER_PORT} is not a number {CLUSTER_PORT.range}: {CLUSTER_PORT.text()}"
        raise BadEnvironment(text) from None


def discovery_seed() -> str:
    """Return the host whose addresses are those of the nodes, or "". Raises `BadEnvironment`."""
    seed = DISCOVERY_SEED.get()
    if not names.is_host(seed):
        raise BadEnvironment(
            f"{DISCOVERY_SEED} must be a host without a node name, brackets or a port: {seed}. "
            f"Set the port in {CLUSTER_PORT}, or list node names in {PEERS}"
        )
    return seed


def bind_address(name: names.NodeName) -> names.NodeName:
    """Return `name` with the address on which the node listens. Raises `InvalidName`."""
    address = NODE_BIND.get()
    return names.bound_to(name, address) if address else name


def describe_bind_failure(name: names.NodeName, error: OSError | names.InvalidName) -> str:
    """Return why the node `name` cannot listen, and the remedy if there is one."""
    reason = getattr(error, "strerror", None) or error
    if address := NODE_BIND.get():
        return f"cannot listen on {address} ({NODE_BIND}): {reason}{names.port_advice(address)}"
    text = f"cannot listen on {name}: {reason}{names.port_advice(name.text)}"
    if isinstance(error, socket.gaierror) or getattr(error, "errno", 0) == errno.EADDRNOTAVAIL:
        everywhere = "::" if ":" in name.host else "0.0.0.0"
        text += f". If that host leads here through NAT or a proxy, set {NODE_BIND}={everywhere}"
    return text


def _name(host_name: str, port: int) -> str:
    explicit = NODE_NAME.get()
    if explicit:
        return explicit
    provider = [variable.get() for variable in _PROVIDER]
    if all(provider):
        *identity, address = provider
        return f"{'-'.join(identity)}@{_bracket_ipv6(address)}:{port}"
    host = NODE_HOST.get() or host_name
    return f"{host_name}@{_bracket_ipv6(host)}:{port}"


def _bracket_ipv6(host: str) -> str:
    """Put brackets around an IPv6 address, so that a port can follow it."""
    return f"[{host}]" if ":" in host and not host.startswith("[") else host
