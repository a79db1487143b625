"""The process of a key: an ordinary service process that survives panics, and can move.

A handler gets the state as a value and never changes it in place. After a panic, the message loop
therefore simply continues with the previous state.

A move and a run of `resume` are *control requests* at the front of the mailbox, so they happen
between two handlers. However the process exits, it returns its mailbox to the region.

The crash of a linked process queues `resume`, which first stops the other linked processes and
waits for the backoff. A move or a stop interrupts that wait, so a key that keeps failing can reach
a corrected build. A key can link only the processes that it has started, according to `ORIGINS`,
because a move stops all its linked processes.
"""

from collections import deque
from collections.abc import Callable, Generator, Iterator
from contextlib import suppress
from itertools import islice
from time import monotonic
from types import GeneratorType
from typing import Any, Final

from meshrt.cluster.sharding import migration
from meshrt.cluster.sharding.callers import KeyCaller, OpenMonitor
from meshrt.cluster.sharding.delayed_casts import DelayedCasts, DueCast
from meshrt.cluster.sharding.finished_ids import KnownIds
from meshrt.cluster.sharding.images import DelayedCast, Image, KeyTimer, OpenId, Resource
from meshrt.cluster.sharding.instance import CONFLICT, MOVED, KeyHost, stopped
from meshrt.cluster.sharding.protocol import entries as ops
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.protocol.publications import Group
from meshrt.cluster.sharding.protocol.region import Instance
from meshrt.cluster.sharding.protocol.slots import Saved, Snapshot
from meshrt.cluster.sharding.recovery import Backoff, stop_linked
from meshrt.cluster.sharding.request_ids import OpenRequest, RequestIds
from meshrt.cluster.sharding.stand_in import Rejection, StandIn
from meshrt.process.behaviours.call_failure import exit_failure, init_failure, panic_failure
from meshrt.process.behaviours.service import (
    STOP,
    DeferredRequest,
    Handler,
    Request,
    Server,
    Service,
    StopHandler,
    serve,
)
from meshrt.process.behaviours.subscriptions import Subscription
from meshrt.process.core.held_effects import discard, release
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.key_role import FOREIGN_LINK, ORIGINS
from meshrt.process.core.mailbox import EMPTY
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import CALL_ADDRESS, Process, dead
from meshrt.process.core.reason import PROGRAM_END, ExitSignal, Reason, error
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn_unowned, terminating
from meshrt.process.core.system_messages import SystemMessage
from meshrt.process.core.timers import Timer
from meshrt.system.crash.report import crash_site, report
from meshrt.system.uptime import OFFSETS
from meshrt.values import Panic
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.values.sameness import is_same

OVERDUE: Final = Reason("custom", "interrupted, because the node is stopping")
"""The exit signal for a handler that keeps its key from moving. It counts as a panic."""

# The shortest list of a key's timers from which those that have fired are removed.
_FEW_TIMERS: Final = 16


class ControlHandler(Handler):
    """The handler of a control request, which a key's role puts into its own mailbox."""

    __slots__ = ()
    is_control = True

    def __init__(self, service: Service, name: str, function: Callable[..., Any]) -> None:
        super().__init__(service, name, function, "", False, True)


class PollHandler(Handler):
    """A deferring handler that gets its request in place of a reply address.

    Such a call does not move with its key, but fails.
    """

    __slots__ = ()


