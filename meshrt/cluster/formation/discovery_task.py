"""The Trio task that runs DNS discovery while the node is started. See `discovery`."""

import socket
from collections.abc import Callable, Collection
from functools import partial
from typing import Protocol

import trio

from meshrt.cluster.formation.bootstrap import BadEnvironment, cluster_port, discovery_seed
from meshrt.cluster.formation.discovery import MAX_ADDRESSES, Discovery
from meshrt.cluster.formation.isolation import Obstacles, describe_lookup_failure
from meshrt.cluster.state.session import Outcome
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.names import NodeName
from meshrt.cluster.wire.peer_log import Reporter, log_line
from meshrt.system.descriptors import real_cause
from meshrt.system.settings import DISCOVERY_INTERVAL_MS
lazy from meshrt.cluster.formation.handshake_errors import outcome_of_rejection
lazy from meshrt.cluster.state.cluster import Cluster
lazy from meshrt.cluster.wire.dialling import DialFailed, TransportConfig, dial, is_unknown_host
lazy from meshrt.cluster.wire.handshake import Rejection
lazy from meshrt.cluster.wire.transport import TlsConnection

MAX_DIALS = 64
"""The addresses of the discovery seed that a node dials at once.

Limit (clusters, addresses): Further dials wait.

Each dial uses a socket.
"""
PROOF_TIME = 2.0
"""The seconds that a peer has to authenticate after it claims a name.

The limit is short because connections to the real node of that name may be delayed until then.
If the handshake has been slow up to the claim, the peer gets twice the time that it took.
"""
FIRST_PAUSE = 0.1
MAX_EARLY_PAUSE = 1.0
"""The range of the seconds between two lookups while a starting node has not reached all peers."""
MAX_ISOLATED_PAUSE = 4.0
"""The maximum seconds between two lookups while the node has no peers, but may not be alone."""
LOOKUP_TIME = 30.0
"""The time for one lookup of the discovery seed.

Limit (clusters, seconds): The lookup fails, and the node repeats it later.

A resolver waits 5 s for each query that gets no answer.
"""
STALE_JOIN_TIMEOUTS = 3
"""The number of join timeouts after the start in which an answer without this node may be stale.

A pod can look up its Service before Kubernetes has published any pod's address. CoreDNS then
repeats that answer to all pods for 30 s, which is twice the default join timeout.
"""

SEED_FILTERS: list[Callable[[str, str], str]] = []
"""Hooks that map the name of a starting node and its seed to the seed to use, or "" for none."""


class Host(Protocol):
    """The part of the node that discovery uses."""

    cluster: "Cluster"

    def adopt_connection(self, connection: TlsConnection) -> None:
        """Adopt a connection that has completed the handshake."""

    def dial_failed(self, name: str, attempt: int, failure: DialFailed) -> None:
        """Report the failure of a dial that the cluster was tracking."""

    def report(self, text: str, /) -> None:
        """Write a line to the node's log."""


