"""The settings of a local cluster: the number of nodes, and the configuration of each."""

from __future__ import annotations

import fcntl
import os
import re
import secrets
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

from meshrt.node import bootstrap
from meshrt.node.bootstrap import BIND, HOST, NAME, PORT, SEED, BadEnvironment, Plan
from meshrt.node.wire import names
from meshrt.node.wire.cookies import COOKIE, COOKIE_FILE, cookie_from, local_cookie_path
from meshrt.system.cores import usable_cores

MAX_NODES = 128


def node_count(text: str) -> int:
    """Return the number of nodes that `text` requests. Raises ValueError."""
    if text == "auto":
        return max(1, min(usable_cores(), MAX_NODES))
    if not re.fullmatch("[0-9]{1,3}", text) or not 0 < int(text) <= MAX_NODES:
        raise ValueError(f"must be `auto` or a number from 1 to {MAX_NODES}, not `{text}`")
    return int(text)


def node_plans(environment: Mapping[str, str], host_name: str, count: int) -> list[Plan]:
    """Return the configurations of `count` nodes on consecutive ports.

    Their cookie is empty if the environment has none. Raises `BadEnvironment` or `NoCookie`.
    """
    if any(environment.get(variable, "").strip() for variable in (SEED, NAME, HOST)):
        first = bootstrap.plan(environment, host_name)
        part, _, address = first.name.partition("@")
        part, host = part + "-", address.removesuffix(f":{first.port}")
    else:
        cookie, port = cookie_from(environment) or "", bootstrap.cluster_port(environment)
        first = Plan("", cookie, "", port, environment.get(COOKIE_FILE, ""))
        part, host = "node", "127.0.0.1"
    if first.port + count > 65536:
        raise BadEnvironment(f"{PORT} is too high for {count} consecutive ports: {first.port}")
    if count > 1 and re.fullmatch(r"(\[.*\]|[^:]*):\d+", environment.get(BIND, "").strip()):
        raise BadEnvironment(f"{BIND} cannot include a port, because each node needs its own")
    peers = tuple(f"{part}{index + 1}@{host}:{first.port + index}" for index in range(count))
    return [replace(first, name=name, peers=peers) for name in peers]


def node_variables(environment: Mapping[str, str], index: int, count: int) -> dict[str, str]:
    """Return the environment variables to set in node `index`, which counts from 0."""
    variables = {
        "MESH_NODE_INDEX": str(index + 1),
        "MESH_CORES": str(max(1, usable_cores() // count)),
    }
    # The node itself reports an invalid address. Port 0 selects a free port in each node.
    admin = re.fullmatch("(.*:)?([0-9]{1,5})", environment.get("MESH_ADMIN", ""))
    if admin and int(admin[2]):
        variables["MESH_ADMIN"] = f"{admin[1] or ''}{int(admin[2]) + index}"
    return variables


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
            text = f"another local cluster uses port {port}. Stop it, or set {PORT} to a free port"
            raise BadEnvironment(text) from None
        except OSError as error:
            text = f"cannot save the cookie ({error}). Set TMPDIR or {COOKIE}"
            raise BadEnvironment(text) from None
    return [replace(plan, cookie=cookie) for plan in plans]
