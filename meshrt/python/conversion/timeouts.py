"""Timeouts and delays from Python code, which are milliseconds or a `timedelta`."""

from datetime import timedelta
from typing import Any

from meshrt.python.conversion.convert import to_int, wrong


def to_timeout(value: Any, name: str = "timeout") -> int:
    """Return the milliseconds in the argument `name`, rounded up. Raises `Mismatch`."""
    if isinstance(value, timedelta):
        return -(-value // timedelta(milliseconds=1))
    # A float is probably meant as seconds.
    if not hasattr(value, "__index__"):
        wrong(value, f"`{name}` in whole milliseconds, such as 5000, or as a timedelta")
    return to_int(value)
