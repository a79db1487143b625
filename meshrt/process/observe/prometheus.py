"""The export of metrics in the Prometheus text format, through `prometheus_client`.

That package also provides `process_*`, `python_*` and the metrics of Python libraries.

Source: https://prometheus.io/docs/instrumenting/exposition_formats/
"""

from collections.abc import Iterator
from copy import copy
from itertools import chain
from math import inf
from typing import Any, Final

import trio
from prometheus_client import CONTENT_TYPE_PLAIN_0_0_4, REGISTRY, generate_latest
from prometheus_client.core import (
    CounterMetricFamily,
    GaugeMetricFamily,
    HistogramMetricFamily,
    Metric,
)
from prometheus_client.utils import floatToGoString

from meshrt.process.core.run_state import per_run
from meshrt.process.observe.collection import collect
from meshrt.system import log
from meshrt.system.redaction import hide_passwords

CONTENT_TYPE: Final = CONTENT_TYPE_PLAIN_0_0_4

# The names of the duplicate metrics that have been logged.
_reported: Final[set[str]] = per_run(set())


class Collector:
    """A snapshot of the Mesh metrics, followed by the default registry of `prometheus_client`.

    Attributes:
        duplicates: The names of the metrics that `collect` omitted because an earlier one has the
            same name. A duplicate would make the whole response invalid.
    """

    def __init__(self, snapshot: list[dict[str, Any]]) -> None:
        self._snapshot = snapshot
        self.duplicates: list[str] = []

    def collect(self) -> Iterator[Metric]:
        """Yield the metric families."""
        seen: set[str] = set()
        for family in chain(map(_family, self._snapshot), map(_redacted, REGISTRY.collect())):
            name = f"{family.name}_total" if family.type == "counter" else family.name
            names = {name, *(sample.name for sample in family.samples)}
            if seen.isdisjoint(names):
                seen |= names
                yield family
            else:
                self.duplicates.append(name)


def _redacted(family: Metric) -> Metric:
    """Return a copy of a Python library's metric without the secrets in its label values."""
    # Prometheus drops a duplicate series, so values that look the same get a number.
    originals: dict[str, dict[str, int]] = {}

    def redact(value: str) -> str:
        hidden = hide_passwords(value)
        numbers = originals.setdefault(hidden, {})
        number = numbers.setdefault(value, len(numbers) + 1)
        return hidden if number == 1 else f"{hidden} ({number})"

    family = copy(family)
    family.samples = [
        sample._replace(labels={name: redact(value) for name, value in sample.labels.items()})
        for sample in family.samples
    ]
    return family


def _family(metric: dict[str, Any]) -> Metric:
    name, help_, labels = metric["name"], metric["help"], metric["labels"]
    # One lone surrogate, for example from a file name, would otherwise fail every scrape.
    series = [
        ([label_value.encode(errors="backslashreplace").decode() for label_value in values], value)
        for values, value in metric["series"]
    ]
    if metric["kind"] == "histogram":
        histogram = HistogramMetricFamily(name, help_, labels=labels)
        bounds = [floatToGoString(bound) for bound in (*metric["buckets"], inf)]  # type: ignore[no-untyped-call]
        for values, value in series:
            histogram.add_metric(values, [*zip(bounds, value["counts"], strict=True)], value["sum"])
        return histogram
    kind = CounterMetricFamily if metric["kind"] == "counter" else GaugeMetricFamily
    family = kind(name, help_, labels=labels)
    for values, value in series:
        family.add_metric(values, value)
    return family


async def render() -> bytes:
    """Return all metrics in the text format, in a Trio task."""
    collector = Collector(await collect())
    # Formatting many series is slow, and the collector of a Python library may block.
    text = await trio.to_thread.run_sync(generate_latest, collector, abandon_on_cancel=True)
    for name in collector.duplicates:
        if name not in _reported:
            _reported.add(name)
            warning = f"two metrics are named {name}, so /metrics omits one; rename it"
            log.write("warning", warning, logger="mesh.runtime")
    return text
