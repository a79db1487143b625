"""Web servers whose workers are clients, and a steady load of HTTP requests on them."""

import http.client
import secrets
import socket
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from typing import Final

from tests.clients.history import Call
from tests.clients.journal_cluster import CALL_TIMEOUT, JournalCluster
from tests.cluster.store_cluster import wait_until

WORKERS: Final = 3

# Neither server may replace a suspended worker. Each inherits its listening socket.
_COMMANDS: Final = {
    "uvicorn": "tests.clients.sites.fastapi_site:app --fd {} --no-access-log "
    "--timeout-worker-healthcheck 120",
    "gunicorn": "tests.clients.sites.django_site --bind fd://{} --preload --threads 4 "
    "--timeout 120 --no-control-socket",
}

_JOURNALS: Final = 12
_MAX_OPEN_REQUESTS: Final = 64


class WebServer:
    """A running web server, whose name is a key of `_COMMANDS`. Its tokens start with that name."""

    def __init__(self, resources: ExitStack, cluster: JournalCluster, name: str) -> None:
        self.name = name
        self._cluster = cluster
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.port: int = listener.getsockname()[1]
            arguments = [name, *_COMMANDS[name].format(listener.fileno()).split()]
            self.process = cluster.start_client(
                resources,
                name,
                cluster.balancer.port,
                *(*arguments, "--workers", WORKERS),
                pass_fds=[listener.fileno()],
            )

    def calls_since(self, start: float) -> list[Call]:
        """Return the calls that the workers have started after the monotonic time `start`."""
        assert self.process.poll() is None, f"{self.name} has exited"
        return [
            call
            for token, call in self._cluster.history.calls.items()
            if token.startswith(self.name) and call.started_at > start
        ]

    def wait_for_workers(self, count: int = WORKERS, but: frozenset[int] = frozenset()) -> set[int]:
        """Wait until `count` workers outside `but` have completed a new call. Return their pids."""
        start = time.monotonic()

        def workers() -> set[int]:
            pids = {call.pid for call in self.calls_since(start) if not call.is_open} - but
            return pids if len(pids) >= count else set()

        return wait_until(workers, f"{count} workers of {self.name} make calls", 120)


class WebLoad:
    """Both web servers, and requests to them at `rate` per second each.

    Attributes:
        failures: The error of each HTTP request that has not received the status 200.
    """

    def __init__(self, resources: ExitStack, cluster: JournalCluster, rate: float) -> None:
        self.cluster = cluster
        self.servers = [WebServer(resources, cluster, name) for name in _COMMANDS]
        self.failures: list[str] = []
        self._rate = rate
        self._keys: list[str] = []

    @contextmanager
    def running(self) -> Iterator[None]:
        """Send requests for new journals. Afterwards, wait until all have been answered."""
        self._keys = [secrets.token_hex(4) for _ in range(_JOURNALS)]
        stop = threading.Event()
        with ThreadPoolExecutor() as pool:
            senders = [pool.submit(self._send, server, stop) for server in self.servers]
            try:
                yield
            finally:
                stop.set()
        for sender in senders:
            sender.result()

    def wait_for_journals(self) -> None:
        """Wait until each journal has answered a new call."""
        start = time.monotonic()

        def have_answered() -> bool:
            calls = self.cluster.calls_since(start)
            return {call.key for call in calls if not call.is_open} >= set(self._keys)

        wait_until(have_answered, "each journal answers", 120)

    def _send(self, server: WebServer, stop: threading.Event) -> None:
        slots = threading.Semaphore(_MAX_OPEN_REQUESTS)
        with ThreadPoolExecutor(_MAX_OPEN_REQUESTS) as pool:
            while not stop.wait(1 / self._rate):
                if slots.acquire(blocking=False):
                    pool.submit(self._post, server).add_done_callback(lambda _: slots.release())

    def _post(self, server: WebServer) -> None:
        token = f"{server.name}-{secrets.token_hex(6)}"
        # A new connection for each request spreads the requests over the workers.
        connection = http.client.HTTPConnection("127.0.0.1", server.port, 2 * CALL_TIMEOUT / 1000)
        try:
            with closing(connection):
                connection.request("POST", f"/{secrets.choice(self._keys)}/{token}")
                if (status := connection.getresponse().status) != 200:
                    self.failures.append(f"{token}: status {status}")
        except (OSError, http.client.HTTPException) as error:
            self.failures.append(f"{token}: {error!r}")
