"""Subscriptions to a changing set of members: the processes of a group, or the nodes of a cluster.

The models are `pg:monitor` and `net_kernel:monitor_nodes` in OTP. Mailboxes are typed, so a
subscriber provides two functions that convert a member to a message. They are user code, which may
wait or panic, so each subscription calls them in a process of its own: its *converter*.

The subscribers of a set share one linked list of changes. Recording a change thus costs nothing for
a converter that is behind, and the change is freed when the slowest converter has passed it.

The subscription of a key moves with the members that the key knows. On the next node it reports
only the difference.
"""

from collections.abc import Callable, Generator, Iterable, Iterator
from itertools import repeat
from typing import Any, Final, NamedTuple

from meshrt.process import groups
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.key_role import key_role
from meshrt.process.core.process import Process, current
from meshrt.process.core.reason import KILLED, PROGRAM_END, linked_reason
from meshrt.process.core.run_state import per_run
from meshrt.process.core.sendable import sendable
from meshrt.process.core.spawning import spawn_unowned
from meshrt.process.core.suspending import call
from meshrt.process.core.system_messages import system_message
from meshrt.values import Atom, Panic, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.behaviours.bounded_mailbox import withdraw_events

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = ("meshrt.process.behaviours.bounded_mailbox",)

Topic = tuple[str, str] | str
"""The identity of a set: the text and the type of a group, or `NODES`."""

NODES: Final = "nodes"

FEEDS: Final[dict[Topic, Feed]] = per_run({})
"""The sets that have subscribers on this node."""

HAS_SUBSCRIBERS: Final = (
    "this program has called `Group.subscribe` or `Node.subscribe`, so it cannot be a client. "
    "Subscribe in a service on a node, and call that service"
)

_EVENT: Final = Atom("membership")


class _Change:
    """Members that have joined or left together, and the following change if there is one."""

    __slots__ = ("has_joined", "members", "next")

    def __init__(self, members: list[Any], has_joined: bool) -> None:
        self.members = members
        self.has_joined = has_joined
        self.next: _Change | None = None


class Feed:
    """A set with its subscriptions. `on_close` is called when the last one has been cancelled.

    `members` has the number of nodes that report each member. It is 2 only for a key that moves.
    """

    def __init__(self, members: Iterable[Any], on_close: Callable[[], None] = lambda: None) -> None:
        self.members = dict.fromkeys(members, 1)
        self.on_close = on_close
        self.latest = _Change([], True)
        self.subscriptions: dict[Process, Subscription] = {}
        self.idle_converters: dict[Process, None] = {}

    def update(self, members: Iterable[Any], has_joined: bool) -> None:
        """Add or remove members. Subscribers get no event for one that is already in that state."""
        changed = []
        for member in members:
            before = self.members.get(member, 0)
            after = int(has_joined)
            if member.__class__ is KeyPid:
                after = before + 1 if has_joined else max(before - 1, 0)
            if after:
                self.members[member] = after
            elif before:
                del self.members[member]
            if bool(before) != bool(after):
                changed.append(member)
        if changed:
            change = self.latest.next = _Change(changed, has_joined)
            self.latest = change
            for converter in self.idle_converters:
                converter.resume(self, None)
            self.idle_converters.clear()


class Resumption(NamedTuple):
    """The progress of a subscription that has moved with its key.

    Attributes:
        known: The members as the key knows them from its earlier events.
        wait: A generator function that waits until the feed has the members of all nodes. It takes
            the converter, and returns further members that the feed omits on this node.
    """

    known: list[Any]
    wait: Callable[[Process], Generator[Any, Any, Iterable[Any]]]


