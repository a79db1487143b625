"""The counters of `Http.metrics`."""

from typing import Final

from meshrt.process.core.run_state import per_run
from meshrt.values.structs.http_client_metrics import HttpClientMetrics


class Counters:
    """The totals of all requests in this run, by the names of the fields of `HttpClientMetrics`."""

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Set all counters to 0."""
        self.totals = dict.fromkeys(HttpClientMetrics.mesh_fields, 0)

    def snapshot(self) -> HttpClientMetrics:
        """Return the current values."""
        return HttpClientMetrics(*self.totals.values())


COUNTERS: Final = per_run(Counters())
