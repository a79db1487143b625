"""Choice sequences and shrinking for property-based tests.

All randomness in a generated value comes from a sequence of bounded integers, its choices. Any
value can therefore be shrunk in the same way, by making the sequence shorter and its numbers
smaller. When a sequence is exhausted, the remaining choices are zero, which selects the simplest
value: 0, the empty list, or the first alternative.
"""

from random import Random
lazy from collections.abc import Callable, Sequence

__mesh_preemptible__ = True

_MAX_ATTEMPTS = 2000
"""Runs of a failed property in which `Test.property` shrinks its values.

Limit (tools, runs): The test reports the simplest failing values that it has found so far.

Shrinking almost always converges long before this limit.
"""


class Choices:
    """The choice sequence of one trial.

    It replays `prefix`, and then draws from `random`, or returns zeros if `random` is None.
    """

    def __init__(self, prefix: Sequence[int] = (), random: Random | None = None) -> None:
        self.prefix = prefix
        self.random = random
        self.drawn: list[int] = []

    def below(self, limit: int) -> int:
        """Return and record the next choice, a number in `range(limit)`."""
        at = len(self.drawn)
        if at < len(self.prefix):
            number = min(self.prefix[at], limit - 1)
        else:
            number = _random(self.random, limit) if self.random is not None else 0
        self.drawn.append(number)
        return number


def _random(random: Random, limit: int) -> int:
    """Return a random number below `limit`, biased towards small numbers.

    For a large limit, half of the draws first pick a random bit length, because small numbers often
    expose bugs.
    """
    if limit > 16 and random.randrange(2):
        limit = min(limit, 2 << random.randrange(limit.bit_length()))
    return random.randrange(limit)


def simplest(failing_choices: Sequence[int], fails: Callable[[Choices], bool]) -> list[int]:
    """Shrink `failing_choices`, and return the simplest choice sequence that still fails.

    `fails` runs the property with the given choices.
    """
    shrinker = _Shrinker([*failing_choices], fails)
    before: list[int] = []
    while before != shrinker.best:
        before = shrinker.best
        shrinker.delete_runs()
        for at in range(len(shrinker.best)):
            if at < len(shrinker.best):
                shrinker.minimize(at)
                shrinker.redistribute(at)
    return shrinker.best


def _size(numbers: Sequence[int]) -> tuple[int, Sequence[int]]:
    """Return the sort key for simplicity: length first, then lexicographic order."""
    return len(numbers), numbers


class _Shrinker:
    """The shrinking passes. `best` is the simplest failing sequence so far."""

    def __init__(self, best: list[int], fails: Callable[[Choices], bool]) -> None:
        self.best = best
        self._fails = fails
        self._attempts = 0

    def _improves(self, candidate: list[int]) -> bool:
        """Run the property, and keep its choices if they fail and are simpler than `best`."""
        if self._attempts >= _MAX_ATTEMPTS or _size(candidate) >= _size(self.best):
            return False
        self._attempts += 1
        choices = Choices(candidate)
        if not self._fails(choices) or _size(choices.drawn) >= _size(self.best):
            return False
        self.best = choices.drawn
        return True

    def delete_runs(self) -> None:
        """Delete runs of choices, longest first.

        The choice before a deleted run may be a length, so each deletion is also tried with that
        choice decremented.
        """
        for length in (8, 4, 3, 2, 1):
            at = len(self.best) - length
            while at >= 0:
                rest = self.best[:at] + self.best[at + length :]
                if not self._improves(rest) and at and rest[at - 1]:
                    rest[at - 1] -= 1
                    self._improves(rest)
                at = min(at, len(self.best) - length + 1) - 1

    def minimize(self, at: int) -> None:
        """Minimize the choice at index `at` by binary search."""
        low, high = -1, self.best[at]
        while high - low > 1 and at < len(self.best):
            middle = (low + high) // 2 if low >= 0 else 0
            if self._improves([*self.best[:at], middle, *self.best[at + 1 :]]):
                high = middle
            else:
                low = middle

    def redistribute(self, at: int) -> None:
        """Move as much as possible of the choice at `at` to later choices.

        This shrinks failures that depend on a sum.
        """
        for other in range(at + 1, at + 9):
            if other >= len(self.best):
                return
            part = self.best[at]
            while part:
                now = [*self.best]
                if other < len(now) and part <= now[at]:
                    now[at] -= part
                    now[other] += part
                    self._improves(now)
                part //= 2
