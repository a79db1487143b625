"""The metrics registry: counters, gauges and histograms, as in the Prometheus data model.

Values are plain numbers in dicts. Only the scheduler's thread writes them, and this module is not
preemptible, so they need no lock. The runtime's own metrics are declared in `runtime_metrics`.

Source: https://prometheus.io/docs/concepts/data_model/
"""

import re
from bisect import bisect_left
from collections.abc import Mapping
from itertools import accumulate, chain, pairwise
from math import inf
from operator import add
from typing import Any, Final

from meshrt.system.redaction import hide_passwords
from meshrt.values.panic import Panic
lazy from meshrt.system import log

Labels = tuple[str, ...]

MAX_SERIES: Final = 1000
"""The combinations of label values of one metric.

Limit (operating, series): Further ones are recorded with `_other` for every label, and the node
logs one warning.
"""

REGISTRY: Final[dict[str, Metric]] = {}
"""All metrics by name. A module declares them before a run starts, so they outlive the run."""

# The runtime uses the first three, and `prometheus_client` the others.
_RESERVED_PREFIXES: Final = ("mesh_", "http_server_", "db_client_", "process_", "python_")

_SUFFIXES: Final = {
    "counter": ("", "_total"),
    "gauge": ("",),
    "histogram": ("", "_bucket", "_sum", "_count"),
}


class Metric:
    """A metric family: one series for each combination of label values.

    Attributes:
        kind: `counter`, `gauge` or `histogram`.
        labels: The label names.
        buckets: The increasing, finite upper bounds of a histogram's buckets.
        series: The value for each tuple of label values. For a histogram it is a list: the count
            of each bucket (not cumulative), the count above the last bound, and the sum.
    """

    __slots__ = ("buckets", "has_overflowed", "help", "kind", "labels", "name", "series")

    def __init__(
        self, kind: str, name: str, help: str, labels: Labels = (), buckets: tuple[float, ...] = ()
    ) -> None:
        self.kind = kind
        self.name = name
        self.help = help
        self.labels = labels
        self.buckets = buckets
        self.clear()

    def clear(self) -> None:
        """Discard all values. A metric without labels starts at zero."""
        self.series: dict[Labels, Any] = {}
        self.has_overflowed = False
        if not self.labels:
            self._admit(())

    def add(self, labels: Labels = (), amount: float = 1) -> None:
        """Add `amount` to a counter or gauge."""
        try:
            self.series[labels] += amount
        except KeyError:
            self.series[self._admit(labels)] += amount

    def set(self, labels: Labels, value: float) -> None:
        """Set a gauge."""
        self.series[labels if labels in self.series else self._admit(labels)] = value

    def observe(self, labels: Labels, value: float) -> None:
        """Record `value` in a histogram."""
        counts = self.series.get(labels) or self.series[self._admit(labels)]
        counts[bisect_left(self.buckets, value)] += 1
        counts[-1] += value

    def check_labels(self, labels: Labels) -> None:
        """Raise `Panic` unless there is one value for each label."""
        if len(labels) != len(self.labels):
            raise Panic(
                f"the metric `{self.name}` needs one value for each of its labels "
                f"[{', '.join(self.labels)}], but got {len(labels)}"
            )

    def _admit(self, labels: Labels) -> Labels:
        """Create the series for new label values, and return its key."""
        self.check_labels(labels)
        is_full = len(self.series) >= MAX_SERIES
        if is_full:
            labels = self._overflow_labels(labels)
        if labels not in self.series:
            self.series[labels] = [0] * (len(self.buckets) + 2) if self.kind == "histogram" else 0
        if is_full and not self.has_overflowed:
            self.has_overflowed = True
            log.write(
                "warning",
                f"the metric {self.name} has {MAX_SERIES} label sets; "
                "new ones are recorded as _other",
                logger="mesh.runtime",
            )
        return labels

    def _overflow_labels(self, labels: Labels) -> Labels:
        """Return the series that records new label values once the metric is full."""
        return ("_other",) * len(labels)

    def exported_names(self) -> list[str]:
        """Return the names that the metric occupies in Prometheus."""
        base = self.name.removesuffix("_total") if self.kind == "counter" else self.name
        return [base + suffix for suffix in _SUFFIXES[self.kind]]

    def snapshot(self, collected: Mapping[Labels, float] | None = None) -> dict[str, Any]:
        """Return a copy of the metric as plain data, with the `collected` values added to it.

        The keys are `name`, `kind`, `help`, `labels` (names), `buckets` (bounds) and `series`, a
        list of `[label values, value]`. The value of a histogram is `{"counts": …, "sum": …}`. The
        counts are cumulative: one for each bound, and then the total.

        Label values are redacted. Series that differ only in their credentials are added up.
        """
        values: dict[Labels, Any] = {}
        value: Any
        for labels, value in chain(self.series.items(), (collected or {}).items()):
            key = tuple(map(hide_passwords, labels))
            if key not in values:
                values[key] = value
            elif self.kind == "histogram":
                values[key] = [*map(add, values[key], value, strict=False)]
            else:
                values[key] += value
        series: list[list[Any]] = [[list(labels), values[labels]] for labels in sorted(values)]
        if self.kind == "histogram":
            for entry in series:
                entry[1] = {"counts": list(accumulate(entry[1][:-1])), "sum": entry[1][-1]}
        return {
            "name": self.name,
            "kind": self.kind,
            "help": hide_passwords(self.help),
            "labels": list(self.labels),
            "buckets": list(self.buckets),
            "series": series,
        }

    def mesh_display(self) -> str:
        """Return the display form."""
        return f"#Metric<{self.name}>"


