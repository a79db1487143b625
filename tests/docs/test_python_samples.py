"""Tests that the samples that use Python packages behave as their comments describe."""

import os
import re
import shutil
import subprocess
import threading
from contextlib import closing
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from tests.docs.code_blocks import blocks_of
from tests.docs.samples import SAMPLES, command, documented_output
from tests.docs.shell import Shell, play
from tests.support.free_ports import consecutive_ports, free_ports

PACKAGES = {
    "django_site": ("django",),
    "embedded": ("fastapi", "httpx", "mypy"),
    "interop": (),
    "rooms": ("fastapi", "httpx", "uvicorn"),
}
"""The packages that each sample with a README needs."""


def run(sample: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command(sample, *arguments), capture_output=True, text=True, timeout=240, check=False
    )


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
def test_digits_runs_on_three_nodes(monkeypatch: pytest.MonkeyPatch) -> None:
    pytest.importorskip("sklearn")
    ports = [str(port) for port in consecutive_ports(3)]
    monkeypatch.setenv("MESH_NODES", "3")
    monkeypatch.setenv("MESH_CLUSTER_PORT", ports[0])
    # Each node imports scikit-learn first.
    monkeypatch.setenv("MESH_JOIN_TIMEOUT_MS", "120000")
    done = run("python/digits")
    expected = documented_output("python/digits/main.mpl")[0]
    expected = re.sub("437([12])", lambda found: ports[int(found[1])], expected)
    assert (done.stdout, done.returncode) == (expected, 0)


@pytest.mark.external
def test_shop_behaves_as_its_readme_shows(tmp_path: Path) -> None:
    for package in ("fastapi", "mypy", "uvicorn"):
        pytest.importorskip(package)
    sample = SAMPLES / "python/shop"
    shutil.copytree(sample, tmp_path, dirs_exist_ok=True, ignore=shutil.ignore_patterns(".*"))
    with closing(Shell(tmp_path)) as shell:
        shell.environment["MYPY_CACHE_DIR"] = os.devnull
        ports = shell.reserve_cluster_ports() | {"8080": str(free_ports(1)[0])}

        def with_ports(text: str) -> str:
            return re.sub("|".join(ports), lambda match: ports[match[0]], text)

        sessions = [b for b in blocks_of(sample / "README.md") if b.language == "console"]
        assert len(sessions) == 2
        for session in sessions:
            play(shell, session, with_ports)
            shell.close()


@pytest.mark.external
@pytest.mark.parametrize("name", PACKAGES)
def test_sample_behaves_as_its_readme_shows(name: str, tmp_path: Path) -> None:
    """The sessions of a README share their directory and their background commands."""
    for package in PACKAGES[name]:
        pytest.importorskip(package)
    sample = SAMPLES / "python" / name
    shutil.copytree(sample, tmp_path, dirs_exist_ok=True, ignore=shutil.ignore_patterns(".*"))
    with closing(Shell(tmp_path)) as shell:
        ports = shell.reserve_cluster_ports() | {"8080": str(free_ports(1)[0])}

        def with_ports(text: str) -> str:
            return re.sub("|".join(ports), lambda match: ports[match[0]], text)

        sessions = [b for b in blocks_of(sample / "README.md") if b.language == "console"]
        assert sessions
        for session in sessions:
            play(shell, session, with_ports)
