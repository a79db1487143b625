"""The documents of the runs, and the steps that transform them."""

import hashlib
import random


def document(name: str, size: int) -> bytes:
    """Return bytes that a database cannot compress."""
    return random.Random(name).randbytes(size)


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def mirror(data: bytes) -> bytes:
    return data[::-1]


def splice(first: bytes, second: bytes) -> bytes:
    return first[::2] + second[::2]


def report(_name: str) -> str:
    """Return the member id, which is 0 before the join and changes after an eviction."""
    from meshrt.durable.entities.runtime import current_driver

    return str(current_driver().membership.me.id)
