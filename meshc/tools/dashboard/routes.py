"""Recent HTTP requests by route, derived from the nodes' cumulative duration histograms.

Bucket counts can be added across polls and nodes, whereas percentiles cannot. The page therefore
receives counts, and estimates the percentiles from them.
"""

from bisect import bisect_right
from collections import deque
from collections.abc import Iterable
from dataclasses import dataclass
from operator import sub

from meshc.tools.dashboard.metrics import Histogram, Metric
from meshrt.process.observe.metrics import MAX_SERIES
from meshrt.process.observe.runtime_metrics import HTTP_DURATION

WINDOW = 60.0
"""The seconds for which a request counts as recent."""

# A node has a few series beyond its limit. This bounds the memory that a faulty node can use.
_MAX_SERIES = 2 * MAX_SERIES

Counts = dict[tuple[str, str], list[float]]
"""By method and route: the requests, the 5xx responses, the total seconds, and then the cumulative
count of each bucket of `HTTP_DURATION`."""


@dataclass(frozen=True, kw_only=True)
class RouteTotal:
    """The recent requests of a route.

    Attributes:
        errors: The number of 5xx responses.
        count: The number of requests.
        sum: Their total duration in seconds.
        buckets: Each bound in seconds, with the number of requests that took no longer.
    """

    method: str
    route: str
    errors: float
    count: float
    sum: float
    buckets: list[tuple[float, float]]


def count_routes(metrics: Iterable[Metric]) -> Counts:
    """Return the totals in the `metrics` of a snapshot."""
    rows = []
    for metric in metrics:
        if metric.name != HTTP_DURATION.name or not isinstance(metric, Histogram):
            continue
        # Another build can have other buckets. Each bound takes the nearest one that is not above.
        positions = [bisect_right(metric.buckets, bound) for bound in HTTP_DURATION.buckets]
        for series in metric.series[:_MAX_SERIES]:
            method, route, status = (series.labels.get(key, "") for key in HTTP_DURATION.labels)
            requests, below = series.value, [0, *series.counts]
            errors = requests if status.startswith("5") else 0
            row = [requests, errors, series.sum or 0, *(below[at] for at in positions)]
            rows.append(((method, route), row))
    return _add_up(rows)


def count_server_errors(totals: Counts) -> float:
    """Return the number of 5xx responses of all routes."""
    return sum(errors for _, errors, *_ in totals.values())


class RouteHistory:
    """The requests that one node has handled between its recent polls. Times are monotonic."""

    def __init__(self) -> None:
        self._previous: tuple[float, int, Counts] | None = None
        # The start of each interval between two polls, and the increase of the totals in it.
        self._intervals: deque[tuple[float, Counts]] = deque()

    def record(self, now: float, creation: int, totals: Counts) -> None:
        """Add a poll of the node. `creation` changes when the node restarts."""
        previous, self._previous = self._previous, (now, creation, totals)
        if previous is not None:
            polled_at, previous_creation, before = previous
            # A node can also restart between the query for its creation and that for its totals.
            is_reset = creation != previous_creation or any(
                key not in totals or totals[key][0] < row[0] for key, row in before.items()
            )
            if not is_reset:
                increase = {
                    key: list(map(sub, row, before[key], strict=False)) if key in before else row
                    for key, row in totals.items()
                    if row != before.get(key)
                }
                self._intervals.append((polled_at, increase))
        while self._intervals and self._intervals[0][0] < now - WINDOW:
            self._intervals.popleft()

    def recent(self, now: float) -> list[Counts]:
        """Return the increases in the intervals that lie entirely within the last `WINDOW`."""
        return [increase for start, increase in self._intervals if start >= now - WINDOW]


def merge_routes(increases: Iterable[Counts]) -> list[RouteTotal]:
    """Return the totals of each route that had requests."""
    totals = _add_up(row for increase in increases for row in increase.items())
    return [
        RouteTotal(
            method=method,
            route=route,
            errors=errors,
            count=requests,
            sum=seconds,
            buckets=list(zip(HTTP_DURATION.buckets, below, strict=True)),
        )
        for (method, route), (requests, errors, seconds, *below) in totals.items()
        if requests > 0
    ]


def _add_up(rows: Iterable[tuple[tuple[str, str], list[float]]]) -> Counts:
    groups: dict[tuple[str, str], list[list[float]]] = {}
    for key, row in rows:
        groups.setdefault(key, []).append(row)
    return {key: list(map(sum, zip(*group, strict=True))) for key, group in groups.items()}
