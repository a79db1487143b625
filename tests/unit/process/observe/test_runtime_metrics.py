"""The values of the runtime's metrics."""

import json
import os
import signal
import socket
import subprocess
import sys
from collections.abc import Callable, Generator
from pathlib import Path
from time import monotonic
from typing import Any

import pytest
import trio

from meshrt.cluster.admin import metrics as node_metrics
from meshrt.cluster.clients.gateway.server import ClientServer
from meshrt.cluster.node import api
from meshrt.durable.entities import runtime
from meshrt.durable.entities.definition import EntityType
from meshrt.process.api import Process, scheduler, spawn
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.reason import KILLED
from meshrt.process.core.suspending import Suspending, call
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.observe import collection, health, metrics, runtime_metrics, timing
from meshrt.process.sockets.reactor import current_reactor
from meshrt.program.startup import run
from meshrt.sql import pool
from meshrt.web.http.connection import HttpConnection, Server
from meshrt.web.http.metrics import measure
from meshrt.web.http.middleware import access_log
from meshrt.web.http.request_parser import Request, RequestParser
from meshrt.web.http.response import Response
from meshrt.web.http.response_writer import render
from meshrt.web.http.routes import Router, Routes
from tests.support import forking
from tests.unit.cluster.state.node_lab import Lab, entry

Steps = Generator[Any, Any, Any]


def result_of(body: Callable[[Process], Steps]) -> Any:
    results = []

    def main(me: Process) -> Steps:
        results.append((yield from body(me)))

    assert run(main, halt=True) == 0
    return results[0]


def flattened(families: list[dict[str, Any]]) -> dict[str, float]:
    """Return each value, or count of a histogram, under the name and the label values."""
    return {
        " ".join([family["name"], *labels]): value["counts"][-1] if family["buckets"] else value
        for family in families
        for labels, value in family["series"]
    }


def scrape(me: Process) -> Steps:
    return flattened((yield from me.trio(collection.collect)))


def until(me: Process, condition: Callable[[], object]) -> Steps:
    while not condition():
        yield from me.sleep(1)


SCRAPER = """import json
from meshrt.process.observe.collection import collect

async def scrape():
    return json.dumps(await collect())
"""

PROGRAM = """@python("scraper.scrape", :trio) fn scrape() -> String

let packing = Metric.histogram("packing_seconds", "Time to pack.", [], [1.0])

service Till do
  fn init() = 0
  call Divide(n :: Int) :: Int do |state| (state, 1 / n) end
  call Hang() :: Int do |state|
    Timer.sleep(10000000)
    (state, 0)
  end
end

actor worker(parent :: Pid<Int>) do
  send(parent, 0)
  receive do
    n -> println("${1 / n}")
  end
end

actor deaf() do
  receive do
    -1 -> ()
  end
end

fn give_up() -> Int!String = Err("no")

supervisor Shop(parent :: Pid<Int>) do
  child worker do
    start: fn -> spawn(worker, parent) end
  end
end

actor scenario() do
  let shop = spawn(Shop, self())
  receive do
    _ -> ()
  end
  send(Supervisor.child(shop, "worker"), 0)
  receive do
    _ -> ()
  end
  let _ = Service.attempt(fn -> Till.divide(Till.start(), 0) end)
  let _ = Service.attempt(fn -> Till.hang(Till.start(), timeout: 1) end)
  let quitter = spawn(give_up)
  let anonymous = spawn(fn -> println("${1 / List.length(List.tail([0]))}") end)
  while Process.alive(quitter) or Process.alive(anonymous) do
    Timer.sleep(1)
  end
  for count in [2, 3] do
    let pid = spawn(deaf)
    for n in 0..count do
      send(pid, n)
    end
  end
  Metric.time(packing, [], fn -> Timer.sleep(1) end)
  send(Process.whereis("missing"), 1)
  println(scrape())
  exit(0)
end

fn main() do
  let _ = spawn(scenario)
end
"""


