"""A receiver of the spans that nodes export."""

import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

PARENT = "00f067aa0ba902b7"
KINDS = ("", "INTERNAL", "SERVER", "CLIENT", "PRODUCER", "CONSUMER")


class Collector(ThreadingHTTPServer):
    """An OTLP/HTTP receiver. `spans` has each span with the `service.name` of its node."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Receiver)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.spans: list[tuple[str, Any]] = []
        self.changed = threading.Condition()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def trace(self, trace_id: int, count: int) -> list[tuple[str, Any]]:
        """Wait for `count` spans of a trace, and return them."""

        def found() -> list[tuple[str, Any]]:
            return [each for each in self.spans if each[1].trace_id == trace_id.to_bytes(16)]

        with self.changed:
            assert self.changed.wait_for(lambda: len(found()) >= count, 40), outline(found())
            return found()


class _Receiver(BaseHTTPRequestHandler):
    server: Collector

    def do_POST(self) -> None:
        from opentelemetry.proto.collector.trace.v1 import trace_service_pb2

        body = self.rfile.read(int(self.headers["Content-Length"]))
        with self.server.changed:
            for group in trace_service_pb2.ExportTraceServiceRequest.FromString(
                body
            ).resource_spans:
                name = attributes(group.resource)["service.name"]
                self.server.spans += [(name, span) for span in group.scope_spans[0].spans]
            self.server.changed.notify_all()
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_arguments: object) -> None:
        pass


def attributes(owner: Any) -> dict[str, Any]:
    return {
        each.key: getattr(each.value, each.value.WhichOneof("value")) for each in owner.attributes
    }


def outline(spans: list[tuple[str, Any]], parent: str = PARENT, depth: int = 0) -> list[str]:
    """Return the descendants of `parent` as indented lines, with siblings sorted by their text."""
    trees = [
        [
            f"{'  ' * depth}{span.name} {KINDS[span.kind]} {node}"
            + " error" * bool(span.status.code),
            *outline(spans, span.span_id.hex(), depth + 1),
        ]
        for node, span in spans
        if span.parent_span_id.hex() == parent
    ]
    return [line for tree in sorted(trees) for line in tree]
