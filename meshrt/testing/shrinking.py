"""Choice sequences and shrinking for property-based tests.

All randomness in a generated value comes from a sequence of bounded integers, its choices. Any
value can therefore be shrunk in the same way, by making the sequence shorter and its numbers
smaller. When a sequence is exhausted, the remaining choices are zero, which selects the simplest
value: 0, the empty list, or the first alternative.
"""

from __future__ import annotations

from random import Random

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

__mesh_preemptible__ = True

_MAX_ATTEMPTS = 2000  # Shrinking almost always converges long before this limit.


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
    best = [*failing_choices]
    tries = 0

    def is_better(candidate: list[int]) -> bool:
        nonlocal best, tries
        if tries >= _MAX_ATTEMPTS or _size(candidate) >= _size(best):
            return False
        tries += 1
        choices = Choices(candidate)
        if not fails(choices) or _size(choices.drawn) >= _size(best):
            return False
        best = choices.drawn
        return True

    before: list[int] = []
    while before != best:
        before = best
        _without_parts(is_better, lambda: best)
        for at in range(len(best)):
            if at < len(best):
                _smaller(at, is_better, lambda: best)
                _redistribute(at, is_better, lambda: best)
    return best


def _size(numbers: Sequence[int]) -> tuple[int, Sequence[int]]:
    """Return the sort key for simplicity: length first, then lexicographic order."""
    return len(numbers), numbers


def _without_parts(is_better: Callable[[list[int]], bool], best: Callable[[], list[int]]) -> None:
    """Delete runs of choices, longest first.

    The choice before a deleted run may be a length, so each deletion is also tried with that choice
    decremented.
    """
    for length in (8, 4, 3, 2, 1):
        at = len(best()) - length
        while at >= 0:
            now = best()
            rest = now[:at] + now[at + length :]
            if not is_better(rest) and at and rest[at - 1]:
                rest[at - 1] -= 1
                is_better(rest)
            at = min(at, len(best()) - length + 1) - 1


def _smaller(
    at: int, is_better: Callable[[list[int]], bool], best: Callable[[], list[int]]
) -> None:
    """Minimize the choice at index `at` by binary search."""

    def with_number(number: int) -> bool:
        now = best()
        return at < len(now) and is_better([*now[:at], number, *now[at + 1 :]])

    low, high = -1, best()[at]
    while high - low > 1:
        middle = (low + high) // 2 if low >= 0 else 0
        if with_number(middle):
            high = middle
        else:
            low = middle


def _redistribute(
    at: int, is_better: Callable[[list[int]], bool], best: Callable[[], list[int]]
) -> None:
    """Move as much as possible of the choice at `at` to later choices.

    This shrinks failures that depend on a sum.
    """
    for other in range(at + 1, at + 9):
        if other >= len(best()):
            return
        part = best()[at]
        while part:
            now = [*best()]
            if other < len(now) and part <= now[at]:
                now[at] -= part
                now[other] += part
                is_better(now)
            part //= 2
