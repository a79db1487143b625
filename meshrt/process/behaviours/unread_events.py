"""An index of the unread events of subscriptions, which finds and withdraws them without a scan.

An event is the system message `(tag, topic)`, or the `down` of a monitor, whose topic is its
reference. Deleting one from the middle of a deque takes linear time, so a withdrawn event keeps its
place until it reaches the front, until half of the messages are withdrawn, or until other code
iterates over the mailbox. The first message of a mailbox is never a withdrawn one, so `receive` can
still test whether the mailbox is empty.
"""

from collections import deque
from collections.abc import Iterable

from meshrt.process.core.process import Process
from meshrt.process.core.system_messages import DOWN, SystemMessage


class UnreadEvents:
    """The unread events of `process`, whose `BoundedMailbox` reports each change."""

    __slots__ = ("_by_topic", "_process", "_skipped", "_withdrawn")

    def __init__(self, process: Process) -> None:
        self._process = process
        # Messages are identified by their `id`, because those of one topic are equal.
        self._by_topic: dict[tuple[object, ...], dict[int, SystemMessage]] = {}
        self._skipped: set[int] = set()
        self._withdrawn: set[int] = set()
        for message in process.skipped:
            self.skip(message)
        for message in process.mailbox:
            self.add(message)

    def find(self, event: SystemMessage) -> list[SystemMessage]:
        """Return the unread messages that have the tag and the topic of `event`."""
        return [*self._by_topic.get(event, {}).values()]

    def is_skipped(self, message: SystemMessage) -> bool:
        """Return whether the current selective `receive` has set `message` aside."""
        return id(message) in self._skipped

    def withdraw(self, event: SystemMessage) -> None:
        """Discard the result of `find(event)`."""
        process = self._process
        self._withdrawn.update(self._by_topic.pop(event, ()))
        if 2 * len(self._withdrawn) > len(process.mailbox) + len(process.skipped):
            self.compact()
        self._trim()

    # The changes of the mailbox.

    def add(self, message: object) -> None:
        """Record that the mailbox has queued `message`."""
        if message.__class__ is SystemMessage and (len(message) == 2 or message[0] is DOWN):
            self._by_topic.setdefault(message[:2], {})[id(message)] = message

    def take(self, message: object) -> None:
        """Record that `receive` has taken `message` from the front of the mailbox."""
        if message.__class__ is SystemMessage and (len(message) == 2 or message[0] is DOWN):
            messages = self._by_topic.get(message[:2], {})
            if messages.pop(id(message), None) is not None and not messages:
                del self._by_topic[message[:2]]
        if self._withdrawn:
            self._trim()

    def skip(self, message: object) -> None:
        """Record that a selective `receive` has set `message` aside."""
        if message.__class__ is SystemMessage:
            self.add(message)
            self._skipped.add(id(message))

    def restore(self) -> None:
        """Record that the skipped messages are at the front of the mailbox again."""
        self._skipped.clear()
        self._trim()

    def compact(self) -> None:
        """Remove all withdrawn events from the mailbox and from the skipped messages."""
        if not self._withdrawn:
            return
        mailbox, skipped = self._process.mailbox, self._process.skipped
        kept = self._without_withdrawn(deque.__iter__(mailbox))
        deque.clear(mailbox)
        deque.extend(mailbox, kept)
        if isinstance(skipped, list):
            skipped[:] = self._without_withdrawn(skipped)
        self._skipped -= self._withdrawn
        self._withdrawn.clear()
        mailbox.withdrawn = 0

    def _without_withdrawn(self, messages: Iterable[object]) -> list[object]:
        return [message for message in messages if id(message) not in self._withdrawn]

    def _trim(self) -> None:
        mailbox = self._process.mailbox
        while len(mailbox) and id(mailbox[0]) in self._withdrawn:
            self._withdrawn.remove(id(deque.popleft(mailbox)))
        mailbox.withdrawn = len(self._withdrawn)
