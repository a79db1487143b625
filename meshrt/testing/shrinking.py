"""Values for properties, made of choices, and the search for the simplest ones with which a
property fails.

All that is random about a value is a sequence of numbers, each below some limit. So there is one
way to make any value simpler, whatever it is made of: fewer and smaller numbers. A value that the
sequence has no numbers for gets zeros, which mean the simplest: 0, the empty list, the first of
several.
"""

from __future__ import annotations

from random import Random

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

__mesh_preemptible__ = True

_MOST_TRIES = 2000  # For the search, which has nearly always found the simplest values long before.


class Choices:
    """The numbers of one try: first those of `given`, then random ones, or zeros if there is no
    `random`."""

    def __init__(self, given: Sequence[int] = (), random: Random | None = None) -> None:
        self.given = given
        self.random = random
        self.made: list[int] = []

    def below(self, limit: int) -> int:
        """A number from 0 up to, and without, the limit."""
        at = len(self.made)
        if at < len(self.given):
            number = min(self.given[at], limit - 1)
        else:
            number = _random(self.random, limit) if self.random is not None else 0
        self.made.append(number)
        return number


def _random(random: Random, limit: int) -> int:
    """A number below the limit; of many, half of the time one of any length, since mistakes are
    often with small ones."""
    if limit > 16 and random.randrange(2):
        limit = min(limit, 2 << random.randrange(limit.bit_length()))
    return random.randrange(limit)


def simplest(made: Sequence[int], fails: Callable[[Choices], bool]) -> list[int]:
    """The simplest numbers found with which a property still fails, from those of a failure.
    `fails` tries choices."""
    best = [*made]
    tries = 0

    def is_better(given: list[int]) -> bool:
        nonlocal best, tries
        if tries >= _MOST_TRIES or _size(given) >= _size(best):
            return False
        tries += 1
        choices = Choices(given)
        if not fails(choices) or _size(choices.made) >= _size(best):
            return False
        best = choices.made
        return True

    before: list[int] = []
    while before != best:
        before = best
        _without_parts(is_better, lambda: best)
        for at in range(len(best)):
            if at < len(best):
                _smaller(at, is_better, lambda: best)
                _moved(at, is_better, lambda: best)
    return best


def _size(numbers: Sequence[int]) -> tuple[int, Sequence[int]]:
    """What makes numbers simpler: that there are fewer, then that the first are smaller."""
    return len(numbers), numbers


def _without_parts(is_better: Callable[[list[int]], bool], best: Callable[[], list[int]]) -> None:
    """Leave out as much as possible, first many numbers at a time. What goes before a part that was
    left out may have said how much follows, so it is tried with one less too."""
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
    """Make the number at a place as small as possible, by halves."""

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


def _moved(at: int, is_better: Callable[[list[int]], bool], best: Callable[[], list[int]]) -> None:
    """Move as much as possible of the number at a place to one of the next, for what fails because
    of a sum."""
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