@pytest.mark.slow
def test_process_metrics_are_labelled_by_definition(tmp_path: Path) -> None:
    (tmp_path / "scraper.py").write_text(SCRAPER)
    (tmp_path / "main.mpl").write_text(PROGRAM)
    done = forking.meshc(["run", "main.mpl"], tmp_path, dict(os.environ), late_preemption=True)
    assert done.returncode == 0, done.stderr
    line = PROGRAM.partition("let anonymous")[0].count("\n") + 1
    expected = {
        f"mesh_crashes_total Main.closure:{line}": 1,
        "mesh_crashes_total Main.worker": 1,
        "mesh_crashes_total Main.Till": 1,
        "mesh_crashes_total Main.give_up": 1,
        "mesh_crashes_total Main.deaf": 0,
        "mesh_restarts_total Main.worker": 1,
        "mesh_call_timeouts_total Main.Till": 1,
        "mesh_dead_letters_total null_pid": 1,
        "mesh_processes Main.deaf": 2,
        "mesh_mailbox_messages Main.deaf": 5,
        "mesh_mailbox_longest Main.deaf": 3,
        "mesh_spawned_total": 11,
        "packing_seconds": 1,
    }
    found = flattened(json.loads(done.stdout))
    assert {name: found.get(name) for name in expected} == expected


def test_a_large_census_lets_processes_run_and_is_reused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runtime_metrics, "_BATCH_SIZE", 10)
    monkeypatch.setattr(collection, "_SMALL_CENSUS", 20)
    monkeypatch.setattr(collection, "_CENSUS_LIFETIME", 1000)

    def body(me: Process) -> Steps:
        for _ in range(29):
            spawn(Process.receive)
        pauses = list(collection._census_samples()).count(None)
        spawn(Process.receive)
        return pauses, (yield from scrape(me))["mesh_processes "]

    assert result_of(body) == (3, 30)


