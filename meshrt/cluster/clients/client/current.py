"""The client of this program, and the wait of a caller for a reply.

A caller is a process, or a Python thread or task that drives the same generator without one
(`meshrt.python.hosting.cluster_calls`).
"""

from collections.abc import Generator
from contextlib import suppress
from time import monotonic
from typing import Any, Final, Protocol
lazy from concurrent.futures import Future

import trio

from meshrt.cluster.clients.client.trace_context import current_context
from meshrt.cluster.wire.statuses import with_timeout
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system.connect_policy import CONNECT_POLICY
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import CONNECT
from meshrt.values.panic import NoStorePanic
lazy from meshrt.cluster.clients.client.background import BackgroundClient
lazy from meshrt.cluster.clients.client.requests import Outcome, Request
lazy from meshrt.cluster.clients.client.target import InvalidTarget, parse_target


class Client(Protocol):
    """A client of a cluster."""

    def submit(self, request: Request) -> Future[Outcome]:
        """Send a request from any thread. Cancelling the future ends the request."""


class RefusingClient:
    """The client of a test that has no cluster. Each request panics with `reason`."""

    target = None

    def __init__(self, reason: str) -> None:
        self.reason = reason

    def submit(self, request: Request) -> Future[Outcome]:
        """Panic. A Python caller gets `NotConnected`."""
        raise NoStorePanic(self.reason)

    def close(self) -> None:
        """Do nothing, because there is no connection."""


TEST_WITHOUT_FIXTURE: Final = RefusingClient(
    "under pytest, `connect` and MESH_CONNECT reach no cluster. Add the fixture `mesh` or "
    "`mesh_client` to this test. To use the real cluster, run pytest with --mesh-connect"
)

PROGRAM_CLIENT: Final[RunLocal[Client]] = RunLocal()
"""The client that Mesh code has started in this run."""

HOST_CLIENT: Final[dict[None, BackgroundClient | RefusingClient]] = {}
"""The client of a Python program, if it has one. It outlives the runs of the scheduler."""

IS_SERVER: Final[RunLocal[bool]] = RunLocal()
"""Whether this run has started a node, or has chosen to run standalone in place of one."""


def may_become_client() -> bool:
    """Return whether a Mesh program has code that starts a client, and has not chosen to serve."""
    is_python_host = RUN_MODE.is_hosted and not RUN_MODE.is_standalone
    return RUN_MODE.can_start_client and not (is_python_host or IS_SERVER.value)


def is_client() -> bool:
    """Return whether the program is a client.

    `MESH_CONNECT` makes a Python program one, except in a test with its own store.
    """
    if PROGRAM_CLIENT.value is not None:
        return True
    if RUN_MODE.is_standalone or TEST_MODE.is_active:
        return False
    if HOST_CLIENT:
        return True
    return RUN_MODE.is_hosted and CONNECT_POLICY.mode != "ignore" and CONNECT.is_set()


def current_client() -> Client | None:
    """Return the program's client, or None if it is not one. Panics if a setting is invalid."""
    if not is_client():
        return None
    client = PROGRAM_CLIENT.value or HOST_CLIENT.get(None)
    if client is None:
        if CONNECT_POLICY.mode == "refuse":
            return TEST_WITHOUT_FIXTURE
        try:
            client = HOST_CLIENT.setdefault(None, BackgroundClient(parse_target(None, None)))
        except InvalidTarget as error:
            raise NoStorePanic(str(error)) from None
    return client


def exchange(me: Process | None, client: Client, request: Request) -> Generator[Any, Any, Outcome]:
    """Send a request, and suspend the caller until it has an outcome.

    Without a process, this yields the future, and must be resumed when that is done.
    """
    request.trace = current_context(me)
    started_at = monotonic()
    future = client.submit(request)
    try:
        if me is None:
            yield future
        else:
            yield from wait_for(me, future)
        outcome = future.result()
        if monotonic() - started_at < request.timeout:
            return outcome
        return outcome._replace(value=with_timeout(*outcome, request.timeout))
    finally:
        future.cancel()


def wait_for(me: Process, future: Future[Any]) -> Generator[Any, Any]:
    """Suspend a process until any thread completes `future`."""
    token = scheduler.token
    assert token is not None

    def resume(done: Future[Any]) -> None:
        with suppress(trio.RunFinishedError):
            token.run_sync_soon(me.resume, done, None)

    me.awaiting = future
    future.add_done_callback(resume)
    scheduler.operations += 1
    try:
        yield
    finally:
        scheduler.operations -= 1