class _Extras:
    """The parts of a role that most keys never need.

    Attributes:
        timers: The timers that the key has started for other receivers. Some may have fired.
        attached: Its subscriptions, and the sessions of its sockets.
        exits: The reasons of the monitors that have fired before the key's resources are restored.
        panic_callbacks: The functions that `at_panic` has registered.
        stopping: The linked processes that have been told to stop.
        is_failing: Whether the last run of `resume` has panicked.
        is_overdue: Whether a move must no longer wait for linked processes and sockets.
        address_monitors: The monitors on each reply address of the key. Some may be closed.
        deletion: The stop request of `Service.delete`, if a handler has called that.
        was_idle: Whether the key stops because of `idle:`.
    """

    __slots__ = (
        *("address_monitors", "casts", "deletion", "ids", "was_idle"),
        *("attached", "backoff", "exits", "is_failing", "is_overdue", "needs_resume", "stopping"),
        *("panic_callbacks", "timer_limit", "timers"),
    )

    def __init__(self) -> None:
        self.timers: list[Timer] = []
        self.timer_limit = _FEW_TIMERS
        self.attached: dict[Any, None] = {}
        self.exits: dict[int, Reason] = {}
        self.panic_callbacks: dict[Callable[[Process], object], None] = {}
        self.stopping: list[Process] = []
        self.address_monitors: dict[int, list[OpenMonitor]] = {}
        self.backoff = Backoff()
        self.casts: DelayedCasts | None = None
        self.ids: RequestIds | None = None
        self.deletion: Request | None = None
        self.needs_resume = self.is_failing = self.is_overdue = self.was_idle = False