def test_scheduler_figures_count_runnable_processes_and_timers(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(collection, "thread_time", lambda: 1.5)

    def read() -> list[float]:
        samples = {metric.name: value for metric, _, value in collection._scheduler_samples()}
        assert samples["mesh_scheduler_cpu_seconds_total"] == 1.5
        return [samples["mesh_runnable_processes"], samples["mesh_timers"]]

    def body(me: Process) -> Steps:
        yield from me.sleep(1)
        # A timer signal would add an entry of its own to the run queue.
        handler = signal.signal(signal.SIGALRM, lambda *_: None)
        before = read()
        for _ in range(3):
            spawn(Process.receive)
        me.start_timer(10**7)
        after = read()
        signal.signal(signal.SIGALRM, handler)
        me.stop_timer()
        return [new - old for old, new in zip(before, after, strict=True)]

    assert result_of(body) == [3, 1]


def test_utilization_and_lag_follow_the_clocks(monkeypatch: pytest.MonkeyPatch) -> None:
    windows = [(0.0, 10.0)]
    monkeypatch.setattr(timing, "_schedule_probe", lambda *window: windows.append(window))

    def probe(now: float, cpu_time: float) -> Any:
        monkeypatch.setattr(timing, "monotonic", lambda: now)
        monkeypatch.setattr(timing, "thread_time", lambda: cpu_time)
        timing._probe(now - 0.25, *windows[-1])
        return runtime_metrics.UTILIZATION.series[()]

    def body(me: Process) -> Steps:
        yield from me.sleep(0)
        timing._deadline.value = 4.0
        clocks = [(0.5, 10.5), (2.0, 10.5), (2.5, 11.0), (3.0, 11.5), (4.0, 12.5)]
        return [probe(*each) for each in clocks], runtime_metrics.LAG.series[()][-1]

    # The last probe finds that timing has expired.
    assert result_of(body) == ([0, 0.25, 0.25, 1.0, 0], 5 * 0.25)


def test_cluster_metrics_count_names_conflicts_and_bytes() -> None:
    def body(me: Process) -> Steps:
        lab = Lab()
        clients = ClientServer(print)
        clients.request_count, clients.dropped_count = 5, 4
        node_metrics.measure(lab.cluster, clients)
        lab.register("both", 1)
        lab.register("own", 2)
        peer = lab.peer("z@h", 1, entry("both", "z@h"), entry("other", "z@h", registration=2))
        peer.sent_bytes, peer.received_bytes, peer.queued_bytes = 10, 20, 30
        return (yield from scrape(me))

    expected = {
        "mesh_cluster_peers": 1,
        "mesh_global_names": 3,
        "mesh_client_requests_total": 5,
        "mesh_clients_dropped_total": 4,
        "mesh_global_conflicts_total": 1,
        "mesh_peer_sent_bytes_total z@h": 10,
        "mesh_peer_received_bytes_total z@h": 20,
        "mesh_peer_queued_bytes z@h": 30,
    }
    found = result_of(body)
    assert {name: found.get(name) for name in expected} == expected


def serve(router: Router) -> Server:
    find = Routes(router).find
    server = Server(current_reactor(), RequestParser(find))
    measure(server, find)
    return server


def request(me: Process, server: Server, line: str) -> Steps:
    read = server.parser.read(f"{line} HTTP/1.1\r\nHost: a\r\n\r\n".encode())
    assert read is not None
    asked = Request(read[0], type("Origin", (), {"address": ""}))
    render((yield from call(me, asked.head.handler, asked)), asked)


ROUTER = Router().with_route(None, "/items/:id", lambda _request: Response(200, "", ()))


def durations() -> dict[str, float]:
    found = flattened([runtime_metrics.HTTP_DURATION.snapshot()])
    return {name.partition(" ")[2]: count for name, count in found.items()}


@pytest.mark.slow
def test_10000_paths_and_methods_give_four_series() -> None:
    def body(me: Process) -> Steps:
        timing.enable_timing()
        server = serve(ROUTER)
        for n in range(2500):
            for line in (f"GET /items/{n}", f"M{n} /items/x{n}", f"PUT /{n}", f"N{n} /x{n}"):
                yield from request(me, server, line)
        return durations()

    series = ["GET /items/:id 200", "_OTHER /items/:id 200", "PUT  404", "_OTHER  404"]
    assert result_of(body) == dict.fromkeys(series, 2500)


def test_timing_starts_and_expires_on_a_running_server(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(timing, "_PROBE_INTERVAL", 0.001)

    def body(me: Process) -> Steps:
        # The access log uses the same callback for the status.
        server = serve(ROUTER.with_middleware(Suspending(access_log)))
        plain = server.parser
        yield from request(me, server, "PUT /items/1")
        timing.enable_timing(0)
        yield from request(me, server, "GET /items/1")
        yield from until(me, lambda: server.parser is plain)
        yield from request(me, server, "POST /items/1")
        lag = (yield from scrape(me))["mesh_scheduler_lag_seconds"]
        return durations(), lag, len(scheduler.timers)

    assert result_of(body) == ({"GET /items/:id 200": 1}, 1, 0)


def test_a_short_period_does_not_end_permanent_timing(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(timing, "_PROBE_INTERVAL", 0.001)

    def body(me: Process) -> Steps:
        states: list[bool] = []
        timing.follow_timing(states.append)
        timing.enable_timing()
        timing.enable_timing(0)
        lag = runtime_metrics.LAG.series[()]
        yield from until(me, lambda: sum(lag[:-1]) >= 3 or len(states) > 2)
        return states

    assert result_of(body) == [False, True]


def test_a_request_is_active_until_its_response_is_written() -> None:
    def body(me: Process) -> Steps:
        def handle(process: Process, _request: Request) -> Steps:
            me.send(process)
            yield from process.receive()
            me.send(None)
            return Response(200, "", ())

        ours, theirs = socket.socketpair()
        with ours, theirs:
            ours.setblocking(False)
            theirs.sendall(b"GET / HTTP/1.1\r\nHost: a\r\n\r\n")
            server = serve(Router().with_route(None, "/", Suspending(handle)))
            connection = HttpConnection(server, ours)
            handler = yield from me.receive()
            during = yield from scrape(me)
            handler.send(None)
            yield from me.receive()
            yield from until(me, lambda: handler.awaiting is connection)
            after = yield from scrape(me)
            connection.close()
        return [each["http_server_active_requests"] for each in (during, after)]

    assert result_of(body) == [1, 0]


def test_responses_that_the_server_generates_are_counted_once() -> None:
    def killed(process: Process, _request: Request) -> Steps:
        process.interrupt(KILLED)
        yield from process.receive()

    def upload(process: Process, request: Request) -> Steps:
        yield from request.origin.piece(process)

    router = (
        ROUTER.with_route("GET", "/panic", lambda _request: 1 // 0)
        .with_route("GET", "/invalid", lambda _request: Response(7, "", ()))
        .with_route("GET", "/killed", Suspending(killed))
        .with_route("PUT", "/upload", Suspending(upload), upload=10)
    )
    requests = [
        *(f"GET /{path} HTTP/1.1\r\nHost: a\r\n\r\n" for path in ("panic", "invalid", "killed")),
        "GET / HTTP/2.0\r\n\r\n",
        "GET /items/1 HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/2.0\r\n\r\n",
        "GET / HT",
        "PUT /upload HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\n",
    ]

    def body(me: Process) -> Steps:
        timing.enable_timing()
        server = serve(router)
        for text in requests:
            ours, theirs = socket.socketpair()
            with ours, theirs:
                ours.setblocking(False)
                theirs.sendall(text.encode())
                connection = HttpConnection(server, ours)
                process = connection.process
                yield from until(me, lambda at=process: not (at and at.alive) or at.awaiting)
                connection.overdue(0)
                connection.close()
                yield from until(me, lambda at=process: not (at and at.alive))
        return durations()

    assert result_of(body) == {
        **dict.fromkeys(["GET /panic 500", "GET /invalid 500", "GET /killed 500"], 1),
        **dict.fromkeys(["GET /items/:id 200", "_OTHER  408", "PUT /upload 408"], 1),
        "_OTHER  505": 2,
    }


def test_full_request_histogram_keeps_the_status(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(metrics, "MAX_SERIES", 1)

    def body(me: Process) -> Steps:
        yield from me.sleep(0)
        for route, status in ("/a", "200"), ("/a", "500"), ("/b", "500"):
            runtime_metrics.HTTP_DURATION.observe(("GET", route, status), 0)
        return durations()

    assert result_of(body) == {"GET /a 200": 1, "_other _other 500": 2}


def test_pool_metrics_count_connections_waiters_and_timeouts() -> None:
    def body(me: Process) -> Steps:
        opened = (yield from pool.open_pool(me, "sqlite::memory:", 1, 1, 10**7))._0
        _held = yield from opened.checkout(me)
        spawn(opened.checkout)
        yield from until(me, lambda: opened._waiters)
        opened._seconds = 0
        # Waiters share a timer, which the first one has set far ahead.
        opened._waiters._start_timer(0)
        yield from opened.checkout(me)
        return {name: value for name, value in (yield from scrape(me)).items() if "db_" in name}

    assert result_of(body) == {
        "db_client_connections sqlite::memory: idle": 0,
        "db_client_connections sqlite::memory: used": 1,
        "db_client_connection_pending_requests sqlite::memory:": 1,
        "db_client_connection_timeouts_total sqlite::memory:": 1,
    }


@pytest.mark.parametrize(
    ("url", "name"),
    [
        ("postgres://ann:secret@db:5432/shop?password=secret", "db:5432/shop"),
        ("postgres://ann:se/cr?et@db/shop", "postgresql"),
        ("postgres://db/shop?password=s@ecret", "postgresql"),
        ("host=db password=secret", "postgresql"),
        ("sqlite:/home/ann/shop.db", "sqlite:shop.db"),
    ],
)
def test_a_pool_name_has_no_password_or_directory(url: str, name: str) -> None:
    assert pool._name_of(url) == name


def test_entity_metrics_follow_turns_failures_and_fencing(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(TEST_MODE, "is_active", True)
    monkeypatch.setattr(runtime, "TYPES", {})
    monkeypatch.setenv("MESH_LEASE_MS", "10000000")
    counter = EntityType("Main.Counter", lambda _me, _key: 0, key_type="Int", state_type="Int")
    add = counter.call("add", lambda _me, count: (count + 1, count + 1))
    fail = counter.cast("fail", lambda _me, count: 1 // 0)

    def hang(me: Process, _count: int) -> Steps:
        yield from me.receive()

    def relay(_me: Process, count: int) -> Steps:
        yield from fail(_me, 2)
        return count, None

    hang_call = counter.call("hang", hang, suspends=True)
    relay_call = counter.call("relay", relay, suspends=True)

    def body(me: Process) -> Steps:
        yield from add(me, 1)
        first = yield from scrape(me)
        yield from relay_call(me, 1)
        yield from until(me, lambda: runtime_metrics.ENTITY_FAILED.series)
        driver = runtime.current_driver()
        callers = [spawn(hang_call, 1), spawn(hang_call, 1)]
        entities = driver.host.owner.entities.values()
        yield from until(me, lambda: sum(each.pending for each in entities) == 2)
        second = yield from scrape(me)
        for caller in callers:
            caller.interrupt(KILLED)
        row = driver.host.membership.me
        yield from me.trio(runtime.sandbox().store.evict, row.id, row.seq)
        spawn(add, 3)
        yield from until(me, lambda: runtime_metrics.ENTITY_FENCED.series[()])
        third = yield from scrape(me)
        driver.stop()
        return first, second, third

    first, second, third = result_of(body)
    assert first["mesh_entities_active Main.Counter"] == 1
    assert first["mesh_entity_shards Main.Counter"] == 256
    assert first["mesh_entity_shard_moves_total acquired"] == 256
    assert first["mesh_entity_commit_duration_seconds"] == 1
    assert first["mesh_entity_commit_batch_size"] == 1
    assert second["mesh_entity_failed_messages_total Main.Counter"] == 1
    assert second["mesh_entity_queued_requests Main.Counter"] == 2
    assert third["mesh_entity_fenced_total"] == 1
    assert third["mesh_entity_shard_moves_total lost"] == 256


def test_entity_metrics_count_timeouts_and_released_shards(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(TEST_MODE, "is_active", True)
    monkeypatch.setattr(runtime, "TYPES", {})
    monkeypatch.setenv("MESH_LEASE_MS", "10000000")
    gate = EntityType("Main.Gate", lambda _me, _key: 0, key_type="Int", state_type="Int")
    waiting: list[Process] = []

    def wait(me: Process, state: int) -> Steps:
        waiting.append(me)
        yield from me.receive()
        return state, None

    wait_call = gate.call("wait", wait, suspends=True)

    def body(me: Process) -> Steps:
        spawn(lambda caller: wait_call(caller, 1, timeout=10**7))
        yield from until(me, lambda: waiting)
        with pytest.raises(CallFailed, match="timed out"):
            yield from wait_call(me, 1, timeout=1)
        waiting[0].send(None)
        driver = runtime.current_driver()
        yield from until(me, lambda: not driver.host.caller.calls)
        driver.host.is_closed = True
        driver.host.rebalance(monotonic())
        yield from me.trio(driver.until, lambda: not driver.host.held)
        return (yield from scrape(me))

    found = result_of(body)
    assert found["mesh_call_timeouts_total Main.Gate"] == 1
    assert found["mesh_entity_shard_moves_total released"] == 256
    assert not found.get("mesh_entity_shard_moves_total lost")


PEER = """fn main() do
  let _ = Node.start("b@127.0.0.1:0", "a cookie that is long enough")
  let _ = Node.connect(Env.get("SEED", ""))
end
"""


@pytest.mark.slow
def test_a_killed_peer_counts_as_lost(tmp_path: Path) -> None:
    (tmp_path / "peer.mpl").write_text(PEER)

    def body(me: Process) -> Steps:
        yield from api.start(me, "a@127.0.0.1:0", "a cookie that is long enough")
        cluster = CURRENT_NODE.value.cluster
        command = [sys.executable, "-m", "meshc", "run", "peer.mpl"]
        with subprocess.Popen(
            command, cwd=tmp_path, env={**os.environ, "SEED": cluster.name}
        ) as peer:
            try:
                yield from until(me, lambda: cluster.nodes() or peer.poll() is not None)
                (name,) = cluster.nodes()
                connected = yield from scrape(me)
            finally:
                peer.kill()
        yield from until(me, lambda: not cluster.nodes())
        return name, connected, (yield from scrape(me))

    name, connected, lost = result_of(body)
    assert [each["mesh_cluster_peers"] for each in (connected, lost)] == [1, 0]
    assert [each[f"mesh_peer_losses_total {name}"] for each in (connected, lost)] == [0, 1]
    assert connected[f"mesh_peer_received_bytes_total {name}"] > 0


WEBSOCKET = """@python("scraper.scrape", :trio) fn scrape() -> String
@python("meshrt.process.observe.timing.enable_timing", :here)
fn enable_timing(seconds :: Float) -> ()

actor owner(_socket :: Pid<Frame>) do
  println(scrape())
  exit(0)
end

fn main() do
  enable_timing(1000000.0)
  HTTP.router()
    |> HTTP.on_get("/rooms/:id", fn r -> Ws.upgrade(r, fn frame -> frame end, owner) end)
    |> HTTP.serve(0)
end
"""


@pytest.mark.slow
def test_an_upgrade_finishes_the_request_and_opens_a_websocket(tmp_path: Path) -> None:
    (tmp_path / "scraper.py").write_text(SCRAPER)
    (tmp_path / "main.mpl").write_text(WEBSOCKET)
    command = [sys.executable, "-m", "meshc", "run", "main.mpl"]
    with subprocess.Popen(
        command, cwd=tmp_path, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as server:
        try:
            assert server.stderr is not None
            line = server.stderr.readline()
            assert "listening" in line, line + server.stderr.read()
            with socket.create_connection(("127.0.0.1", int(line.rpartition(":")[2]))) as client:
                client.sendall(
                    b"GET /rooms/7 HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\n"
                    b"Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                    b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"
                )
                found = flattened(json.loads(server.communicate(timeout=60)[0]))
        finally:
            server.kill()
    assert found["http_server_request_duration_seconds GET /rooms/:id 101"] == 1
    assert (found["mesh_websocket_connections"], found["http_server_active_requests"]) == (1, 0)


def test_scrape_awaits_refreshers_concurrently_and_survives_a_failure(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    started = trio.Event()
    warnings = []

    async def count() -> None:
        await started.wait()
        runtime_metrics.ENTITY_BACKLOG.set(("Main.Cart",), 7)

    async def fail() -> None:
        started.set()
        raise OSError("no store")

    def body(me: Process) -> Steps:
        yield from scrape(me)
        return (yield from scrape(me))

    monkeypatch.setattr(runtime_metrics, "REFRESHERS", [count, fail])
    monkeypatch.setattr(runtime_metrics, "REFRESH_TIMEOUT", 60)
    monkeypatch.setattr("meshrt.system.log.write", lambda _, text, **__: warnings.append(text))
    assert result_of(body)["mesh_entity_backlog_messages Main.Cart"] == 7
    assert warnings == ["some metrics are out of date: OSError('no store')"]


def test_scrape_does_not_wait_for_a_hung_refresher(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runtime_metrics, "REFRESHERS", [trio.sleep_forever])
    monkeypatch.setattr(runtime_metrics, "REFRESH_TIMEOUT", 0.001)
    assert "mesh_timers" in result_of(scrape)


def test_commit_age_is_absent_without_a_store() -> None:
    assert "mesh_store_last_commit_age_seconds" not in result_of(scrape)


def test_readiness_metrics_agree_with_the_probe(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(health, "_TIMEOUT", 60)
    monkeypatch.setattr(runtime_metrics, "REFRESH_TIMEOUT", 60)
    monkeypatch.setattr(health, "BUILT_IN", {"store": lambda: False})

    def slow_check(me: Process) -> Steps:
        yield from me.sleep(1)
        return True

    def observe(me: Process) -> Steps:
        found = yield from scrape(me)
        statuses = [each for each in health.STATUSES if found[f"mesh_readiness_status {each}"]]
        checks = [found.get(f"mesh_readiness_check {name}") for name in ("own", "store")]
        result = yield from health.readiness(me)
        return (result.status, result.failing), found["mesh_ready"], statuses, checks

    def body(me: Process) -> Steps:
        health.CHECKS["own"] = health.Check(Suspending(slow_check))
        starting = yield from observe(me)
        scheduler.hold("HTTP server")
        failing = yield from observe(me)
        health.BUILT_IN["store"] = lambda: True
        ready = yield from observe(me)
        scheduler.release("HTTP server")
        return [starting, failing, ready]

    assert result_of(body) == [
        (("starting", []), 0, ["starting"], [None, None]),
        (("failing", ["store"]), 0, ["failing"], [1, 0]),
        (("ready", []), 1, ["ready"], [1, 1]),
    ]
