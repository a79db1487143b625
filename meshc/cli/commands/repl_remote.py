"""`meshc repl --node`: the client for a remote REPL session."""

import getpass
import secrets
import socket
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import trio

from meshc.effects import NodeBuild
from meshrt.cluster.admin.admin_client import AdminRequestError, request
from meshrt.cluster.repl.evaluation import Job, Outcome
from meshrt.cluster.repl.remote import HEARTBEAT_SECONDS, pack_job
from meshrt.process.core.scheduler import scheduler
from meshrt.system.stdio import write_out

_SECONDS = 10.0
"""The wait of a remote REPL for each response of the node.

Limit (tools, seconds): The REPL reports an error. An input may run longer, as long as the node
responds.
"""


class RemoteEvaluator:
    """The REPL backend that evaluates inputs on a remote node.

    `cookie` returns the cookie for each request.
    """

    def __init__(self, target: str, cookie: Callable[[], str]) -> None:
        self._target = target
        self._cookie = cookie
        self._name = secrets.token_hex(4)
        self._heartbeats = trio.CancelScope()

    async def open(self) -> NodeBuild:
        """Open the remote session, and return the node's build. Raises `AdminRequestError`."""
        try:
            user = f"{getpass.getuser()}@{socket.gethostname()}"
        except KeyError, OSError:
            user = socket.gethostname()
        build = NodeBuild(*(await self._request("open", user))[: len(NodeBuild._fields)])
        scheduler.nursery.start_soon(self._send_heartbeats)
        scheduler.at_shutdown(self.close)
        return build

    async def _send_heartbeats(self) -> None:
        with self._heartbeats:
            while True:
                await trio.sleep(HEARTBEAT_SECONDS)
                await self._quietly("heartbeat")

    async def run(self, job: Job, text: str) -> Outcome:
        """Evaluate a compiled input on the node, and print its output locally."""
        try:
            await self._request("run", text, pack_job(job))
            while True:
                printed, kind, outcome_text, *_ = await self._request("result")
                if printed:
                    write_out(printed)
                if kind:
                    return Outcome(kind, outcome_text)
        except AdminRequestError as failure:
            return Outcome("signal", str(failure))

    async def query(self, command: str, argument: str) -> str:
        """Run a process inspection command on the node and return its output."""
        try:
            reply: str = (await self._request(f"{command} {argument}"))[0]
            return reply
        except AdminRequestError as failure:
            return f"Error: {failure}"

    def interrupt(self) -> None:
        """Interrupt the current evaluation on the node."""
        if scheduler.token is not None:
            scheduler.token.run_sync_soon(
                lambda: scheduler.nursery.start_soon(self._quietly, "stop")
            )

    async def close(self) -> None:
        """Close the remote session, unless it is closed."""
        if not self._heartbeats.cancel_called:
            self._heartbeats.cancel()
            await self._quietly("close")

    async def _quietly(self, action: str) -> None:
        with trio.move_on_after(_SECONDS), suppress(AdminRequestError):
            await self._request(action)

    async def _request(self, action: str, text: str = "", data: bytes = b"") -> tuple[Any, ...]:
        arguments = (self._name, action, text, data)
        return await request("repl", arguments, self._target, self._cookie(), _SECONDS)
