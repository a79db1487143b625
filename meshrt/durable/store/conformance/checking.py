"""The assertions of the checks. `python -O` would remove an `assert` statement."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from meshrt.durable.store.interface import StoreFailure

_MAX_SHOWN: Final = 300


class Violation(Exception):
    """A result that the store's interface rules out. The text says what was expected."""

    def __init__(self, expected: str, found: object) -> None:
        super().__init__(f"expected {expected}, found {_shown(found)}")


def _shown(value: object) -> str:
    text = repr(value)
    return text if len(text) <= _MAX_SHOWN else f"{text[:_MAX_SHOWN]}... ({len(text)} characters)"


def expect(found: object, expected: object, place: str = "") -> None:
    """Raise `Violation` unless the values are equal. It shows the first differing item of lists."""
    if found == expected:
        return
    if isinstance(found, list) and isinstance(expected, list) and len(repr(found)) > _MAX_SHOWN:
        for index, pair in enumerate(zip(found, expected, strict=False)):
            expect(*pair, place=f"{place}[{index}]")
        raise Violation(f"{len(expected)} items{place and ' at '}{place}", len(found))
    raise Violation(f"{_shown(expected)}{place and ' at '}{place}", found)


def expect_one_of(found: object, *allowed: object) -> None:
    """Raise `Violation` unless `found` is among the other values."""
    if found not in allowed:
        raise Violation(" or ".join(map(_shown, allowed)), found)


def expect_between(found: int, low: int, high: int) -> None:
    """Raise `Violation` unless `low <= found <= high`."""
    if not low <= found <= high:
        raise Violation(f"a number from {low} to {high}", found)


@contextmanager
def expect_failure(text: str = "") -> Iterator[None]:
    """Raise `Violation` unless the block raises a `StoreFailure` whose message contains `text`."""
    try:
        yield
    except StoreFailure as error:
        if text not in str(error):
            raise Violation(f"an error with {text!r}", str(error)) from None
    else:
        raise Violation("an error", None)
