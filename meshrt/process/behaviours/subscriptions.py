"""Subscriptions to a changing set of members: the processes of a group, or the nodes of a cluster.

The models are `pg:monitor` and `net_kernel:monitor_nodes` in OTP. Mailboxes are typed, so a
subscriber provides two functions that convert a member to a message. They are user code, which may
wait or panic, so each subscription calls them in a process of its own: its *converter*.

The subscribers of a set share one linked list of changes. Recording a change thus costs nothing for
a converter that is behind, and the change is freed when the slowest converter has passed it.
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterable
from typing import Any, Final

from meshrt.process.core.process import Process, current
from meshrt.process.core.reason import KILLED, PROGRAM_END, linked_reason
from meshrt.process.core.run_state import per_run
from meshrt.process.core.sendable import sendable
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import call
from meshrt.process.core.system_messages import SystemMessage, system_message
from meshrt.values import Atom
from meshrt.values.preemption_marks import preemptible_in_callback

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
    """A set with its subscriptions. `on_close` is called when the last one has been cancelled."""

    def __init__(self, members: Iterable[Any], on_close: Callable[[], None] = lambda: None) -> None:
        self.members = dict.fromkeys(members)
        self.on_close = on_close
        self.latest = _Change([], True)
        self.subscriptions: dict[Process, _Subscription] = {}
        self.idle_converters: dict[Process, None] = {}

    def update(self, members: Iterable[Any], has_joined: bool) -> None:
        """Add or remove members. Subscribers get no event for one that is already in that state."""
        changed = []
        for member in members:
            if has_joined != (member in self.members):
                changed.append(member)
                if has_joined:
                    self.members[member] = None
                else:
                    del self.members[member]
        if changed:
            change = self.latest.next = _Change(changed, has_joined)
            self.latest = change
            for converter in self.idle_converters:
                converter.resume(self, None)
            self.idle_converters.clear()


class _Subscription:
    """The subscription of the running process to the feed of `topic`."""

    def __init__(
        self, topic: Topic, joined: Callable[[Any], Any], left: Callable[[Any], Any]
    ) -> None:
        self.joined, self.left = joined, left
        self._topic, self._feed, self._subscriber = topic, FEEDS[topic], current()
        self._initial_members = [*self._feed.members]
        self._position = self._feed.latest
        self._converter = spawn(self._subscription)
        self._converter.at_exit(self._on_converter_exit)
        self._subscriber.at_exit(self.cancel)

    @preemptible_in_callback
    def _subscription(self, me: Process) -> Generator[Any, Any, None]:
        members, has_joined, self._initial_members = self._initial_members, True, []
        while True:
            for member in members:
                message = yield from call(me, self.joined if has_joined else self.left, member)
                # A full mailbox never drops a system message.
                event = system_message(_EVENT, self._topic, replacement=sendable(message))
                self._subscriber.send(event)
                del message, event
                if me.budget:
                    me.budget -= 1
                else:
                    yield me.yield_turn()
            members = []
            while self._position.next is None:
                self._feed.idle_converters[me] = None
                me.awaiting = self._feed
                yield
            self._position = self._position.next
            members, has_joined = self._position.members, self._position.has_joined

    def _on_converter_exit(self, converter: Process) -> None:
        # Unlike a link, this also terminates a subscriber that traps exits. It would otherwise
        # continue with a set that is out of date.
        reason = converter.exit_reason
        assert reason is not None
        if reason is not PROGRAM_END and self._feed.subscriptions.get(self._subscriber) is self:
            self._subscriber.interrupt(linked_reason(converter, reason))

    def cancel(self, subscriber: Process) -> None:
        """Stop the converter, and close the feed if it has no other subscription."""
        feed = self._feed
        del feed.subscriptions[subscriber]
        feed.idle_converters.pop(self._converter, None)
        self._converter.interrupt(KILLED)
        if not feed.subscriptions:
            del FEEDS[self._topic]
            feed.on_close()


def subscribe(topic: Topic, joined: Callable[[Any], Any], left: Callable[[Any], Any]) -> None:
    """Subscribe the running process to `FEEDS[topic]`, or replace the functions if it already is.

    The process receives `joined(member)` for each current and future member, and `left(member)`.
    """
    subscriptions, me = FEEDS[topic].subscriptions, current()
    if me in subscriptions:
        subscriptions[me].joined, subscriptions[me].left = joined, left
    else:
        subscriptions[me] = _Subscription(topic, joined, left)


def unsubscribe(topic: Topic) -> None:
    """Cancel the running process's subscription, if it has one, and discard its unread events."""
    me = current()
    if topic not in FEEDS or (subscription := FEEDS[topic].subscriptions.get(me)) is None:
        return
    me.cancel_at_exit(subscription.cancel)
    subscription.cancel(me)
    event = _EVENT, topic
    kept = [entry for entry in me.mailbox if entry.__class__ is not SystemMessage or entry != event]
    if len(kept) < len(me.mailbox):
        me.mailbox.clear()
        me.mailbox.extendleft(reversed(kept))
