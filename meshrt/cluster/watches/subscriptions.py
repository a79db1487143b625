"""Subscriptions that deliver the values of a watch to a mailbox.

The function that wraps a value in a message is user code, which may wait or panic. Each
subscription therefore calls it in a process of its own. A new value replaces the content of an
unread message, so the mailbox has at most one.

The subscription of a key moves with a digest of the value that the key has read last. On the next
node it sends the current value only if that differs.

Subscribing again with the same wrapper and presence changes nothing while a value is unread or on
its way. A new subscription would queue its value last, so a key that subscribes on a timer, and
takes longer than that timer, would never read a value.
"""

from collections.abc import Callable, Generator
from itertools import count
from types import FunctionType
from typing import Any, Final

from meshrt.cluster.terms.digest import hash_value
from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.watches.client import open_watcher
from meshrt.cluster.watches.definition import Watch
from meshrt.cluster.watches.feeds import Watcher, WatchFailed, warn
from meshrt.process.behaviours.bounded_mailbox import is_skipped, unread_events, withdraw_events
from meshrt.process.core.process import Process
from meshrt.process.core.reason import NORMAL, PROGRAM_END, ExitSignal, error
from meshrt.process.core.run_state import per_run
from meshrt.process.core.sendable import sendable
from meshrt.process.core.spawning import spawn_unowned
from meshrt.process.core.suspending import call
from meshrt.process.core.system_messages import system_message
from meshrt.values import Atom
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.values.sameness import is_same

_EVENT: Final = Atom("watch")

_topics: Final = count()

SUBSCRIPTIONS: Final[dict[Process, dict[object, Subscription]]] = per_run({})
"""The subscriptions of each process, by the `identity` of their watches."""


class Subscription:
    """The subscription of `subscriber`, which receives `wrap(value)`.

    `known` is the digest of a value that the subscriber already has, or empty.
    """

    def __init__(
        self, subscriber: Process, watch: Watch, wrap: Callable[[Any], Any], known: bytes
    ) -> None:
        self.watch, self.wrap = watch, wrap
        self._subscriber = subscriber
        self._watcher = open_watcher(subscriber, watch)
        self._known = known
        # Each message of this subscription equals this one.
        self._event = system_message(_EVENT, next(_topics))
        # The value in the last message, and the one that was read before. Each is empty if missing.
        self._sent: tuple[Any, ...] = ()
        self._read: tuple[Any, ...] = ()
        self._converter = spawn_unowned(self._convert)
        self._converter.label = f"subscription to {watch.definition.title}"
        self._converter.at_exit(self._on_converter_exit)

    @preemptible_in_callback
    def _convert(self, me: Process) -> Generator[Any, Any]:
        while True:
            try:
                value = (yield from self._watcher.take(me)).value
            except WatchFailed as failure:
                # The key's node has reported the panic.
                raise ExitSignal(error(failure.message, failure.crash_site)) from None
            if self._known and not self._sent and _digest(value) == self._known:
                self._sent = (value,)
                continue
            content = sendable((yield from call(me, self.wrap, value)))
            is_unread = bool(self._read and unread_events(self._subscriber, self._event))
            is_reverted = is_unread and is_same(self._read[0], value)
            self._deliver(value, content, is_reverted)

    def _deliver(self, value: object, content: object, is_reverted: bool) -> None:
        """Send a value. `is_reverted` says that it equals the one before the last message."""
        subscriber = self._subscriber
        unread = unread_events(subscriber, self._event)
        # A selective `receive` that has skipped the message must see its successor.
        if unread and not (is_reverted or is_skipped(subscriber, unread[0])):
            unread[0].content = content
        elif not (self._withdraw() and is_reverted):
            # A full mailbox never drops a system message.
            subscriber.send(system_message(*self._event, replacement=content))
        self._sent = (value,)

    def _withdraw(self) -> bool:
        """Remove the last message if it is unread, and return whether it was. Update `_read`."""
        if withdraw_events(self._subscriber, self._event):
            self._sent = self._read
            return True
        self._read = self._sent
        return False

    def renew(self, watch: Watch, wrap: Callable[[Any], Any]) -> bool:
        """Serve a repeated `subscribe` with the value that is on its way. Return False if none is.

        A new subscription would put its value behind all other messages. A process that subscribes
        on a timer, and is slower than that timer, would then never read a value.
        """
        is_same_request = is_same(watch.presence, self.watch.presence) and _is_same_function(
            wrap, self.wrap
        )
        if not is_same_request or (self._sent and not unread_events(self._subscriber, self._event)):
            return False
        # The subscriber must get that value even if it has read an equal one.
        self._read, self._known = (), b""
        return True

    @property
    def watcher(self) -> Watcher:
        """The watcher of a key's subscription. A key never runs in a client."""
        assert isinstance(self._watcher, Watcher)
        return self._watcher

    def detach(self) -> bytes:
        """End the subscription of a key that moves, and return `known` for its next node."""
        self.cancel()
        return _digest(*self._read) if self._read else self._known

    def cancel(self) -> None:
        """End the subscription, and discard its unread message."""
        self._converter.interrupt(NORMAL)
        self._watcher.close()
        self._withdraw()

    def _on_converter_exit(self, converter: Process) -> None:
        reason, subscriber = converter.exit_reason, self._subscriber
        assert reason is not None
        is_current = SUBSCRIPTIONS.get(subscriber, {}).get(self.watch.identity) is self
        if reason is PROGRAM_END or not is_current:
            return
        if subscriber.key_pid is None:
            # Unlike a link, this also terminates a subscriber that traps exits. It would otherwise
            # continue with a value that is out of date.
            subscriber.interrupt(reason)
        else:
            warn(f"{subscriber.key_pid} loses its subscription: {reason.text}")
            unsubscribe(subscriber, self.watch)


