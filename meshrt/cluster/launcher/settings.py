"""The settings of a local cluster: the number of nodes, and the configuration of each."""

import fcntl
import os
import secrets
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

from meshrt.cluster.formation import bootstrap
from meshrt.cluster.formation.bootstrap import BadEnvironment, Plan
from meshrt.cluster.formation.static_peers import configured_peers
from meshrt.cluster.wire import names
from meshrt.cluster.wire.cookies import configured_cookie, local_cookie_path
from meshrt.system import settings
from meshrt.system.cores import usable_cores


def node_count(text: str) -> int:
    """Return the number of nodes that `text`, a valid value of `MESH_NODES`, requests."""
    return min(usable_cores(), settings.NODES.maximum) if text == "auto" else int(text)


def node_plans(host_name: str, count: int) -> list[Plan]:
    """Return the configurations of `count` nodes on consecutive ports.

    Their cookie is empty if the environment has none. Raises `BadEnvironment` or `NoCookie`.
    """
    identity = settings.DISCOVERY_SEED, settings.NODE_NAME, settings.NODE_HOST
    has_identity = any(setting.is_set() for setting in identity)
    if has_identity or settings.PEERS.is_set():
        first = bootstrap.plan(host_name)
    else:
        cookie, port = configured_cookie() or "", bootstrap.cluster_port()
        first = Plan("", cookie, "", port, settings.CLUSTER_COOKIE_FILE.get())
    part, host = "node", "127.0.0.1"
    if has_identity or not all(names.is_loopback(peer.host) for peer in configured_peers()):
        part, _, address = first.name.partition("@")
        part, host = part + "-", address.removesuffix(f":{first.port}")
    _, admin_port = settings.ADMIN.get() or ("", 0)
    ranges = (settings.CLUSTER_PORT, first.port, count), (settings.ADMIN, admin_port, count + 1)
    for setting, port, size in ranges:
        if port + size > 65536:
            raise BadEnvironment(f"{setting} is too high for {size} consecutive ports: {port}")
    bind = settings.NODE_BIND
    if count > 1 and names.has_port(bind.get()):
        raise BadEnvironment(f"{bind} cannot include a port, because each node needs its own")
    peers = tuple(f"{part}{index + 1}@{host}:{first.port + index}" for index in range(count))
    return [replace(first, name=name, peers=peers) for name in peers]


def set_node_variables(index: int, count: int) -> None:
    """Change the environment of this OS process to that of node `index`, which counts from 0."""
    settings.NODE_INDEX.set(str(index + 1))
    settings.CORES.set(str(max(1, usable_cores() // count)))
    if not (drain := settings.WORKFLOW_DRAIN_MS).is_set():
        # The node needs the rest of the shutdown timeout to commit and to hand over its shards.
        drain.set(str(min(drain.get(), settings.SHUTDOWN_TIMEOUT_MS.get() * 4 // 5)))
    _, port = settings.ADMIN.get() or ("", 0)
    # The launcher has the first port. Port 0 selects a free port in each node.
    if port:
        host, colon, _ = settings.ADMIN.text().rpartition(":")
        settings.ADMIN.set(f"{host}{colon}{port + index + 1}")


def with_private_cookie(plans: list[Plan], files: ExitStack, removals: ExitStack) -> list[Plan]:
    """Return `plans` with a random cookie, and save it where `meshc` finds it by a node's port.

    `files` closes the cookie files, and `removals` deletes them. Raises `BadEnvironment`.
    """
    cookie = secrets.token_hex(32)
    for plan in plans:
        port = names.parse(plan.name).port
        try:
            path = Path(local_cookie_path(port))
            path.parent.mkdir(0o700, exist_ok=True)
            status = path.parent.lstat()
            if status.st_uid != os.geteuid() or status.st_mode & 0o077:
                raise PermissionError(f"{path.parent} is not a private directory")
            descriptor = os.open(path, os.O_WRONLY | os.O_CREAT, 0o600)
            files.callback(os.close, descriptor)
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            # The previous owner may have deleted the file between `open` and `flock`.
            if os.fstat(descriptor).st_nlink == 0:
                raise BlockingIOError
            removals.callback(path.unlink, missing_ok=True)
            os.write(descriptor, cookie.encode())
        except BlockingIOError:
            text = (
                f"another local cluster uses port {port}. Stop it, or set "
                f"{settings.CLUSTER_PORT} to a free port"
            )
            raise BadEnvironment(text) from None
        except OSError as error:
            text = f"cannot save the cookie ({error}). Set TMPDIR or {settings.CLUSTER_COOKIE}"
            raise BadEnvironment(text) from None
    return [replace(plan, cookie=cookie) for plan in plans]
