"""Two real nodes that run the cases of the program `operations` under its memory probe."""

import json
import os
import re
import socket
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from subprocess import PIPE
from typing import Any

from tests.support import forking
from tests.support.certificates import TestAuthority
from tests.support.free_ports import free_ports

PROGRAM = Path(__file__).parent / "operations"

CASES = [
    f"{module}: {name}"
    for module in ("processes", "nodes", "web", "durable")
    for name in re.findall(
        r'^    "(.+?)" ->',
        (PROGRAM / f"{module}.mpl").read_text().partition("pub fn run(")[2],
        re.MULTILINE,
    )
]


class ProbedNode:
    """A node that takes the commands of `operations/probe.py`, and the names of cases."""

    def __init__(self, process: forking.Popen) -> None:
        self._process = process
        assert json.loads(process.stdout.readline())

    def ask(self, command: str) -> Any:
        """Send a command and return the answer."""
        print(command, file=self._process.stdin, flush=True)
        return json.loads(self._process.stdout.readline())

    def retained(self, seconds: float) -> list[str]:
        """Wait until no large block is left, or return those that are left after `seconds`."""
        deadline = time.monotonic() + seconds
        while (blocks := self.ask("retained")) and time.monotonic() < deadline:
            time.sleep(0.01)
        return blocks


@contextmanager
def probed_nodes(
    directory: Path, *, with_client: bool = False, **variables: str
) -> Iterator[list[ProbedNode]]:
    """Start two nodes and possibly a client. The first program of the result runs the cases."""
    own, peer, *ports = free_ports(6)
    authority = TestAuthority(directory / "tls")
    certificate, key = authority.files("localhost")
    with ExitStack() as stack:
        silent = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        servers = zip(("HTTP", "HTTPS", "WS", "WSS"), ports, strict=True)
        environment = {
            **os.environ,
            **{f"{name}_PORT": str(port) for name, port in servers},
            "SILENT_PORT": str(silent.getsockname()[1]),
            "PEER": f"peer@127.0.0.1:{peer}",
            "CERTIFICATE": certificate,
            "KEY": key,
            "SSL_CERT_FILE": str(authority.path),
            "MESH_CORES": "2",
            "NO_PROXY": "*",
            "MESH_CRASH": "full",
            "MESH_STORE": f"sqlite:{directory}/store.db",
            # The cache of entities holds their states on purpose.
            "MESH_ENTITIES_MAX": "1",
            # A heartbeat would replace the last message of a connection.
            "MESH_NET_TICKTIME_MS": "3600000",
            **variables,
        }
        nodes: list[ProbedNode] = []
        for name in (environment["PEER"], f"own@127.0.0.1:{own}", *["client"] * with_client):
            process = forking.Popen(
                [*forking.MESHC, "run", str(PROGRAM)],
                cwd=directory,
                env={**environment, "NODE": name},
                stdin=PIPE,
                stdout=PIPE,
                text=True,
            )
            stack.enter_context(process)
            stack.callback(process.kill)
            nodes.insert(0, ProbedNode(process))
        yield nodes
