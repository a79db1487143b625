"""The keys of one service on this node: their start and exit, and the effect of each entry."""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from time import monotonic, time_ns
from typing import Final

from meshrt.cluster.remote.service_requests import (
    MAX_BACKLOG,
    accept_ask,
    accept_delivery,
    cast_refusal,
)
from meshrt.cluster.sharding.callers import Callers, KeyCaller, OpenMonitor
from meshrt.cluster.sharding.idle_keys import IdleKeys
from meshrt.cluster.sharding.images import Image, UnreadableState, decode_image, encode_image
from meshrt.cluster.sharding.instance import Blocked, Dormant, KeyInstance
from meshrt.cluster.sharding.key_server import KeyServer, PollHandler
from meshrt.cluster.sharding.memberships import Memberships
from meshrt.cluster.sharding.protocol import entries as ops
from meshrt.cluster.sharding.protocol.agreement import Agreement
from meshrt.cluster.sharding.protocol.entries import Entry
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.protocol.region import Instance, Loss, Region
from meshrt.cluster.sharding.protocol.slots import Lost, Rank, Saved, Snapshot
from meshrt.cluster.sharding.request_ids import OpenRequest
from meshrt.cluster.sharding.request_options import WithOptions, id_refusal
from meshrt.cluster.sharding.router import Router
from meshrt.cluster.sharding.samples import resource_problem
from meshrt.cluster.sharding.services import Sharded
from meshrt.cluster.sharding.stopped_ids import StoppedIds
from meshrt.cluster.sharding.trial import Trial
from meshrt.cluster.terms.codec import Unsendable
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.process.behaviours.ask import refusal_of
from meshrt.process.behaviours.delayed_messages import Delivery, schedule
from meshrt.process.behaviours.service import STOP, DeferredRequest, accept
from meshrt.process.behaviours.token_backlog import label_of
from meshrt.process.core.dead_letters import DEAD_LETTERS
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.links import by_request
from meshrt.process.core.message_types import portable, with_type
from meshrt.process.core.reason import NORMAL, Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.system_messages import SystemMessage
from meshrt.process.core.unique_ids import new_id
from meshrt.values.failure import MAILBOX_FULL, NO_CONNECTION, NO_PROCESS, Cause, Failure
lazy from meshrt.cluster.node.driver import Node

# The seconds for which a restarted key must run before it gets the rest of a long backlog.
_BACKLOG_DELAY: Final = 0.02

LOSSES: Final[dict[Loss, str]] = {
    "conflict": "another process ran for it during a partition, and has won",
    "incompatible": "this build cannot read it",
    "no_host": "no other node hosts the service",
    "timeout": "the move did not finish within the shutdown timeout",
    "unsendable": "it cannot be sent to another node",
}


