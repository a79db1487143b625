"""Tests that the samples that use Python packages behave as their comments describe."""

from __future__ import annotations

import json
import re
import signal
import socket
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from tests.docs.samples import SAMPLES, command, documented_output
from tests.support.free_ports import free_ports


def run(sample: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command(sample, *arguments), capture_output=True, text=True, timeout=240, check=False
    )


@contextmanager
def running(line: list[str]) -> Iterator[subprocess.Popen[str]]:
    process = subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    try:
        yield process
    finally:
        process.kill()
        process.communicate()


def wait_for_listener(port: int, server: subprocess.Popen[str]) -> None:
    """Block until `port` accepts connections. Fail if the server exits first."""
    while server.poll() is None:
        try:
            socket.create_connection(("127.0.0.1", port), 60).close()
            return
        except ConnectionRefusedError:
            time.sleep(0.05)
    raise AssertionError(server.communicate())


@pytest.mark.external
def test_walks_prints_the_documented_output() -> None:
    pytest.importorskip("numpy")
    done = run("python/walks.mpl")
    assert (done.stdout, done.stderr) == (documented_output("python/walks.mpl")[0], "")


@pytest.mark.external
def test_crawler_reports_links_and_failed_pages(tmp_path: Path) -> None:
    pytest.importorskip("requests")
    (tmp_path / "index.html").write_text('<a href="a.html">a</a> <a href="gone.html">b</a>')
    (tmp_path / "a.html").write_text('<a href="/">back</a> <a href="http://localhost:1/">x</a>')
    handler = partial(SimpleHTTPRequestHandler, directory=tmp_path)
    server = ThreadingHTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        site = f"http://127.0.0.1:{server.server_port}/"
        done = run("python/crawler.mpl", site)
    finally:
        server.shutdown()
        server.server_close()
    first, *others = done.stdout.splitlines()
    assert first == f"{site} has 2 links"
    good, bad = sorted(others)
    assert good == f"{site}a.html has 2 links"
    assert bad.startswith(f"{site}gone.html failed: check: HTTPError: 404 Client Error")
    assert done.returncode == 0


@pytest.mark.external
def test_digits_runs_on_three_nodes() -> None:
    pytest.importorskip("sklearn")
    own, *ports = map(str, free_ports(3))
    first, second = (command("python/digits", port) for port in ports)
    with running(first), running(second):
        done = run("python/digits", own, *ports)
    expected = documented_output("python/digits/main.mpl")[0]
    expected = re.sub("430([12])", lambda found: ports[int(found[1]) - 1], expected)
    assert (done.stdout, done.returncode) == (expected, 0)


def post_order(port: int, item: str, count: int) -> tuple[int, object]:
    """Post an order and return the response's status and JSON body."""
    body = json.dumps({"item": item, "count": count}).encode()
    request = urllib.request.Request(
        f"http://127.0.0.1:{port}/orders", body, {"Content-Type": "application/json"}
    )
    try:
        with urllib.request.urlopen(request, timeout=60) as answer:
            return answer.status, json.load(answer)
    except urllib.error.HTTPError as refused:
        return refused.code, json.load(refused)


@pytest.mark.external
def test_shop_accepts_orders_until_stock_runs_out() -> None:
    pytest.importorskip("fastapi")
    pytest.importorskip("uvicorn")
    port, own, warehouse = free_ports(3)
    with running(command("python/shop/stock", str(warehouse))) as stock:
        assert stock.stdout is not None
        assert stock.stdout.readline() == "the warehouse is open\n"
        line = [sys.executable, str(SAMPLES / "python/shop/shop.py"), *map(str, (port, own))]
        with running([*line, str(warehouse)]) as shop:
            wait_for_listener(port, shop)
            assert post_order(port, "tea", 3) == (200, 7)
            assert post_order(port, "tea", 10) == (409, {"detail": "there are only 7 of tea"})
            shop.send_signal(signal.SIGINT)
            assert shop.communicate(timeout=60) == ("", "")
            assert shop.returncode == 130
