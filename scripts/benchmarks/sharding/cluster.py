"""The OS processes of `bench sharding`, which take commands on their standard input."""

import json
import os
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from secrets import token_hex
from typing import IO, Any

from scripts.benchmarks.remote.sides import ROOT, TIMEOUT, Failed, ray_python
from tests.support.free_ports import free_ports

PROGRAM = Path(__file__).with_name("node.mpl")
RAY_ACTORS = 4


@dataclass(frozen=True, slots=True)
class Child:
    """An OS process that answers each command with a line of JSON. `log` is its standard error."""

    name: str
    process: subprocess.Popen[str]
    log: IO[str]

    def ask(self, *words: object) -> Any:
        """Send a command and return its result. Raises `Failed`."""
        # If the OS process has exited, `read` reports its log.
        with suppress(BrokenPipeError):
            print(*words, file=self.process.stdin, flush=True)
        return self.read()

    def read(self) -> Any:
        """Return the next result. Raises `Failed` after an exit or a timeout."""
        assert self.process.stdout is not None
        watchdog = threading.Timer(TIMEOUT, self.process.kill)
        watchdog.start()
        try:
            for line in self.process.stdout:
                if line.startswith(("[", "{")):
                    return json.loads(line)
        finally:
            watchdog.cancel()
        self.log.seek(0)
        raise Failed(f"{self.name} exited or timed out:\n{self.log.read()[-2000:]}")


@contextmanager
def child(
    name: str, command: list[str], variables: Mapping[str, str], patience: float = 0
) -> Iterator[Child]:
    """Start an OS process. Afterwards, close its input, and kill it after `patience` seconds."""
    path = os.pathsep.join([str(ROOT), os.environ.get("PYTHONPATH", "")])
    with tempfile.TemporaryFile("a+") as log:
        process = subprocess.Popen(
            command,
            cwd=ROOT,
            env={**os.environ, "PYTHONPATH": path, **variables},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=log,
            text=True,
        )
        try:
            yield Child(name, process, log)
        finally:
            with suppress(subprocess.TimeoutExpired):
                process.communicate(timeout=patience)
            process.kill()
            process.communicate()


@contextmanager
def ray_driver() -> Iterator[Child]:
    """Start Ray with `RAY_ACTORS` actors."""
    command = [ray_python(), "-m", "scripts.benchmarks.sharding.ray_actors", str(RAY_ACTORS)]
    # The driver needs time to stop Ray's other OS processes.
    with child("Ray", command, {}, patience=30) as driver:
        yield driver


@dataclass(frozen=True, slots=True)
class Usage:
    """A node's counters at the monotonic time `at`, in seconds, bytes, processes and keys."""

    at: float
    cpu: float
    memory: int
    processes: int
    keys: int


@dataclass(frozen=True, slots=True)
class Node:
    """A node that runs `node.mpl`. `initial` is its usage just before it joined the cluster."""

    child: Child
    initial: Usage

    def usage(self) -> Usage:
        """Return the current counters."""
        return Usage(**self.child.ask("usage"))


class Cluster(ExitStack):
    """Nodes on loopback, which are killed when the block exits."""

    def __init__(self) -> None:
        super().__init__()
        self._cookie = token_hex(16)
        self._nodes: list[Child] = []

    def start(self, role: str) -> Node:
        """Start a node with the role `host` or `caller`, and wait until it has joined."""
        [port] = free_ports(1)
        name = f"{role}{len(self._nodes)}@127.0.0.1:{port}"
        peers = [node.name for node in self._nodes if node.process.poll() is None]
        variables = {
            "MESH_NODE_NAME": name,
            "MESH_NODE_ROLES": role,
            "MESH_PEERS": ",".join([*peers, name]),
            "MESH_CLUSTER_COOKIE": self._cookie,
            # A slow machine must report its time, instead of losing the remaining keys.
            "MESH_SHUTDOWN_TIMEOUT_MS": "300000",
        }
        command = [sys.executable, "-m", "meshc", "run", str(PROGRAM)]
        started = self.enter_context(child(name, command, variables))
        self._nodes.append(started)
        node = Node(started, Usage(**started.read()))
        node.usage()
        return node
