"""A cluster for a test: nodes in processes of their own, which know a project, and the process of
the test."""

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

# Seconds that a node has to come up or to leave.
_PATIENCE = 60


class Cluster:
    """`name` is the node that this process is."""

    def __init__(self) -> None:
        self._cookie = secrets.token_hex(16)
        self._members: dict[str, subprocess.Popen[str]] = {}
        started = _node(Suspending(node.start), "test@127.0.0.1:0", self._cookie)
        if started:
            raise RuntimeError(f"the node of the test cannot start: Node.start gave {started}")
        self.name: str = _node(node.self_name)

    def start(self, project: str | os.PathLike[str], count: int = 1) -> list[str]:
        """Start nodes that can do what is in a project, whose `main` they do not run, and connect
        with them: their names. Raises RuntimeError if one does not come up; it has said why on
        standard error."""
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
                for each in started:
                    each.kill()
                raise RuntimeError(f"{name or 'a node of the cluster'} has not come up")
            self._members[name] = process
            names.append(name)
        return names

    def nodes(self) -> list[str]:
        """The nodes to which this one is connected."""
        found: list[str] = _node(node.list_nodes).to_python()
        return found

    def kill(self, name: str) -> None:
        """End the process of a node at once, and wait until this one has noticed."""
        process = self._members.pop(name)
        _node(Suspending(_lose), name, process.kill)
        process.wait(_PATIENCE)

    def cut(self, name: str) -> None:
        """End the connection to a node, which goes on, and wait until it has."""
        _node(Suspending(_lose), name, lambda: node.disconnect(name))

    def stop(self) -> None:
        """End all nodes but that of the test, which ends with its processes."""
        for process in self._members.values():
            assert process.stdin is not None
            process.stdin.close()
        for process in self._members.values():
            process.wait(_PATIENCE)


def _node(function: Callable[..., Any], *arguments: Any) -> Any:
    """What a function of the library gives in a process."""
    return in_process(lambda result: result, function, *arguments)


def _lose(me: Process, name: str, action: Callable[[], object]) -> Generator[Any, Any, None]:
    """End the connection to a node, and wait for the message that says so."""
    node.monitor(name)
    action()
    yield from me.receive()
