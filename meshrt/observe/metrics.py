"""The metrics registry: counters, gauges and histograms, as in the Prometheus data model.

Values are plain numbers in dicts. Only the scheduler's thread writes them, and this module is not
preemptible, so they need no lock. The runtime's own metrics are declared in `runtime_metrics`.

Source: https://prometheus.io/docs/concepts/data_model/
"""

from __future__ import annotations

from bisect import bisect_left
from itertools import accumulate
from typing import Any, Final

from meshrt import log
from meshrt.values.panic import Panic

Labels = tuple[str, ...]

MAX_SERIES: Final = 1000
"""The number of label sets of a metric beyond which new ones are recorded as `_other`."""

REGISTRY: Final[dict[str, Metric]] = {}
"""All metrics by name. A module declares them before a run starts, so they outlive the run."""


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
        """Set a gauge, or a counter whose total is kept elsewhere."""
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
                f"the metric `{self.name}` has the labels [{', '.join(self.labels)}], so it needs "
                f"{len(self.labels)} label values, not {len(labels)}"
            )

    def _admit(self, labels: Labels) -> Labels:
        """Create the series for new label values, and return its key."""
        self.check_labels(labels)
        if len(self.series) >= MAX_SERIES:
            labels = ("_other",) * len(labels)
        if labels not in self.series:
            self.series[labels] = [0] * (len(self.buckets) + 2) if self.kind == "histogram" else 0
        if len(self.series) > MAX_SERIES and not self.has_overflowed:
            self.has_overflowed = True
            log.write(
                "warning",
                f"the metric {self.name} has {MAX_SERIES} label sets; "
                "new ones are recorded as _other",
            )
        return labels

    def snapshot(self) -> dict[str, Any]:
        """Return a copy of the metric as plain data.

        The keys are `name`, `kind`, `help`, `labels` (names), `buckets` (bounds) and `series`, a
        list of `[label values, value]`. The value of a histogram is `{"counts": …, "sum": …}`. The
        counts are cumulative: one for each bound, and then the total.
        """
        series = [[list(labels), value] for labels, value in self.series.items()]
        if self.kind == "histogram":
            for entry in series:
                entry[1] = {"counts": list(accumulate(entry[1][:-1])), "sum": entry[1][-1]}
        return {
            "name": self.name,
            "kind": self.kind,
            "help": self.help,
            "labels": list(self.labels),
            "buckets": list(self.buckets),
            "series": series,
        }

    def mesh_display(self) -> str:
        """Return the display form."""
        return f"#Metric<{self.name}>"
