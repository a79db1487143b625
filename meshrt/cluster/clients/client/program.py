"""The client of a Mesh program, whose driver runs in the scheduler's nursery.

A module that uses `Node.start_client` or `Node.start_client_from_env` declares that when it is
imported (`loader.declare_client`). The entity runtime then does not start in the background,
because `main` may connect late. `Node.start` and `Node.start_from_env` lift this restriction.
"""

from collections.abc import Generator
from concurrent.futures import Future
from typing import Any, Final

import trio

from meshrt.cluster.clients.client.current import (
    PROGRAM_CLIENT,
    TEST_WITHOUT_FIXTURE,
    exchange,
    is_client,
)
from meshrt.cluster.clients.client.driver import ClientDriver
from meshrt.cluster.clients.client.requests import Delivery, Outcome, Request
from meshrt.cluster.clients.client.target import InvalidTarget, parse_target
from meshrt.cluster.wire.statuses import OK, REFUSED
from meshrt.process.behaviours.subscriptions import FEEDS, HAS_SUBSCRIBERS
from meshrt.process.core.entity_runtime import is_node_or_host
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.groups import MEMBERS
from meshrt.system.connect_policy import CONNECT_POLICY
from meshrt.values import Err, Ok
lazy from meshrt.cluster.clients.client.groups import adopt_members

_CONNECT_TIMEOUT: Final = 5.0
"""The wait of `Node.start_client` and `Node.start_client_from_env` for a node.

Limit (clients, seconds): The function returns an error.
"""


class _ProgramClient:
    """The client of a run. It exists from the first attempt to start, so that no call is local.

    Attributes:
        driver: The driver, or None if the last attempt had an invalid address or cookie.
        is_started: Whether an attempt has succeeded or is in progress.
        error: The reason why there is no driver.
    """

    def __init__(self) -> None:
        self.driver: ClientDriver | None = None
        self.is_started = False
        self.error = ""
        self._stopped = trio.Event()

    def submit(self, request: Request) -> Future[Outcome]:
        """Send a request, like `ClientDriver.submit`."""
        if (driver := self.driver) is not None:
            return driver.submit(request)
        future: Future[Outcome] = Future()
        future.set_result(Outcome(REFUSED, f"the client could not start: {self.error}"))
        return future

    def replace_driver(self, address: str | None, cookie: str | None, cookie_file: str) -> None:
        """Close the present driver, and start a new one if the target is valid."""
        if self.driver is not None:
            self.driver.close()
        try:
            self.driver = ClientDriver(parse_target(address, cookie, cookie_file))
        except InvalidTarget as error:
            self.driver, self.error = None, str(error)
        else:
            self._stopped = trio.Event()
            scheduler.nursery.start_soon(_run, self.driver, self._stopped, name="client")

    async def close(self) -> None:
        """Close the connection, so that the entities can forget this client's replies."""
        if self.driver is not None:
            self.driver.close()
            await self._stopped.wait()


async def _run(driver: ClientDriver, stopped: trio.Event) -> None:
    await driver.run()
    stopped.set()


def start(
    me: Process, address: str | None, cookie: str | None, cookie_file: str = ""
) -> Generator[Any, Any, Any]:
    """Implement `Node.start_client`. None selects the environment's value."""
    if TEST_MODE.is_active or CONNECT_POLICY.mode == "ignore":
        # The application under test uses the entities of the test.
        return Ok(None)
    if is_node_or_host():
        return Err(
            "this program is a node or hosts entities, so it cannot be a client. Start the client "
            "before the first call of an entity or a workflow, and do not start a node"
        )
    if FEEDS:
        return Err(HAS_SUBSCRIBERS)
    if CONNECT_POLICY.mode == "refuse":
        PROGRAM_CLIENT.value = TEST_WITHOUT_FIXTURE
        return Err(TEST_WITHOUT_FIXTURE.reason)
    if not is_client():
        PROGRAM_CLIENT.value = created = _ProgramClient()
        scheduler.at_shutdown(created.close)
    client = PROGRAM_CLIENT.value
    if not isinstance(client, _ProgramClient) or client.is_started:
        return Err(
            "this program is already a client. Start the client only once: all processes share "
            "it, and it reconnects by itself"
        )
    client.replace_driver(address, cookie, cookie_file)
    if client.driver is None:
        return Err(client.error)
    client.is_started, status = True, None
    try:
        status, text = yield from _greet(me, client)
        if status == OK and MEMBERS:
            adopt_members(client)
            # The gateway serves requests in order, so this reply follows the joins.
            yield from _greet(me, client)
    finally:
        client.is_started = status == OK
    return Ok(None) if status == OK else Err(text)


def _greet(me: Process, client: _ProgramClient) -> Generator[Any, Any, Outcome]:
    return exchange(me, client, Request("hello", (), _CONNECT_TIMEOUT, Delivery.REPEATABLE))
