"""The tries of one compensation.

A compensation that returns `Err` blocks its run, and a resumption calls it again. Suppose that it
releases a seat, fails to refund, and sends an alert. The journal then has these entries:

    release   returned ()
    refund    returned Err(…)
    alert     returned ()
    compensation   failed, and voids the refund
    refund    returned Ok(())

The second try takes the outcome of `release` from the first. The refund gets a new position
in the journal, but keeps the idempotency key of its first one, because the provider may have
refunded before its answer was lost. The step also gets the number of its repetition, with which its
requests and its transaction skip the `Err` that Mesh remembers under that key.

In its repetition `n`, a step first uses the `id:` of a call as it is. While the reply is `Err`, it
continues with the derived ids 1 to `n`. The journal determines `n`, so all attempts stop at the
same success. A call that only a later try reaches can thus be handled `n + 1` times. The journal
has passed such a step while its run is blocked, so the *run key* `UID-0` holds its ids and its
transaction results.

Equal operations are told apart by their order. A void start makes its finished child start over. If
no operation has failed, the value of a final step is void. A replay continues after an `Err` that
other operations follow, because release 0.6.0 wrote such journals.
"""

from collections import Counter
from collections.abc import Iterable
from itertools import takewhile
from typing import Any, Final, NamedTuple

from meshrt.durable.workflows.rules import journal
from meshrt.durable.workflows.rules.journal import Entry, Operation, Target
from meshrt.values import Err, Ok, workflow_error


class Repetition(NamedTuple):
    """The void outcomes that a call has had in earlier tries.

    Attributes:
        position: The position of the first one in the journal, or None.
        number: The number of these outcomes.
        replies: The number of those in which the call has returned a value.
    """

    position: int | None = None
    number: int = 0
    replies: int = 0


FIRST_CALL: Final = Repetition()


class _Use(NamedTuple):
    """An outcome that the current try has received. `number` counts those of all tries."""

    number: int
    entry: Entry
    value: Any

    @property
    def is_failure(self) -> bool:
        return self.entry.outcome == journal.FAILED or _error_in(self.value) is not None

    @property
    def is_informative_step(self) -> bool:
        """Whether a step has returned a value, such as a status, that can explain an `Err`."""
        value = self.value._0 if self.value.__class__ is Ok else self.value
        return self.entry.operation.kind == journal.STEP and value is not None


class Tries:
    """The outcomes that a compensation has received in all its tries.

    Attributes:
        started_runs: The runs that the tries have started.
    """

    def __init__(self) -> None:
        self.started_runs: set[Target] = set()
        self._entries: list[Entry] = []
        self._positions: list[int] = []
        self._void: set[int] = set()
        # The numbers of each call's outcomes. Equal operations differ in their order within a try.
        self._calls: dict[tuple[Operation, int], list[int]] = {}
        self._counts: Counter[Operation] = Counter()
        self._uses: list[_Use] = []

    def _numbers(self, operation: Operation) -> list[int]:
        return self._calls.setdefault((operation, self._counts[operation]), [])

    def reuse(self, operation: Operation) -> int | None:
        """Return the number of the next call's outcome in an earlier try, unless that is void."""
        numbers = self._numbers(operation)
        return numbers[-1] if numbers and numbers[-1] not in self._void else None

    def repetition(self, operation: Operation) -> Repetition:
        """Describe the earlier tries of the next call, for the case that it is performed again."""
        if not (numbers := self._numbers(operation)):
            return FIRST_CALL
        replies = sum(self._entries[number].outcome == journal.RETURNED for number in numbers)
        return Repetition(self._positions[numbers[0]], len(numbers), replies)

    def add(self, operation: Operation, entry: Entry, position: int) -> int:
        """Add a new outcome of the next call, and return its number."""
        if operation.kind == journal.START and (child := operation.target) is not None:
            self.started_runs.add(child)
        # The journal may have arguments that this build only accepts.
        self._entries.append(entry._replace(operation=operation))
        self._positions.append(position)
        number = len(self._entries) - 1
        self._numbers(operation).append(number)
        return number

    def entry(self, number: int) -> Entry:
        """Return the outcome with this number."""
        return self._entries[number]

    def use(self, number: int, value: Any) -> None:
        """Note that the current try has received the outcome `number` as `value`."""
        self._uses.append(_Use(number, self._entries[number], value))
        self._counts[self._entries[number].operation] += 1

    def failure(self, result: Any) -> Operation | None:
        """Return the operation that records the `Err` of the current try.

        Returns None if no operation can be the reason for it.
        """
        failures = [use for use in self._uses if use.is_failure]
        if not failures:
            return _voiding(use.number for use in self._uses[-1:] if use.is_informative_step)
        # Any other failure may have been made up for by a later operation, so it must stay.
        passed_on = [use for use in failures if _is_passed_on(use.value, result)]
        causes = [(passed_on or failures)[-1]]
        causes += takewhile(lambda use: use.is_failure, reversed(self._uses))
        numbers = {use.number for use in causes}
        # A child that has finished would have the same result again.
        finished = {use.entry.operation.target for use in causes if _is_final_await(use)}
        finished &= self.started_runs
        numbers |= {use.number for use in self._uses if use.entry.operation.target in finished}
        return _voiding(numbers)

    def begin_next(self, failure: Operation) -> None:
        """Begin the try that follows a result of `failure`."""
        self._void.update(map(int, failure.digest.split()))
        self._uses = []
        self._counts.clear()


def _voiding(numbers: Iterable[int]) -> Operation | None:
    digest = b" ".join(b"%d" % number for number in sorted(numbers))
    return Operation(journal.COMPENSATION, digest=digest) if digest else None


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
