"""The metrics of a snapshot with their labels by name, and the figures derived from them."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from meshc.tools.dashboard.replies import BucketCounts, MetricReply

# The metrics whose series are combined into their maximum instead of their sum.
_MAXIMA = ("_longest", "mesh_entity_backlog_age_seconds")

_ENTITY_FIGURES = {
    "mesh_entity_shards": "shards",
    "mesh_entities_active": "active",
    "mesh_entity_backlog_messages": "backlog",
    "mesh_entity_backlog_age_seconds": "backlog_age",
    "mesh_entity_failing_messages": "failing",
    "mesh_entity_set_aside_messages": "set_aside",
}


@dataclass(frozen=True, kw_only=True)
class ScalarSeries:
    """A series of a counter or a gauge. `value` is None if it is not finite."""

    labels: dict[str, str]
    value: float | None


@dataclass(frozen=True, kw_only=True)
class HistogramSeries:
    """A series with the cumulative `counts` of its buckets. `value` counts all observations."""

    labels: dict[str, str]
    counts: tuple[float, ...]
    sum: float | None
    value: float


@dataclass(frozen=True, kw_only=True)
class _Family:
    name: str
    kind: str
    help: str
    buckets: tuple[float, ...]


@dataclass(frozen=True, kw_only=True)
class Scalar(_Family):
    """A counter or a gauge. Its name ends with its unit."""

    series: tuple[ScalarSeries, ...]


@dataclass(frozen=True, kw_only=True)
class Histogram(_Family):
    """A histogram. `buckets` has the upper bounds, in the unit with which its name ends."""

    series: tuple[HistogramSeries, ...]


type Metric = Scalar | Histogram


@dataclass(frozen=True, kw_only=True)
class HistogramTotal:
    """The sum of several series. `buckets` pairs each bound with its cumulative count."""

    count: float
    sum: float
    buckets: list[tuple[float, float]]


@dataclass(frozen=True, kw_only=True)
class Totals:
    """The combined series of each metric, by name."""

    values: dict[str, float]
    histograms: dict[str, HistogramTotal]


@dataclass(frozen=True, kw_only=True)
class Readiness:
    """The `status` of `/readyz`, or None if it is unknown, and the names of the failing checks."""

    status: str | None
    failing: list[str]


@dataclass(frozen=True, kw_only=True)
class EntityFigures:
    """The figures of an entity type. A figure is None if the node does not report it.

    `backlog_age` is in seconds, and the other figures are counts.
    """

    type: str
    shards: float | None = None
    active: float | None = None
    backlog: float | None = None
    backlog_age: float | None = None
    failing: float | None = None
    set_aside: float | None = None


def metric_of(reply: MetricReply) -> Metric:
    """Return the metric in a reply. Raises ValueError if a series does not fit its metric."""
    scalars, histograms = [], []
    is_histogram = reply.kind == "histogram"
    for label_values, value in reply.series:
        if len(label_values) != len(reply.labels):
            raise ValueError(f"a series of `{reply.name}` has the wrong number of labels")
        labels = dict(zip(reply.labels, label_values, strict=True))
        match value:
            case BucketCounts(counts=counts) if is_histogram and len(counts) > len(reply.buckets):
                below, total = counts[: len(reply.buckets)], counts[len(reply.buckets)]
                histograms.append(
                    HistogramSeries(labels=labels, counts=below, sum=value.sum, value=total)
                )
            case int() | float() | None if not is_histogram:
                scalars.append(ScalarSeries(labels=labels, value=value))
            case _:
                raise ValueError(f"a series of `{reply.name}` has no valid {reply.kind} value")
    name, kind, help, buckets = reply.name, reply.kind, reply.help, reply.buckets
    if is_histogram:
        return Histogram(name=name, kind=kind, help=help, buckets=buckets, series=(*histograms,))
    return Scalar(name=name, kind=kind, help=help, buckets=buckets, series=(*scalars,))


def summarize(metrics: Iterable[Metric]) -> Totals:
    """Combine the series of each metric into one of the `values` or one of the `histograms`."""
    values, histograms = {}, {}
    for metric in metrics:
        name = metric.name
        numbers = [series.value for series in metric.series if series.value is not None]
        if isinstance(metric, Scalar):
            values[name] = max(numbers, default=0) if name.endswith(_MAXIMA) else sum(numbers)
            continue
        histograms[name] = HistogramTotal(
            count=sum(numbers),
            sum=sum(series.sum or 0 for series in metric.series),
            buckets=[
                (bound, sum(series.counts[at] for series in metric.series))
                for at, bound in enumerate(metric.buckets)
            ],
        )
    return Totals(values=values, histograms=histograms)


def readiness(metrics: tuple[Metric, ...]) -> Readiness:
    """Return the readiness that the metrics of a snapshot report."""

    def labels(name: str, label: str, value: int) -> Iterator[str]:
        for metric in metrics:
            if metric.name == name:
                yield from (s.labels.get(label, "") for s in metric.series if s.value == value)

    return Readiness(
        status=next(labels("mesh_readiness_status", "status", 1), None),
        failing=list(labels("mesh_readiness_check", "check", 0)),
    )


def entity_figures(metrics: Iterable[Metric]) -> list[EntityFigures]:
    """Return the figures of each entity type in the metrics of a snapshot."""
    by_type: dict[str, dict[str, float | None]] = {}
    for metric in metrics:
        if figure := _ENTITY_FIGURES.get(metric.name):
            for series in metric.series:
                by_type.setdefault(series.labels.get("entity", ""), {})[figure] = series.value
    return [EntityFigures(type=name, **figures) for name, figures in by_type.items()]
