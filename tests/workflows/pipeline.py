"""A pipeline of real Python libraries on two nodes, with and without badly behaved jobs."""

import json
import random
import sqlite3
import threading
import time
from collections import Counter
from contextlib import ExitStack, closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import NamedTuple

from tests.cluster.store_cluster import Application, Node, Store, StoreCluster, wait_until
from tests.support.os_processes import descendants, is_running

# The seconds after which the wait for all jobs fails.
_PATIENCE = 600.0

_STEPS = ("summarize", "draw", "describe", "save")

# The jobs that can never succeed, and the cause that their status must name.
_HOPELESS = {"backtrack-0:0": "2000 ms", "segfault-0:0": "SIGSEGV", "exhaust-0:0": "memory"}


class _Completions(BaseHTTPRequestHandler):
    """The chat completions API of OpenAI. The model repeats the prompt in upper case."""

    def do_POST(self) -> None:
        # A worker can be killed at any point of its request.
        with suppress(OSError, ValueError):
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            time.sleep(random.uniform(0.05, 0.5))
            message = {"role": "assistant", "content": request["messages"][0]["content"].upper()}
            body = json.dumps({"choices": [{"index": 0, "message": message}]}).encode()
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    def log_message(self, *_arguments: object) -> None:
        pass


class _Server(ThreadingHTTPServer):
    request_queue_size = 1024


class _Start(NamedTuple):
    step: str
    job: str
    node: str
    pid: str


class Reports(StoreCluster):
    """The nodes that run `reports/main.mpl`, their language model and their database."""

    APPLICATION = Application(Path(__file__).with_name("reports"), {"old": {}})

    def __init__(
        self,
        resources: ExitStack,
        folder: Path,
        store: Store,
        lease: float,
        environment: dict[str, str],
    ) -> None:
        model = resources.enter_context(_Server(("127.0.0.1", 0), _Completions))
        threading.Thread(target=model.serve_forever, args=(0.05,), daemon=True).start()
        resources.callback(model.shutdown)
        self.database = resources.enter_context(closing(sqlite3.connect(folder / "reports.db")))
        self.database.execute("CREATE TABLE reports (id text PRIMARY KEY, caption text)")
        (folder / "history").touch()
        defaults = {
            "MESH_CORES": "",
            "HISTORY": str(folder / "history"),
            "REPORTS": str(folder / "reports.db"),
            "MODEL_URL": f"http://127.0.0.1:{model.server_port}",
        }
        super().__init__(resources, folder, store, lease, defaults | environment)

    def _has_joined(self, node: Node) -> bool:
        return node.ask("report") == "Err(NotFound)"


def good_jobs(cluster: Reports, count: int) -> str:
    """Run `count` reports, and assert that each step starts exactly once."""
    reports = _reports(count)
    _, starts, summary = _run(cluster, reports, [])
    counts = Counter((start.step, start.job) for start in starts)
    expected = Counter((step, job) for job in reports for step in _STEPS)
    assert counts == expected, counts - expected
    return summary


def bad_jobs(cluster: Reports, count: int, megabytes: int = 200) -> str:
    """Run `count` reports among hopeless jobs, leaks, and a JSON document of `megabytes`."""
    heavy = [f"parse-0:{megabytes}", *(f"retain-{n}:{megabytes}" for n in range(count // 50 + 1))]
    results, _, summary = _run(cluster, _reports(count), [*heavy, *_HOPELESS])
    for job in heavy:
        assert results[job] == f"Ok({megabytes})", (job, results[job])
    for job, cause in _HOPELESS.items():
        assert results[job].startswith("Err(Blocked(") and cause in results[job], results[job]
    return "\n    ".join([summary, *(results[job] for job in _HOPELESS)])


def _reports(count: int) -> dict[str, str]:
    """Return the expected caption of each report."""
    sizes = [10 + n * 37 % 90 for n in range(count)]
    return {
        f"report-{n}:{size}": f"{50 * size * (size - 1) - 30} CENTS" for n, size in enumerate(sizes)
    }


def _run(
    cluster: Reports, reports: dict[str, str], others: list[str]
) -> tuple[dict[str, str], list[_Start], str]:
    """Run the jobs and stop the nodes. Return the results, the starts of steps and a summary."""
    first, second = cluster.grow(2)
    cluster.settle()
    # An evicted node joins again with a new id.
    members = set(cluster.rows("SELECT id FROM _mesh_store_members"))
    jobs = [*reports, *others]
    random.shuffle(jobs)
    started_at = time.monotonic()
    results = dict(zip(jobs, json.loads(first.ask("run", *jobs, timeout=_PATIENCE)), strict=True))
    seconds = time.monotonic() - started_at

    assert set(cluster.rows("SELECT id FROM _mesh_store_members")) == members, "a node was evicted"
    wrong = {job: results[job] for job, text in reports.items() if results[job] != f"Ok({text})"}
    assert not wrong, wrong
    assert dict(cluster.database.execute("SELECT id, caption FROM reports")) == reports
    assert not cluster.crashes(), cluster.crashes()
    history = (cluster.folder / "history").read_text()
    starts = [_Start(*line.split()) for line in history.splitlines()]
    assert {start.node for start in starts} == {first.client, second.client}

    workers = {int(start.pid) for start in starts}
    processes = workers | descendants(first.process.pid, second.process.pid)
    first.drain()
    cluster.kill_all()
    wait_until(lambda: not any(map(is_running, processes)), "no OS process is left")
    repeats = sum(start.job in reports for start in starts) - len(_STEPS) * len(reports)
    summary = (
        f"{len(reports)} reports in {seconds:.0f} s and {len(workers)} workers; {repeats} steps "
        "repeated; no eviction; no process left after SIGTERM and SIGKILL"
    )
    return results, starts, summary