def name_error(name: str) -> str | None:
    """Return the reason why a program cannot use `name` for a metric, or None."""
    if not re.fullmatch(r"[a-zA-Z_:][a-zA-Z0-9_:]*", name):
        return (
            f"`{name}` is not a valid metric name: use ASCII letters, digits and `_`, "
            "and do not start with a digit"
        )
    for prefix in _RESERVED_PREFIXES:
        if name.startswith(prefix):
            return f"the metric name `{name}` is reserved: the runtime uses the prefix `{prefix}`"
    return None


def declare(metric: Metric) -> Metric:
    """Register a program's metric and return it, or return the equal one that is registered.

    Raises `Panic` if the declaration is invalid or conflicts with another.
    """
    registered_metric = REGISTRY.get(metric.name)
    if error := name_error(metric.name) or (
        registered_metric is None and _declaration_error(metric)
    ):
        raise Panic(error)
    if registered_metric is None:
        return REGISTRY.setdefault(metric.name, metric)
    for part in ("kind", "labels", "buckets", "help"):
        if getattr(registered_metric, part) != getattr(metric, part):
            raise Panic(f"the declarations of the metric `{metric.name}` differ in their {part}")
    return registered_metric


def _declaration_error(metric: Metric) -> str | None:
    subject = f"the metric `{metric.name}`"
    is_histogram = metric.kind == "histogram"
    for label in metric.labels:
        if not re.fullmatch(r"[a-zA-Z_][a-zA-Z0-9_]*", label):
            return f"{subject} has the invalid label `{label}`: use ASCII letters, digits and `_`"
        if label.startswith("__") or (is_histogram and label == "le"):
            return f"{subject} has the label `{label}`, which Prometheus reserves"
        if metric.labels.count(label) > 1:
            return f"{subject} has the label `{label}` twice"
    bounds = (-inf, *metric.buckets, inf)
    if is_histogram and not (metric.buckets and all(a < b for a, b in pairwise(bounds))):
        return f"{subject} needs one or more finite bucket bounds, in increasing order"
    names = metric.exported_names()
    for other in REGISTRY.values():
        for name in other.exported_names():
            if name in names:
                return f"{subject} conflicts with `{other.name}`: both use the name `{name}`"
    return None
