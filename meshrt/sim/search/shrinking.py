"""Shrinking: the variants of a failed run that have fewer or earlier faults.

Removing a fault changes the timing of everything after it. The remaining faults are therefore
anchored to the events at which they struck.
"""

from collections.abc import Iterator, Sequence

from meshrt.sim.results import TIMEOUTS_FAULT, Fault, Options, Result, event_digest


def simpler_runs(seed: int, result: Result) -> Iterator[Options]:
    """Yield the options of runs that are simpler than `result`, roughly the simplest first."""
    faults, has_timeouts = result.faults, bool(result.timeouts)
    yield _options(seed, [], has_timeouts=False)
    if len(faults) > 1:
        # The last fault before a failure is its most likely cause.
        yield from (_options(seed, [fault], has_timeouts) for fault in reversed(faults))
    for fault in faults:
        yield _options(seed, [other for other in faults if other != fault], has_timeouts)
    if has_timeouts:
        yield _options(seed, faults, has_timeouts=False)
    # An early occurrence of the event has a shorter trace, and it is another chance for a race.
    for fault in reversed(faults):
        others = [other for other in faults if other != fault]
        for count in (1, 2, 3) if fault.event else ():
            moved = fault._replace(occurrence=count, is_aimed=True)
            if others or has_timeouts:
                yield _options(seed, [moved], has_timeouts=False)
            if others and has_timeouts:
                yield _options(seed, [moved], has_timeouts)
            if count < fault.occurrence and (count == 1 or not others):
                yield _options(seed, [*others, moved], has_timeouts)


def _options(seed: int, faults: Sequence[Fault], has_timeouts: bool) -> Options:
    numbers = {fault.number for fault in faults} | ({TIMEOUTS_FAULT} if has_timeouts else set())
    anchors = sorted(
        (fault.number, event_digest(fault.event), fault.occurrence)
        for fault in faults
        if fault.is_aimed
    )
    return Options(seed, frozenset(numbers), tuple(anchors))
