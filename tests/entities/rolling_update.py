"""Rolling updates of HTTP servers under keep-alive load.

The load balancer behaves like a Kubernetes service: it sends no new connections to a stopping
server, and leaves the established ones alone. The clients never retry. They close a connection only
when a response tells them to, and do not check it before they reuse it.
"""

import random
import signal
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from time import monotonic

from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, describe_all, killing_programs
from tests.cluster.store_cluster import wait_until
from tests.support.free_ports import consecutive_ports
from tests.support.proxy import Balancer
from tests.web.http_client import port_of

_PROGRAM = Path(__file__).with_name("counters.mpl")
_CLIENTS = 16

# The number of requests that the clients must make between two replacements of a server.
_REQUESTS_PER_STEP = 100


@dataclass
class Report:
    """The result of a run.

    Attributes:
        answered: The key of each request that got the status 200.
        failures: The status or the error of each other request.
        counts: The final value of each counter.
        stops: The seconds from each SIGTERM to the exit.
    """

    answered: list[str] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)
    counts: Counter[str] = field(default_factory=Counter)
    stops: list[float] = field(default_factory=list)

    @property
    def requests(self) -> int:
        return len(self.answered) + len(self.failures)

    @property
    def is_correct(self) -> bool:
        """Whether every request was answered, and was counted exactly once."""
        return not self.failures and self.counts == Counter(self.answered)

    def __str__(self) -> str:
        reasons = "".join(f", {n} × {text}" for text, n in Counter(self.failures).most_common())
        return (
            f"{len(self.stops)} servers replaced; {len(self.failures)} of {self.requests:,} "
            f"requests failed{reasons}; {len(self.answered):,} answered, "
            f"{self.counts.total():,} counted; longest stop {max(self.stops):.1f} s"
        )


def _post(connection: HTTPConnection, path: str, key: str) -> tuple[int, str]:
    connection.request("POST", path, key.encode())
    response = connection.getresponse()
    return response.status, response.read().decode()


def _run_client(port: int, index: int, idle: float, report: Report, stop: threading.Event) -> None:
    """Send requests until `stop` is set. Every second client is sometimes idle."""
    rng, key = random.Random(index), f"client{index}"
    with closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT)) as connection:
        while not stop.wait(rng.uniform(0, idle if index % 2 and rng.random() < 0.2 else 0.02)):
            try:
                status, _ = _post(connection, rng.choice(("/add", "/clustered")), key)
            except (OSError, HTTPException) as error:
                report.failures.append(type(error).__name__)
                connection.close()
                continue
            if status == 200:
                report.answered.append(key)
            else:
                report.failures.append(f"status {status}")
            # Some connections must be new when their server stops.
            if index % 4 == 0 and rng.random() < 0.5:
                connection.close()


def start(url: str, nodes: int, program: Path = _PROGRAM, **environment: str) -> Program:
    """Start a launcher with `nodes` nodes, or a node without a launcher if `nodes` is 0."""
    port = consecutive_ports(nodes or 1)[0]
    return Program(
        program,
        MESH_STORE=url,
        MESH_CLUSTER_COOKIE=COOKIE,
        # A seed is required, but the nodes find each other through the store.
        MESH_DISCOVERY_SEED="127.0.0.1",
        MESH_CLUSTER_PORT=str(port),
        MESH_NODE_NAME=f"counters@127.0.0.1:{port}",
        MESH_NODES=str(nodes or ""),
        MESH_CORES="1",
        MESH_HTTP_DRAIN_MS="",
        **environment,
    )


def enlist(program: Program, nodes: int, balancer: Balancer) -> tuple[Program, int]:
    """Add a server to the balancer once all of its nodes listen. Return it with its port."""
    (port,) = {port_of(program) for _ in range(nodes or 1)}
    balancer.add(port)
    return program, port


def run(url: str, *, updates: int, servers: int, nodes: int, idle: float) -> Report:
    """Replace each of `servers` servers `updates` times, one at a time and the oldest first.

    Args:
        url: The value of `MESH_STORE`.
        nodes: The value of `--nodes` for each server, or 0 for no launcher.
        idle: The longest pause of a client, in seconds.
    """
    report, stop = Report(), threading.Event()
    with killing_programs(), closing(Balancer()) as balancer, ThreadPoolExecutor(_CLIENTS) as pool:
        running = [enlist(start(url, nodes), nodes, balancer) for _ in range(servers)]
        clients = [
            pool.submit(_run_client, balancer.port, index, idle, report, stop)
            for index in range(_CLIENTS)
        ]
        try:
            for _ in range(updates * servers):
                goal = report.requests + _REQUESTS_PER_STEP
                running.append(enlist(start(url, nodes), nodes, balancer))
                wait_until(lambda goal=goal: report.requests >= goal, "the clients make progress")
                program, port = running.pop(0)
                balancer.remove(port)
                signalled_at = monotonic()
                assert program.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM, describe_all()
                report.stops.append(monotonic() - signalled_at)
        finally:
            stop.set()
        for client in clients:
            client.result()
        with closing(HTTPConnection("127.0.0.1", balancer.port, timeout=TIMEOUT)) as connection:
            for key in sorted(set(report.answered)):
                report.counts[key] = int(_post(connection, "/count", key)[1])
    return report
