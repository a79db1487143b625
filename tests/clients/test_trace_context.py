"""The trace of a Python client's caller."""

import sys
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from meshrt.cluster.clients.client.trace_context import current_context
from meshrt.python import connect, disconnect
from tests.clients.bank_nodes import COOKIE, BankNode
from tests.support.trace_collector import PARENT, Collector, outline

trace = pytest.importorskip("opentelemetry.trace")


def in_span(trace_id: int) -> Any:
    state = trace.TraceState([("vendor", "1")])
    context = trace.SpanContext(trace_id, int(PARENT, 16), False, trace.TraceFlags(1), state)
    return trace.use_span(trace.NonRecordingSpan(context))


def test_context_is_that_of_the_current_span(monkeypatch: pytest.MonkeyPatch) -> None:
    with in_span(7):
        assert current_context(None) == f"00-{7:032x}-{PARENT}-01 vendor=1"
    assert current_context(None) == ""
    monkeypatch.delitem(sys.modules, "opentelemetry.trace")
    assert current_context(None) == "" and "opentelemetry.trace" not in sys.modules


@pytest.mark.slow
def test_turn_and_run_continue_the_trace(package: Any, tmp_path: Path) -> None:
    pytest.importorskip("opentelemetry.exporter.otlp.proto.http")
    with closing(Collector()) as collector:
        settings = {"OTEL_EXPORTER_OTLP_ENDPOINT": collector.url, "OTEL_SERVICE_NAME": "bank"}
        node = BankNode(tmp_path, "bank", 0, **settings)
        try:
            connect(node.address, cookie=COOKIE, timeout=60_000)
            with in_span(1):
                package.Account.deposit("ann", 1)
            with in_span(2):
                run = package.grant.start("grant", "ann", 1)
            run.signal(package.approval(), False)
            assert outline(collector.trace(1, 3)) == [
                "client entity.call SERVER bank",
                "  Account.deposit CLIENT bank",
                "    Account.deposit SERVER bank",
            ]
            # The start has three spans, and the run has its own and that of its wait.
            assert "workflow grant" in [span.name for _, span in collector.trace(2, 5)]
        finally:
            disconnect()
            node.kill()
