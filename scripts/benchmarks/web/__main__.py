"""Benchmark of HTTP and WebSocket throughput: ./scripts/bench web [--quick] [--rounds N]

Each server runs in one OS process and implements the same routes. The handlers are in `web.mpl`,
`application.py`, `peers.py`, `server.js` and `cowboy.exs`. Server and client are pinned to
different CPUs if the platform supports it.
"""

import os
import re
import shutil
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path
from typing import NamedTuple

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed, run_for_json
from scripts.benchmarks.web.load import BROWSER_FIELDS, request
from tests.support.free_ports import free_ports

HERE = Path(__file__).parent
ROOT = HERE.parents[2]


@dataclass(frozen=True, slots=True, eq=False)
class Task:
    """A load scenario.

    Attributes:
        name: The kind of request. See `load.request`.
        peers: The servers to compare with.
        is_busy: Whether a CPU-bound actor runs next to the server.
        has_owner: Whether Mesh uses `Ws.upgrade`. The peer "callbacks" is Mesh with `Ws.serve`.
    """

    title: str
    name: str
    connections: int
    peers: tuple[str, ...]
    is_busy: bool = False
    has_owner: bool = False


_MAIN_PEERS = ("uvicorn", "granian", "node")

TASKS = (
    Task("JSON, 64 connections", "hello", 64, (*_MAIN_PEERS, "aiohttp", "cowboy", "bare")),
    Task("route with a parameter", "item", 64, _MAIN_PEERS),
    Task("bodies of 10 KiB", "echo", 64, _MAIN_PEERS),
    Task("new connection per request", "new", 16, _MAIN_PEERS),
    Task("one connection", "hello", 1, ("uvicorn", "node")),
    Task("WebSocket, 64 connections", "ws", 64, ("websockets", "cowboy", "picows", "bare")),
    Task("WebSocket as a pid", "ws", 64, ("callbacks",), has_owner=True),
    Task("next to a CPU-bound actor", "hello", 1, (), is_busy=True),
)


def cowboy() -> str | None:
    """Return the folder that contains cowboy, or None. Debian's RabbitMQ bundles a usable copy."""
    folders = os.environ.get("ERL_LIBS", "").split(":")
    folders += map(str, Path("/usr/lib/rabbitmq/lib").glob("*/plugins"))
    return next((folder for folder in folders if [*Path(folder).glob("cowboy-*/ebin")]), None)


def is_installed(peer: str) -> bool:
    """Return whether a peer is installed."""
    if peer == "cowboy":
        return shutil.which("elixir") is not None and cowboy() is not None
    if peer == "node":
        return shutil.which("node") is not None
    return peer in ("bare", "callbacks") or find_spec(peer) is not None


Measurement = tuple[float, float, float]
"""The result of `measure`."""

# The number of times per round that Mesh and each peer are measured.
_TURNS = 10

# The warm-up time in seconds. Some servers have a JIT compiler.
_WARM_UP = 3.0


class Served(NamedTuple):
    """A running server."""

    pid: int
    port: int


@contextmanager
def serving(
    side: str, task: Task, *, pinned: bool = True, variables: dict[str, str] | None = None
) -> Iterator[Served]:
    """Run a server with extra environment `variables` during the block, on one CPU if `pinned`."""
    port, other = free_ports(2)
    environment = os.environ | (variables or {})
    if side in ("mesh", "callbacks"):
        command = [sys.executable, "-m", "meshc", "run", str(HERE / "web.mpl"), "--"]
        command += [str(port), str(other), *(["busy"] if task.is_busy else [])]
    elif side == "node":
        command = ["node", str(HERE / "server.js"), str(port)]
    elif side == "cowboy":
        environment["ERL_LIBS"] = cowboy() or ""
        command = ["elixir", "--erl", "+S 1:1 +sbwt none", str(HERE / "cowboy.exs"), str(port)]
    else:
        command = [sys.executable, "-m", "scripts.benchmarks.web.peers", side, str(port)]
    server = subprocess.Popen(command, cwd=ROOT, env=environment, stderr=subprocess.DEVNULL)
    try:
        if side == "callbacks" or (side == "mesh" and task.name == "ws" and not task.has_owner):
            port = other
        wait_for_port(port, server)
        if pinned and hasattr(os, "sched_setaffinity"):
            _pin(server.pid)
        yield Served(server.pid, port)
    finally:
        server.terminate()
        try:
            server.wait(15)
        except subprocess.TimeoutExpired:
            server.kill()


def wait_for_port(port: int, server: subprocess.Popen[bytes]) -> None:
    """Wait until `server` listens. Raises `Failed` if it exits, or after 30 seconds."""
    for _ in range(600):
        try:
            socket.create_connection(("127.0.0.1", port), 1).close()
            return
        except OSError:
            if server.poll() is not None:
                break
            time.sleep(0.05)
    raise Failed(f"{server.args!r} did not start listening")


def _pin(server: int) -> None:
    """Pin the server and its child processes to the first CPU."""
    processors = sorted(os.sched_getaffinity(0))
    children = subprocess.run(
        ["ps", "-o", "pid=", "--ppid", str(server)], capture_output=True, text=True, check=False
    )
    if len(processors) > 1:
        for pid in (server, *map(int, children.stdout.split())):
            # CPU affinity is per thread.
            for thread in Path(f"/proc/{pid}/task").iterdir():
                os.sched_setaffinity(int(thread.name), processors[:1])


