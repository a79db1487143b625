"""Test clusters: the test's own node, plus member nodes in separate OS processes."""

from __future__ import annotations

import os
import secrets
import subprocess
import sys
from collections.abc import Callable, Generator
from typing import Any

from meshrt.process import Process, Suspending
from meshrt.python.inbound_calls import in_process
from meshrt.std import node

# The time to wait for a node's OS process to exit, in seconds.
_EXIT_TIMEOUT_SECONDS = 60


class Cluster:
    """A cluster for one test. `name` is the name of the node that runs in the pytest process."""

    def __init__(self) -> None:
        self._cookie = secrets.token_hex(16)
        self._members: dict[str, subprocess.Popen[str]] = {}
        started = _node(Suspending(node.start), "test@127.0.0.1:0", self._cookie)
        if started:
            raise RuntimeError(f"cannot start the test's node: Node.start returned {started}")
        self.name: str = _node(node.self_name)

    def start(self, project: str | os.PathLike[str], count: int = 1) -> list[str]:
        """Start `count` nodes, connect to them, and return their names.

        Each node loads `project` but does not run its `main`. Raises RuntimeError if a node fails
        to start. The node prints the reason to stderr.
        """
        command = [sys.executable, "-P", "-m", "meshc.pytest_plugin.node_main", os.fspath(project)]
        first = len(self._members) + 1
        started = [
            subprocess.Popen(
                [*command, f"member{first + at}@127.0.0.1:0"],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                text=True,
            )
            for at in range(count)
        ]
        for process in started:
            assert process.stdin is not None
            process.stdin.write(self._cookie + "\n")
            process.stdin.flush()
        names = []
        for process in started:
            assert process.stdout is not None
            name = process.stdout.readline().strip()
            if not name or _node(Suspending(node.connect), name):
                for member in started:
                    member.kill()
                raise RuntimeError(f"{name or 'a node of the cluster'} failed to start")
            self._members[name] = process
            names.append(name)
        return names

    def nodes(self) -> list[str]:
        """Return the names of the nodes that the test's node is connected to."""
        names: list[str] = _node(node.list_nodes).to_python()
        return names

    def kill(self, name: str) -> None:
        """Kill a node's OS process, and wait until the test's node detects the failure."""
        process = self._members.pop(name)
        _node(Suspending(_await_node_down), name, process.kill)
        process.wait(_EXIT_TIMEOUT_SECONDS)

    def cut(self, name: str) -> None:
        """Disconnect from a node without stopping it, and wait until the connection is closed."""
        _node(Suspending(_await_node_down), name, lambda: node.disconnect(name))

    def stop(self) -> None:
        """Stop all member nodes. The test's own node stops together with its Mesh processes."""
        for process in self._members.values():
            assert process.stdin is not None
            process.stdin.close()
        for process in self._members.values():
            process.wait(_EXIT_TIMEOUT_SECONDS)


def _node(function: Callable[..., Any], *arguments: Any) -> Any:
    """Call a standard library function in a Mesh process, and return its result."""
    return in_process(lambda result: result, function, *arguments)


def _await_node_down(
    me: Process, name: str, action: Callable[[], object]
) -> Generator[Any, Any, None]:
    """Monitor a node, run `action`, and wait for the message that the node is down."""
    node.monitor(name)
    action()
    yield from me.receive()
