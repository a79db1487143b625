"""The environment variables that enable tracing.

A traced layer checks the switch when it is imported, and only then loads its `spans` module.
"""

from __future__ import annotations

import os

ENDPOINT_VARIABLES = ("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_ENDPOINT")
"""The variables that name the collector, in order of precedence."""


def is_tracing() -> bool:
    """Return whether a collector is configured, and no OpenTelemetry variable disables traces."""
    return (
        any(map(os.environ.get, ENDPOINT_VARIABLES))
        and os.environ.get("OTEL_SDK_DISABLED", "").strip().lower() != "true"
        and os.environ.get("OTEL_TRACES_EXPORTER", "").strip().lower() != "none"
    )
