"""Mesh programs that use Python data libraries and HTTP clients (Trio, asyncio and blocking)."""

import http.server
import json
import os
import socket
import subprocess
import sys
import threading
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, Program, killing_programs
from tests.support import forking
from tests.support.log_lines import without_heads

PROGRAMS = Path(__file__).parent / "programs"


def run(name: str, **environment: str) -> subprocess.CompletedProcess[str]:
    """Run a Mesh program from `programs`."""
    return forking.run(
        [sys.executable, "-m", "meshc", "run", PROGRAMS / f"{name}.mpl"],
        env=os.environ | environment,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


@pytest.mark.external
def test_program_uses_numpy_pandas_and_pydantic() -> None:
    for package in ("numpy", "pandas", "pydantic"):
        pytest.importorskip(package)
    done = run("data")
    assert done.stderr == ""
    assert done.stdout.splitlines() == [
        "[3] 1.25 0.5 [0.0, 1.0, 2.0] true",
        "[0.  0.5 1. ] Err(expected Int, found float64: 1.5)",
        "the same object: true",
        "Ok(%{1.0 => 1.5, 2.0 => 5.0}) Err(KeyError: 'Column not found: nope') "
        "[Row(1.0, 1.0), Row(1.0, 2.0), Row(2.0, 5.0)]",
        "3 mistakes",
        "Order(2, Bo, 3.0) 6.0",
    ]


@pytest.fixture
def address() -> Iterator[str]:
    """Start an HTTP server that responds only once two requests for the same path are pending."""
    barriers: defaultdict[str, threading.Barrier] = defaultdict(lambda: threading.Barrier(2))

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            barriers[self.path].wait(60)
            body = json.dumps({self.path: 2}).encode()
            self.send_response(200)
            self.send_header("content-length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_arguments: object) -> None:
            """Suppress the request log."""

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_address[1]}"
        server.shutdown()


@pytest.mark.external
def test_http_clients_do_not_block_other_processes(address: str) -> None:
    """A call gets its response only if another process sends a request concurrently."""
    for package in ("httpx", "aiohttp", "requests"):
        pytest.importorskip(package)
    with socket.socket() as closed:
        # Bind without listening, so that connections to the port are refused.
        closed.bind(("127.0.0.1", 0))
        port = closed.getsockname()[1]
        done = run("clients", BASE=address, CLOSED=str(port), NO_PROXY="127.0.0.1")
    assert done.stderr == ""
    lines = done.stdout.splitlines()
    names = ("trio", "asyncio", "connection", "kept", "thread")
    assert sorted(line for line in lines if line.startswith("and ")) == sorted(
        f"and %{{/{name} => 2}}" for name in names
    )
    assert [line for line in lines if not line.startswith("and ")] == [
        'trio {"/trio": 2}',
        *(f'{name} Ok({{"/{name}": 2}})' for name in names[1:4]),
        "thread Ok(%{/thread => 2})",
        "trio: ConnectError",
        "asyncio: ClientConnectorError",
        "thread: ConnectionError",
    ]


@pytest.mark.slow
def test_python_code_that_blocks_the_scheduler_is_reported_once() -> None:
    path = PROGRAMS / "holding_up.mpl"
    # The fork server disables this warning.
    command = [*forking.MESHC, "run", str(path)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    assert without_heads(done.stderr).splitlines() == [
        f"Mesh: {path}:{line}: `{name}` is blocking all processes; remove `:here` to run it "
        "in a thread"
        for line, name in ((16, "sleep"), (19, "burn"))
    ]


@pytest.mark.external
def test_python_objects_cannot_be_sent_to_another_node() -> None:
    pytest.importorskip("numpy")
    with killing_programs():
        path = PROGRAMS / "far_arrays.mpl"
        first = Program(path, NAME="first@127.0.0.1:0", COOKIE=COOKIE)
        name = first.match("up (.*)").group(1)
        second = Program(path, NAME="second@127.0.0.1:0", COOKIE=COOKIE, PEER=name)
        reasons = [
            f"cannot send a value of type {cls} to another node"
            for cls in ("ndarray", "OrderedDict")
        ]
        for reason in reasons:
            second.expect(reason)
        second.expect(f"[{name}]")
        status, _, errors = second.end()
        assert status == 0
        assert errors.splitlines() == [
            f"Mesh panic at {path}:{line}: {reason}"
            for line, reason in zip((11, 15), reasons, strict=True)
        ]
        first.expect("got a text")
