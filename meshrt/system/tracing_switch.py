"""The environment variables that enable tracing.

A traced layer checks the switch when it is imported, and only then loads its `spans` module.
"""

from __future__ import annotations

from meshrt.system import settings

ENDPOINT_VARIABLES = (
    settings.OTEL_EXPORTER_OTLP_TRACES_ENDPOINT,
    settings.OTEL_EXPORTER_OTLP_ENDPOINT,
)
"""The variables that name the collector, in order of precedence."""


def is_tracing() -> bool:
    """Return whether a collector is configured, and no OpenTelemetry variable disables traces."""
    return (
        any(variable.is_set() for variable in ENDPOINT_VARIABLES)
        and settings.OTEL_SDK_DISABLED.get().lower() != "true"
        and settings.OTEL_TRACES_EXPORTER.get().lower() != "none"
    )
