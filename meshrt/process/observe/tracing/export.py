"""The export of spans over OTLP/HTTP, with the OpenTelemetry SDK.

The SDK reads the certificates, timeout, resource and sampler from the standard `OTEL_*` variables.
"""

import logging
import threading
from contextlib import AbstractContextManager, suppress
from math import inf
from time import monotonic
from typing import Any, Final

import trio
from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import Event, ReadableSpan, TracerProvider
from opentelemetry.sdk.trace.export import SpanExportResult
from opentelemetry.sdk.trace.sampling import Decision
from opentelemetry.sdk.util.instrumentation import InstrumentationScope
from opentelemetry.util.re import parse_env_headers

from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.runtime_metrics import SPANS_DROPPED
from meshrt.process.observe.tracing.collector import EXPORT_THREAD, redact_export_logs
from meshrt.process.observe.tracing.spans import FINISHED, Span, take_finished
from meshrt.system.redaction import redact_data

_SPANS_PER_SECOND: Final = 2500
"""The spans that a node exports in a second.

Limit (operating, spans): Further spans wait, and are dropped when their queue is full.
"""

# The export holds the interpreter lock, so it is limited to one batch in each interval of seconds.
_INTERVAL: Final = 0.2
_BATCH: Final = round(_SPANS_PER_SECOND * _INTERVAL)

_FLUSH_TIMEOUT: Final = 3.0
"""The wait of an exiting program for the collector of traces.

Limit (operating, seconds): The remaining spans are lost.
"""

# The minimum seconds between two log lines of the exporter, which reports every failed attempt.
_LOG_INTERVAL: Final = 60.0

_SCOPE: Final = InstrumentationScope("mesh")
_LOGGER: Final = logging.getLogger(OTLPSpanExporter.__module__)


class _LogLimit(logging.Filter):
    """A filter that passes one record in each `_LOG_INTERVAL`."""

    _logged_at = -inf

    def filter(self, record: logging.LogRecord) -> bool:
        if monotonic() - self._logged_at < _LOG_INTERVAL:
            return False
        self._logged_at = monotonic()
        return True


_LOG_LIMIT: Final = _LogLimit()


class Exporter:
    """The thread that sends `FINISHED` to the collector, until `flush` is called.

    `url` and `headers` are the validated values from the module `collector`.
    """

    def __init__(self, url: str, headers: str) -> None:
        self._provider = TracerProvider(shutdown_on_exit=False)
        resource = self._provider.resource
        self._resource = Resource(redact_data(dict(resource.attributes)), resource.schema_url)
        self._exporter = OTLPSpanExporter(url, headers=parse_env_headers(headers, liberal=True))
        self._stopping = threading.Event()
        self._is_over = False
        _LOGGER.addFilter(_LOG_LIMIT)
        redact_export_logs(_LOGGER.name)
        # A daemon thread, so that a hanging collector cannot prevent the exit.
        self._thread = threading.Thread(target=self._run, name=EXPORT_THREAD, daemon=True)
        self._thread.start()

    def sample(self, parent: Span, name: str) -> bool:
        """Ask the sampler that `OTEL_TRACES_SAMPLER` selects."""
        context = trace.set_span_in_context(_as_parent(parent))
        result = self._provider.sampler.should_sample(context, parent.trace[0], name)
        return result.decision is Decision.RECORD_AND_SAMPLE

    async def flush(self) -> None:
        """Send the remaining spans, and stop the thread."""
        self._stopping.set()
        await trio.to_thread.run_sync(self._thread.join, _FLUSH_TIMEOUT, abandon_on_cancel=True)
        # If the thread is still waiting, it must not take the spans of a later run.
        self._is_over = True
        self._exporter.shutdown()  # type: ignore[no-untyped-call, unused-ignore]

    def _run(self) -> None:
        while not self._stopping.wait(_INTERVAL):
            self._send_batch()
        while FINISHED and not self._is_over:
            self._send_batch()

    def _send_batch(self) -> None:
        spans = take_finished(_BATCH)
        if not spans:
            return
        batch = [self._readable(span) for span in spans]
        try:
            result = self._exporter.export(batch)
        except OSError as error:
            # Older releases of the exporter raise if the collector is unreachable.
            _LOGGER.error("cannot export spans: %s", error)
            result = SpanExportResult.FAILURE
        if result is not SpanExportResult.SUCCESS and (token := scheduler.token) is not None:
            # Only the scheduler's thread may write metrics.
            with suppress(trio.RunFinishedError):
                token.run_sync_soon(SPANS_DROPPED.add, (), len(spans))

    def _readable(self, span: Span) -> ReadableSpan:
        attributes: dict[str, Any] = dict(span.attributes or {})
        if span.queue_time is not None:
            attributes["mesh.queue_time"] = span.queue_time / 1e9
        status, events = trace.Status(), []
        if span.error is not None:
            status = trace.Status(trace.StatusCode.ERROR, span.error)
            if span.exception:
                fields = {"exception.type": span.exception, "exception.message": span.error}
                events.append(Event("exception", fields, span.end))
        return ReadableSpan(
            span.name,
            _context(span, span.id),
            _context(span, span.parent_id) if span.parent_id else None,
            self._resource,
            attributes,
            events,
            kind=trace.SpanKind(span.kind),
            status=status,
            start_time=span.start,
            end_time=span.end,
            instrumentation_scope=_SCOPE,
        )


def attach(span: Span) -> AbstractContextManager[object]:
    """Return a context manager in which `span` is the current span of OpenTelemetry's API."""
    return trace.use_span(_as_parent(span))


def _as_parent(span: Span) -> trace.Span:
    return trace.NonRecordingSpan(_context(span, span.id))


def _context(span: Span, span_id: int) -> trace.SpanContext:
    # The `tracestate` is omitted: the SDK logs each invalid one, which any client could trigger.
    trace_id, is_sampled, _ = span.trace
    return trace.SpanContext(trace_id, span_id, False, trace.TraceFlags(int(is_sampled)))
