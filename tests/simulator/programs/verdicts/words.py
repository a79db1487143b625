"""A generator for `iterator.test.mpl`."""

from collections.abc import Iterator


def split(text: str) -> Iterator[str]:
    yield from text.split()
