"""A stack overflow during the start of a timer leaves the timers consistent."""

import pytest

from meshrt.process.core.timers import Timer, Timers


class OverflowingTime(float):
    """A time whose comparison fails, as any comparison of tuples can at the end of the stack."""

    def __lt__(self, other: float) -> bool:
        raise RecursionError


def test_timer_whose_start_overflows_the_stack_never_fires() -> None:
    timers = Timers()
    fired: list[Timer] = []
    first = timers.start(1.0, fired.append)
    with pytest.raises(RecursionError):
        timers.start(OverflowingTime(2.0), fired.append, awaited=True)
    timers.fire(3.0)
    assert (fired, len(timers), timers.keep_alive()) == ([first], 0, False)
