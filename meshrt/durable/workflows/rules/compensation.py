"""The tries of one compensation.

A compensation that returns `Err` blocks its run, and a resumption calls it again. Suppose that it
releases a seat, fails to refund, and sends an alert. The journal then has these entries:

    release   returned ()
    refund    returned Err(…)
    alert     returned ()
    compensation   failed, and voids the refund
    refund    returned Ok(())

The second try takes the outcome of `release` from the first. It performs the refund as a new
operation with a new idempotency key, because entities, transaction steps and many providers answer
a known key with the same `Err`.
"""

from collections import deque
from collections.abc import Iterable
from itertools import takewhile
from typing import Any, NamedTuple

from meshrt.durable.workflows.rules import journal
from meshrt.durable.workflows.rules.journal import Entry, Operation, Target
from meshrt.values import Err, Ok, workflow_error


class _Use(NamedTuple):
    """An outcome that the current try has received. `number` counts those of all tries."""

    number: int
    entry: Entry
    value: Any

    @property
    def is_failure(self) -> bool:
        return self.entry.outcome == journal.FAILED or _error_in(self.value) is not None


class Tries:
    """The outcomes that a compensation has received in all its tries.

    Attributes:
        started_runs: The runs that the tries have started.
    """

    def __init__(self) -> None:
        self.started_runs: set[Target] = set()
        self._entries: list[Entry] = []
        self._void: set[int] = set()
        self._reusable: dict[Operation, deque[int]] = {}
        self._uses: list[_Use] = []

    def reuse(self, operation: Operation) -> int | None:
        """Return the number of an earlier try's outcome that still holds, at most once a try."""
        numbers = self._reusable.get(operation)
        return numbers.popleft() if numbers else None

    def add(self, operation: Operation, entry: Entry) -> int:
        """Add a new outcome, and return its number."""
        if operation.kind == journal.START and (child := operation.target) is not None:
            self.started_runs.add(child)
        # The journal may have arguments that this build only accepts.
        self._entries.append(entry._replace(operation=operation))
        return len(self._entries) - 1

    def entry(self, number: int) -> Entry:
        """Return the outcome with this number."""
        return self._entries[number]

    def use(self, number: int, value: Any) -> None:
        """Note that the current try has received the outcome `number` as `value`."""
        self._uses.append(_Use(number, self._entries[number], value))

    def failure(self, result: Any) -> Operation | None:
        """Return the operation that records the `Err` of the current try.

        Returns None if no operation has failed.
        """
        failures = [use for use in self._uses if use.is_failure]
        if not failures:
            return None
        # Any other failure may have been made up for by a later operation, so it must stay.
        passed_on = [use for use in failures if _is_passed_on(use.value, result)]
        causes = [(passed_on or failures)[-1]]
        causes += takewhile(lambda use: use.is_failure, reversed(self._uses))
        numbers = {use.number for use in causes}
        # A child that has finished would have the same result again.
        finished = {use.entry.operation.target for use in causes if _is_final_await(use)}
        finished &= self.started_runs
        numbers |= {use.number for use in self._uses if use.entry.operation.target in finished}
        return Operation(journal.COMPENSATION, digest=_encode(sorted(numbers)))

    @property
    def ends_with_informative_step(self) -> bool:
        """Whether the newest outcome is that of a step, and may be the reason for an `Err`."""
        if not self._uses or (last := self._uses[-1]).number != len(self._entries) - 1:
            return False
        value = last.value._0 if last.value.__class__ is Ok else last.value
        return last.entry.operation.kind == journal.STEP and value is not None

    def begin_next(self, failure: Operation) -> None:
        """Begin the try that follows a result of `failure`."""
        self._void.update(map(int, failure.digest.split()))
        self._uses = []
        self._reusable = {}
        for number, entry in enumerate(self._entries):
            if number not in self._void:
                self._reusable.setdefault(entry.operation, deque()).append(number)


def _encode(numbers: Iterable[int]) -> bytes:
    return b" ".join(b"%d" % number for number in numbers)


def _error_in(value: Any) -> Any:
    """Return the `Err` in a result, which `Workflow.await` wraps in `Ok`, or None."""
    while value.__class__ is Ok:
        value = value._0
    return value if value.__class__ is Err else None


def _is_passed_on(value: Any, result: Any) -> bool:
    # Each outcome is deserialized separately, so identity tells equal errors apart.
    return (error := _error_in(value)) is not None and error._0 is result._0


def _is_final_await(use: _Use) -> bool:
    if use.entry.operation.kind != journal.AWAIT:
        return False
    return use.value.__class__ is Ok or use.value._0 is workflow_error.Cancelled
