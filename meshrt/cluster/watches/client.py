"""Subscriptions in a client. Each has a stream of its own, which starts again on a new gateway.

The driver's thread only buffers the events. The reader decodes and applies them, because that can
run the program's `impl Hash`. A reader that cannot apply a change asks for the whole value.
"""

from collections.abc import Generator
from concurrent.futures import Future
from math import inf
from typing import Any

from meshrt.cluster.clients.client.current import Client, current_client, wait_for
from meshrt.cluster.clients.client.requests import Delivery, Outcome, Request
from meshrt.cluster.watches.definition import Watch
from meshrt.cluster.watches.feeds import RESUMED, WAITING, Update, Watcher, WatchFailed
from meshrt.cluster.watches.polls import Panicked
from meshrt.cluster.watches.rosters import encode_presence
from meshrt.cluster.watches.streams import UNREACHABLE, Receiver
from meshrt.cluster.wire.peer_log import printable
from meshrt.cluster.wire.statuses import OK, UNAVAILABLE
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.system import log
from meshrt.values.panic import NoStorePanic, Panic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.cluster.clients.client.pids import failure_of


def start_stream(client: Client, watch: Watch) -> Receiver:
    """Subscribe on the gateway, without waiting. `buffer.close` ends the subscription.

    Raises `Panic` if the arguments or the presence of the watch are too large.
    """
    receiver = Receiver(watch)
    buffer = receiver.buffer
    fields = *watch.request_fields(), encode_presence(watch) if watch.presence else None
    stream = Request(
        "watch.subscribe",
        fields,
        inf,
        Delivery.REPEATABLE,
        on_event=receiver.on_event,
        on_unconnected=lambda: receiver.on_event(UNREACHABLE),
    )

    def on_done(future: Future[Outcome]) -> None:
        if future.cancelled() or (outcome := future.result()).status == OK:
            return
        # A request without a timeout is unavailable only if the client has closed.
        if outcome.status == UNAVAILABLE:
            title = watch.definition.title
            buffer.end(NoStorePanic(f"the subscription to {title} has ended: {outcome.value}"))
        else:
            buffer.end(failure_of(outcome))
        buffer.cancel()

    def ask(wants_whole: bool) -> None:
        request = Request("watch.next", (stream.number, wants_whole), inf, Delivery.REPEATABLE)
        client.submit(request).add_done_callback(on_done)

    future = client.submit(stream)
    receiver.ask, buffer.cancel = ask, future.cancel
    buffer.is_connected = lambda: stream.is_in_flight
    future.add_done_callback(on_done)
    return receiver


class ClientWatcher:
    """A subscription of a client's process, with the interface of `Watcher`."""

    def __init__(self, owner: Process, client: Client, watch: Watch) -> None:
        self.watch = watch
        self.wants_notices = self._is_waiting = False
        self._owner = owner
        self._receiver = start_stream(client, watch)
        self._is_open = True
        owner.at_exit(self._leave)

    def close(self) -> None:
        """End the subscription. Further calls do nothing."""
        if self._is_open and self._owner.alive:
            self._owner.cancel_at_exit(self._leave)
        self._leave()

    def _leave(self, _owner: object = None) -> None:
        self._is_open = False
        self._receiver.buffer.close()

    @preemptible_in_callback
    def take(self, me: Process) -> Generator[Any, Any, Update]:
        """Wait for a value that differs from the one taken last. Raises `WatchFailed`."""
        try:
            while self._is_open:
                if (update := self._receiver.poll()) is not None:
                    self._is_waiting = False
                    return update
                if self.wants_notices and self._receiver.is_waiting != self._is_waiting:
                    self._is_waiting = self._receiver.is_waiting
                    return WAITING if self._is_waiting else RESUMED
                yield from wait_for(me, self._receiver.buffer.readable())
        except Panic as failure:
            title = self.watch.definition.title
            text = failure.text if isinstance(failure, CallFailed) else failure.message
            cause = Panicked(text.removeprefix(f"the watch {title} has failed: "), "")
            if not scheduler.stopping:
                line = f"client: a subscriber of {title} crashes: {printable(cause.text)}"
                log.write("warning", line, logger="mesh.client")
            raise WatchFailed(self.watch, cause) from None
        # Like a closed `Watcher`, this one never has another value.
        me.awaiting = self
        yield
        raise AssertionError("a closed watcher was resumed")


def open_watcher(owner: Process, watch: Watch) -> Watcher | ClientWatcher:
    """Subscribe on this node, or on the gateway if the program is a client. Raises `Panic`."""
    if (client := current_client()) is not None:
        return ClientWatcher(owner, client, watch)
    # The feed would otherwise repeat a poll that can never succeed.
    watch.definition.prepare(watch.key)
    return Watcher(owner, watch)