class DiscoveryTask:
    """A task that resolves the seed every `interval` seconds and dials its addresses on `port`.

    Attributes:
        on_change: Called when the result of `unreached_addresses` may have changed.
    """

    def __init__(
        self, host: Host, wire: TransportConfig, seed: str, port: int, interval: float
    ) -> None:
        self._host = host
        self._wire = wire
        self._seed = seed
        self._port = port
        self._interval = interval
        self._discovery = Discovery()
        self._has_joined = False
        self._obstacles = Obstacles()
        self._lookup_obstacle = f"the DNS lookup of {seed} has not finished"
        self._listed_endpoints: set[str] = set()
        self._stale_time = STALE_JOIN_TIMEOUTS * host.cluster.settings.join_time
        self._stale_until = trio.current_time() + self._stale_time
        self._may_be_stale = True
        self.on_change: Callable[[], object] = lambda: None
        self._report_success = Reporter(partial(log_line, level="info"))

    async def run(self) -> None:
        """Run discovery until cancelled."""
        # A starting node waits for its peers, whose DNS records and listeners may be moments away.
        early_until = trio.current_time() + self._host.cluster.settings.join_time
        pause = FIRST_PAUSE
        await self.resolve_and_dial()
        while (
            self.unreached_addresses(self._connected_names()) and trio.current_time() < early_until
        ):
            await trio.sleep(min(pause, self._interval))
            pause = min(2 * pause, MAX_EARLY_PAUSE)
            await self.resolve_and_dial()
        while True:
            if self.reason_for_isolation() and not self._connected_names():
                await trio.sleep(min(pause, self._interval))
                pause = min(2 * pause, MAX_ISOLATED_PAUSE)
            else:
                await trio.sleep(self._interval)
                pause = FIRST_PAUSE
            await self.resolve_and_dial()

    def reason_for_isolation(self) -> str:
        """Return why the seed may have other nodes than this one, or "". See `isolation`."""
        # The nodes of a launcher share an address, at which all but one of them find a sibling.
        reached = self._discovery.reached_addresses(self._connected_names())
        for address in sorted(reached):
            self._obstacles.remove(self._endpoint(address))
        if reason := self._lookup_obstacle or self._obstacles.reason():
            return reason
        if self._may_be_stale and not reached:
            return (
                f"DNS does not list it under {self._seed}, so the answer may be out of date. "
                f"It waits up to {self._stale_time:g} s for a newer one"
            )
        return ""

    def unreached_addresses(self, connected: Collection[str]) -> list[str]:
        """Return the addresses that belong neither to this node nor to one in `connected`.

        While the seed has no address, the result has one item that describes the seed.
        """
        addresses = self._discovery.unreached_addresses(connected)
        return [f"the nodes of {self._seed}"] if addresses is None else addresses

    async def resolve_and_dial(self) -> None:
        """Resolve the seed once and dial the addresses that are not connected."""
        # Each failure, and whether it only means that no node is listening.
        failures: dict[str, bool] = {}
        asked_at = trio.current_time()
        addresses = await self._look_up(failures)
        self._may_be_stale = asked_at < self._stale_until
        due = self._discovery.to_dial(addresses, self._connected_names())
        listed = {self._endpoint(address) for address in addresses[:MAX_ADDRESSES]}
        self._obstacles.retain(listed)
        for endpoint in map(self._endpoint, due):
            if endpoint not in self._listed_endpoints:
                self._obstacles.expect(endpoint)
        self._listed_endpoints = listed
        self.on_change()
        places = trio.Semaphore(MAX_DIALS)
        async with trio.open_nursery() as nursery:
            for address in due:
                await places.acquire()
                nursery.start_soon(self._try_and_leave, places, address, failures)
        line = self._discovery.status_change(self._seed, len(addresses), failures)
        self._has_joined |= bool(self._connected_names())
        if line is not None:
            # DNS lists nodes that have stopped or are starting. A lost node has its own warning.
            is_routine = all(is_absent and self._has_joined for is_absent in failures.values())
            # The seed's DNS server controls how often this line changes, so use the rate limit for
            # unauthenticated peers.
            report = self._wire.report_unauthenticated or self._host.report
            (self._report_success if is_routine else report)(line)

    async def _look_up(self, failures: dict[str, bool]) -> list[str]:
        """Return the seed's addresses. If the lookup fails, record the error and return none."""
        problem, is_temporary = f"no response within {LOOKUP_TIME:g} s", True
        with trio.move_on_after(LOOKUP_TIME):
            try:
                addresses = await _resolve(self._seed)
            except OSError as error:
                problem, is_temporary = error.strerror or str(error), not is_unknown_host(error)
            else:
                self._lookup_obstacle = ""
                return addresses
        failures[problem] = False
        self._lookup_obstacle = describe_lookup_failure(self._seed, problem) if is_temporary else ""
        return []

    def _endpoint(self, address: str) -> str:
        return f"[{address}]:{self._port}" if ":" in address else f"{address}:{self._port}"

    def _connected_names(self) -> list[str]:
        return [session.name for session in self._host.cluster.sessions.all()]

    async def _try_and_leave(
        self, places: trio.Semaphore, address: str, failures: dict[str, bool]
    ) -> None:
        try:
            await self._try(address, failures)
        finally:
            places.release()
        self.on_change()

    async def _try(self, address: str, failures: dict[str, bool]) -> None:
        endpoint = self._endpoint(address)
        where = NodeName(f"discovery@{endpoint}", "discovery", address, self._port)
        attempts: list[tuple[str, int]] = []
        scope, started_at = trio.CancelScope(), trio.current_time()

        def inspect(peer: PeerInfo) -> str | None:
            """Return None to continue the handshake with `peer`, or the reason to abandon it."""
            self._discovery.record_name(address, peer.name)
            attempt = self._host.cluster.meet(peer.name, peer.creation, trio.current_time())
            if attempt is None:
                return "no connection is needed"
            attempts.append((peer.name, attempt))
            now = trio.current_time()
            scope.deadline = now + max(PROOF_TIME, 2 * (now - started_at))
            return None

        try:
            with scope:
                connection = await dial(self._wire, where, check_name=False, inspect=inspect)
            if scope.cancelled_caught:
                raise DialFailed(f"{where} did not authenticate in time")
        except DialFailed as failure:
            self._obstacles.on_dial_failed(endpoint, failure, trio.current_time())
            if attempts:
                self._host.dial_failed(*attempts[0], failure)
                if failure.rejection is not None:
                    # The cluster logs the rejection if necessary.
                    return
            elif failure.own_name or failure.rejection == Rejection.OWN_NAME:
                self._discovery.mark_own(address)
                return
            elif failure.rejection == Rejection.OTHER_CLUSTER:
                self._discovery.mark_foreign(address)
            elif failure.rejection == Rejection.ALREADY_CONNECTED:
                self._discovery.mark_connected(address, self._connected_names())
                return
            elif failure.rejection == Rejection.ALREADY_CONNECTING or failure.rejected_locally:
                return
            failures[str(failure)] = failure.tcp
            return
        self._obstacles.remove(endpoint)
        self._host.adopt_connection(connection)


def configured_discovery(host: Host, wire: TransportConfig) -> DiscoveryTask | None:
    """Create the discovery task. Return None if no seed is set or a setting is invalid."""
    try:
        seed = discovery_seed()
        for choose in SEED_FILTERS:
            seed = choose(wire.identity.name, seed)
        if not seed:
            return None
        port = cluster_port()
    except BadEnvironment as error:
        host.report(f"discovery: {error}")
        return None
    return DiscoveryTask(host, wire, seed, port, DISCOVERY_INTERVAL_MS.seconds())


async def _resolve(seed: str) -> list[str]:
    """Return the sorted addresses of a host name. Raises OSError."""
    try:
        address_infos = await trio.socket.getaddrinfo(seed, None, type=socket.SOCK_STREAM)
    except socket.gaierror as error:
        raise real_cause(error) from None
    except UnicodeError:
        raise socket.gaierror(socket.EAI_NONAME, f"not a host name: {seed}") from None
    return sorted({str(address[0]) for *_, address in address_infos})


def outcome_of(failure: DialFailed) -> Outcome:
    """Convert a dial failure to the state machine's `Outcome`."""
    return Outcome.NO_ANSWER if failure.tcp else outcome_of_rejection(failure.rejection)
