"""The host: one program's client, owner and inbox, and its exchange with other members.

The host performs no I/O and reads no clock. Its driver sends the items in `outbox`, runs the
owner's turns and delivers the client's results. The `Writer` connects it to the store.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import islice
from math import inf
from typing import Final

from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.batch import Batch
from meshrt.durable.entities.rules.caller import Call, Caller
from meshrt.durable.entities.rules.failure_log import FailureLog
from meshrt.durable.entities.rules.handover import Handover
from meshrt.durable.entities.rules.inbox import FETCH_LIMIT, Inbox
from meshrt.durable.entities.rules.instrument import INSTRUMENTS
from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.entities.rules.owner import Owner
from meshrt.durable.entities.rules.placement import Placement
from meshrt.durable.entities.rules.protocol import Acknowledgement, Item, Notice, Reply, Request
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.entities.rules.standing import Standing
from meshrt.durable.entities.rules.turn import Behaviour, Turn
from meshrt.durable.schema.source_names import handler_name
from meshrt.durable.store.interface import (
    NEVER,
    READ_BYTES,
    MembershipSnapshot,
    Message,
    StoreError,
    ViewChanges,
)
from meshrt.durable.store.shards import SHARDING
from meshrt.process.observe.runtime_metrics import ENTITY_SHARD_MOVES

# The seconds after which a rebalancing member closes further shards.
_HANDOVER_INTERVAL: Final = 0.1

_RECONNECTION_LEASES: Final = 3
"""The time for a node to reconnect to the store after an outage that other nodes had too, as a
multiple of `MESH_LEASE_MS`. It is never longer than the outage, or than a minute.

