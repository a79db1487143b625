"""Traces of real nodes, as an OTLP collector receives them."""

import json
import os
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from functools import partial
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import pytest

from tests.support import forking
from tests.support.free_ports import free_ports
from tests.support.log_lines import without_times
from tests.support.trace_collector import KINDS, PARENT, Collector, attributes, outline

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "traced_shop.mpl"


def named(spans: list[tuple[str, Any]], name: str) -> Any:
    return next(span for _, span in spans if span.name == name)


def eventually(attempt: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + 60
    while not (result := attempt()):
        assert time.monotonic() < deadline
        time.sleep(0.02)
    return result


class Shop:
    """Two nodes of `PROGRAM`: `shop` serves HTTP and calls `stock`."""

    def __init__(self, directory: Path, stack: ExitStack, traced: tuple[str, ...]) -> None:
        self.collector = stack.enter_context(closing(Collector()))
        self.directory = directory
        self.port, self.ws_port, stock_port, *ports = free_ports(5)
        names = {"stock": f"stock@127.0.0.1:{ports[0]}", "shop": f"shop@127.0.0.1:{ports[1]}"}
        for node, name in names.items():
            env = {"NAME": name, "OTEL_SERVICE_NAME": node, "MESH_LOG_FORMAT": "json"}
            env["PORT"] = f"{self.port if node == 'shop' else stock_port}"
            if node in traced:
                env["OTEL_EXPORTER_OTLP_ENDPOINT"] = self.collector.url
            if node == "shop":
                env |= {"PEER": names["stock"], "WS_PORT": f"{self.ws_port}"}
            with (directory / node).open("w") as output:
                process = forking.Popen(
                    [*forking.MESHC, "run", str(PROGRAM)],
                    cwd=directory,
                    env=os.environ | env,
                    stdout=output,
                    stderr=output,
                )
            stack.callback(process.wait)
            stack.callback(process.kill)
            self._await_output(process, node, "HTTP server")

    def _await_output(self, process: subprocess.Popen[Any], node: str, text: str) -> None:
        eventually(lambda: text in self.output(node) or process.poll() is not None)
        assert process.poll() is None, self.output(node)

    def output(self, node: str) -> str:
        return (self.directory / node).read_text()

    def get(self, path: str, trace_id: int, **headers: str) -> str:
        headers["TraceParent"] = f"00-{trace_id:032x}-{PARENT}-01"
        with closing(HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
            connection.request("GET", path, headers=headers)
            return connection.getresponse().read().decode()


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    with ExitStack() as stack:
        yield Shop(tmp_path_factory.mktemp("shop"), stack, ("shop", "stock"))


SALE = [
    "GET /sell/:item SERVER shop",
    "  Till.sell SERVER shop",
    "    Stock.take CLIENT shop",
    "      Stock.take SERVER stock",
    "        Audit.note CONSUMER shop",
    "        SELECT CLIENT stock",
]


def test_trace_follows_calls_nodes_sql_and_casts(shop: Shop) -> None:
    shop.get("/sell/tea", 1)
    spans = shop.collector.trace(1, len(SALE))
    assert outline(spans) == SALE
    assert attributes(named(spans, "SELECT"))["db.query.text"] == "select ?"
    assert attributes(named(spans, "GET /sell/:item"))["http.response.status_code"] == 200
    assert "mesh.queue_time" in attributes(named(spans, "Till.sell"))
    eventually(lambda: f"{1:032x}" in shop.output("shop"))
    (line,) = (json.loads(each) for each in shop.output("shop").splitlines() if f"{1:032x}" in each)
    assert (line["message"], line["span_id"]) == (
        "noted tea",
        named(spans, "Audit.note").span_id.hex(),
    )


def test_concurrent_requests_keep_their_own_traces(shop: Shop) -> None:
    with ThreadPoolExecutor(100) as pool:
        list(pool.map(lambda trace_id: shop.get("/sell/tea", trace_id), range(100, 200)))
    for trace_id in range(100, 200):
        assert outline(shop.collector.trace(trace_id, len(SALE))) == SALE


def test_trace_follows_remote_functions_jobs_http_and_python(shop: Shop) -> None:
    seen_by_python = shop.get("/others", 2)
    spans = shop.collector.trace(2, 11)
    assert outline(spans) == [
        "GET /others SERVER shop",
        "  GET CLIENT shop error",
        "    GET SERVER shop",
        "  Till.count SERVER shop",
        "  Till.count SERVER shop",
        "  half CLIENT shop",
        "    half SERVER stock",
        "  half CLIENT shop error",
        "    half SERVER stock error",
        "  pack INTERNAL shop",
        "  packer CONSUMER shop",
    ]
    assert seen_by_python == named(spans, "pack").span_id.hex()
    assert attributes(named(spans, "packer")) == {"shop.box": "small"}
    assert "secret" not in str(spans)


def test_panic_of_a_handler_is_an_exception_event(shop: Shop) -> None:
    shop.get("/panic", 3)
    ((_, span),) = shop.collector.trace(3, 1)
    assert attributes(span)["http.response.status_code"] == 500
    assert attributes(span.events[0])["exception.message"] == "division by zero"


def test_crash_report_of_a_service_has_the_span_of_the_call(shop: Shop) -> None:
    shop.get("/crash", 5)
    span = named(shop.collector.trace(5, 2), "Till.share")

    def reports() -> list[dict[str, Any]]:
        # The last line may be incomplete.
        lines = [each for each in shop.output("shop").split("\n")[:-1] if "mesh.crash" in each]
        return [each for each in map(json.loads, lines) if each.get("process") == "Till"]

    (report,) = eventually(reports)
    assert (report["trace_id"], report["span_id"]) == (f"{5:032x}", span.span_id.hex())


def test_trio_and_asyncio_functions_see_the_current_span(shop: Shop) -> None:
    seen = shop.get("/awaited", 6).split()
    spans = shop.collector.trace(6, 3)
    assert seen == [named(spans, name).span_id.hex() for name in ("trio", "asyncio")]


def test_trace_follows_a_streamed_request(shop: Shop) -> None:
    assert shop.get("/streamed", 7) == "true"
    assert outline(shop.collector.trace(7, 3)) == [
        "GET /streamed SERVER shop",
        "  GET CLIENT shop error",
        "    GET SERVER shop",
    ]


@pytest.mark.external
def test_postgres_statements_are_spans_without_their_parameters(shop: Shop, postgres: str) -> None:
    assert shop.get("/postgres", 8, database=postgres) == "Ok(0)"
    spans = shop.collector.trace(8, 4)
    # The successful query reads the settings of the new connection.
    assert outline(spans)[1:] == [
        "  CREATE CLIENT shop",
        "  SELECT CLIENT shop",
        "  SELECT CLIENT shop error",
    ]
    (failed,) = (attributes(span) for _, span in spans if span.status.code)
    assert failed == {"db.system.name": "postgresql", "db.query.text": "select $1::int"}
    assert "secret" not in str(spans)


def test_trace_follows_a_clustered_route_to_either_node(shop: Shop) -> None:
    trace_ids = iter(range(200_000, 300_000))

    def trace_on(node: str) -> int:
        trace_id = next(trace_ids)
        return trace_id if shop.get("/anywhere", trace_id) == node else 0

    # Until `stock` offers the route, `shop` runs the handler without a call.
    for node in ("stock", "shop"):
        assert outline(shop.collector.trace(eventually(partial(trace_on, node)), 4)) == [
            "GET /anywhere SERVER shop",
            "  HTTP.clustered CLIENT shop",
            f"    HTTP.clustered SERVER {node}",
            f"      anywhere INTERNAL {node}",
        ]


def test_trace_follows_local_and_remote_entity_calls(shop: Shop) -> None:
    trace_ids = iter(range(1000, 100_000))

    def nodes_of_turns() -> set[str]:
        trace_id = next(trace_ids)
        contexts = shop.get("/deposits", trace_id).split(",")
        assert len(contexts) == 40
        turns = {context.split("-")[2] for context in contexts}

        # A turn may run again while its shard moves, so the number of spans is not known.
        def complete_outline() -> list[str]:
            spans = shop.collector.trace(trace_id, 81)
            found = {span.span_id.hex() for _, span in spans if KINDS[span.kind] == "SERVER"}
            return outline(spans) if turns <= found else []

        lines = eventually(complete_outline)
        assert lines.count("  Account.deposit CLIENT shop") == 40
        return {line.split()[2] for line in lines if line.startswith("    Account.deposit SERVER")}

    # One node owns all shards at first.
    eventually(lambda: nodes_of_turns() == {"shop", "stock"})


def test_trace_follows_clustered_work(shop: Shop) -> None:
    assert shop.get("/ship", 4) == "true"
    eventually(
        lambda: any(line.startswith("  ship CONS") for line in outline(shop.collector.trace(4, 4)))
    )


def test_websocket_message_starts_a_trace(shop: Shop) -> None:
    from websockets.sync.client import connect

    with connect(f"ws://127.0.0.1:{shop.ws_port}", proxy=None, open_timeout=60) as connection:
        connection.send("text")
        trace_id = int(str(connection.recv(60)).split("-")[1], 16)
    assert outline(shop.collector.trace(trace_id, 1), "") == ["WebSocket message CONSUMER shop"]


def test_each_frame_starts_a_trace_in_the_owner(shop: Shop) -> None:
    from websockets.sync.client import connect

    with connect(f"ws://127.0.0.1:{shop.port}/live", proxy=None, open_timeout=60) as connection:
        connection.send("first")
        connection.send(b"second")
        for _ in range(2):
            trace_id = int(str(connection.recv(60)).split("-")[1], 16)
            spans = outline(shop.collector.trace(trace_id, 2), "")
            assert spans == ["WebSocket message CONSUMER shop", "  answer INTERNAL shop"]


def test_traced_node_calls_an_untraced_node(tmp_path: Path) -> None:
    with ExitStack() as stack:
        shop = Shop(tmp_path, stack, ("shop",))
        assert shop.get("/sell/tea", 1) == "0"
        assert outline(shop.collector.trace(1, 3)) == SALE[:3]


def run_spans(
    directory: Path, count: int, *, flush_timeout: float = 50, **env: str
) -> subprocess.CompletedProcess[str]:
    """Run a program that creates `count` spans, and has `flush_timeout` seconds to export them."""
    loop = f'for _ in 0..{count} do\n    Trace.span("a", fn -> 1 end)\n  end'
    source = f"fn main() do\n  {loop}\n  ()\nend\n"
    (directory / "main.mpl").write_text(source)
    constants = {
        "meshrt.process.observe.tracing.export._FLUSH_TIMEOUT": flush_timeout,
        "meshrt.process.lifecycle._FLUSH_SECONDS": 3600,
    }
    command = [*forking.meshc_with(constants), "run", "main.mpl"]
    options: dict[str, Any] = {"capture_output": True, "text": True, "timeout": 60}
    return forking.run(command, cwd=directory, env=os.environ | env, **options)


@pytest.mark.parametrize(("sampler", "count"), [("always_on", 600), ("always_off", 0)])
def test_exit_flushes_the_spans_that_the_sampler_chose(
    tmp_path: Path, sampler: str, count: int
) -> None:
    with closing(Collector()) as collector:
        done = run_spans(
            tmp_path, 600, OTEL_EXPORTER_OTLP_ENDPOINT=collector.url, OTEL_TRACES_SAMPLER=sampler
        )
    assert (done.returncode, done.stderr, len(collector.spans)) == (0, "", count)


def test_hanging_collector_does_not_prevent_the_exit(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        url = f"http://127.0.0.1:{silent.getsockname()[1]}"
        done = run_spans(
            tmp_path,
            10,
            flush_timeout=0.1,
            OTEL_EXPORTER_OTLP_ENDPOINT=url,
            OTEL_EXPORTER_OTLP_TIMEOUT="3600000",
        )
    assert (done.returncode, "Traceback" in done.stderr) == (0, False)


def test_invalid_endpoint_stops_the_start(tmp_path: Path) -> None:
    done = run_spans(tmp_path, 1, OTEL_EXPORTER_OTLP_ENDPOINT="localhost:4318")
    assert done.returncode == 1
    assert (
        without_times(done.stderr)
        == "[error] OTEL_EXPORTER_OTLP_ENDPOINT must be a URL, such as http://localhost:4318\n"
    )


def test_export_error_does_not_show_the_query_of_the_endpoint(tmp_path: Path) -> None:
    [port] = free_ports(1)
    done = run_spans(
        tmp_path,
        1,
        OTEL_EXPORTER_OTLP_ENDPOINT=f" http://127.0.0.1:{port}?key=SECRET ",
        OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=" ",
        OTEL_EXPORTER_OTLP_TIMEOUT="2",
    )
    assert "/v1/traces?***" in done.stderr
    assert "SECRET" not in done.stderr
