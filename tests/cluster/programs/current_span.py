"""The current span of OpenTelemetry's API, for `traced_shop.mpl`."""

from opentelemetry import trace


def span_id() -> str:
    return f"{trace.get_current_span().get_span_context().span_id:016x}"


async def async_span_id() -> str:
    return span_id()