Limit (entities, times): The nodes that have reconnected can evict it.
"""


class Host:
    """The state of a program that hosts the entity `types`. `log(text)` reports a problem.

    Attributes:
        store_id: The identifier of the store, or "" until it is open.
        outbox: The items to send, by node. An empty list still tells the node the `store_id`.
        to_claim, to_release: The names that the next commit claims and releases.
        held: The shards whose claims this member owns.
        acquired: The shards that the last snapshot has opened, or all open ones if a pin has ended.
        wants_snapshot: Whether the members and claims should be read again soon.
        is_closed: Whether the member is giving up all shards, even if no other can take them.
        awaits_node: Whether the program is configured as a node, and has not started it yet.
        on_snapshot: Functions that are called after each snapshot.
        on_hint: Functions that are called with the node and the data of each `protocol.Hint`.
        on_fenced: Functions that are called when the member has lost its row.
        on_failure: Functions that are called with the reason whenever all open calls fail.
        views: For each admitted type that has a view, its changes without any rows.
        on_rewritten: The function that takes the outcome of each turn of a view's fill.
        store_conflict: The reason why this node must not use its store, or "".
    """

    def __init__(
        self, types: Mapping[str, Behaviour], settings: Settings, log: Callable[[str], None]
    ) -> None:
        self.types = types
        self.log = log
        self.failures = FailureLog(log)
        self.membership = Membership(settings)
        self.caller = Caller(self.membership, self._send)
        self.handover = Handover()
        self.store_id = ""
        self.outbox: dict[str, list[Item]] = {}
        self.wants_snapshot = self.is_closed = self.awaits_node = False
        self.on_snapshot: list[Callable[[], None]] = []
        self.on_hint: list[Callable[[str, bytes], None]] = []
        self.on_fenced: list[Callable[[], None]] = []
        self.on_failure: list[Callable[[str], None]] = []
        self.views: dict[str, ViewChanges] = {}
        self.on_rewritten: Callable[[Turn], None] = lambda _turn: None
        # The identifiers of the connected nodes' stores.
        self._peer_stores: dict[str, str] = {}
        self.store_conflict = ""
        self._handover_at = 0.0
        self._isolated_since = inf
        # The time at which another member has last announced a change in the store.
        self._announced_at = -inf
        self._committed_at = self._outage_at = -inf
        self._reset()

    @property
    def settings(self) -> Settings:
        """The settings of this member."""
        return self.membership.settings

    def _reset(self) -> None:
        self.owner = Owner(self.membership, self._deliver_reply, self.log)
        self.inbox = Inbox(self.owner, self.types)
        self.standing = Standing(self.membership)
        self.placement = Placement(self.membership)
        self.to_claim: dict[str, None] = {}
        self.to_release: dict[str, None] = {}
        self.held: dict[str, None] = {}
        self.acquired: list[str] = []
        # After a failed commit with claims, they are committed apart from the turns. These are the
        # time of the first failure and of the next attempt.
        self._claims_failed_at = inf
        self._claims_at = 0.0
        # The names in those commits are bisected. The group with the lowest number goes next.
        self._claim_groups: dict[str, int] = {}
        self._was_separate = False

    # Calls.

    def call(self, call: Call, now: float) -> None:
        """Start a call of a local process."""
        if self.store_conflict:
            self.caller.fail(call, protocol.REFUSED, self.store_conflict)
        else:
            self.caller.start(call, now)

    def abandon(self, call: Call) -> None:
        """Stop waiting for an open call, and let the owner free it if it is a long poll."""
        self.caller.close(call)
        if call.is_long_poll and call.route is not None:
            abandonment = protocol.Abandonment(*call.address, self.membership.me.id, call.number)
            if (node := call.route[0]) is None:
                self.owner.long_polls.discard(abandonment)
            else:
                self._post(node, abandonment)

    def fail_calls(self, status: int, text: str) -> None:
        """Fail all open calls."""
        for call in list(self.caller.calls.values()):
            self.caller.fail(call, status, text)
        for listener in self.on_failure:
            listener(text)

    def _send(self, node: str | None, request: Request, call: Call, now: float) -> None:
        if node is None:
            for instrument in INSTRUMENTS:
                request = instrument.local_request_sent(request, call)
            deadline = now + request.timeout
            turn = Turn(self.types[request.type], request, deadline, None, call.arguments)
            self.owner.admit(turn, now)
        else:
            for instrument in INSTRUMENTS:
                if (hint := instrument.remote_request_sent(request, call)) is not None:
                    self._post(node, hint)
            self._post(node, request)

    def _deliver_reply(self, turn: Turn) -> None:
        request = turn.request
        data = turn.data
        if turn.crash_site and turn.status in (protocol.PANICKED, protocol.INIT_PANICKED):
            data += protocol.SITE_SEPARATOR + turn.crash_site.encode(errors="replace")
        if turn.message is not None:
            self.inbox.on_message_done(turn.message, turn.status)
        elif turn.origin is not None:
            self._reply(turn.origin, request, turn.status, data)
        elif not request.number:
            self.on_rewritten(turn)
        else:
            sent = None if turn.has_value and not request.client else data
            self.caller.on_reply(request.number, request.attempt, turn.status, sent, turn.value)

    def _reply(self, node: str, request: Request, status: int, data: bytes) -> None:
        # The caller may have seen a newer snapshot than this member.
        self.wants_snapshot |= status == protocol.REDIRECTED
        self._post(node, Reply(request.member, request.number, request.attempt, status, data))

    def _post(self, node: str, item: Item) -> None:
        self.outbox.setdefault(node, []).append(item)

    # Other nodes.

    def set_connections(self, connections: Mapping[str, float], now: float) -> None:
        """Take over the connected nodes, each with the time at which its connection was opened."""
        before = self.membership.connections
        self.membership.connections = connections
        for node, opened in before.items():
            if connections.get(node) != opened:
                self._peer_stores.pop(node, None)
        for node, opened in connections.items():
            if before.get(node) != opened:
                self.outbox.setdefault(node, [])
                self.wants_snapshot = True
        self._compare_stores()
        self.caller.reroute(now)

    def on_store_opened(self, store_id: str) -> None:
        """Record the identifier of the store, and tell it to the connected nodes."""
        self.store_id = store_id
        for node in self.membership.connections:
            self.outbox.setdefault(node, [])
        self._compare_stores()

    def receive(self, batch: object, now: float) -> None:
        """Handle a batch from another node. A malformed one is dropped."""
        parsed = protocol.parse_batch(batch)
        if parsed is None:
            return
        store_id, node, items = parsed
        for instrument in INSTRUMENTS:
            instrument.batch_received(node, items)
        if node not in self.membership.connections:
            return
        if self._peer_stores.get(node) != store_id:
            # The node may have started its entities after this one introduced itself.
            self.outbox.setdefault(node, [])
            self._peer_stores[node] = store_id
            self._compare_stores()
            self.wants_snapshot = True
        for item in items:
            if isinstance(item, Request):
                behaviour = self.types.get(item.type)
                if behaviour is None or store_id != self.store_id:
                    self._reply(node, item, protocol.REDIRECTED, b"")
                elif protocol.is_too_large(item):
                    self._reply(node, item, protocol.REFUSED, b"the request is too large")
                else:
                    self.owner.admit(Turn(behaviour, item, now + item.timeout, node), now)
            elif isinstance(item, Reply):
                if item.member == self.membership.me.id:
                    self.caller.on_reply(item.number, item.attempt, item.status, item.data)
            elif isinstance(item, Notice):
                self.inbox.expect((item.type, item.key), item.is_cast)
            elif isinstance(item, Acknowledgement):
                self.membership.client_floors.raise_to(*item, now)
            elif isinstance(item, protocol.Abandonment):
                self.owner.long_polls.discard(item)
            elif item == protocol.CLAIMS_CHANGED:
                self.wants_snapshot = True
                self._announced_at = now
            elif item == protocol.MESSAGES_STORED:
                self.inbox.scanner.poll_at = 0.0
            elif item == protocol.PAUSING:
                self.membership.excuse(node, now)
            elif item == protocol.STOPPED:
                self.standing.on_stopped(node)
            elif item == protocol.OUTAGE:
                if any(member.node == node for member in self.membership.others()):
                    self._outage_at = now
            elif isinstance(item, protocol.Answer):
                self.standing.on_answer(node, item)
            elif isinstance(item, protocol.Inquiry) and store_id == self.store_id:
                self._answer(node, item, now)
            elif isinstance(item, protocol.Hint) and store_id == self.store_id:
                for listener in self.on_hint:
                    listener(node, item.data)
        self.caller.send_postponed(now)

    def hint(self, node: str, data: bytes) -> None:
        """Send a hint of a higher layer."""
        self._post(node, protocol.Hint(data))

    def inquire(self, now: float) -> None:
        """Ask the connected nodes whether they still see this member's row."""
        for node in self._peer_stores:
            self._post(node, protocol.Inquiry(self.membership.me.id, now))

    def _answer(self, node: str, inquiry: protocol.Inquiry, now: float) -> None:
        membership = self.membership
        if membership.has_snapshot:
            self._post(node, protocol.Answer(*inquiry, inquiry.member in membership.members))
        if (silence := now - self._committed_at) >= self.settings.disconnected_lease:
            # Both are in an outage, and the first to reconnect must not evict the other.
            membership.excuse(node, now, min(silence, _RECONNECTION_LEASES * self.settings.lease))

    def announce_stop(self) -> None:
        """Tell the other members that this one answers no further inquiry."""
        for member in self.membership.others():
            self._post(member.node, protocol.STOPPED)

    def on_outage(self, now: float) -> None:
        """Record that the store is unusable, and tell the other members."""
        self._outage_at = now
        for member in self.membership.others():
            self._post(member.node, protocol.OUTAGE)

    def had_outage(self, evicted_at: float) -> bool:
        """Return whether a member that was evicted at that time may have vanished in an outage."""
        return evicted_at - self._outage_at < (_RECONNECTION_LEASES + 1) * self.settings.lease

    def _compare_stores(self) -> None:
        """Refuse calls unless most connected nodes use this store.

        A single misconfigured node thus cannot stop a larger cluster.
        """
        foreign = [node for node, id_ in self._peer_stores.items() if id_ != self.store_id]
        self.store_conflict = ""
        if not foreign or not self.store_id:
            return
        text = (
            f"the node {foreign[0]} uses another store than this node. "
            "Set MESH_STORE to the same database on all nodes"
        )
        self.log(text)
        if 2 * len(foreign) > len(self._peer_stores):
            self.store_conflict = text
            self.fail_calls(protocol.REFUSED, text)

    def is_cut_off(self, committed_at: float) -> bool:
        """Return whether other members can serve calls, but this one cannot.

        `committed_at` is the time of its last commit. The member that evicts it announces that,
        which distinguishes the loss of its own connection from an outage of the whole store.
        """
        is_left_behind = self._announced_at - committed_at >= self.settings.lease / 2
        return is_left_behind or self.membership.is_isolated

    def acknowledge(self, client: int, floor: int, now: float) -> None:
        """Tell all members that a client will not repeat its calls below `floor`."""
        self.membership.client_floors.raise_to(client, floor, now)
        for member in self.membership.others():
            self._post(member.node, Acknowledgement(client, floor))

    def announce_claims(self) -> None:
        """Tell the other members that the members or claims have changed."""
        for member in self.membership.others():
            self._post(member.node, protocol.CLAIMS_CHANGED)

    def announce_pause(self, seconds: float) -> bool:
        """Tell the other members of a pause that could get this one evicted. Return if it did."""
        others = self.membership.others() if seconds >= self.settings.lease / 4 else []
        for member in others:
            self._post(member.node, protocol.PAUSING)
        return bool(others)

    # The store.

    def apply_snapshot(self, snapshot: MembershipSnapshot, now: float, wall: int) -> None:
        """Take over a snapshot: open the shards that this member has won, and rebalance."""
        membership = self.membership
        owner = self.owner
        won = [
            (claim, membership.claims.get(claim.name))
            for claim in snapshot.claims
            if claim.owner == membership.me.id and claim.name not in self.held
        ]
        pins_before = membership.pins
        membership.update(snapshot, now)
        if not membership.me.id:
            return
        self.placement.update(snapshot.claims, is_complete=snapshot.is_complete)
        for claim, before in won:
            owner.open(claim.name, claim.epoch)
            self.held[claim.name] = None
            ENTITY_SHARD_MOVES.add(("acquired",))
            released = claim._replace(owner=None, epoch=claim.epoch - 1, released=True)
            if claim.epoch > 1 and before != released:
                owner.quarantine.took_over(claim.name, now, wall)
        self.acquired = [claim.name for claim, _ in won]
        if pins_before - membership.pins:
            owner.cache.unpin()
            self.acquired = list(owner.epochs)
        if self.acquired:
            self.inbox.restart()
        self._report_isolation(now)
        self.failures.flush(now)
        self.rebalance(now)
        owner.drop_expired(now)
        self.caller.reroute(now)
        for listener in self.on_snapshot:
            listener()

    def on_admitted(self, types: tuple[str, ...], now: float) -> None:
        """Begin to host `types`, and send the calls that have waited for the admission."""
        membership = self.membership
        membership.me = membership.me._replace(types=types)
        # A snapshot from before the join may lack members. The next one follows at once.
        if membership.me.id in membership.members:
            self.rebalance(now)
            self.caller.reroute(now)

    def _report_isolation(self, now: float) -> None:
        membership = self.membership
        self._isolated_since = min(self._isolated_since, now) if membership.is_isolated else inf
        # A new member is isolated until its first connection is open.
        if now - self._isolated_since >= self.settings.settling_time:
            peers = [
                member.node
                for member in membership.others()
                if member.id not in membership.isolated
            ]
            self.log(
                f"this node takes no shards, because it has no connection to {min(peers)}, which "
                "uses the same store. Check the network, the node names, the cookie and "
                "MESH_CLUSTER_NAME"
            )

    def rebalance(self, now: float) -> None:
        """Claim the shards that belong on this member, and close those that belong elsewhere."""
        membership = self.membership
        owner = self.owner
        if self.is_closed:
            owner.close(list(owner.epochs))
            return
        if membership.is_isolated:
            self.to_claim = {name: None for name in self.to_claim if not name.startswith("shard:")}
        self.to_claim.update(dict.fromkeys(self.placement.shards_to_claim()))
        shards = (shard for shard in self.placement.shards_to_release(now) if shard in owner.epochs)
        paced = self.handover.pace(shards, owner.cache.large, now)
        if membership.is_isolated:
            # The other members cannot call the entities here.
            owner.close(shards)
        elif membership.me.leaving:
            owner.close(paced)
        elif not owner.closing and now < self._handover_at:
            self.wants_snapshot |= any(shards)
        elif not owner.closing and (first := list(islice(paced, SHARDING.handover))):
            self.wants_snapshot = True
            self._handover_at = now + _HANDOVER_INTERVAL
            owner.close(first)

    @property
    def commit_at(self) -> float:
        """The monotonic time from which `collect` has turns or claims to commit."""
        owner = self.owner
        if owner.changed or owner.quarantine.interrupted:
            return 0.0
        has_claims = self.to_claim or self.to_release or owner.closing
        return min(owner.bisection.due_at, self._claims_at if has_claims else inf)

    def collect(self, now: float, wall: int) -> Batch:
        """Return the contents of the next commit, and update the pins in this member's row.

        Work from a failed commit gets commits of its own, which alternate with the normal ones.
        """
        owner = self.owner
        membership = self.membership
        batch = Batch(wall)
        has_claims = bool(self.to_claim or self.to_release or owner.closing)
        may_separate = not self._was_separate
        self._was_separate = True
        if may_separate and has_claims and self._claims_failed_at < inf and now >= self._claims_at:
            self._collect_claims(batch)
        elif may_separate and now >= owner.bisection.due_at:
            owner.collect(batch, now, owner.bisection.take())
        else:
            self._was_separate = False
            owner.collect(batch, now)
            if has_claims and self._claims_failed_at == inf:
                self._collect_claims(batch)
        for name, rows in batch.view_rows.items():
            batch.views.append(self.views[name]._replace(rows=rows))
        if owner.departing or membership.me.pins:
            membership.me = membership.me._replace(pins=owner.pins())
        if 0 < len(batch.messages) <= FETCH_LIMIT:
            local = [
                message
                for message in batch.messages
                if not message.due and message.shard in owner.epochs
            ]
            batch.wants_ids = 0 < sum([len(message.arguments) for message in local]) <= READ_BYTES
        for instrument in INSTRUMENTS:
            instrument.commit_started(batch)
        return batch

    def _collect_claims(self, batch: Batch) -> None:
        names = [*self.owner.closing, *self.to_release, *self.to_claim]
        group = min(self._claim_groups.get(name, 0) for name in names)
        later = {name for name in names if self._claim_groups.get(name, 0) != group}
        batch.release += (n for n in (*self.owner.closing, *self.to_release) if n not in later)
        # A claim must directly follow the known epoch. The member would otherwise not know
        # whether the owner in between has released it or has failed.
        membership = self.membership
        for name in self.to_claim:
            # A shard can be in `to_claim` because of a snapshot from before this member won it.
            if not (name in self.held or name in later or name in self.to_release):
                claim = membership.claims.get(name) or membership.leases.get(name)
                batch.claim[name] = 1 if claim is None else claim.epoch + 1
        for name in batch.release:
            # A snapshot does not read a lease that this member is known to own.
            membership.leases.pop(name, None)
        self.to_claim = {n: None for n in self.to_claim if n in self.to_release or n in later}
        self.to_release = {name: None for name in self.to_release if name in later}

    def on_committed(self, batch: Batch, ids: Sequence[int], now: float, wall: int) -> None:
        """Release the replies of a confirmed batch, and notify the receivers of its messages.

        `ids` is `Receipt.ids`, or empty if the receipt was lost.
        """
        for instrument in INSTRUMENTS:
            instrument.commit_confirmed()
        self._committed_at = now
        self.owner.on_committed(batch, now)
        if batch.messages:
            self._notify(batch.messages, ids, now, wall)
        for _, message in batch.attempts:
            if message.crashes > 0:
                # A further crash leaves no other clue to its cause.
                text = f"{_describe(message)} may have caused {message.crashes + 1} crashes"
                self.failures.write(message.address, f"{text} of its node, and runs again", now)
        if batch.holds_casts:
            self.inbox.sweep.on_held(now)
        for message, retry in batch.failed:
            delay = (retry.due - wall) / 1000
            text = f"failed (attempt {retry.attempts}, next in {delay:.0f} s)"
            text = f"{_describe(message)} {'failed' if retry.due == NEVER else text}"
            if message.sender is not None:
                text += ", and holds back its sender's later casts"
            self.failures.write(message.address, f"{text}: {retry.error}", now)
        self.owner.cache.passivate(now)
        self.caller.send_postponed(now)
        for name in batch.release:
            if name in self.held:
                del self.held[name]
                ENTITY_SHARD_MOVES.add(("released",))
        if self._claim_groups:
            for name in (*batch.claim, *batch.release):
                self._claim_groups.pop(name, None)
            # A name that is not tried again for so long is no longer wanted.
            if not self._claim_groups or now - self._claims_at >= self.settings.lease:
                self._claims_failed_at = inf
                self._claims_at = 0.0
                self._claim_groups = {}

    def _notify(
        self, messages: Sequence[Message], ids: Sequence[int], now: float, wall: int
    ) -> None:
        membership = self.membership
        inbox = self.inbox
        casts: list[Message] = []
        timers: list[Message] = []
        notices: dict[str, dict[Notice, None]] = {}
        for index, message in enumerate(messages):
            if message.shard not in self.held:
                claim = membership.claims.get(message.shard)
                if claim is not None and claim.owner in membership.members and message.due <= wall:
                    node = membership.members[claim.owner].node
                    notices.setdefault(node, {})[Notice(*message.address, not message.due)] = None
            elif not message.due:
                casts.append(message._replace(id=ids[index]) if ids else message)
            elif message.due <= wall:
                timers.append(message)
            else:
                inbox.scanner.expect_timer(now + (message.due - wall + 1) / 1000)
        inbox.on_stored(casts, now)
        for message in timers:
            inbox.expect((message.type, message.key), False)
        for node, receivers in notices.items():
            items = receivers if len(receivers) <= FETCH_LIMIT else [protocol.MESSAGES_STORED]
            self.outbox.setdefault(node, []).extend(items)

    def on_aborted(
        self, batch: Batch, missing: Collection[int], error: StoreError, now: float
    ) -> None:
        """Take back a batch that the store has not applied. See `Owner.on_aborted`."""
        text = f"the store keeps rejecting its changes ({error})"
        if entity := self.owner.on_aborted(batch, missing, text, error.is_external, now):
            self.failures.write(entity.address, text, now)
        if names := [*batch.claim, *batch.release]:
            group = max(self._claim_groups.values(), default=0) + 1
            for index, name in enumerate(names):
                self._claim_groups[name] = group + 2 * index // len(names)
            self._claims_failed_at = min(self._claims_failed_at, now)
            self._claims_at = now + min(now - self._claims_failed_at, self.settings.heartbeat)
            self.to_release.update((name, None) for name in batch.release if name not in self.held)
            # The next snapshot shows again what must be claimed.
            self.wants_snapshot = True
            if now - self._claims_failed_at >= self.settings.lease:
                self.log(f"cannot claim or release shards and leases: {error}")

    def on_membership_lost(self, text: str) -> None:
        """Discard all entities and unsent replies, because the member has lost its row."""
        ENTITY_SHARD_MOVES.add(("lost",), len(self.held))
        abandoned = [*self.owner.abandoned, *self.owner.running]
        for instrument in INSTRUMENTS:
            instrument.membership_lost()
        self._reset()
        self.owner.abandoned = abandoned
        self.membership.reset()
        self.caller.on_membership_lost(text)
        for listener in self.on_fenced:
            listener()


def _describe(message: Message) -> str:
    """Return the name of a stored message in a log line, with its id in `meshc entities`."""
    handler = handler_name(message.type, message.handler)
    return f"the {'cast' if message.timer is None else 'timer'} {handler} (id {message.id})"
