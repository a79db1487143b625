"""A cluster of real nodes that run `journal/main.mpl`, and the OS processes of its clients."""

import os
import signal
import subprocess
import sys
from contextlib import ExitStack, closing, suppress
from pathlib import Path
from typing import Any, Final

from tests.clients.history import Call, History
from tests.cluster.mesh_programs import COOKIE, describe_all
from tests.cluster.store_cluster import Application, Node, Store, StoreCluster
from tests.support.proxy import Balancer

JOURNAL: Final = Path(__file__).with_name("journal")

CALL_TIMEOUT: Final = 60_000
"""The timeout of the clients in milliseconds. A stall of the machine must not make a call fail."""

_ROOT: Final = Path(__file__).parents[2]


class JournalCluster(StoreCluster):
    """The nodes of the journals.

    Attributes:
        balancer: A proxy to the cluster ports of all nodes.
        ports: The cluster port of each node.
        killed: The OS processes of clients that a scenario has killed.
    """

    APPLICATION = Application(JOURNAL, {"old": {}})

    def __init__(
        self,
        resources: ExitStack,
        folder: Path,
        store: Store,
        lease: float,
        environment: dict[str, str],
    ) -> None:
        super().__init__(resources, folder, store, lease, environment)
        self.balancer = resources.enter_context(closing(Balancer(skips_refusals=True)))
        self.ports: dict[Node, int] = {}
        self.killed: set[int] = set()
        self._history = History()
        self._history_file = resources.enter_context((folder / "history").open("w+"))
        self._environment |= {"HISTORY": str(folder / "history"), "MESH_CLUSTER_COOKIE": COOKIE}

    @property
    def history(self) -> History:
        """The events that have been recorded so far."""
        self._history.extend(self._history_file.read())
        return self._history

    def calls_since(self, start: float) -> list[Call]:
        """Return the calls that have started after the monotonic time `start`."""
        return [call for call in self.history.calls.values() if call.started_at > start]

    def start(self, **environment: str) -> Node:
        node = super().start(**environment)
        _, _, port = environment.get("MESH_NODE_BIND", "").partition(":")
        self.ports[node] = int(port or self.peer_proxies[node.client].target)
        self.balancer.add(self.ports[node])
        return node

    def _has_joined(self, node: Node) -> bool:
        return "ready" in node.output

    def start_client(
        self, resources: ExitStack, name: str, port: int, *arguments: object, **streams: Any
    ) -> subprocess.Popen[str]:
        """Run `python -m ARGUMENTS` as a client of `port`, with its stderr in `NAME.log`.

        It is killed with all its children when `resources` closes.
        """
        process = subprocess.Popen(
            [sys.executable, "-m", *map(str, arguments)],
            cwd=_ROOT,
            env=os.environ | self._environment | {"CLUSTER": f"127.0.0.1:{port}"},
            stderr=resources.enter_context((self.folder / f"{name}.log").open("a")),
            text=True,
            start_new_session=True,
            **streams,
        )
        resources.enter_context(process)
        resources.callback(_kill_group, process.pid)
        return process

    def client_logs(self) -> str:
        """Return the last lines that each client program has logged."""
        return "\n".join(
            f"{log.name}: {line}"
            for log in sorted(self.folder.glob("*.log"))
            for line in log.read_text().splitlines()[-30:]
        )

    def keep_files(self) -> str:
        return f"{self.client_logs()}\n{super().keep_files()}"

    def placement(self) -> object:
        """Return the members, and the owner and the epoch of each shard. Each move changes it."""
        return set(self.rows("SELECT id, node FROM _mesh_store_members")), self.shards()

    def violations(self) -> list[str]:
        """Check the whole history so far, and the log of each node. No client may be calling."""
        keys = sorted({call.key for call in self.history.calls.values()})
        texts = self.nodes[0].ask("tokens", *keys).split(";")
        journals = {key: text.split() for key, text in zip(keys, texts, strict=True)}
        return [*self.history.violations(journals, self.killed), *self.crashes()]

    def assert_correct(self) -> None:
        """Assert that there are no `violations`."""
        violations = self.violations()
        assert not violations, "\n".join([*violations[:20], describe_all()])


def _kill_group(leader: int) -> None:
    with suppress(ProcessLookupError):
        os.killpg(leader, signal.SIGKILL)
