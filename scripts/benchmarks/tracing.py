"""Benchmark of the costs of tracing, metrics and logs: ./scripts/bench tracing [--quick]

The cases of a group alternate, and each ratio is one of medians. The times of service calls are CPU
times without the export. The HTTP server exports its spans, and needs the extra `observe`.
"""

import os
import subprocess
import sys
import threading
from collections import defaultdict
from collections.abc import Generator
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler, HTTPServer
from importlib.util import find_spec
from pathlib import Path
from statistics import median
from time import process_time
from typing import Any
from unittest.mock import patch

from meshrt.process.api import Process
from meshrt.process.behaviours.service import Service
from meshrt.process.observe.tracing import services
from meshrt.process.observe.tracing.spans import CURRENT, FINISHED, MAX_QUEUED, parse_context
from meshrt.program.startup import run
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.web.__main__ import TASKS, measure, serving
from tests.support.free_ports import free_ports

_PARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-0"

# The caller's context in each case. None means that tracing is off.
_CALLS = {"off": None, "no trace": "", "not sampled": f"{_PARENT}0", "sampled": f"{_PARENT}1"}

# The number of times per round that each case is measured.
_TURNS = 10

Row = list[str]


def _time_call(me: Process, brief: bool, context: str | None) -> Generator[Any, Any, float]:
    """Return the CPU time of one call in microseconds."""
    service = Service("Main.Till")
    with patch("meshrt.process.behaviours.service.is_tracing", lambda: context is not None):
        add = service.call("add", lambda _me, state, n: (state + n, state), inline=brief)
    till = service.start(0)
    yield from me.sleep(0)
    if parent := parse_context(context or ""):
        CURRENT[me] = parent
    start = process_time()
    for _ in range(MAX_QUEUED):
        yield from add(me, till, 1)
    seconds = process_time() - start
    CURRENT.clear()
    FINISHED.clear()
    return seconds / MAX_QUEUED * 1e6


def _calls(me: Process, brief: bool, turns: int) -> Generator[Any, Any, list[Row]]:
    times = defaultdict(list)
    for _ in range(turns):
        for name, context in _CALLS.items():
            times[name].append((yield from _time_call(me, brief, context)))
    kind, off = "brief call" if brief else "mailbox call", median(times["off"])
    return [
        [f"{kind}, {name}", f"{median(each):.2f} µs", f"{median(each) / off:.2f}"]
        for name, each in times.items()
    ]


def _operations(turns: int) -> list[Row]:
    output = subprocess.check_output(
        [sys.executable, "-m", "meshc", "run", Path(__file__).with_suffix(".mpl")],
        env=os.environ | {"TURNS": str(turns)},
        stderr=subprocess.DEVNULL,
        text=True,
    )
    times = defaultdict(list)
    for line in output.splitlines():
        name, microseconds = line.split(",")
        times[name].append(float(microseconds))
    return [[name, f"{median(each):.2f} µs", ""] for name, each in times.items()]


class _Collector(BaseHTTPRequestHandler):
    """An OTLP receiver that discards the spans."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(200)
        self.end_headers()


def _http(turns: int) -> list[Row]:
    task, rates = TASKS[0], defaultdict(list)
    with ExitStack() as stack:
        collector = stack.enter_context(HTTPServer(("127.0.0.1", 0), _Collector))
        threading.Thread(target=collector.serve_forever, daemon=True).start()
        stack.callback(collector.shutdown)
        first, second = ({"MESH_ADMIN": f"127.0.0.1:{port}"} for port in free_ports(2))
        second["OTEL_EXPORTER_OTLP_ENDPOINT"] = f"http://127.0.0.1:{collector.server_port}"
        cases = {"off": {}, "metrics": first, "metrics, traces": second}
        servers = {
            case: stack.enter_context(serving("mesh", task, variables=variables))
            for case, variables in cases.items()
        }
        for _ in range(turns):
            for case, server in servers.items():
                rates[case].append(measure(server, task, 0.5)[0])
    off = median(rates["off"])
    return [
        [f"HTTP, {name}", f"{median(each):,.0f}/s", f"{median(each) / off:.2f}"]
        for name, each in rates.items()
    ]


def main(arguments: list[str]) -> int:
    """Run the benchmark and print its table."""
    parser = Parser("tracing", "Measure the costs of tracing, metrics and logs.", "each case once")
    options = parser.options(arguments)
    turns = options.rounds * (1 if options.quick else _TURNS)
    rows = [["", "median", "ratio to off"]]

    def program(me: Process) -> Generator[Any, Any]:
        services.install()
        for brief in (True, False):
            rows.extend((yield from _calls(me, brief, turns)))

    if status := run(program):
        return status
    rows += _operations(turns)
    if find_spec("prometheus_client") and find_spec("opentelemetry"):
        rows += _http(turns)
    print(f"{setting(options.rounds)}\n")
    print((markdown if options.markdown else text)(rows))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