def measure(server: Served, task: Task, seconds: float) -> Measurement:
    """Return the requests per second, and the median and 99th percentile latency in µs."""
    if task.name == "new" and shutil.which("wrk"):
        # A Python client opens connections more slowly than most servers accept them.
        return _by_wrk(server.port, task.connections, seconds)
    command = [sys.executable, "-m", "scripts.benchmarks.web.load", str(server.port)]
    command += [str(task.connections), str(seconds), task.name]
    count, length, p50, p99 = map(
        float, run_for_json(_on_other_cpu(command)).strip("[]").split(",")
    )
    return count / length, p50, p99


def compare(
    task: Task, sides: Iterable[str], turns: int, warming: float
) -> Iterator[dict[str, Measurement]]:
    """Warm up each server for `warming` seconds, then yield `turns` sets of measurements.

    The servers alternate every half second, because background load varies from second to second.
    """
    with ExitStack() as running:
        servers = {side: running.enter_context(serving(side, task)) for side in sides}
        for server in servers.values():
            measure(server, task, warming)
        for _ in range(turns):
            yield {side: measure(server, task, 0.5) for side, server in servers.items()}


def _on_other_cpu(command: list[str]) -> list[str]:
    """Return `command` wrapped to run on a different CPU from the server."""
    if not (hasattr(os, "sched_setaffinity") and shutil.which("taskset")):
        return command
    return ["taskset", "-c", str(max(os.sched_getaffinity(0))), *command]


def _by_wrk(port: int, connections: int, seconds: float) -> Measurement:
    """Like `measure`, but use wrk with a new connection per request. wrk needs whole seconds."""
    command = ["wrk", "-t1", f"-c{connections}", f"-d{max(1, round(seconds))}", "--latency"]
    for field in (*BROWSER_FIELDS, "Connection: close"):
        command += ["-H", field]
    command += ["-s", str(HERE / "vary.lua"), f"http://127.0.0.1:{port}/hello"]
    run = subprocess.run(_on_other_cpu(command), capture_output=True, text=True, check=False)
    rate = re.search(r"Requests/sec:\s+([\d.]+)", run.stdout)
    times = dict(re.findall(r"^\s+(50|99)%\s+([\d.]+[um]?s)$", run.stdout, re.MULTILINE))
    if rate is None or len(times) < 2:
        raise Failed(f"unexpected output from wrk: {run.stdout + run.stderr!r}")
    p50, p99 = (
        float(t.rstrip("ums")) * _MICROSECONDS[t.lstrip("0123456789.")]
        for t in (times["50"], times["99"])
    )
    return float(rate[1]), p50, p99


_MICROSECONDS = {"us": 1.0, "ms": 1e3, "s": 1e6}


def memory(connections: int = 2000) -> tuple[float, float]:
    """Return the server's memory per connection in KB, before and after its first request.

    Requires `/proc`.
    """
    with serving("mesh", TASKS[0], pinned=False) as server:

        def resident() -> int:
            fields = Path(f"/proc/{server.pid}/status").read_text()
            return int(fields.partition("VmRSS:")[2].split()[0])

        def ask(stream: socket.socket) -> None:
            stream.sendall(request("hello"))
            assert stream.recv(1000).startswith(b"HTTP/1.1 200")

        with ExitStack() as open_:
            for _ in range(500):
                ask(open_.enter_context(socket.create_connection(("127.0.0.1", server.port))))
            before = resident()
            streams = [
                open_.enter_context(socket.create_connection(("127.0.0.1", server.port)))
                for _ in range(connections)
            ]
            # This response proves that the server has accepted all earlier connections.
            ask(open_.enter_context(socket.create_connection(("127.0.0.1", server.port))))
            silent = resident()
            for stream in streams:
                ask(stream)
            return (silent - before) / connections, (resident() - before) / connections


def table(results: dict[Task, list[dict[str, Measurement]]]) -> list[list[str]]:
    """Return a header and one row of medians per task."""
    lines = [["", "requests/s", "median µs", "p99 µs", "ratio to peer"]]
    for task, rounds in results.items():
        rate, p50, p99 = (statistics.median(r["mesh"][at] for r in rounds) for at in range(3))
        shares = []
        for peer in task.peers:
            ratios = [r["mesh"][0] / r[peer][0] for r in rounds if peer in r]
            if ratios:
                ratio = statistics.median(ratios)
                shares.append(f"{peer} {ratio:.2f}")
        lines.append([task.title, f"{rate:,.0f}", f"{p50:,.0f}", f"{p99:,.0f}", ", ".join(shares)])
    return lines


def main(arguments: list[str]) -> int:
    """Benchmark Mesh and every installed peer."""
    parser = Parser(
        "web",
        "Compare HTTP and WebSocket servers. Results are medians over the rounds. "
        "Servers that are not installed are skipped.",
        "each server once, for half a second",
    )
    options = parser.options(arguments)
    rounds = options.rounds
    results: dict[Task, list[dict[str, Measurement]]] = {task: [] for task in TASKS}
    try:
        for number in range(1, rounds + 1):
            for task in TASKS:
                print(f"round {number} of {rounds}: {task.title}", file=sys.stderr)
                turns = (1, 0.1) if options.quick else (_TURNS, _WARM_UP)
                pairs = [("mesh", peer) for peer in task.peers if is_installed(peer)] or [("mesh",)]
                for pair in pairs:
                    results[task] += compare(task, pair, *turns)
    except Failed as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    print(f"{setting(rounds)}\n")
    print((markdown if options.markdown else text)(table(results)))
    if Path("/proc/self/status").exists():
        silent, idle = memory()
        print(f"\nKB of memory per connection: new {silent:.2f}, after a request {idle:.2f}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