class KeyServer(Server):
    """The role of a key's process. It is the region's `Instance`, and the core's `KeyRole`.

    Attributes:
        has_state: Whether `state` is set, after `init` or a move and any `upgrade`.
        clock_offset: The nanoseconds by which the key's `Timer.now_ms` is ahead of the node's.
        init_casts: The requests that `init` has sent to its own key, or None.
    """

    __slots__ = (
        *("born", "clock_offset", "has_state", "host", "id", "init_casts", "is_closing", "is_used"),
        *("key", "process", "shard", "side", "monitors", "has_changed", "moves", "is_fallback"),
        *("_extras", "_failed", "_image", "_loop", "_mailbox", "_snapshot", "_ticks"),
    )

    process: Process

    def __init__(self, host: KeyHost, key: Key, shard: int, origin: Snapshot | Instance) -> None:
        super().__init__(host.sharded.service, None)
        self.starter = None
        self.host = host
        self.key = key
        self.shard = shard
        self.id = origin.id
        self.born = origin.born
        self.has_changed = origin.has_changed
        self.moves = origin.moves
        self.is_fallback = origin.is_fallback
        self.side: int | None = None
        self.monitors: dict[OpenMonitor, None] | None = None
        self.clock_offset = 0
        self.has_state = self.is_closing = False
        self.is_used = True
        self.init_casts: set[Request] | None = None
        # The messages of the last timers that have fired, until the key changes.
        self._ticks: tuple[object, ...] = ()
        self._extras: _Extras | None = None
        # The image whose resources the process has yet to restore.
        self._image: Image | None = None
        self._loop: Generator[Any, Any] | None = None
        # The request or message whose handler has just raised an exception.
        self._failed: object = None
        # The outcome of the process once it is exiting. Without a snapshot, the key has stopped.
        self._snapshot: Snapshot | None = None
        self._mailbox: list[ops.Entry] | None = None

    @property
    def title(self) -> str:
        return self.host.sharded.title(self.key)

    @property
    def extras(self) -> _Extras:
        """The rarely used parts of the role, which are created on first use."""
        if self._extras is None:
            self._extras = _Extras()
        return self._extras

    @property
    def is_idle(self) -> bool:
        """Whether the key has no open, unread or delayed request. Its timers may keep it busy."""
        has_casts = any(isinstance(message, Request) for message in self.process.mailbox)
        has_casts |= self._extras is not None and bool(self._extras.casts)
        return self.has_state and not (self.is_closing or self.requests or has_casts)

    @property
    def can_move(self) -> bool:
        """Whether another node would take the key if this one stopped."""
        return self.host.agreement.has_successor(self.host.sharded.identity)

    @property
    def is_simple(self) -> bool:
        """Whether the key waits for a message, and nothing else refers to its process."""
        process = self.process
        is_plain = process.count_observers() == 1 and not process.held_monitors()
        return process.waiting and is_plain and not self.requests and self._extras is None

    @property
    def is_unchanged(self) -> bool:
        """Whether this build's `init` would reproduce the key, and its pid is not exposed."""
        return not (self.has_changed or self.process.is_exposed)

    @property
    def has_timers(self) -> bool:
        """Whether `timers` may yield anything."""
        extras = self._extras
        has_own = self.process in scheduler.timers.by_receiver
        return has_own or (extras is not None and bool(extras.timers or extras.casts))

    def timers(self, limit: int) -> Iterator[KeyTimer]:
        """Yield copies of up to `limit` delayed casts, own timers and other timers each."""
        yield from islice(migration.own_timers(self.process), limit)
        if (extras := self._extras) is not None:
            yield from islice(extras.casts or (), limit)
            copies = (migration.copy_timer(self.host.node, timer) for timer in extras.timers)
            yield from islice(filter(None, copies), limit)

    def count_resources(self) -> int:
        """Return the number of things that move with the state or end in a move, besides ids."""
        count = migration.count_resources(self.host.node, self.process) + len(self.monitors or ())
        if (extras := self._extras) is not None:
            count += len(extras.timers) + len(extras.attached) + len(extras.casts or ())
        return count + len(self.requests) + len(self.process.mailbox)

    # ------------------------------------------------------------------------------------ start

    def spawn(self, image: Image | None = None, saved: Saved | None = None) -> KeyServer:
        """Start the process from `init` or from `image`. `saved` is the snapshot, after a move."""
        process = self.process = spawn_unowned(_run, self, saved)
        process.role = self
        process.key_pid = KeyPid(self.service.stored_name, self.key, self.id)
        # A key that another `init` has started must stay as well, so it counts as exposed.
        digest = self.host.sharded.init_digest
        process.is_exposed = not digest or (image is not None and image.init_digest != digest)
        ORIGINS[process.number] = process.key_pid
        process.at_exit(self.on_exit)
        if image is not None:
            self._image, self.clock_offset = image, image.clock_offset
            if image.resources:
                migration.restore_trap_exit(process, image.resources)
                self._restore_requests(image.resources)
                if saved is None:
                    # After a move, the limit must wait until the key has its old mailbox back.
                    migration.restore_limit(process, image.resources)
            if image.upgrade is None:
                self._set_state(image.state)
        if saved is not None and self.host.sharded.resume is not None:
            self.extras.is_failing = saved.is_failing
            self._request_resume()
        return self

    def _set_state(self, state: object) -> None:
        self.state, self.has_state = state, True
        if self.is_fallback or not self.has_changed:
            self.__class__ = ObservedServer
        self.install_terminate(self.process)

    def mark_changed(self) -> None:
        """Note a new state, a timer or a request id, unless any copy of the key would get it."""
        if self.awaits_change:
            self.has_changed, self.is_fallback = True, False

    @property
    def awaits_change(self) -> bool:
        """Whether a change by the running code would be the first that this copy alone has.

        Each copy runs `init`, `upgrade`, and the handlers of the casts and timers that it has
        started with. A key that only ticks must not win against one that has data.
        """
        if not self.has_state or (self.has_changed and not self.is_fallback):
            return False
        frame = getattr(self._loop, "gi_frame", None)
        # The message loop records its message nowhere else, because that would cost every call.
        message = None if frame is None else frame.f_locals.get("message")
        if isinstance(message, Request):
            return not (isinstance(message.handler, DueCast) or message in (self.init_casts or ()))
        return not any(message is tick for tick in self._ticks)

    def on_timer(self, message: object) -> None:
        """Note that one of the key's own timers sends it `message`."""
        if self.is_fallback or not self.has_changed:
            self._ticks = (message, *self._ticks[:_FEW_TIMERS])

    @preemptible_in_callback
    def run(self, me: Process, saved: Saved | None) -> Generator[Any, Any]:
        """Run the key in its process `me`. `saved` is as for `spawn`."""
        if self._image is None:
            # If `init` fails, the queued calls fail with it, so that it is not retried in a loop.
            me.raise_pending()
            state = yield from self.host.sharded.init(me, self.key)
            release()
            self._set_state(state)
            del state
        try:
            me.raise_pending()
            if self._image is not None:
                yield from self._restore(me, self._image, saved)
            del saved
            if me.mailbox:
                scheduler.post(self._shrink)
            while True:
                try:
                    self._loop = serve(me, self)
                    yield from self._loop
                except (Exception, ExitSignal) as failure:
                    if not self._recover(me, failure):
                        raise
        except Exception, ExitSignal:
            self._take_mailbox()
            raise

    @preemptible_in_callback
    def _restore(self, me: Process, image: Image, saved: Saved | None) -> Generator[Any, Any]:
        host = self.host
        if image.upgrade is not None:
            assert saved is not None
            try:
                state = yield from apply_to_state(image.upgrade, me, image.state)
            except (Exception, ExitSignal) as failure:
                if (reason := self._report_failure(me, failure)) is None:
                    raise
                saved.problem = f"its `upgrade` has panicked: {reason.text}"
            if saved.problem is not None or not host.trial.commit_upgrade(host.sharded):
                # The region gets the old state back, as if it had just arrived.
                saved.mailbox, self._snapshot = [], saved
                raise ExitSignal(MOVED)
            release()
            self._set_state(state)
        self._image = None
        exits = {} if self._extras is None else self._extras.exits
        migration.restore(host.node, host.router, me, image.resources, exits)
        if image.upgrade is not None and (host.sharded.resume is None or self.extras.is_failing):
            host.trial.on_resumed(self)

    def _shrink(self) -> None:
        """Free the queues of the first request, which take a fifth of the memory of a key."""
        if self.process.waiting and self.process.mailbox.__class__ is deque:
            self.process.mailbox = EMPTY
            self.init_casts = None
            self.requests = {**self.requests}

    # ----------------------------------------------------------------------------------- panics

    def at_panic(self, callback: Callable[[Process], object]) -> None:
        """Call `callback(process)` after each panic that the key survives."""
        self.extras.panic_callbacks[callback] = None

    def cancel_at_panic(self, callback: Callable[[Process], object]) -> None:
        """Undo `at_panic`."""
        del self.extras.panic_callbacks[callback]

    def on_interrupted(self, message: object) -> None:
        self._failed = message

    @preemptible_in_callback
    def _report_failure(self, me: Process, failure: BaseException) -> Reason | None:
        """Report an exception that the key survives, and return its reason. Else return None."""
        if isinstance(failure, ExitSignal):
            if failure.reason is not OVERDUE or me.pending_exit is not OVERDUE:
                return None
            me.pending_exit, me.step = None, me.carrier.step
            self.host.report(f"{self.title}: a handler is {OVERDUE.text}")
            return OVERDUE
        # The debugger raises its own exception when the user quits.
        if getattr(failure, "by_shutdown", False) or failure.__class__.__name__ == "BdbQuit":
            return None
        reason = error(report(failure), crash_site(failure))
        if me.pending_exit is OVERDUE:
            me.pending_exit, me.step = None, me.carrier.step
        return reason

    @preemptible_in_callback
    def _recover(self, me: Process, failure: BaseException) -> bool:
        """Fail the request that has raised `failure`. Return whether the key can continue."""
        request, self._failed = self._failed, None
        if isinstance(failure, Rejection):
            assert isinstance(request, Request)
            if request in self.requests:
                self.forget(request)
                request.fail(failure.failure)
            return True
        if (reason := self._report_failure(me, failure)) is None:
            return False
        me.stop_timer()
        if not (isinstance(request, Request) and request.handler.is_control):
            self._cancel_deletion()
        for callback in [*self._extras.panic_callbacks] if self._extras else ():
            callback(me)
        if not isinstance(request, Request):
            return True
        if request.handler.function is _move:
            self._send_control("move", _move)
        elif request.handler.function is _resume:
            self.extras.is_failing = True
            self.extras.backoff.on_failure()
            self.host.trial.on_resume_failed(self, reason.text)
            self._request_resume()
        elif request in self.requests:
            self.forget(request)
            request.fail(panic_failure(reason))
        return True

    def interrupt_handler(self) -> None:
        """Interrupt the handler that keeps the key from moving, if there is one."""
        loop, process = self._loop, self.process
        if loop is None:
            is_busy = process.start is None
        else:
            is_busy = loop.gi_running or loop.gi_yieldfrom is not None  # type: ignore[attr-defined]
        if self.is_closing and is_busy and self._mailbox is None:
            self.extras.is_overdue = True
            process.interrupt(OVERDUE)

    # ------------------------------------------------------------------------- linked processes

    def check_link(self, other: Pid) -> None:
        """Panic unless the key has started `other`. A dead process only causes an exit signal."""
        pid = self.process.key_pid
        if not isinstance(other, Process) or (other.alive and ORIGINS.get(other.number) != pid):
            raise Panic(FOREIGN_LINK.format(key=pid, other=other.key_pid or other))

    def on_link_failure(self, sender: Pid, reason: Reason) -> None:
        """Run `resume` after the current handler, or else only log the crash."""
        if self.host.sharded.resume is None:
            self.host.report(
                f"{self.title} continues without its linked process {sender}, which has exited: "
                f"{reason.text}. Add `fn resume(state)` to start it again"
            )
        elif not self.extras.needs_resume:
            self.extras.backoff.on_failure()
            self._request_resume()

    def _send_control(self, name: str, function: Callable[..., Any]) -> None:
        self.process.send_first(Request(ControlHandler(self.service, name, function), (), None))
        self.wake()
        scheduler.wake()

    def _request_resume(self) -> None:
        if not self.extras.needs_resume:
            self.extras.needs_resume = True
            self._send_control("resume", _resume)

    def wake(self, _cause: object = None) -> None:
        """Let a control request that waits check its condition again."""
        self.process.resume(self, None)

    def _wait(self, me: Process, due: float | None = None) -> Generator[Any, Any]:
        """Suspend a control request until `wake`, or until the monotonic time `due`."""
        timer = None if due is None else scheduler.timers.start(due, self.wake, awaited=True)
        me.awaiting = self
        try:
            yield
        finally:
            if timer is not None:
                scheduler.timers.cancel(timer)

    def _stop_linked(self, me: Process) -> Generator[Any, Any]:
        """Stop the linked processes, and wait for their exit."""
        extras = self.extras
        for process in stop_linked(me):
            extras.stopping.append(process)
            process.at_exit(self.wake)
        for process in extras.stopping:
            while process.alive and not extras.is_overdue:
                yield from self._wait(me)
        extras.stopping.clear()

    @preemptible_in_callback
    def resume(self, me: Process, state: object) -> Generator[Any, Any, object]:
        """Start the linked processes again. This is the handler of a control request."""
        extras, function = self.extras, self.host.sharded.resume
        assert function is not None
        try:
            yield from self._stop_linked(me)
            while (closing := self._closing_request()) is None and monotonic() < extras.backoff.due:
                yield from self._wait(me, extras.backoff.due)
        finally:
            extras.needs_resume = False
        if closing is not None and (extras.is_failing or closing.handler.function is _move):
            # A key whose `resume` keeps failing must still be able to move and to stop.
            me.mailbox.remove(closing)
            self._request_resume()
            me.send_first(closing)
            return state
        state = yield from apply_to_state(function, me, state)
        extras.is_failing = False
        self.host.trial.on_resumed(self)
        return state

    def _closing_request(self) -> Request | None:
        """Return the unread request that stops the key, or else the one that moves it, if any."""
        requests = [message for message in self.process.mailbox if isinstance(message, Request)]
        stops = [request for request in requests if isinstance(request.handler, StopHandler)]
        moves = [request for request in requests if request.handler.function is _move]
        return next(iter(stops or moves), None)

    # -------------------------------------------------------------------------------- resources

    def open_address(self, request: DeferredRequest) -> Any:
        # The handler of a traced request is a twin.
        if isinstance(self.service.handlers.get(request.handler.full_name[1]), PollHandler):
            return request
        caller = request.client
        assert isinstance(caller, KeyCaller)
        caller.is_open = True
        return dead(CALL_ADDRESS) if request.server is None else caller.address()

    def reroutes_down(self, ref: int, target: Pid, reason: Reason) -> bool:
        """Send the exit of `target` as an entry while the messages of `target` are entries too."""
        if self.host.region.receptive(self.key) is self:
            return False
        self.process.key_pid.down(ref, target, reason)
        return True

    def on_down(self, ref: int, target: Pid, reason: Reason) -> None:
        """Fire the monitor `ref`, whose exit has arrived as an entry."""
        if self._image is None:
            self.process.fire_monitor(ref, target, reason)
        else:
            self.extras.exits.setdefault(ref, reason)

    def add_timer(self, timer: Timer) -> None:
        """Record a timer that the key has started for another receiver."""
        extras = self.extras
        if len(extras.timers) >= extras.timer_limit:
            extras.timers = [other for other in extras.timers if other.action is not None]
            extras.timer_limit = max(_FEW_TIMERS, 2 * len(extras.timers))
        extras.timers.append(timer)

    def join(self, group: Group) -> None:
        """Add the key to a group."""
        self.host.memberships.join(self.process.key_pid, group)

    def leave(self, group: Group) -> None:
        """Remove the key from a group, if it is a member."""
        self.host.memberships.leave(self.process.key_pid, group)

    def attach(self, resource: Any) -> None:
        """Record a subscription or the session of a socket."""
        self.extras.attached[resource] = None

    def detach(self, resource: Any) -> None:
        """Undo `attach`. Further calls do nothing."""
        self.extras.attached.pop(resource, None)
        self.wake()

    # ------------------------------------------------------------- delayed casts, ids, deletion

    @property
    def casts(self) -> DelayedCasts:
        """The delayed casts that wait in the key."""
        extras = self.extras
        if extras.casts is None:
            extras.casts = DelayedCasts(self.process, self.host.refuse)
        return extras.casts

    @property
    def ids(self) -> RequestIds:
        """The ids of the requests that the key has handled."""
        extras, host = self.extras, self.host
        if extras.ids is None:
            extras.ids = RequestIds(host.node.terms, host.stopped_ids.take(self.key))
            extras.ids.on_closed = self._on_address_exit
        return extras.ids

    @property
    def id_bytes(self) -> int:
        """The approximate size of the key's request ids and their replies."""
        return self._extras.ids.size if self._extras and self._extras.ids else 0

    def open_request(self, number: int) -> OpenRequest | None:
        """Return the call with an `id:` whose reply address has the ID `number`, if it is open."""
        ids = None if self._extras is None else self._extras.ids
        return None if ids is None else ids.addresses.get(number)

    def _on_address_exit(self, number: int, reason: Reason) -> None:
        for monitor in self.extras.address_monitors.pop(number, ()):
            if monitor in (self.monitors or ()):
                monitor.notify(reason)

    def _restore_requests(self, resources: list[Resource]) -> None:
        """Restore the casts and ids before the process runs, because entries may need them."""
        for resource in resources:
            if isinstance(resource, DelayedCast):
                self.casts.add(resource)
            elif isinstance(resource, KnownIds | OpenId):
                if self.extras.ids is None:
                    # The key has run elsewhere since it stopped on this node.
                    self.host.stopped_ids.take(self.key)
                self.ids.restore(resource)

    def cancel_timer(self, name: str) -> None:
        """Cancel the delayed cast with the timer `name`, if there is one."""
        if self._extras is not None and self._extras.casts:
            self._extras.casts.cancel(name)

    def delete(self) -> None:
        """Stop after the current handler, unless that panics."""
        if self.extras.deletion is None:
            self.extras.deletion = Request(self.service.handlers[STOP[0]], (), None)
            self.process.send_first(self.extras.deletion)

    def _cancel_deletion(self) -> None:
        if self._extras is not None and self._extras.deletion is not None:
            self.process.mailbox.remove(self._extras.deletion)
            self._extras.deletion = None

    def _release_requests(self, extras: _Extras, mailbox: list[ops.Entry]) -> None:
        """Release the casts and ids of the process, and keep those that outlive a deletion."""
        if extras.casts is not None:
            if extras.deletion is not None:
                mailbox[:0] = extras.casts.after_deletion()
            extras.casts.close()
        if extras.ids is not None:
            extras.ids.release()
            finished, is_deleted = extras.ids.finished, extras.deletion is not None
            if is_deleted or extras.was_idle:
                self.host.stopped_ids.add(self.key, finished, is_deleted=is_deleted)
            else:
                finished.close()
        extras.casts = extras.ids = None

    # ---------------------------------------------------------------------------- move and stop

    def move(self) -> None:
        """Exit with a snapshot of the state, after the current handler."""
        if not self.is_simple or self.process.pending_exit is not None:
            self._send_control("move", _move)
            return
        process, snapshot = self.process, self._save(self.process)
        if isinstance(snapshot, Saved):
            # Nothing can observe the process any more, so the region need not wait for its exit.
            process.cancel_at_exit(self.on_exit)
            self.has_state = False
            process.role = self.state = self._loop = None
            process.interrupt(MOVED)
            self._mailbox = []
            self.host.on_exit(self, snapshot, MOVED)
        else:
            self._snapshot = snapshot
            process.interrupt(MOVED)

    def leave_node(self, me: Process, state: object) -> Generator[Any, Any, object]:
        """Serialize the state and exit. This is the handler of a control request."""
        if self._closing_request() is not None:
            # A key that is about to stop has no state to keep.
            return state
        if me.links or self._extras is not None:
            yield from self._close_sockets(me)
            yield from self._stop_linked(me)
        self._snapshot = self._save(me)
        raise ExitSignal(MOVED)

    def _close_sockets(self, me: Process) -> Generator[Any, Any]:
        """Wait until each socket has delivered the frames that it has read, and its `Close`."""
        extras = self.extras
        while sockets := [item for item in extras.attached if not isinstance(item, Subscription)]:
            for session in sockets:
                session.end(MOVED.text)
            for session in sockets:
                while session in extras.attached:
                    if extras.is_overdue:
                        return
                    yield from self._wait(me)

    def _save(self, me: Process) -> Snapshot:
        extras = self._extras
        timers = () if extras is None else extras.timers
        attached = () if extras is None else [*extras.attached]
        subscriptions = [item for item in attached if isinstance(item, Subscription)]
        resources = migration.capture(self.host.node, me, timers, subscriptions)
        if extras is not None:
            resources += extras.casts or ()
            resources += extras.ids.capture() if extras.ids else ()
        if inherited := self.host.stopped_ids.take(self.key):
            # The key has had no request with an id since it has started again.
            resources.append(inherited.capture())
        digest = self.host.sharded.init_digest if self.is_unchanged else ""
        image = Image(self.state, resources, self.clock_offset, None, digest)
        snapshot = self.host.save(self, image)
        if isinstance(snapshot, Saved):
            snapshot.is_failing = extras is not None and extras.is_failing
            me.on_terminate = None
            migration.leave_behind(me)
        return snapshot

    def discard(self) -> None:
        """Exit now, without running `terminate`."""
        self.process.on_terminate = None
        self.process.interrupt(CONFLICT)

    def stop(self) -> None:
        """Stop as if the process had called `Service.stop(self())`."""
        self.stop_self(self.process, Request(self.service.handlers[STOP[0]], (), None))

    def stop_idle(self) -> None:
        """Stop like `stop`, but leave the young ids to the key's next process."""
        if self._extras is not None:
            self._extras.was_idle = True
        self.stop()

    def stop_self(self, me: Process, request: Request) -> None:
        """Stop after the current handler. The next process gets the queued requests."""
        self.is_closing = True
        if self.has_state:
            me.send_first(request)
        else:
            # The request that has started the key would start it again, without end.
            me.send(request)
        self.wake()

    def _take_mailbox(self) -> None:
        """Keep the unread entries for the next process, and prevent their calls from failing."""
        if self._mailbox is not None:
            return
        self.is_closing, self._mailbox = True, []
        is_saved = isinstance(self._snapshot, Saved)
        for request in [*self.requests] if is_saved else ():
            caller = getattr(request, "client", None)
            if isinstance(caller, KeyCaller) and caller.is_open:
                request.handler.record_requeue(request.arguments)
                request.abandon()
                open_call = ops.OpenCall(self.id, request.handler.full_name[1])
                self._mailbox.append(caller.moved(open_call))
        for message in self.process.mailbox:
            if not isinstance(message, Request):
                if is_saved:
                    self._mailbox.append(ops.Entry(self._operation_of(message)))
            elif not is_saved and message in (self.init_casts or ()):
                # The next `init` sends it again, so one that stops the key would never end.
                continue
            elif isinstance(message.handler, StopHandler):
                # Only a stop that was sent to the pid concerns the key, and not just this process.
                if is_saved and isinstance(getattr(message, "client", None), KeyCaller):
                    self._mailbox.append(self._entry_of(message))
            elif isinstance(message.handler, StandIn) and message.handler.operation is None:
                continue
            elif not isinstance(message.handler, ControlHandler):
                self._mailbox.append(self._entry_of(message))

    def _operation_of(self, message: object) -> ops.Operation:
        if isinstance(message, SystemMessage):
            return ops.Notification(self.id, message.content, message.kind, tuple(message))
        return ops.Message(self.id, message)

    def _entry_of(self, request: Request) -> ops.Entry:
        handler, caller = request.handler, getattr(request, "client", None)
        context = handler.record_requeue(request.arguments)
        if not isinstance(caller, KeyCaller):
            if isinstance(handler, StandIn) and handler.operation is not None:
                return ops.Entry(handler.operation, context=context)
            arguments = getattr(request.arguments, "labelled", request.arguments[handler.hidden :])
            return ops.Entry(ops.Invoke(handler.full_name, arguments), context=context)
        entry = caller.entry
        entry.context = context or entry.context
        if request not in self.requests:
            entry.request = None
        request.abandon()
        self.forget(request)
        return entry

    def on_exit(self, process: Process) -> None:
        """Fail the calls that the process has begun, and return the rest to the region."""
        reason = process.exit_reason
        assert reason is not None
        # `init` or `upgrade` may have failed, or the upgraded state is not used.
        discard(process.number)
        if reason is not PROGRAM_END:
            stop_linked(process)
        has_init_panicked = not self.has_state and self._image is None and reason.kind == "error"
        for request in self.pending:
            if has_init_panicked:
                self.forget(request)
                request.fail(init_failure(reason))
            elif getattr(getattr(request, "client", None), "is_open", False):
                request.fail(exit_failure(reason))
        # Removing the state must not mark the key as changed.
        self.has_state = False
        super().on_exit(process)
        snapshot = self._snapshot or stopped(self, [])
        snapshot.mailbox = self._mailbox or []
        if self._extras is not None:
            self._release_requests(self._extras, snapshot.mailbox)
        self._loop = self._snapshot = self._mailbox = self._image = None
        self.host.on_exit(self, snapshot, reason)


