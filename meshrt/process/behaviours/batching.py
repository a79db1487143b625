"""Batching: the items of an iterator, grouped by the time of their arrival (`Iter.batch`).

Reading an iterator can block for any time, so a job, the *reader*, reads the source into a buffer.
The consumer waits until the buffer is due, and takes all of it. With a window of 50 ms, items that
arrive at 0, 30 and 70 ms become one batch at 50 ms and another at 120 ms.

The two processes share the buffer and exchange no messages, so the consumer's mailbox is untouched.
"""

from collections.abc import Generator, Iterator
from contextlib import suppress
from time import monotonic
from typing import Any, Final

from meshrt.process.behaviours import job
from meshrt.process.behaviours.running_step import step_of
from meshrt.process.core.held_effects import release
from meshrt.process.core.process import Process, current
from meshrt.process.core.reason import KILLED, NORMAL, PROGRAM_END, ExitSignal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.values import List, Panic
from meshrt.values.preemption_marks import preemptible_in_callback

_MAX_ITEMS: Final = 1000
"""The items in one list of `Iter.batch`.

Limit (library, items): The list is ready before its time is over, and the source waits until the
consumer takes it.
"""

_READER_STOPPED: Final = (
    "Iter.batch: the job that reads the source was stopped. It stops with the process or the step "
    "that has requested the first batch, so read all batches there"
)


def batches(source: Iterator[Any], ms: int) -> Iterator[List]:
    """Yield the items of `source` in lists, each `ms` milliseconds after its first item."""
    buffer = _Buffer(source, ms)
    # The source is closed with its last reference, which must be that of the reader.
    del source
    take = Suspending(buffer.take)
    try:
        while items := take():
            yield List.adopt(items)
            del items
    finally:
        buffer.close()


class _Buffer:
    """The next batch, and the reader that fills it for the running process."""

    def __init__(self, source: Iterator[Any], ms: int) -> None:
        self._window = ms / 1000
        self._items: list[Any] = []
        self._due = 0.0
        self._failure: Exception | None = None
        self._token = scheduler.token
        self._consumer = current()
        self._reader = job.start(self._consumer, Suspending(self._read), source)
        self._reader.at_exit(self._wake_consumer)
        if (step := step_of(self._consumer)) is not None:
            step.workers.readers[self._reader] = None
            self._reader.at_exit(step.workers.readers.pop)

    @preemptible_in_callback
    def _read(self, me: Process, source: Iterator[Any]) -> Generator[Any, Any]:
        try:
            for item in source:
                self._items.append(item)
                del item
                if len(self._items) == 1:
                    self._due = monotonic() + self._window
                    self._wake_consumer()
                elif len(self._items) == _MAX_ITEMS:
                    self._wake_consumer()
                    me.awaiting = self
                    yield
        except Exception as failure:
            # The consumer raises the same panic, so `Service.attempt` and `Workflow.retry` work.
            self._failure = failure

    def _wake_consumer(self, _cause: object = None) -> None:
        self._consumer.resume(self, None)

    def take(self, me: Process) -> Generator[Any, Any, list[Any]]:
        """Wait for the next batch, which is empty at the end. Raises the panic of the source."""
        release()
        self._consumer = me
        while self._reader.alive and not self._is_due:
            timer = None
            if self._items:
                timer = scheduler.timers.start(self._due, self._wake_consumer, awaited=True)
            me.awaiting = self
            try:
                yield
            finally:
                if timer is not None:
                    scheduler.timers.cancel(timer)
        items, self._items = self._items, []
        self._reader.resume(self, None)
        if not items:
            self._check_exit(me)
        return items

    @property
    def _is_due(self) -> bool:
        return len(self._items) == _MAX_ITEMS or (bool(self._items) and monotonic() >= self._due)

    def _check_exit(self, me: Process) -> None:
        """Raise an exception unless the reader has reached the end of the source."""
        if self._failure is not None:
            raise self._failure
        if self._reader.exit_reason is PROGRAM_END and me.on_terminate is None:
            raise ExitSignal(PROGRAM_END)
        if self._reader.exit_reason is not NORMAL:
            raise Panic(_READER_STOPPED)

    def close(self) -> None:
        """Stop the reader. This is safe in a finalizer, which can interrupt any code or thread."""
        # The traceback refers to this object.
        self._failure = None
        if self._reader.alive and self._token is not None:
            # This is Trio's `RunFinishedError`, because the iterator may outlive the program.
            with suppress(RuntimeError):
                self._token.run_sync_soon(self._reader.interrupt, KILLED)
