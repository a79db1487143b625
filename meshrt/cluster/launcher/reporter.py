"""A node's reports to the launcher: heartbeats, and replies about its health and metrics.

The launcher sends the byte `HEALTH` or `METRICS`. Each message of the node is a line with the JSON
array `[kind, phase, not_ready, reply]`. The kind is the request or `HEARTBEAT`. The next two are
the `phase` and the `join_status` of `meshrt.process.observe.health`. The reply is null if the node
could not compute it.
"""

import json
import socket
from contextlib import suppress
from dataclasses import asdict
from typing import Final

import trio

from meshrt.cluster.launcher.health import labelled_families
from meshrt.cluster.launcher.watchdog import check_interval
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.health import Readiness, join_status, phase
from meshrt.system import settings
from meshrt.system.crash.report import report
from meshrt.system.redaction import redact_data
lazy from meshrt.process.observe.prometheus import render

HEARTBEAT: Final = "b"
HEALTH: Final = "h"
METRICS: Final = "m"


class Reporter:
    """The reporter of node `number`, which counts from 1. `stream` leads to the launcher."""

    def __init__(self, stream: socket.socket, number: int) -> None:
        self._socket = stream
        self._number = number
        self._lock = trio.Lock()

    def start(self) -> None:
        """Start to report until the program exits. This does not keep the program alive."""
        self._stream = trio.SocketStream(trio.socket.from_stdlib_socket(self._socket))
        # These tasks share the thread of all processes, so they stop when the scheduler does.
        scheduler.nursery.start_soon(self._send_heartbeats, name="heartbeat")
        scheduler.nursery.start_soon(self._serve, name="launcher")

    async def _send_heartbeats(self) -> None:
        interval = check_interval(settings.WATCHDOG_MS.seconds())
        while True:
            await self._send(HEARTBEAT, None)
            await trio.sleep(interval)

    async def _serve(self) -> None:
        with suppress(trio.BrokenResourceError):
            async for requests in self._stream:
                for kind in requests.decode():
                    scheduler.nursery.start_soon(self._reply, kind)

    async def _reply(self, kind: str) -> None:
        reply = None
        try:
            reply = await (_failed_checks() if kind == HEALTH else self._metrics())
        except Exception as failure:
            # The collector of a Python library must not stop the node.
            report(failure)
        await self._send(kind, reply)

    async def _metrics(self) -> object:
        return labelled_families((await render()).decode(), self._number)

    async def _send(self, kind: str, reply: object) -> None:
        with suppress(trio.BrokenResourceError):
            async with self._lock:
                not_ready = join_status()
                message = [kind, phase(), not_ready and redact_data(asdict(not_ready)), reply]
                await self._stream.send_all(json.dumps(message).encode() + b"\n")


async def _failed_checks() -> object:
    readiness = Readiness()
    await readiness.wait()
    health = readiness.health()
    # The checks have not run, although the phase may be over when the reply is sent.
    return None if health.phase else redact_data(health.failed_checks)