# The descriptor of the slot that the property of `ObservedServer` hides.
_STATE: Final[Any] = vars(Server)["state"]


class ObservedServer(KeyServer):
    """The class of a key's role until its state changes, so that later handlers pay nothing."""

    __slots__ = ()

    def _replace_state(self, state: object) -> None:
        if state is not self.state:
            if self.awaits_change and not _is_copy(state, self.state):
                self.mark_changed()
            _STATE.__set__(self, state)
            self.on_new_state()

    state = property(_STATE.__get__, _replace_state)

    def on_new_state(self) -> None:
        """Handle a state that is another object than the previous one."""
        if self.has_changed and not self.is_fallback:
            self.__class__ = KeyServer  # type: ignore[assignment]


def _is_copy(state: object, other: object) -> bool:
    # A state may contain Python objects, whose comparison can raise anything.
    with suppress(Exception):
        return is_same(state, other)
    return False


@terminating
@preemptible_in_callback
def _run(me: Process, server: KeyServer, saved: Saved | None) -> Generator[Any, Any]:
    return server.run(me, saved)


def _move(me: Any, state: object) -> Generator[Any, Any, object]:
    server: KeyServer = me.role
    return server.leave_node(me, state)


def _resume(me: Any, state: object) -> Generator[Any, Any, object]:
    server: KeyServer = me.role
    return server.resume(me, state)


@preemptible_in_callback
def apply_to_state(
    function: Callable[..., Any], me: Process, state: object
) -> Generator[Any, Any, object]:
    """Call `upgrade` or `resume`, whether or not it suspends, and return the new state."""
    result = function(me, state)
    return (yield from result) if result.__class__ is GeneratorType else result


def _clock_offset() -> int:
    server = getattr(scheduler.running, "role", None)
    return server.clock_offset if isinstance(server, KeyServer) else 0


OFFSETS.append(_clock_offset)
