"""Servers and nodes keep running when their standard output is closed."""

import os
import re
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.cluster.store_cluster import wait_until
from tests.support import forking
from tests.support.free_ports import consecutive_ports
from tests.web.http_client import TIMEOUT, Client

pytestmark = pytest.mark.slow

SERVER = """
fn printing(_request) do
  println("123456789")
  HTTP.response(200, "printed")
end

fn main() do
  HTTP.serve(HTTP.router() |> HTTP.on_get("/", printing) |> HTTP.admin(), 0)
end
"""

NODE = """
fn main() do
  println("starting")
  Timer.sleep(20)
  Node.start("quiet@127.0.0.1:0", "a cookie for tests")
  println("lost")
  IO.eprintln("still running")
end
"""


@contextmanager
def without_reader(folder: Path, source: str, *options: str) -> Iterator[subprocess.Popen[str]]:
    """Run a program whose stdout has no reader. Afterwards, check that SIGTERM stops it."""
    (folder / "main.mpl").write_text(source)
    reader, writer = os.pipe()
    os.close(reader)
    variables = {"MESH_CLUSTER_PORT": str(consecutive_ports(1)[0]), "TMPDIR": str(folder)}
    with forking.Popen(
        [*forking.MESHC, "run", *options, "main.mpl"],
        cwd=folder,
        env=os.environ | variables,
        stdout=writer,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        os.close(writer)
        try:
            yield process
            process.terminate()
            assert process.wait(TIMEOUT) == 128 + signal.SIGTERM
        finally:
            process.kill()


def log_line(process: subprocess.Popen[str], pattern: str) -> re.Match[str]:
    assert process.stderr is not None
    return next(filter(None, (re.search(pattern, line) for line in process.stderr)))


@pytest.mark.parametrize(
    ("options", "size"),
    [((), 10), pytest.param(("--nodes", "1"), 18, marks=pytest.mark.slow)],
    ids=["alone", "launcher"],
)
def test_server_responds_and_counts_the_dropped_bytes(
    tmp_path: Path, options: tuple[str, ...], size: int
) -> None:
    with (
        without_reader(tmp_path, SERVER, *options) as process,
        Client(int(log_line(process, r"listening on .*:(\d+)")[1])) as client,
    ):
        assert client.request("/").body == "printed"
        log_line(process, "standard output cannot be written: Broken pipe")
        sample = f"mesh_output_dropped_bytes_total {size}.0\n"
        wait_until(lambda: sample in client.request("/metrics").body, "the bytes are counted")


@pytest.mark.parametrize(
    "options",
    [(), pytest.param(("--nodes", "1"), marks=pytest.mark.slow)],
    ids=["alone", "launcher"],
)
def test_node_keeps_running_even_if_it_prints_before_it_starts(
    tmp_path: Path, options: tuple[str, ...]
) -> None:
    with without_reader(tmp_path, NODE, *options) as process:
        log_line(process, "still running")


def test_http_server_may_print_before_it_listens(tmp_path: Path) -> None:
    source = """
fn main() do
  println("starting")
  HTTP.serve(HTTP.router(), 0, "127.0.0.1")
end
"""
    with without_reader(tmp_path, source) as process:
        log_line(process, "listening on")
