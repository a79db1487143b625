"""The events that Sentry's SDK sends to a local endpoint, with the documented set-up function."""

import gzip
import json
import os
import re
import shutil
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from tests.docs.code_blocks import BLOCKS, ROOT
from tests.support.free_ports import reserved_ports
from tests.support.log_lines import TIME

pytestmark = pytest.mark.slow

DECLINED = "Declined: no credit at postgres://***@db"
PLACES = ("a child", "a service", "an entity", "a key", "a handler", "main")


class Outcome(NamedTuple):
    events: list[dict[str, Any]]
    stderr: str

    def summaries(self) -> list[tuple[str, str]]:
        """Return the run and the exception or the message of each event."""
        return sorted(
            (fields(event).get("workflow_run", ""), title(event)) for event in self.events
        )

    def event(self, text: str) -> dict[str, Any]:
        return next(e for e in self.events if text in (fields(e).get("workflow_run"), title(e)))


def fields(event: dict[str, Any]) -> Any:
    return event["extra"]["fields"]


def title(event: dict[str, Any]) -> str:
    text = event["logentry"]["message"]
    if "exception" in event:
        text = "{type}: {value}".format_map(event["exception"]["values"][-1])
    return str(text).partition(" (")[0]


def frames(exception: dict[str, Any]) -> list[tuple[str, str]]:
    """Return the file and the source line of each frame."""
    return [
        (Path(frame["filename"]).name, frame["context_line"].strip())
        for frame in exception["stacktrace"]["frames"]
    ]


@pytest.fixture
def run(tmp_path: Path) -> Iterator[Callable[..., Outcome]]:
    pytest.importorskip("sentry_sdk")
    shutil.copytree(Path(__file__).parent / "programs" / "tracked", tmp_path, dirs_exist_ok=True)
    blocks = BLOCKS[ROOT / "docs/topics/operating.md"]
    (example,) = (block.text for block in blocks if block.name == "tracking.py")
    # The SDK would import every library that it supports in each worker, which takes seconds.
    example = example.replace("init(", "init(auto_enabling_integrations=False, ")
    (tmp_path / "tracking.py").write_text(example)
    events = []

    class Endpoint(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            envelope = gzip.decompress(self.rfile.read(int(self.headers["Content-Length"])))
            _, header, item, *_ = map(json.loads, envelope.splitlines())
            if header["type"] == "event":
                events.append(item)
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_arguments: object) -> None:
            pass

    def start(*arguments: str, **variables: str) -> Outcome:
        variables |= {"SENTRY_DSN": f"http://key@127.0.0.1:{server.server_port}/1"}
        done = subprocess.run(
            [sys.executable, *arguments],
            cwd=tmp_path,
            env=os.environ | variables | {"PORT": str(port), "MESH_STORE": "sqlite:store.db"},
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )
        print(done.stderr)
        return Outcome(events, done.stderr)

    with HTTPServer(("127.0.0.1", 0), Endpoint) as server, reserved_ports(1) as (port,):
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield start
        server.shutdown()


@pytest.mark.parametrize(("workers", "log_format"), [("always", "text"), ("never", "json")])
def test_each_failure_is_one_event(
    run: Callable[..., Outcome], workers: str, log_format: str
) -> None:
    expected = [
        *(("", f"Panic: in {place}") for place in PLACES),
        *((kind, DECLINED) for kind in ("sync", "async", "flaky", "flaky")),
        ("step", "Panic: in a step"),
        ("body", "Panic: in a body"),
        ("busy", "the run `busy` of order is blocked: `step busy` failed after 1 attempt: busy"),
    ]
    if workers == "always":
        expected += [
            ("segfault", "Panic: segfault: its Python worker was killed by SIGSEGV"),
            ("segfault_once", "a Python worker was killed by SIGSEGV"),
        ]
    kinds = sorted({kind for kind, _ in expected if kind} | {"handled"})
    command = "-m", "meshc", "run", ".", "--", *kinds
    outcome = run(*command, MESH_WORKERS=workers, MESH_LOG_FORMAT=log_format)
    assert outcome.summaries() == sorted(expected)

    cause, error = outcome.event("async")["exception"]["values"]
    assert (cause["type"], error["module"]) == ("KeyError", "shop")
    assert frames(cause) == [("shop.py", 'return {"ann": 1}["bob"]')]
    assert [file for file, _ in frames(error)] == ["main.mpl", "shop.py", "shop.py"]
    (panic,) = outcome.event("Panic: in a service")["exception"]["values"]
    assert frames(panic)[-2:] == [
        ("main.mpl", '(count, fail("a service"))'),
        ("main.mpl", 'fn fail(place :: String) -> Int = panic("in ${place}")'),
    ]
    flaky = [fields(e) for e in outcome.events if fields(e).get("workflow_run") == "flaky"]
    assert [(f["workflow_step"], f["workflow_attempt"]) for f in flaky] == [
        ("flaky", 1),
        ("flaky", 2),
    ]

    assert [outcome.stderr.count(f": in {place}") for place in PLACES] == [1] * len(PLACES)
    assert all(re.match(rf'(\{{"time":")?{TIME}', line) for line in outcome.stderr.splitlines())


@pytest.mark.parametrize("configure", ["", "import logging; logging.basicConfig()"])
def test_python_host_reports_and_prints_a_failure_once(
    run: Callable[..., Outcome], configure: str
) -> None:
    host = "import meshc.importer as m, tracking; tracking.set_up(); m.install('.').run(['sync'])"
    outcome = run("-c", f"{configure}\n{host}")
    assert outcome.summaries() == [("sync", DECLINED)]
    assert outcome.stderr.count("Mesh panic at") == 1
