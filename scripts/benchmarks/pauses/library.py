"""A stand-in for a Python library whose objects have reference cycles."""


class Document:
    """A buffer of `size` bytes that only the cycle collector can free."""

    def __init__(self, size: int) -> None:
        self.data = b"x" * size
        self.root = self


_cache: dict[int, Document] = {}


def cache(slot: int, size: int) -> None:
    """Replace the document in a slot of the cache."""
    _cache[slot] = Document(size)
