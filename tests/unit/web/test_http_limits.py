"""The limits, the timeouts of stages and the metrics of the HTTP client, against real servers."""

import gzip
import os
import socket
from collections.abc import Callable, Iterator
from pathlib import Path
from threading import Event
from typing import Any

import pytest
import trio

from meshrt.values import Err, Ok, Variant
from meshrt.web.client import exchange, network
from meshrt.web.client.metrics import COUNTERS
from meshrt.web.client.pool import Pool
from meshrt.web.client.requests import Request
from meshrt.web.client.retries import classify
from tests.support import forking
from tests.support.certificates import TestAuthority
from tests.support.scripted_server import (
    Answer,
    Connection,
    Received,
    Server,
    answer,
    redirect,
    silence,
)

STAGES = ("resolve", "connect", "send", "first_byte", "body")


@pytest.fixture(autouse=True)
def _isolate(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in list(os.environ):
        if name.lower().endswith("_proxy"):
            monkeypatch.delenv(name)
    COUNTERS.clear()


def stall(connection: Connection) -> None:
    connection.wfile.write(answer(200, "tea and cake")[:-9])
    silence(connection)


def respond(request: Received) -> Answer:
    match request.target.split("/")[1:]:
        case ["hops", count] if count != "0":
            return redirect(302, f"/hops/{int(count) - 1}")
        case ["size", size]:
            return answer(200, gzip.compress(b"a" * int(size)), "Content-Encoding: gzip")
        case ["latin"]:
            return answer(200, b"t\xe9", "Content-Type: text/plain; charset=latin-1")
        case ["silent"]:
            return silence
        case ["stall"]:
            return stall
        case _:
            return answer(200, "tea")


@pytest.fixture
def server() -> Iterator[Server]:
    with Server(respond) as started:
        yield started


@pytest.fixture
def deaf_port() -> Iterator[int]:
    """Yield a port whose connections are never accepted or read."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        yield listener.getsockname()[1]


@pytest.fixture
def closed_port() -> Iterator[int]:
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        yield bound.getsockname()[1]


def send(url: str, short: str = "", body: bytes = b"") -> Variant:
    """Send a request with a short timeout for one stage, and long ones for the others."""
    request = Request("POST" if body else "GET", url)
    request.body = body
    request.stage_timeouts = {stage: 50 if stage == short else 120_000 for stage in STAGES}
    return trio.run(exchange.send, Pool(max_idle=0), request)


def counts() -> dict[str, int]:
    return {name: n for name, n in COUNTERS.totals.items() if n and not name.endswith("_micros")}


def assert_times_out(url: str, stage: str, body: bytes = b"") -> None:
    error = f"TIMEOUT_{stage.upper()}: the stage :{stage} took over 50 ms"
    assert send(url, stage, body) == Err(error)
    assert classify("GET", error) == "safe_retry"
    assert counts() | {"response_bytes": 0} == {"requests": 1, "timeouts": 1, "response_bytes": 0}


def resolve_with(monkeypatch: pytest.MonkeyPatch, find: Callable[[], list[int]]) -> None:
    """Resolve every name to the ports of 127.0.0.1 that `find` returns."""

    def look_up(*arguments: Any) -> list[Any]:
        if arguments[-1] & socket.AI_NUMERICHOST:
            raise socket.gaierror(socket.EAI_NONAME, "not numeric")
        return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", ("127.0.0.1", p)) for p in find()]

    monkeypatch.setattr(socket, "getaddrinfo", look_up)


def test_slow_lookup_times_out(monkeypatch: pytest.MonkeyPatch, closed_port: int) -> None:
    is_over = Event()
    resolve_with(monkeypatch, lambda: [closed_port] * is_over.wait(60))
    assert_times_out("http://slow.invalid/", "resolve")
    is_over.set()
    assert COUNTERS.totals["dns_micros"] > 0


def test_connections_that_lose_the_race_are_closed(monkeypatch: pytest.MonkeyPatch) -> None:
    sockets: list[socket.socket] = []
    both_started = trio.Event()

    async def connect(_family: int, _address: object) -> socket.socket:
        sockets.append(sock := socket.socket())
        if len(sockets) == 2:
            both_started.set()
        else:
            await both_started.wait()
        return sock

    monkeypatch.setattr(network, "_connect_to", connect)
    monkeypatch.setattr(network, "_ATTEMPT_DELAY", 0)
    targets = [(socket.AF_INET, ("127.0.0.1", port)) for port in (1, 2)]
    with trio.run(network._connect_to_any, targets) as winner:
        assert len(sockets) == 2
        assert [sock for sock in sockets if sock.fileno() >= 0] == [winner]


def test_slow_connection_times_out(monkeypatch: pytest.MonkeyPatch, deaf_port: int) -> None:
    monkeypatch.setattr(network, "wait_writable", lambda _socket: trio.sleep_forever())
    assert_times_out(f"http://127.0.0.1:{deaf_port}/", "connect")


def test_slow_tls_handshake_times_out(deaf_port: int) -> None:
    assert_times_out(f"https://127.0.0.1:{deaf_port}/", "connect")
    assert COUNTERS.totals["tls_micros"] > 0


def test_unread_request_times_out(deaf_port: int) -> None:
    assert_times_out(f"http://127.0.0.1:{deaf_port}/", "send", bytes(32 << 20))


def test_missing_response_times_out(server: Server) -> None:
    assert_times_out(f"{server.url}/silent", "first_byte")


def test_incomplete_body_times_out(server: Server) -> None:
    assert_times_out(f"{server.url}/stall", "body")


def test_timeout_of_a_stage_ends_with_the_stage(server: Server) -> None:
    request = Request("GET", f"http://127.0.0.1:{server.port}/silent")
    request.stage_timeouts, request.timeout = {"resolve": 1, "body": 1}, 200
    error = "TIMEOUT: no response within 200 ms"
    assert trio.run(exchange.send, Pool(max_idle=0), request) == Err(error)
    assert classify("POST", error) == "unsafe_retry"
    assert counts() == {"requests": 1, "timeouts": 1}


def test_next_address_is_tried_after_a_refusal_or_a_delay(
    monkeypatch: pytest.MonkeyPatch, server: Server, closed_port: int, deaf_port: int
) -> None:
    connect = network._connect_to

    async def connect_unless_deaf(family: int, address: tuple[object, ...]) -> socket.socket:
        if address[1] == deaf_port:
            await trio.sleep_forever()
        return await connect(family, address)

    monkeypatch.setattr(network, "_connect_to", connect_unless_deaf)
    resolve_with(monkeypatch, lambda: [closed_port, deaf_port, server.port])
    assert isinstance(send("http://several.invalid/"), Ok)
    assert counts() == {"requests": 1, "response_bytes": 3}


def test_cancellation_among_parallel_connection_attempts_is_counted(
    monkeypatch: pytest.MonkeyPatch, closed_port: int
) -> None:
    scope = trio.CancelScope()

    async def cancel(*_target: object) -> None:
        scope.cancel()
        await trio.sleep_forever()

    async def ask() -> None:
        with scope:
            await exchange.send(Pool(max_idle=0), Request("GET", "http://several.invalid/"))

    monkeypatch.setattr(network, "_connect_to", cancel)
    resolve_with(monkeypatch, lambda: [closed_port])
    trio.run(ask)
    assert counts() == {"requests": 1, "cancellations": 1}


def test_failures_are_counted_and_classified(
    monkeypatch: pytest.MonkeyPatch, closed_port: int, tmp_path: Path
) -> None:
    def retry_class(url: str) -> str:
        outcome = send(url)
        assert isinstance(outcome, Err)
        return classify("GET", outcome._0)

    def unknown() -> list[int]:
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")

    assert retry_class(f"http://127.0.0.1:{closed_port}/") == "safe_retry"
    with Server(respond, TestAuthority(tmp_path).files("localhost")) as untrusted:
        assert retry_class(untrusted.url) == "do_not_retry"
    resolve_with(monkeypatch, unknown)
    assert retry_class("http://unknown.invalid/") == "safe_retry"
    assert counts() == {"requests": 3, "dns_failures": 1, "connect_failures": 1, "tls_failures": 1}


def run(tmp_path: Path, server: Server, body: str) -> list[str]:
    path = tmp_path / "program.mpl"
    path.write_text(f"""
fn get(path :: String) = Http.build(:get, "{server.url}${{path}}")

fn show(request :: Int) = println("${{Http.send(request).map(fn r -> r.body.length() end)}}")

fn counts() do
  let m = Http.metrics()
  println("${{[m.requests, m.in_flight, m.cancellations, m.timeouts, m.response_bytes]}}")
end

fn main() do{body}end
""")
    done = forking.meshc(["run", str(path)], tmp_path, os.environ)
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout.splitlines()


@pytest.mark.slow
def test_limits_of_size_and_redirects(tmp_path: Path, server: Server) -> None:
    body = """
  show(get("/size/5") |> Http.max_response_bytes(5))
  show(get("/size/6") |> Http.max_response_bytes(5))
  show(get("/size/9000000"))
  println("${get("/size/6") |> Http.max_response_bytes(5) |> Http.download("file")}")
  println("${File.exists("file")}")
  show(get("/hops/20") |> Http.max_redirects(20))
  show(get("/hops/3") |> Http.max_redirects(2))
  show(get("/hops/0") |> Http.max_redirects(0))
  show(get("/hops/1") |> Http.max_redirects(0))
  show(get("/") |> Http.max_redirects(99) |> Http.max_redirects(1))
  println(Hex.encode(Http.send(get("/latin")).unwrap().body_bytes))
  let limited = get("/size/6") |> Http.max_response_bytes(5)
  Http.stream(limited, fn _ -> "" end, fn outcome -> println("${outcome}") end)
"""
    too_large = "Err(the body is larger than 5 bytes)"
    assert run(tmp_path, server, body) == [
        *("Ok(5)", too_large, "Ok(9000000)", too_large, "false"),
        *("Ok(3)", "Err(more than 2 redirects)", "Ok(3)", "Err(more than 0 redirects)", "Ok(3)"),
        *("74e9", too_large),
    ]


@pytest.mark.slow
def test_invalid_limit_fails_without_a_request(tmp_path: Path, server: Server) -> None:
    body = """
  [0, 67108865].map(fn n -> show(get("/") |> Http.max_response_bytes(n)) end)
  [-1, 21].map(fn n -> show(get("/") |> Http.max_redirects(n)) end)
  [0, 120001].map(fn n -> show(get("/") |> Http.stage_timeout(:body, n)) end)
  show(get("/") |> Http.stage_timeout(:total, 5))
  show(7 |> Http.stage_timeout(:body, 5) |> Http.max_redirects(1) |> Http.max_response_bytes(1))
"""
    ranges = [
        ("max_response_bytes", "1 to 67108864", (0, 67108865)),
        ("max_redirects", "0 to 20", (-1, 21)),
        ("stage_timeout", "1 to 120000", (0, 120001)),
    ]
    assert run(tmp_path, server, body) == [
        *(f"Err(Http.{f} must be from {r}, but it is {n})" for f, r, ns in ranges for n in ns),
        "Err(Http.stage_timeout: :total is not one of "
        ":resolve, :connect, :send, :first_byte, :body)",
        "Err(invalid request handle)",
    ]
    assert server.connections == 0


@pytest.mark.slow
def test_metrics_count_requests_streams_and_downloads(tmp_path: Path, server: Server) -> None:
    body = """
  let me = self()
  let done = fn outcome -> send(me, "${outcome}") end
  let next = fn -> receive do text -> println(text) end end
  counts()
  show(get("/hops/2"))
  Http.download(get("/"), "file").unwrap()
  Http.stream(get("/"), fn _ -> "" end, done)
  next()
  counts()
  Http.stream(get("/stall"), fn _ -> "stop" end, done)
  next()
  let stream = Http.stream(get("/stall"), fn text -> [send(me, text)].map(fn _ -> "" end)[0] end)
  next()
  counts()
  Http.cancel(stream)
  Http.cancel(stream)
  counts()
  Http.stream(get("/stall") |> Http.stage_timeout(:body, 500), fn _ -> "" end, done)
  next()
  let waiter = spawn(fn -> show(get("/silent")) end)
  while Http.metrics().in_flight == 0 do Timer.sleep(1) end
  Process.exit(waiter, "kill")
  while Http.metrics().in_flight == 1 do Timer.sleep(1) end
  counts()
  let m = Http.metrics()
  let times = [m.dns_micros, m.connect_micros, m.first_byte_micros]
  println("${times.all(fn n -> n > 0 end)} ${m.total_micros > times.sum()} ${m.tls_micros}")
"""
    assert run(tmp_path, server, body) == [
        *("[0, 0, 0, 0, 0]", "Ok(3)", "Ok(200)", "[3, 0, 0, 0, 9]"),
        *("Err(cancelled)", "tea", "[5, 1, 1, 0, 15]", "[5, 0, 2, 0, 15]"),
        *("Err(TIMEOUT_BODY: the stage :body took over 500 ms)", "[7, 0, 3, 1, 18]", "true true 0"),
    ]
