"""Many clients of the node in `CLUSTER`, in one OS process. Each has its own connection and id.

The program takes a command from each line of stdin, and prints a line when it has finished:

* `grow COUNT`: start clients until there are that many, and make one call with each new one.
* `call`: make one call with each client.
* `load SECONDS PAUSE`: make calls with each client, with a pause of about PAUSE seconds after each.
* `flood BURST`: become a client that never reads. It subscribes to a busy group, and keeps
  requesting BURST large replies at a time.
"""

import os
import random
import resource
import secrets
import sys
import time
from concurrent.futures import Future
from contextlib import suppress
from contextvars import ContextVar
from importlib import import_module
from typing import Any, Final
from unittest.mock import Mock

import trio

import meshc.importer
from meshrt.cluster.clients.client import driver
from meshrt.cluster.clients.client.current import HOST_CLIENT, Client
from meshrt.cluster.clients.client.driver import ClientDriver
from meshrt.cluster.clients.client.event_buffer import EventBuffer
from meshrt.cluster.clients.client.groups import start_subscription
from meshrt.cluster.clients.client.requests import OpenRequests, Outcome, Request, Time
from meshrt.cluster.clients.client.target import Dialler, parse_target
from meshrt.cluster.wire.admission import MAX_PENDING_HANDSHAKES
from meshrt.cluster.wire.transport import TlsConnection
from meshrt.python import MeshCallError
from tests.clients.history import recorded
from tests.clients.journal_cluster import CALL_TIMEOUT, JOURNAL

_JOURNALS: Final = 200
_REPLY_BYTES: Final = 1 << 20

# The seconds between two bursts of the client that never reads.
_FLOOD_PAUSE: Final = 0.2

# Clients on separate machines have separate CPUs. Here, a thousand handshakes at once would take
# so long that all of them time out, even with an idle node.
_MAX_DIALS: Final = MAX_PENDING_HANDSHAKES * 3 // 2

_client: ContextVar[Client] = ContextVar("client")
_dials: Final = trio.Semaphore(_MAX_DIALS)


class _LimitedDialler(Dialler):
    async def dial(self) -> TlsConnection:
        async with _dials:
            return await super().dial()


class _ClientOfTask:
    """The client of the program, which passes each request to the client of the calling task."""

    def submit(self, request: Request) -> Future[Outcome]:
        return _client.get().submit(request)


class _DeafClient:
    """A client without a heartbeat or timeouts, which never reads from its connection."""

    def __init__(self, connection: TlsConnection) -> None:
        connection._read = trio.sleep_forever
        self._open = OpenRequests(secrets.randbits(62), Mock())
        self._open.on_connected(connection.send, Time(0, 0))

    def submit(self, request: Request) -> Future[Outcome]:
        self._open.start(request, Time(0, 0))
        return Future()


class _Crowd:
    def __init__(self, nursery: trio.Nursery) -> None:
        self._nursery = nursery
        self._target = parse_target(os.environ["CLUSTER"], None)
        self._clients: list[ClientDriver] = []
        self._package = meshc.importer.install(JOURNAL)
        self._journal: Any = import_module("journal.aio").Journal

    async def grow(self, count: float) -> None:
        clients = [ClientDriver(self._target) for _ in range(int(count) - len(self._clients))]
        self._clients += clients
        async with trio.open_nursery() as nursery:
            for client in clients:
                self._nursery.start_soon(client.run)
                nursery.start_soon(self._append, client)

    async def call(self) -> None:
        async with trio.open_nursery() as nursery:
            for client in self._clients:
                nursery.start_soon(self._append, client)

    async def load(self, seconds: float, pause: float) -> None:
        until = time.monotonic() + seconds

        async def repeat(client: Client) -> None:
            await trio.sleep(random.uniform(0, pause))
            while time.monotonic() < until:
                await self._append(client)
                await trio.sleep(random.uniform(0.5, 1.5) * pause)

        async with trio.open_nursery() as nursery:
            for client in self._clients:
                nursery.start_soon(repeat, client)

    async def _append(self, client: Client) -> None:
        _client.set(client)
        key, token = f"crowd-{random.randrange(_JOURNALS)}", secrets.token_hex(6)
        with suppress(MeshCallError), recorded(key, token) as returned:
            returned(await self._journal.append(key, token, 0, timeout=CALL_TIMEOUT))

    async def flood(self, burst: float) -> None:
        self._nursery.start_soon(self._flood, int(burst))

    async def _flood(self, burst: int) -> None:
        news = self._package.news().group
        while True:
            connection = await Dialler(self._target).dial()
            _client.set(client := _DeafClient(connection))
            async with trio.open_nursery() as nursery:
                nursery.start_soon(connection.run, Mock())
                start_subscription(client, news, EventBuffer())
                while not connection.closed:
                    for number in range(burst):
                        key = f"crowd-{number}"
                        nursery.start_soon(self._journal.padding, key, _REPLY_BYTES)
                    await trio.sleep(_FLOOD_PAUSE)
                nursery.cancel_scope.cancel()


async def main() -> None:
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(most, 8192), most))
    HOST_CLIENT[None] = _ClientOfTask()
    driver.Dialler = _LimitedDialler
    async with trio.open_nursery() as nursery:
        crowd = _Crowd(nursery)
        print(flush=True)
        while line := await trio.to_thread.run_sync(sys.stdin.readline):
            command, *numbers = line.split()
            await getattr(crowd, command)(*map(float, numbers))
            print(flush=True)
        nursery.cancel_scope.cancel()


if __name__ == "__main__":
    trio.run(main)
