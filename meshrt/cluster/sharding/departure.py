"""The graceful stop of a node with keys.

The node lowers its level in steps until it has no keys. At 60 % of the shutdown timeout, it
releases all remaining shards at once, and interrupts the handlers that delay a move. Until 80 %,
it also waits for the processes that its keys have started, whose results follow the keys.

A round needs every peer, and a peer that hangs may stay connected for longer than the stop lasts.
If the rounds stall when time is short, the node therefore sends its slots *early*, to the
successors that still answer. They keep the slots until a round has finished.

Removing the peer sooner would turn a short pause into a partition. An early slot goes to its owner
if that answers, and otherwise to any host that does, which forwards it later. The node then starts
a new round, so that it never finishes one whose announcements lack those keys.

Finally, the node sends its one-shot timers for keys to those keys, as `DelayedMessage` entries. The
keys of the last host keep running during the stop, so it waits only for the processes that existed
when the stop began.
"""

from collections.abc import Callable, Mapping
from dataclasses import replace
from math import inf
from typing import Final

import trio

from meshrt.cluster.remote.rpc_server import DRAIN_SHARE
from meshrt.cluster.sharding.admission import MARKER_TIMEOUT
from meshrt.cluster.sharding.background_work import (
    describe_work,
    unfinished_work,
    unlinked_processes,
)
from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.protocol.agreement import Agreement
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.process.core.scheduler import scheduler
from meshrt.system.settings import SHUTDOWN_TIMEOUT_MS
lazy from meshrt.cluster.node.driver import Node

HURRY_SHARE: Final = 0.6
"""The time for which a handler can delay the move of its key from a stopping node.

Limit (sharded services, of the shutdown timeout): The node interrupts the handler, which counts as
a panic. `MESH_SHUTDOWN_TIMEOUT_MS` sets that timeout.
"""

# The part of the shutdown timeout after which an unfinished round counts as stalled.
_STALL_SHARE: Final = 0.04
# The seconds in which the requests of keys that the shutdown has stopped can still move.
_LAST_MOVE: Final = 1.0
# The seconds between two checks of the handlers and of the background work.
_POLL_INTERVAL: Final = 0.05


class Departure:
    """The stop of this node.

    `advance` lets the protocol take its next steps, and `send_early` sends slots without a round.
    """

    def __init__(
        self,
        node: Node,
        agreement: Agreement,
        hosts: Mapping[str, Instances],
        advance: Callable[[], None],
        send_early: Callable[[], None],
    ) -> None:
        self._node = node
        self._agreement = agreement
        self._hosts = hosts
        self._advance = advance
        self._send_early = send_early
        self._changed = trio.Event()
        self._marker_due = self._hurry_at = self._leave_by = inf
        # The earliest time at which slots may leave early, and the time at which the round stalls.
        self._early_at = self._stalls_at = inf

    def on_progress(self) -> None:
        """Check again whether the node has left."""
        self._changed.set()

    def on_round_finished(self) -> None:
        """Note that the rounds make progress."""
        self._stalls_at = inf

    async def leave(self, move_seconds: float) -> None:
        """Move all keys to the other hosts, and wait for the work that they have started.

        `move_seconds` is the estimated time in which all keys would move.
        """
        agreement = self._agreement
        is_first = not agreement.member.is_leaving
        # After `Node.stop`, the keys that cannot move continue here, and so does their work.
        earlier = unlinked_processes() if is_first and scheduler.draining else set()
        if is_first:
            agreement.update(replace(agreement.member, is_leaving=True))
            now, timeout = trio.current_time(), SHUTDOWN_TIMEOUT_MS.seconds()
            self._marker_due = now + MARKER_TIMEOUT
            self._hurry_at, self._leave_by = (
                now + HURRY_SHARE * timeout,
                now + DRAIN_SHARE * timeout,
            )
            self._early_at = self._hurry_at - 2 * move_seconds
            self._advance()
        deadline = trio.current_time() + _LAST_MOVE if scheduler.exiting else self._leave_by
        # The shield extends the time that a shutdown allows for requests.
        with trio.move_on_at(deadline, shield=True):
            while not self._has_left() or (is_first and any(unfinished_work(earlier))):
                if self._changed.is_set():
                    self._changed = trio.Event()
                with trio.move_on_after(_POLL_INTERVAL):
                    await self._changed.wait()
                if trio.current_time() >= self._hurry_at:
                    self._hurry()
                self._bypass_stall()
        if is_first:
            self._report(earlier)

    def _release_shards(self) -> None:
        agreement = self._agreement
        if agreement.member.level and any(map(agreement.has_successor, agreement.member.services)):
            agreement.update(replace(agreement.member, level=0))
            self._advance()

    def _bypass_stall(self) -> None:
        """Send the slots early if the rounds have stalled, and waiting for them is too risky."""
        now = trio.current_time()
        if not self._agreement.is_finished and self._stalls_at == inf:
            self._stalls_at = now + _STALL_SHARE * SHUTDOWN_TIMEOUT_MS.seconds()
        if now >= max(self._stalls_at, self._early_at):
            self._early_at = now + _POLL_INTERVAL
            self._release_shards()
            self._send_early()

    def _hurry(self) -> None:
        self._release_shards()
        self._hurry_at = trio.current_time() + _POLL_INTERVAL
        for host in self._hosts.values():
            for server in host.servers():
                server.interrupt_handler()

    def _has_left(self) -> bool:
        """Return whether no key can move any more, and no entry waits on this node."""
        agreement, hosts = self._agreement, self._hosts.values()
        for host in hosts:
            if host.region.slots or host.region.sent or host.memberships.needs_round:
                return False
        if self._awaits_marker() and any(host.key_count for host in hosts):
            return False
        # A successor may be about to reconnect.
        is_shared = agreement.awaits_host and any(host.key_count for host in hosts)
        for host in hosts:
            service = host.sharded.identity
            if service in agreement.member.services:
                has_shards = host.key_count or agreement.member.level
                if has_shards and agreement.has_successor(service):
                    return False
                # If all hosts stop, a key that is on its way must still arrive and terminate.
                is_shared |= len(host.region.table.owners.hosts) > 1
        return not is_shared or agreement.is_settled

    def _awaits_marker(self) -> bool:
        """Return whether a peer may be a new host whose first marker is still on its way."""
        sessions = self._node.cluster.sessions.all()
        is_unknown = any(session.name not in self._agreement.peers for session in sessions)
        return is_unknown and trio.current_time() < self._marker_due

    def _report(self, earlier: set[int]) -> None:
        for host in self._hosts.values():
            if self._agreement.has_successor(host.sharded.identity):
                host.report_remaining("timeout")
            elif scheduler.draining:
                host.report_remaining("no_host")
        if work := describe_work(earlier):
            Reporter()(
                f"processes that keys have started did not finish within the shutdown timeout: "
                f"{work}. Link a process that runs for as long as its key"
            )