class Subscription:
    """The subscription of the running process to the feed of `topic`."""

    def __init__(
        self,
        topic: Topic,
        joined: Callable[[Any], Any],
        left: Callable[[Any], Any],
        resumption: Resumption | None,
    ) -> None:
        self.topic, self.joined, self.left = topic, joined, left
        self._feed, self._subscriber = FEEDS[topic], current()
        self._resumption = resumption
        # The events that precede the change after `_position`.
        self._events: Iterator[tuple[Any, bool]] = zip([*self._feed.members], repeat(True))
        self._position = self._feed.latest
        self._converter = spawn_unowned(self._subscription)
        self._converter.at_exit(self._on_converter_exit)
        self._subscriber.at_exit(self.cancel)
        if (key := key_role(self._subscriber)) is not None:
            key.attach(self)

    def _next_event(self) -> tuple[Any, bool] | None:
        """Return a member and whether it has joined, or None if the subscriber is up to date."""
        while (event := next(self._events, None)) is None and self._position.next is not None:
            self._position = self._position.next
            self._events = zip(self._position.members, repeat(self._position.has_joined))
        return event

    def _send(self, message: object) -> None:
        # A full mailbox never drops a system message.
        self._subscriber.send(system_message(_EVENT, self.topic, replacement=sendable(message)))

    @preemptible_in_callback
    def _subscription(self, me: Process) -> Generator[Any, Any]:
        if self._resumption is not None:
            omitted = yield from self._resumption.wait(me)
            self._report_difference(self._resumption.known, omitted)
        while True:
            while (event := self._next_event()) is not None:
                self._send((yield from call(me, self.joined if event[1] else self.left, event[0])))
                if me.budget:
                    me.budget -= 1
                else:
                    yield me.yield_turn()
            self._feed.idle_converters[me] = None
            me.awaiting = self._feed
            yield

    def _report_difference(self, known: list[Any], omitted: Iterable[Any]) -> None:
        before, now = dict.fromkeys(known), self._feed.members | dict.fromkeys(omitted, 1)
        events = [(member, False) for member in before if member not in now]
        events += [(member, True) for member in now if member not in before]
        self._events, self._position, self._resumption = iter(events), self._feed.latest, None

    def flush(self) -> list[Any]:
        """Send a key its remaining events, and return the members that it knows afterwards."""
        if self._resumption is not None:
            return self._resumption.known
        while (event := self._next_event()) is not None:
            self._send((self.joined if event[1] else self.left)(event[0]))
        return [*self._feed.members]

    def _on_converter_exit(self, converter: Process) -> None:
        # Unlike a link, this also terminates a subscriber that traps exits. It would otherwise
        # continue with a set that is out of date.
        reason = converter.exit_reason
        assert reason is not None
        if reason is PROGRAM_END or self._feed.subscriptions.get(self._subscriber) is not self:
            return
        if self._subscriber.key_pid is None:
            self._subscriber.interrupt(linked_reason(converter, reason))
        else:
            # The functions of a key cannot panic, so an exit signal has stopped the converter.
            self._feed.idle_converters.pop(converter, None)
            self._converter = spawn_unowned(self._subscription)
            self._converter.at_exit(self._on_converter_exit)

    def cancel(self, subscriber: Process) -> None:
        """Stop the converter, and close the feed if it has no other subscription."""
        feed = self._feed
        del feed.subscriptions[subscriber]
        feed.idle_converters.pop(self._converter, None)
        self._converter.interrupt(KILLED)
        if (key := key_role(subscriber)) is not None:
            key.detach(self)
        if not feed.subscriptions:
            del FEEDS[self.topic]
            feed.on_close()


def open_group_feed(key: tuple[str, str]) -> None:
    """Create the feed of a group's members on all nodes, unless it exists."""
    if key in FEEDS:
        return

    def close() -> None:
        groups.unwatch(key, None)
        if CURRENT_NODE.value is not None:
            CURRENT_NODE.value.group_events.unsubscribe(key)

    feed = FEEDS[key] = Feed((), close)
    groups.watch(key, None, feed.update)
    if CURRENT_NODE.value is not None:
        CURRENT_NODE.value.group_events.subscribe(key)


def check_functions(name: str, *functions: Callable[[Any], Any]) -> None:
    """Panic if the running process is a key, and `name` has got functions that cannot move."""
    are_variants = all(isinstance(f, type) and issubclass(f, Variant) for f in functions)
    if current().key_pid is not None and not are_variants:
        variants = "a variant" if len(functions) == 1 else "two variants"
        raise Panic(f"{name}: a key must subscribe with {variants} of its message type")


def subscribe(
    topic: Topic,
    joined: Callable[[Any], Any],
    left: Callable[[Any], Any],
    resumption: Resumption | None = None,
) -> None:
    """Subscribe the running process to `FEEDS[topic]`, or replace the functions if it already is.

    The process receives `joined(member)` for each current and future member, and `left(member)`.
    With a `resumption`, its first events are only the differences from what it knows.
    """
    subscriptions, me = FEEDS[topic].subscriptions, current()
    if me in subscriptions:
        subscriptions[me].joined, subscriptions[me].left = joined, left
    else:
        subscriptions[me] = Subscription(topic, joined, left, resumption)


def unsubscribe(topic: Topic) -> None:
    """Cancel the running process's subscription, if it has one, and discard its unread events."""
    me = current()
    if topic not in FEEDS or (subscription := FEEDS[topic].subscriptions.get(me)) is None:
        return
    me.cancel_at_exit(subscription.cancel)
    subscription.cancel(me)
    withdraw_events(me, system_message(_EVENT, topic))
