"""Every operation frees its payload without the cycle collector, and leaves no cyclic garbage.

The cases are the arms of the functions `run` in the program `operations`. Each gets a large string,
and returns whether its operation succeeded, failed or timed out as planned. The caller stays alive,
as do the actors, services and connections that the case does not stop.
"""

import re
from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest

from meshrt import std
from meshrt.library.functions import LIBRARY
from tests.memory.probed_nodes import CASES, PROGRAM, ProbedNode, probed_nodes
from tests.support.trace_collector import Collector

SLOW = {"processes: job map in workers", "processes: call reaches the default timeout"}

CLIENT_CASES = [
    "durable: call",
    "durable: call with an id",
    "durable: call crashes",
    "durable: call times out",
    "durable: cast",
    "durable: workflow",
    "durable: step crashes",
    "durable: signal",
    "durable: stream",
    "durable: await times out and run is cancelled",
]

# The cases that leave small cycles, which do not refer to the payload.
WITH_CYCLES = {
    # Each call builds a routing table, which a server does only once.
    "web: dispatch",
    "web: dispatch crashes",
    # The cycles are inside `websockets`.
    "web: WebSocket as a pid",
    "web: watch over a WebSocket",
    "web: WebSocket closes",
    "web: polled WebSocket",
    "web: WebSocket handler crashes",
}

# The functions that need no case, by module. They take only names, pids and numbers, build a value
# for another function, or exist only in tests.
WITHOUT_PAYLOAD = {
    "Continuity": "acknowledge_replica authority_status mark_completed submit",
    # The last three are other names for functions of `Service`.
    "Entity": "advance restart cancel delete key",
    "Global": "unregister",
    "Group": "leave local members unsubscribe",
    "HTTP": "admin compress log on_delete on_get on_patch on_post on_put response_bytes "
    "idempotency_key response_with_headers set_cookie static watch_script with_header "
    "request_id response_bytes_with_headers serve_on serve_tls_on",
    "Http": "follow_redirects header query max_redirects max_response_bytes metrics retry_class",
    "Job": "",
    "Lease": "",
    "Name": "register unregister whereis",
    "Node": "disconnect list of ping read_cookie start_client start_client_from_env "
    "start_from_env stop roles with_role",
    "Process": "install_shutdown_signals request_shutdown shutdown_requested "
    "link list register self trap_exit unlink unregister whereis",
    "Service": "",
    "Singleton": "",
    "Supervisor": "child count",
    "Tcp": "",
    "Timer": "now_ms now_us",
    "Watch": "",
    "Workflow": "accept_arguments accept_duration attempt_number commit deprecate_patch handle id "
    "idempotency_key now patched schedules try_cancel",
    "Ws": "allow_origin leave max_message_size protocols",
    "WsClient": "connect_timeout heartbeat_timeout max_message_bytes queue_capacity "
    "reconnect_delay",
}


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[ProbedNode]]:
    with probed_nodes(tmp_path_factory.mktemp("memory")) as started:
        yield started


@pytest.fixture(scope="module")
def client_and_nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[ProbedNode]]:
    with probed_nodes(tmp_path_factory.mktemp("memory"), with_client=True) as started:
        yield started


@pytest.fixture(scope="module")
def production_nodes(
    tmp_path_factory: pytest.TempPathFactory, postgres_server: tuple[Any, str]
) -> Iterator[list[ProbedNode]]:
    """Start nodes that use PostgreSQL and export traces."""
    from tests.support.postgres.databases import database

    with (
        database(*postgres_server) as url,
        closing(Collector()) as collector,
        probed_nodes(
            tmp_path_factory.mktemp("memory"),
            MESH_STORE=url,
            OTEL_EXPORTER_OTLP_ENDPOINT=collector.url,
        ) as started,
    ):
        yield started


def leftovers(nodes: list[ProbedNode], case: str, seconds: float) -> tuple[list[str], list[str]]:
    """Run a case, and return the large blocks and the cyclic garbage that it leaves."""
    for node in nodes:
        node.ask("start")
    is_as_planned = nodes[0].ask(case)
    blocks = [block for node in nodes for block in node.retained(seconds)]
    garbage = [name for node in nodes for name in node.ask("stop")]
    assert is_as_planned
    return blocks, [] if case in WITH_CYCLES else garbage


def assert_frees_payload(nodes: list[ProbedNode], case: str) -> None:
    # The first run on each node imports modules and fills caches, and an entity or a workflow may
    # run on either. A leak, in contrast, repeats.
    assert nodes[0].ask(case)
    for seconds in (0.2, 0.5, 1, 3, 10):
        if (found := leftovers(nodes, case, seconds)) == ([], []):
            break
    assert found == ([], [])


@pytest.mark.slow
@pytest.mark.parametrize(
    "case", [pytest.param(case, marks=pytest.mark.slow) if case in SLOW else case for case in CASES]
)
def test_operation_frees_its_payload(nodes: list[ProbedNode], case: str) -> None:
    assert_frees_payload(nodes, case)


@pytest.mark.slow
@pytest.mark.parametrize("case", CLIENT_CASES)
def test_client_frees_its_payload(client_and_nodes: list[ProbedNode], case: str) -> None:
    assert_frees_payload(client_and_nodes, case)


@pytest.mark.parametrize("case", [case for case in CASES if case not in SLOW])
def test_operation_frees_its_payload_with_postgresql_and_tracing(
    production_nodes: list[ProbedNode], case: str
) -> None:
    assert_frees_payload(production_nodes, case)


@pytest.mark.slow
def test_probe_finds_a_kept_payload(nodes: list[ProbedNode]) -> None:
    blocks, _ = leftovers(nodes, "keep", 0)
    assert any("main.mpl" in block for block in blocks)


@pytest.mark.slow
def test_probe_finds_a_cycle(nodes: list[ProbedNode]) -> None:
    _, garbage = leftovers(nodes, "cycle", 0)
    assert "make_cycle.<locals>.itself" in garbage


@pytest.mark.slow
def test_every_function_has_a_case_or_no_payload() -> None:
    std.load()
    names = {name.partition("/")[0] for name in LIBRARY}
    operations = {name for name in names if name.partition(".")[0] in WITHOUT_PAYLOAD}
    source = "".join(path.read_text() for path in PROGRAM.glob("*.mpl"))
    exempt = {f"{module}.{name}" for module, row in WITHOUT_PAYLOAD.items() for name in row.split()}
    assert operations - set(re.findall(r"\b[A-Z]\w*\.\w+", source)) - exempt == set()
