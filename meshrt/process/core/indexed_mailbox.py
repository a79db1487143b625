"""Indexed mailboxes, in which a selective `receive` skips the messages that it has already tested.

A process that takes urgent messages first would test its whole backlog for each message:

    receive do
      Urgent(id) -> id
      after 0 -> receive do Routine(id) -> id end
    end

The arms of the first `receive` depend only on the message, so a message that has not matched them
never will. The compiler identifies such a `receive` by a *site*. Once a site has skipped many
messages, an `IndexedMailbox` replaces the deque of the process. It assigns each tested message a
position, and records for each site the position at which its next scan resumes.

The class supports only sending, receiving and iteration. Other code first calls `drop_index`, which
restores the deque, even during a scan. The mailbox does so itself once a quarter of its positions
are empty. Those removals pay for the scans that rebuild it, and ordinary receives regain the speed
of a deque.

Only a process without a role and with a plain deque gets an index. Code that edits the mailbox of
such a process must get it from `Process.plain_mailbox`.
"""

from collections import deque
from collections.abc import Iterator
from typing import Any, Final, Protocol

from meshrt.process.core.mailbox import Skipped
from meshrt.process.core.scheduler import scheduler

MIN_SKIPPED: Final = 32
"""The number of messages that one scan must skip before the mailbox gets an index."""

_REMOVED = sentinel("_REMOVED")


class _Owner(Protocol):
    """The part of a process that its mailbox replaces."""

    mailbox: Any


class _Scan(Skipped):
    """The skipped messages of a scan with an index. All but the first stay in the mailbox."""

    __slots__ = ()

    def append(self, message: Any) -> None:
        scheduler.running.mailbox.skip(message)


class IndexedMailbox:
    """The mailbox of `process`, after the `receive` with `site` has skipped `messages`.

    During a scan, the truth value and `popleft` see only the messages that it has yet to test.
    """

    __slots__ = (
        "_first",
        "_next",
        "_process",
        "_removed",
        "_resume_at",
        "_scan",
        "_taken",
        "_tested",
        "_untested",
        "append",
        "extend",
    )

    def __init__(self, process: _Owner, messages: list[object], site: object) -> None:
        self._process = process
        # The older messages, by position. A message that was received leaves `_REMOVED`.
        self._tested = list(messages)
        self._removed = 0
        self._untested: deque[Any] = process.mailbox
        self.append, self.extend = self._untested.append, self._untested.extend
        self._resume_at = {site: len(messages)}
        # The positions of the next `popleft`, of the last one, and of the first skipped message.
        self._next = self._taken = self._first = 0
        self._scan: Skipped | None = None

    def __len__(self) -> int:
        return len(self._tested) - self._removed + len(self._untested)

    def __iter__(self) -> Iterator[Any]:
        return iter([*_without_removed(self._tested), *self._untested])

    def __reversed__(self) -> Iterator[Any]:
        return iter([*self][::-1])

    def __bool__(self) -> bool:
        # This also moves `_next` past empty positions.
        tested = self._tested
        while self._next < len(tested):
            if tested[self._next] is not _REMOVED:
                return True
            self._next += 1
        return bool(self._untested)

    def popleft(self) -> Any:
        """Remove and return the oldest message, or the next one of the current scan."""
        if 4 * self._removed > len(self._tested):
            self.drop_index()
            return self._untested.popleft()
        tested = self._tested
        while (position := self._next) < len(tested):
            self._next += 1
            if (message := tested[position]) is not _REMOVED:
                tested[position] = _REMOVED
                self._taken = position
                self._removed += 1
                return message
        return self._untested.popleft()

    def _vacancy(self) -> int:
        """Return an empty position for the message that `receive` has just tested."""
        if self._next < len(self._tested):
            return self._taken
        # The message may be a new one, so it must follow the position of every site.
        self._tested.append(_REMOVED)
        self._removed += 1
        self._next += 1
        return self._next - 1

    def start_scan(self, message: object, site: object) -> Skipped:
        """Skip `message`, and the following messages that `site` has tested before."""
        self._first = self._vacancy()
        self._next = max(self._next, self._resume_at.get(site, 0))
        self._scan = _Scan((message,))
        return self._scan

    def skip(self, message: object) -> None:
        """Keep a later message of the scan in the mailbox."""
        self._tested[self._vacancy()] = message
        self._removed -= 1

    def finish_scan(self, first: object, site: object) -> None:
        """Put the `first` skipped message back, and record the progress of `site`."""
        self._tested[self._first] = first
        self._removed -= 1
        self._resume_at[site] = self._next
        self._next, self._scan = self._first, None

    def drop_index(self) -> None:
        """Restore the deque of the process. A scan continues as if there had been no index."""
        if self._scan is not None:
            self._scan.__class__ = Skipped
            self._scan.extend(_without_removed(self._tested[self._first : self._next]))
        self._untested.extendleft(reversed(_without_removed(self._tested[self._next :])))
        self._process.mailbox = self._untested


def _without_removed(messages: list[object]) -> list[object]:
    return [message for message in messages if message is not _REMOVED]
