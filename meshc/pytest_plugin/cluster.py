"""Test clusters, of which the pytest process is either a node or a client."""

import os
from collections.abc import Callable, Generator
from typing import Any

import pytest

from meshc.pytest_plugin.members import Members, Setup
from meshrt.cluster.clients.client.background import BackgroundClient
from meshrt.cluster.clients.client.current import HOST_CLIENT, RefusingClient
from meshrt.cluster.clients.client.target import parse_target
from meshrt.process.api import Process, Suspending
from meshrt.python.clients.connection import wait_for_node
from meshrt.python.hosting.inbound_calls import in_process
from meshrt.std import node
from meshrt.system.settings import CLUSTER_COOKIE, CLUSTER_COOKIE_FILE, CONNECT, TOKEN, TOKEN_FILE

_CONNECT_TIMEOUT_MS = 60_000
"""The wait of `gateway()` of a pytest cluster for the test's client to connect to a node.

Limit (tools, milliseconds): The call raises an exception.
"""


class Cluster:
    """A cluster for one test. `name` is the name of the node that runs in the pytest process."""

    def __init__(self, store: str) -> None:
        self._members = Members(store)
        started = _node(Suspending(node.start), "test@127.0.0.1:0", self._members.cookie)
        if started:
            raise RuntimeError(f"cannot start the test's node: Node.start returned {started}")
        self.name: str = _node(node.self_name)

    def start(
        self, project: str | os.PathLike[str], count: int = 1, *, setup: Setup = None
    ) -> list[str]:
        """Start `count` nodes, connect to them, and return their names.

        Each node loads `project` but does not run its `main`. The last node calls `setup` without
        arguments, for example to register a service. It is a `pub fn` of any module, or a name such
        as `"open_till"` or `"Shop.Tills.open_till"`.

        Raises RuntimeError with the reason if a node fails to start.
        """
        names = self._members.start(project, count, setup)
        for name in names:
            if _node(Suspending(node.connect), name):
                raise RuntimeError(f"cannot connect to {name}")
        return names

    def nodes(self) -> list[str]:
        """Return the names of the nodes that the test's node is connected to."""
        names: list[str] = _node(node.list_nodes).to_python()
        return names

    def kill(self, name: str) -> None:
        """Kill a node's OS process, and wait until the test's node detects the failure."""
        _node(Suspending(_await_node_down), name, lambda: self._members.kill(name))

    def cut(self, name: str) -> None:
        """Disconnect from a node without stopping it, and wait until the connection is closed."""
        _node(Suspending(_await_node_down), name, lambda: node.disconnect(name))

    def stop(self) -> None:
        """Stop all member nodes. The test's own node stops together with its Mesh processes."""
        self._members.stop()


class ClientCluster:
    """A cluster for one test, of which the pytest process is a client."""

    def __init__(self, store: str, patch: pytest.MonkeyPatch) -> None:
        self._members = Members(store)
        self._patch = patch
        HOST_CLIENT[None] = RefusingClient(
            "the test's cluster has no nodes. Call `mesh_client.start(project)` first"
        )

    def start(
        self,
        project: str | os.PathLike[str],
        count: int = 1,
        *,
        setup: Setup = None,
        store: str = "",
    ) -> list[str]:
        """Start nodes like `Cluster.start`, and connect as a client of all running nodes.

        This also sets `MESH_CONNECT` and `MESH_CLUSTER_COOKIE`, for the test's subprocesses.
        `store` is a URL that replaces the temporary store, for these nodes and for later ones.
        """
        self._members.store = store or self._members.store
        names = self._members.start(project, count, setup)
        addresses = ",".join(name.partition("@")[2] for name in self.nodes())
        self._patch.setenv(CONNECT.name, addresses)
        self._patch.setenv(CLUSTER_COOKIE.name, self._members.cookie)
        for setting in (CLUSTER_COOKIE_FILE, TOKEN, TOKEN_FILE):
            self._patch.delenv(setting.name, raising=False)
        HOST_CLIENT[None].close()
        HOST_CLIENT[None] = BackgroundClient(parse_target(addresses, self._members.cookie))
        self.gateway()
        return names

    def nodes(self) -> list[str]:
        """Return the names of the running nodes."""
        return self._members.names()

    def gateway(self) -> str:
        """Wait until the client is connected, and return the name of the node that it uses."""
        client = HOST_CLIENT[None]
        if not (self.nodes() and isinstance(client, BackgroundClient)):
            raise RuntimeError("the test's cluster has no nodes. Call `start` first")
        wait_for_node(client, _CONNECT_TIMEOUT_MS)
        if (name := client.gateway) is None:
            raise RuntimeError("the client's node has failed")
        return name

    def kill(self, name: str) -> None:
        """Kill a node's OS process, as in `kill(gateway())`, and wait until it has exited."""
        self._members.kill(name)

    def stop(self) -> None:
        """Close the client, and stop all nodes."""
        HOST_CLIENT[None].close()
        self._members.stop()


def _node(function: Callable[..., Any], *arguments: Any) -> Any:
    """Call a standard library function in a Mesh process, and return its result."""
    return in_process(lambda result: result, function, *arguments)


def _await_node_down(me: Process, name: str, action: Callable[[], object]) -> Generator[Any, Any]:
    """Monitor a node, run `action`, and wait for the message that the node is down."""
    node.monitor(name)
    action()
    yield from me.receive()
