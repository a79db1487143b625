"""The member nodes of a test cluster, each in an OS process of its own."""

import json
import os
import secrets
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress

from meshc.modules.naming import ENTRY
from meshrt.python.calls.django_support import shared_test_databases
from meshrt.system.settings import CONNECT, DJANGO_DATABASES, STORE, WORKERS

_EXIT_TIMEOUT_SECONDS = 60
"""The time in which a node of a pytest fixture must exit.

Limit (tools, seconds): The node is killed, and pytest reports an error.
"""

Setup = str | Callable[[], object] | None
"""A `pub fn` of the project, or its name."""


class Members:
    """Nodes that share a random `cookie` and the store with the URL `store`."""

    def __init__(self, store: str) -> None:
        self.cookie = secrets.token_hex(16)
        self.store = store
        self._running: dict[str, subprocess.Popen[str]] = {}
        self._processes: list[subprocess.Popen[str]] = []

    def names(self) -> list[str]:
        """Return the names of the nodes that have not been killed."""
        return list(self._running)

    def start(self, project: str | os.PathLike[str], count: int, setup: Setup) -> list[str]:
        """Start `count` nodes that connect to all others, and return their names.

        The last one calls the function `setup`. Raises RuntimeError if a node fails to start.
        """
        if count < 1:
            raise ValueError(f"the number of nodes must be at least 1, not {count}")
        if callable(setup):
            setup = f"{setup.__module__.partition('.')[2] or ENTRY}.{setup.__name__}"
        command = [sys.executable, "-P", "-m", "meshc.pytest_plugin.node_main", os.fspath(project)]
        environment = os.environ | {STORE.name: self.store}
        environment[DJANGO_DATABASES.name] = shared_test_databases()
        # As in production, a step that crashes its OS process must not take the node with it.
        environment[WORKERS.name] = WORKERS.text() or "always"
        # The variable would make each node a client.
        environment.pop(CONNECT.name, None)
        for left in reversed(range(count)):
            name = f"member{len(self._processes) + 1}@127.0.0.1:0"
            line = [*command, name, "" if left else setup or ""]
            pipe = subprocess.PIPE
            self._processes.append(
                subprocess.Popen(line, stdin=pipe, stdout=pipe, text=True, env=environment)
            )
        return [self._join(process) for process in self._processes[-count:]]

    def _join(self, process: subprocess.Popen[str]) -> str:
        assert process.stdin is not None and process.stdout is not None
        # A node that has already failed has closed the pipe.
        with suppress(BrokenPipeError):
            print(self.cookie, *self._running, file=process.stdin, flush=True)
        report = json.loads(process.stdout.readline() or "{}")
        name: str | None = report.get("name")
        if name is None:
            reason = report.get("error", "it has exited. See its standard error")
            raise RuntimeError(f"a node of the test's cluster failed to start: {reason}")
        self._running[name] = process
        return name

    def kill(self, name: str) -> None:
        """Kill a node's OS process, and wait until it has exited."""
        if name not in self._running:
            raise ValueError(f"{name!r} is not one of the running nodes {self.names()}")
        process = self._running.pop(name)
        process.kill()
        process.wait(_EXIT_TIMEOUT_SECONDS)

    def stop(self) -> None:
        """Stop all nodes, and wait until they have exited."""
        self._running.clear()
        for process in self._processes:
            assert process.stdin is not None
            with suppress(BrokenPipeError):
                process.stdin.close()
        for process in self._processes:
            with process:
                try:
                    process.wait(_EXIT_TIMEOUT_SECONDS)
                finally:
                    process.kill()
