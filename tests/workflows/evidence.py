"""Checks of the provider's log."""

from bisect import bisect_left, insort
from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import accumulate

from tests.workflows.provider import Request

SHIPPED = "Ok(Ok(1 parcel))"
"""The result of `Workflow.await` for an order whose entity was called once."""


def saga_violations(requests: Sequence[Request], results: Mapping[str, str]) -> list[str]:
    """Check that each order was charged under one key, and then either shipped or refunded.

    `results` has the result of each order's run, which must agree with the log.
    """
    orders: dict[str, list[Request]] = defaultdict(list)
    uses: dict[str, set[tuple[str, str]]] = defaultdict(set)
    for request in requests:
        orders[request.subject].append(request)
        uses[request.key].add((request.action, request.subject))
    violations = [f"one key for {sorted(steps)}" for steps in uses.values() if len(steps) > 1]
    for order, result in results.items():
        log = orders[order]
        for action in dict.fromkeys(request.action for request in log):
            if len({request.key for request in log if request.action == action}) > 1:
                violations.append(f"{order}: {action} has several keys")
        effects = list(dict.fromkeys(request.action for request in log if request.has_effect))
        last = "ship" if result == SHIPPED else "refund"
        if effects not in (["charge", last], ["charge", "insure", last]):
            violations.append(f"{order}: the result is {result}, but the effects are {effects}")
    return violations


def repeats(requests: Sequence[Request]) -> list[Request]:
    """Return the requests whose key has had an earlier request that did not fail."""
    succeeded: set[str] = set()
    repeated = []
    for request in requests:
        if request.key in succeeded:
            repeated.append(request)
        if not request.has_failed:
            succeeded.add(request.key)
    return repeated


def peak_concurrency(requests: Sequence[Request]) -> int:
    """Return the greatest number of requests that were open at once."""
    changes = [(request.arrived, 1) for request in requests]
    changes += [(request.finished, -1) for request in requests]
    return max(accumulate(change for _, change in sorted(changes)))


def shortest_span(requests: Sequence[Request], count: int) -> float:
    """Return the shortest time in seconds within which `count` requests have arrived."""
    pairs = zip(requests, requests[count - 1 :], strict=False)
    return min(last.arrived - first.arrived for first, last in pairs)


def overtaking(requests: Sequence[Request], queue: Sequence[str]) -> int:
    """Return the greatest number of earlier subjects in `queue` that one subject has overtaken.

    Only the last request of each subject counts, so that a repeated one must keep its place.
    """
    places = {subject: place for place, subject in enumerate(queue)}
    arrivals = {request.subject: request.arrived for request in requests}
    served: list[int] = []
    greatest = 0
    for subject in sorted(arrivals, key=arrivals.__getitem__):
        greatest = max(greatest, places[subject] - bisect_left(served, places[subject]))
        insort(served, places[subject])
    return greatest
