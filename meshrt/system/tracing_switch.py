"""The environment variables that enable tracing.

A traced layer checks the switch when it is imported, and only then loads its `spans` module.
"""

from meshrt.system import settings
from meshrt.system.run_mode import RUN_MODE

ENDPOINT_VARIABLES = (
    settings.OTEL_EXPORTER_OTLP_TRACES_ENDPOINT,
    settings.OTEL_EXPORTER_OTLP_ENDPOINT,
)
"""The variables that name the collector, in order of precedence."""

_was_off = False


def is_tracing() -> bool:
    """Return whether a collector is configured, and no OpenTelemetry variable disables traces."""
    global _was_off
    if RUN_MODE.is_simulated:
        return False
    is_on = (
        any(variable.is_set() for variable in ENDPOINT_VARIABLES)
        and settings.OTEL_SDK_DISABLED.get().lower() != "true"
        and settings.OTEL_TRACES_EXPORTER.get().lower() != "none"
    )
    _was_off |= not is_on
    return is_on


def was_off() -> bool:
    """Return whether `is_tracing` has ever returned False, so that some layers may be untraced."""
    return _was_off