def _is_same_function(first: object, second: object) -> bool:
    """Return whether two functions are identical, or are one lambda with the same captures."""
    if first is second:
        return True
    if not (isinstance(first, FunctionType) and isinstance(second, FunctionType)):
        return False
    return first.__code__ is second.__code__ and all(
        a is b or (isinstance(a, str | int) and is_same(a, b))
        for a, b in zip(_captures(first), _captures(second), strict=True)
    )


def _captures(function: FunctionType) -> list[object]:
    cells = [cell.cell_contents for cell in function.__closure__ or ()]
    return [*cells, *(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values()]


def _digest(value: object) -> bytes:
    return hash_value(encode_term(value))


def subscribe(
    subscriber: Process, watch: Watch, wrap: Callable[[Any], Any], known: bytes = b""
) -> Subscription:
    """Subscribe a process, in place of its subscription to an equal watch. Raises `Panic`.

    `known` is the result of `Subscription.detach` on the previous node of a key.
    """
    current = SUBSCRIPTIONS.get(subscriber, {}).get(watch.identity)
    if current is not None and current.renew(watch, wrap):
        return current
    # The new subscription comes first, so that the feed and the roster stay.
    subscription = Subscription(subscriber, watch, wrap, known)
    if subscriber not in SUBSCRIPTIONS:
        SUBSCRIPTIONS[subscriber] = {}
        subscriber.at_exit(_cancel_all)
    unsubscribe(subscriber, watch)
    SUBSCRIPTIONS[subscriber][watch.identity] = subscription
    return subscription


def unsubscribe(subscriber: Process, watch: Watch) -> None:
    """End the subscription of a process to an equal watch, if any, and discard its unread value."""
    if (subscription := SUBSCRIPTIONS.get(subscriber, {}).pop(watch.identity, None)) is not None:
        subscription.cancel()


def detach_all(key: Process) -> list[tuple[Subscription, bytes]]:
    """End the subscriptions of a key that moves. Return each with its `known` for `subscribe`."""
    subscriptions = [*SUBSCRIPTIONS.get(key, {}).values()]
    if subscriptions:
        SUBSCRIPTIONS[key].clear()
    return [(subscription, subscription.detach()) for subscription in subscriptions]


def _cancel_all(subscriber: Process) -> None:
    for subscription in SUBSCRIPTIONS.pop(subscriber).values():
        subscription.cancel()
