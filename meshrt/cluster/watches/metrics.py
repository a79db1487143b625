"""The metrics of watches, from which the dashboard also draws its view."""

from collections.abc import Iterator

from meshrt.cluster.watches.definition import DEFINITIONS
from meshrt.cluster.watches.feeds import FEEDS
from meshrt.cluster.watches.projections import WATCHED
from meshrt.process.observe import runtime_metrics as metrics


@metrics.collector
def samples() -> Iterator[metrics.Sample | None]:
    """Yield the watchers on this node, and the cost of the watches of its keys."""
    for definition in [*DEFINITIONS.values()]:
        labels, cost = (definition.title,), definition.cost
        for gauge in (metrics.WATCHERS, metrics.WATCH_FEEDS, metrics.WATCH_PROJECTIONS):
            yield gauge, labels, 0
        yield metrics.WATCH_EVALUATIONS, labels, cost.evaluations
        yield metrics.WATCH_SECONDS, labels, cost.seconds
        yield metrics.WATCH_BYTES, labels, cost.sent_bytes
    for feeds in metrics.batches([*FEEDS.values()]):
        for feed in feeds:
            labels = (feed.watch.definition.title,)
            yield metrics.WATCHERS, labels, len(feed.watchers) + len(feed.joining)
            yield metrics.WATCH_FEEDS, labels, 1
        yield None
    for keys in metrics.batches([*WATCHED.items()]):
        for (definition, _), watched in keys:
            yield metrics.WATCH_PROJECTIONS, (definition.title,), len(watched.projections)
        yield None
