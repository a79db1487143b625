"""`Duration`: conversions of lengths of time to nanoseconds."""

from meshrt.library.functions import mesh
from meshrt.values import INT_MAX, Err, Ok, Variant

__mesh_preemptible__ = True


@mesh("Duration.millis", "(Int) -> Result<Int, String>")
def millis(count: int) -> Variant:
    """Convert milliseconds to nanoseconds.

    Returns `Err` if `count` is negative, or if the result is outside the range of Int.

    Example: Duration.millis(5)  # => Ok(5000000)
    """
    return duration_of(count * 1_000_000)


@mesh("Duration.seconds", "(Int) -> Result<Int, String>")
def seconds(count: int) -> Variant:
    """Convert seconds to nanoseconds.

    Returns `Err` if `count` is negative, or if the result is outside the range of Int.

    Example: Duration.seconds(-1)  # => Err("invalid duration")
    """
    return duration_of(count * 1_000_000_000)


def duration_of(nanoseconds: int) -> Variant:
    """Return `Ok(nanoseconds)`, or `Err` if the number is negative or too large for an Int."""
    return Ok(nanoseconds) if 0 <= nanoseconds <= INT_MAX else Err("invalid duration")
