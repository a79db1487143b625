"""Distributed tracing. This package is imported only if `tracing_switch.is_tracing()`.

    spans      spans, the current span of each process, and W3C Trace Context
    services   the spans of calls, casts and jobs
    startup    the plugin that enables tracing for a run
    collector  the collector's URL and headers, and the protection of their credentials
    export     the OTLP export with the OpenTelemetry SDK

The packages `node`, `web`, `sql`, `entities` and `workflows` each have a module `spans`.
"""