class Instances:
    """The `Host` of one service's region. It calls `on_change` after an instance has exited.

    Attributes:
        losses: The number of keys that have lost their state on this node, by reason.
        blocked: The number of blocked keys.
        has_dormancy: Whether an idle key may arrive without a process.
    """

    has_dormancy = True

    def __init__(
        self,
        node: Node,
        agreement: Agreement,
        router: Router,
        trial: Trial,
        sharded: Sharded,
        on_change: Callable[[], None],
    ) -> None:
        self.node = node
        self.agreement = agreement
        self.router = router
        self.trial = trial
        self.sharded = sharded
        self.region = Region(agreement, agreement.table(sharded.identity), self)
        self.memberships = Memberships(self.region)
        self.stopped_ids = StoppedIds()
        self.losses = Counter[Loss]()
        self.blocked = 0
        self.report = Reporter()
        self._on_change = on_change
        self._callers = Callers(node, router)
        self._idle_keys = IdleKeys(self)

    def pid_of(self, key: Key, id_: int) -> KeyPid:
        """Return the pid of the key `key` with the ID `id_`."""
        return KeyPid(self.sharded.service.stored_name, key, id_)

    @property
    def key_count(self) -> int:
        """The number of keys that must move if this node stops, with the stopped ones' ids."""
        return len(self.region.running) + len(self.stopped_ids)

    def stopped_keys(self) -> Mapping[int, Iterable[Key]]:
        """Return the keys whose request ids have outlived them on this node, by shard."""
        return self.stopped_ids.by_shard

    def servers(self) -> list[KeyServer]:
        """Return the instances that have a process."""
        return [item for item in self.region.running.values() if isinstance(item, KeyServer)]

    # ------------------------------------------------------------------------------------ start

    def start(self, key: Key, shard: int) -> KeyInstance:
        """Start a key from `init`, with a new ID."""
        self._idle_keys.add(key, has_changed=False)
        return KeyServer(self, key, shard, Snapshot(new_id(), time_ns(), 0, [])).spawn()

    def restore(self, key: Key, shard: int, saved: Saved) -> KeyInstance | None:
        """Continue a key. Return None if it must wait until another node can take it."""
        sharded = self.sharded
        self._idle_keys.add(key, has_changed=saved.has_changed)
        if saved.problem is None:
            try:
                image = decode_image(self.node.terms, sharded, saved.data)
            except UnreadableState as error:
                saved.problem = str(error)
        if saved.problem is not None:
            return self._restore_unreadable(key, shard, saved, saved.problem)
        if image.resources and self._returns_for_resource(key, saved, image):
            return None
        if self.has_dormancy and sharded.resume is None and Dormant.suits(image):
            return Dormant(self, key, shard, saved, image)
        if image.upgrade is not None and self.trial.is_returning(sharded):
            return None
        server = KeyServer(self, key, shard, saved).spawn(image, saved)
        if image.upgrade is not None or (sharded.resume is not None and not saved.is_failing):
            self.trial.await_key(server)
        return server

    def _returns_for_resource(self, key: Key, saved: Saved, image: Image) -> bool:
        """Fail the trial if this build would drop a resource. Return whether the key goes back."""
        if self.trial.has_passed or saved.is_blocked or self.sharded.discards:
            return False
        if (problem := resource_problem(self, image.resources)) is not None:
            self.trial.on_unreadable(self.sharded.title(key), problem)
        return problem is not None and self.trial.is_returning(self.sharded)

    def _restore_unreadable(
        self, key: Key, shard: int, saved: Saved, problem: str
    ) -> KeyInstance | None:
        if self.sharded.discards:
            self.state_lost(key, "incompatible", problem)
            self.memberships.leave_all(self.pid_of(key, saved.id))
            return self.start(key, shard)
        title = self.sharded.title(key)
        if not saved.is_blocked:
            self.trial.on_unreadable(title, problem)
        if self.trial.is_returning(self.sharded):
            return None
        self.blocked += 1
        self.report(f"{title} is blocked until a build can read its state: {problem}")
        return Blocked(self, key, shard, saved, problem)

    def wake(self, dormant: Dormant) -> KeyServer:
        """Create the process of a dormant key."""
        server = KeyServer(self, dormant.key, dormant.shard, dormant)
        server.side, server.monitors = dormant.side, dormant.monitors
        server.is_used = dormant.is_used
        self.region.add(server.spawn(dormant.release()))
        return server

    def wake_all(self) -> None:
        """Create the process of each dormant key."""
        for instance in [*self.region.running.values()]:
            if isinstance(instance, Dormant):
                self.wake(instance)

    def redefine(self, sharded: Sharded) -> None:
        """Adopt a definition from the REPL. The running keys have other code, so they stop."""
        if sharded is not self.sharded:
            self.wake_all()
            self.sharded = sharded
            for server in self.servers():
                server.stop()

    # ------------------------------------------------------------------------------------- exit

    def save(self, instance: KeyInstance, image: Image) -> Snapshot:
        """Return the snapshot of a key that moves. It is `Lost` if `image` cannot be sent."""
        try:
            data = encode_image(self.node.terms, self.sharded, image)
        except Unsendable as error:
            self.state_lost(instance.key, "unsendable", f"it has {error.kind}")
            return Lost(instance.id, instance.born, 0, [])
        # A state that a failed build has written must not fail the trial of the next one.
        return Saved(instance.id, instance.born, 0, [], data, self.trial.has_failed)

    def on_exit(self, instance: KeyInstance, snapshot: Snapshot, reason: Reason) -> None:
        """Remove an instance. `reason` is for its monitors, unless the snapshot is `Saved`."""
        monitors = [*instance.monitors] if instance.monitors else []
        if isinstance(instance, KeyServer):
            self.trial.on_resumed(instance)
        elif isinstance(instance, Blocked):
            self.blocked -= 1
        # A key that has lost against a copy of itself keeps its pid, and thus its monitors.
        slot = self.region.slots.get(instance.key)
        heir = snapshot if slot is None or isinstance(snapshot, Saved) else slot.snapshot
        if isinstance(heir, Saved) and heir.id == instance.id:
            for monitor in monitors:
                monitor.abandon()
            heir.mailbox[:0] = [monitor.caller.entry for monitor in reversed(monitors)]
        else:
            if self.memberships:
                self.memberships.leave_all(self.pid_of(instance.key, instance.id))
            instance.is_closing = True
            for monitor in monitors:
                if isinstance(instance, KeyServer):
                    # The reply must not overtake the key's last messages.
                    monitor.caller.number = instance.process.number
                monitor.notify(reason)
        self.region.on_exit(instance.key, snapshot)
        self._on_change()

    def on_conflict(self, key: Key, loser: Rank, winner: Rank) -> None:
        """Handle the loss of a copy of `key`, because the key has a better one."""
        if loser.has_changed and not winner.supersedes(loser):
            self.state_lost(key, "conflict")
        if loser.id != winner.id:
            self.memberships.leave_all(self.pid_of(key, loser.id))

    def state_lost(self, key: Key, loss: Loss, detail: str = "") -> None:
        """Count and log that the state of `key` is discarded."""
        self.losses[loss] += 1
        text = f"{self.sharded.title(key)} loses its state, because {LOSSES[loss]}"
        self.report(f"{text}: {detail}" if detail else text)

    def report_remaining(self, loss: Loss) -> None:
        """Count and log that all keys on this node lose their state, because it is stopping."""
        if count := len(set(self.region.keys())):
            self.losses[loss] += count
            keys = "1 key loses its" if count == 1 else f"{count} keys lose their"
            # The rate limit of the other reports must not suppress this one.
            Reporter()(f"{self.sharded.name}: {keys} state, because {LOSSES[loss]}")

    def fail_remote_calls(self) -> None:
        """Fail all waiting entries, and the requests of other nodes that have not been answered."""
        self.region.fail_waiting(NO_CONNECTION)
        callers = [
            getattr(request, "client", None)
            for server in self.servers()
            for request in server.pending
        ]
        for instance in self.region.running.values():
            callers += [monitor.caller for monitor in getattr(instance, "monitors", None) or ()]
        for caller in callers:
            if isinstance(caller, KeyCaller) and caller.entry.sender is not None:
                caller.fail(NO_CONNECTION)

    # ---------------------------------------------------------------------------------- entries

    def accept(self, instance: Instance | None, entry: Entry) -> None:
        """Perform an entry. `instance` is None if the key is not running."""
        operation = entry.operation
        if isinstance(operation, ops.Invoke) and isinstance(instance, KeyServer):
            self._invoke(instance, entry, operation)
        elif isinstance(operation, ops.Cancel):
            self._callers.cancel(entry, operation)
        elif isinstance(instance, Blocked) and _can_wait(entry):
            self._keep(instance, entry)
        elif isinstance(operation, ops.Undecoded) and not isinstance(instance, Blocked):
            self.refuse(entry, Failure(Cause.INCOMPATIBLE, f"{operation.problem} in an argument"))
        elif not isinstance(instance, KeyServer | Dormant | Blocked) or (
            isinstance(operation, ops.PidOperation) and operation.id != instance.id
        ):
            number = operation.id if isinstance(operation, ops.PidOperation) else 0
            if isinstance(instance, KeyServer) and (request := instance.open_request(number)):
                self._accept_at_address(instance, request, entry)
            elif entry.request is not None:
                has_run = isinstance(operation, ops.OpenCall)
                lost = Failure(Cause.EXITED, "the key has lost its state")
                self.refuse(entry, lost if has_run else NO_PROCESS)
        elif isinstance(operation, ops.Start):
            instance.is_used = True
            self._callers.of(entry, 0).reply(instance.id)
        elif isinstance(operation, ops.Monitor):
            self._add_watcher(instance, entry)
        elif isinstance(instance, Blocked):
            self._accept_blocked(instance, entry)
        else:
            self._perform(self.wake(instance) if isinstance(instance, Dormant) else instance, entry)

    def refusal_to_wait(self, entry: Entry) -> Failure | None:
        """Refuse a token's request, which a slot would hold without a charge. It is repeated."""
        match entry.operation:
            case ops.Invoke(_, arguments) | ops.ClientCast((_, tuple(arguments))):
                if label := label_of(arguments):
                    text = f"the token `{label.token}` has a request for a key that moves or stops"
                    return Failure(Cause.NO_ROOM, text)
        return None

    def _add_watcher(self, instance: KeyInstance, entry: Entry) -> OpenMonitor | None:
        if not (caller := self._callers.of(entry, 0)).is_waiting:
            return None
        if instance.monitors is None:
            instance.monitors = {}
        return OpenMonitor(caller, instance.monitors)

    def _accept_at_address(self, server: KeyServer, request: OpenRequest, entry: Entry) -> None:
        """Perform an entry for the reply address of a call with an `id:`."""
        address = request.address
        match entry.operation:
            case ops.Message(_, message):
                address.send(message)
            case ops.DelayedMessage(number, delay, message):
                schedule(self.pid_of(server.key, number), delay, 0, message, 0)
            case ops.Delivery(_, fields):
                self._confirm(entry, accept_delivery(address, fields, entry.context))
            case ops.Exit(_, sender, kind, text):
                address.exit(sender, Reason(kind, text), linked=False)  # type: ignore[arg-type]
            case ops.Monitor(number):
                if (monitor := self._add_watcher(server, entry)) is not None:
                    server.extras.address_monitors.setdefault(number, []).append(monitor)
            case _:
                self.refuse(entry, Failure(Cause.NO_SERVICE, "the process is a reply address"))

    def _invoke(self, server: KeyServer, entry: Entry, invoke: ops.Invoke) -> None:
        process = server.process
        server.is_used = True
        handler = server.service.handlers.get(invoke.handler[1])
        # A call whose caller has left has no number, and its reply goes nowhere.
        is_call = entry.request is not None or (handler is not None and handler.replies)
        wrap = None
        reason: Failure | None = None
        if isinstance(invoke, ops.InvokeWithOptions):
            wrap = partial(WithOptions, server, invoke)
            is_call = handler is not None and handler.replies and invoke.delay is None
            if isinstance(handler, PollHandler):
                reason = Failure(Cause.INCOMPATIBLE, "the poll of a watch takes no options")
            elif entry.request is not None and not is_call:
                # A client must not get around its backlog by delaying its casts.
                reason = refusal_of(process, MAX_BACKLOG - len(server.casts))
                must_wait = process.unread > 0 or invoke.delay is not None
                reason = reason or cast_refusal(invoke.arguments, must_wait=must_wait)
                reason = reason or id_refusal(server, invoke.id)
        caller = self._callers.of(entry, process.number) if is_call else None
        if reason is None:
            reason = accept(process, invoke.handler, invoke.arguments, caller, entry.context, wrap)
        if reason is not None or (entry.request is not None and not is_call):
            self._confirm(entry, reason)
        elif caller is not None and not caller.is_waiting:
            self.node.cancel_call(None, 0)
        elif scheduler.running is process and not server.has_state and process.mailbox:
            server.init_casts = server.init_casts or set()
            server.init_casts.add(process.mailbox[-1])

    def _perform(self, server: KeyServer, entry: Entry) -> None:
        process = server.process
        match entry.operation:
            case ops.Publication(_, message) | ops.Message(_, message, None):
                process.send(message)
            case ops.Message(_, message, type_):
                process.send(with_type(process, message, portable(type_)))
            case ops.DelayedMessage(_, delay, message):
                server.mark_changed()
                Delivery(message, 0, "", None).start(process, monotonic() + delay, 0)
                scheduler.wake()
            case ops.Invoke() as invoke:
                self._invoke(server, entry, invoke)
            case ops.Notification(_, content, kind, parts):
                notification = SystemMessage(parts)
                notification.content, notification.kind = content, kind
                process.send(notification)
            case ops.ClientCast(fields):
                server.is_used = True
                self._confirm(entry, accept_delivery(process, fields, entry.context))
            case ops.Delivery(_, fields):
                self._confirm(entry, accept_delivery(process, fields, entry.context))
            case ops.Ask(_, fields):
                self._confirm(entry, accept_ask(process, fields, entry.context))
            case ops.Stop():
                accept(process, STOP, (), self._callers.of(entry, process.number))
                server.wake()
            case ops.Exit(_, sender, kind, text):
                process.exit(sender, Reason(kind, text), linked=False)  # type: ignore[arg-type]
                server.is_closing |= process.pending_exit is not None
            case ops.Down(_, ref, target, kind, text):
                server.on_down(ref, target, Reason(kind, text))  # type: ignore[arg-type]
            case ops.OpenCall(_, name):
                self._reopen(server, entry, name)

    def _confirm(self, entry: Entry, refusal: Failure | None) -> None:
        if refusal is None:
            self._callers.of(entry, 0).reply(None)
        else:
            self.refuse(entry, refusal)

    def _reopen(self, server: KeyServer, entry: Entry, name: str) -> None:
        """Keep a call open whose handler has run on another node."""
        caller, handlers = self._callers.of(entry, server.process.number), server.service.handlers
        if caller.is_waiting:
            # The handler does not run again, so this build need not have it.
            handler = handlers.get(name, handlers[STOP[0]])
            request = DeferredRequest(handler, (), None, server, client=caller)
            caller.is_open = True
            caller.track(request)
            server.expect(request)
            self._callers.confirm_move(entry)

    def _accept_blocked(self, blocked: Blocked, entry: Entry) -> None:
        match entry.operation:
            case ops.Stop():
                self._stop_blocked(blocked, NORMAL)
                self.refuse(entry, NO_PROCESS)
            case ops.Exit(_, _, kind, text):
                effect = by_request(Reason(kind, text), False)  # type: ignore[arg-type]
                if isinstance(effect, Reason):
                    self._stop_blocked(blocked, effect)
            case ops.Delivery(_, ()):
                # This is the query of `Process.alive`.
                self._confirm(entry, None)
            case _:
                title = self.sharded.title(blocked.key)
                text = f"{title} is blocked, because this build cannot read its state"
                self.refuse(entry, Failure(Cause.BLOCKED, text))

    def _keep(self, blocked: Blocked, entry: Entry) -> None:
        operation = entry.operation
        if isinstance(operation, ops.Publication):
            # It has its place among the other messages, and no longer depends on a round.
            operation = ops.Message(operation.id, operation.message)
        if not blocked.keep(Entry(operation, context=entry.context)):
            self.refuse(entry, MAILBOX_FULL)

    def _stop_blocked(self, blocked: Blocked, reason: Reason) -> None:
        self.state_lost(blocked.key, "incompatible", "the blocked key has been stopped")
        blocked.stop(reason)

    def resume_later(self, key: Key) -> None:
        """Call `Region.resume` soon, unless the instance of `key` has exited by then."""
        id_ = self.region.running[key].id

        def resume(_timer: object) -> None:
            instance = self.region.running.get(key)
            if instance is not None and instance.id == id_ and key in self.region.slots:
                self.region.resume(key)
                self._on_change()

        scheduler.timers.start(monotonic() + _BACKLOG_DELAY, resume, awaited=True)

    def refuse(self, entry: Entry, failure: Failure) -> None:
        """Fail a call, or report that a cast or a message is dropped."""
        operation = entry.operation
        if isinstance(operation, ops.OpenCall) and not failure.may_have_run:
            # Its handler has already run, on the node from which the key has come.
            failure = failure._replace(cause=Cause.NO_REPLY)
        if entry.request is not None:
            self._callers.of(entry, 0).fail(failure)
        elif not operation.is_control:
            DEAD_LETTERS["key_refused"] += 1
            subject = "message"
            if isinstance(operation, ops.Invoke):
                subject = f"request `{operation.handler[1]}`"
            self.report(f"{self.sharded.name}: {subject} dropped: {failure}")


def _can_wait(entry: Entry) -> bool:
    """Return whether a blocked key keeps an entry. A client's cast fails, like a call."""
    return entry.request is None and not isinstance(entry.operation, ops.Exit | ops.Stop)
