"""The start of tracing, which `meshrt.program.startup` calls."""

import os
from threading import get_ident
from typing import Any, NoReturn

from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.extra import load_extra
from meshrt.process.observe.tracing import collector, services
from meshrt.process.observe.tracing.spans import CURRENT, RANDOM, RateLimit, hooks
from meshrt.system import log, settings, tracing_switch
from meshrt.values.panic import StartupFailure


def install() -> None:
    """Start the export, and trace services, jobs and Trio calls. Raises `StartupFailure`."""
    try:
        url, headers = collector.traces_url(), collector.headers()
        collector.check_protocol()
    except settings.InvalidSetting as error:
        _reject(str(error))
    variable = collector.endpoint_variable()
    export = load_extra(variable.name, "meshrt.process.observe.tracing.export")
    try:
        exporter = export.Exporter(url, headers)
    except Exception as error:
        # The SDK raises several types of exceptions for invalid variables.
        _reject(f"an OTEL_* environment variable is invalid: {error}")
    if tracing_switch.was_off():
        log.report(
            "warning",
            settings.LOGGER,
            "tracing was enabled after Mesh modules were imported, so traces will lack spans. "
            f"Set {variable} before you import meshc, meshrt or a Mesh package",
        )
    scheduler.at_shutdown(exporter.flush)
    RANDOM.seed(os.urandom(16))
    hooks.sample = exporter.sample if settings.OTEL_TRACES_SAMPLER.is_set() else RateLimit()
    hooks.attach = export.attach
    log.CONTEXT["trace"] = _log_fields
    services.install()


def _reject(text: str) -> NoReturn:
    log.report("error", "mesh.crash", text)
    raise StartupFailure


def _log_fields() -> dict[str, Any]:
    # Another thread has nothing to do with the process that happens to be running.
    span = CURRENT.get(scheduler.running) if get_ident() == scheduler.thread else None
    return {} if span is None else span.log_fields
