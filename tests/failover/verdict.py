"""The verdict on the calls and runs of one fault. Times are monotonic, in seconds."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from tests.entities.history import Call
from tests.workflows.provider import Request

# The shortest time between two commits of the plain clients that counts as an outage.
_SHORTEST_OUTAGE: Final = 0.5

STEPS: Final = ("first", "second")
"""The actions of a run's steps, in order."""


class Outage(NamedTuple):
    """A time in which no plain client could commit."""

    start: float
    end: float


def outages(commits: Iterable[float]) -> list[Outage]:
    """Return the gaps between the times of commits."""
    return [Outage(a, b) for a, b in pairwise(sorted(commits)) if b - a >= _SHORTEST_OUTAGE]


def delay(calls: Iterable[Call], gaps: Sequence[Outage]) -> float:
    """Return the longest time for which a call has waited while the database was available."""

    def waited(start: float, end: float) -> float:
        excused = sum(max(0.0, min(end, gap.end) - max(start, gap.start)) for gap in gaps)
        return end - start - excused

    return max(waited(call.started, call.ended) for call in calls if call.ended is not None)


def violations(
    calls: Iterable[Call], results: Mapping[str, str], requests: Sequence[Request]
) -> list[str]:
    """Return a line for each failed call, failed run, and step that did not run exactly once.

    `results` has the result of each run by its id, and `requests` is the provider's log.
    """
    found = [
        f"failed {call.kind}: {call.name} with {call.error} {call.details}"
        for call in calls
        if call.error or call.ended is None
    ]
    counts = Counter((request.subject, request.action) for request in requests)
    for id_, result in results.items():
        if result != f"Ok(Ok(Ok({' '.join(f'{step}-{id_}' for step in STEPS)})))":
            found.append(f"failed run: {id_} with {result}")
        for step in STEPS:
            if (count := counts[id_, step]) != 1:
                found.append(f"{'repeated' if count else 'lost'} step: {step} of {id_}")
    return found
