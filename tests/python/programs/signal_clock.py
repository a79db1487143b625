"""A clock for the stall detector that a stall of the OS process does not advance."""

from itertools import count
from time import monotonic

from meshrt.process.scheduling import preemption, stall_detector


def install() -> None:
    """Make the detector see exactly one tick between two timer signals."""
    start = stall_detector._last or monotonic()
    vars(stall_detector)["monotonic"] = count(start, preemption.TICK).__next__
