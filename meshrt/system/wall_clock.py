"""The wall clock of Mesh code and of stored timers.

It is the clock of the operating system, except in a test that uses entities or `Entity.advance`.
Such a test stops the clock at the first use, and only `Entity.advance` moves it afterwards.
"""

import time


class WallClock:
    """A wall clock that can be stopped.

    Attributes:
        is_stopped: Whether only `advance_to` changes the time.
        advanced: The milliseconds by which `advance_to` has moved the clock in total.
    """

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Follow the operating system again, and forget the last reading."""
        self.is_stopped = False
        self.advanced = self._last_reading = 0

    def now(self) -> int:
        """Return the milliseconds since the Unix epoch, rounded down."""
        if not self.is_stopped:
            self._last_reading = int(time.time() * 1000)
        return self._last_reading

    def stop(self) -> None:
        """Stop at the last reading, or at the present time if there is none.

        A test that reads the time and then sets its first timer can thus compute the due time.
        """
        if not self._last_reading:
            self.now()
        self.is_stopped = True

    def advance_to(self, instant: int) -> None:
        """Move the stopped clock to `instant`, in milliseconds, unless it is already later."""
        assert self.is_stopped
        self.advanced += max(instant - self._last_reading, 0)
        self._last_reading = max(self._last_reading, instant)


wall_clock = WallClock()
