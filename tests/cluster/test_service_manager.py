"""Tests of the notifications that a program sends to systemd through `NOTIFY_SOCKET`."""

import os
import signal
import socket
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from meshrt.system.service_manager import ServiceManager
from tests.cluster.launchers import TIMEOUT, Launcher
from tests.support import forking
from tests.support.free_ports import consecutive_ports

SERVER = """
fn main() do
  println("socket: ${Env.get("NOTIFY_SOCKET", "none")}")
  Health.check("database", fn -> File.exists("database") end)
  HTTP.router() |> HTTP.serve(0)
end
"""
EAGER = {
    "meshrt.process.observe.readiness_wait.QUIET_SECONDS": 0,
    "meshrt.process.observe.health._LIFETIME": 0,
}
READY = b"READY=1\nSTATUS="


@contextmanager
def listening(address: str) -> Iterator[socket.socket]:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as stream:
        stream.bind(address.replace("@", "\0"))
        stream.settimeout(TIMEOUT)
        yield stream


@pytest.fixture
def manager(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[socket.socket]:
    """Listen at the relative path `notify`, because the address of a socket must be short."""
    monkeypatch.chdir(tmp_path)
    with listening("notify") as stream:
        yield stream


@pytest.mark.parametrize("nodes", ["", pytest.param("2", marks=pytest.mark.slow)])
def test_program_reports_its_wait_its_readiness_and_its_stop(
    manager: socket.socket, tmp_path: Path, nodes: str
) -> None:
    (tmp_path / "main.mpl").write_text(SERVER)
    variables = {
        "NOTIFY_SOCKET": "notify",
        "TMPDIR": str(tmp_path),
        "MESH_NODES": nodes,
        "MESH_CLUSTER_PORT": str(consecutive_ports(2)[0]),
    }
    program = Launcher([*forking.meshc_with(EAGER), "run", "main.mpl"], tmp_path, variables)
    with program.process:
        try:
            while not (message := manager.recv(4096)).endswith(b": the check `database` fails"):
                assert message.startswith(b"STATUS=waiting")
            (tmp_path / "database").touch()
            while (message := manager.recv(4096)) != READY:
                assert message.startswith(b"STATUS=waiting")
            program.process.send_signal(signal.SIGTERM)
            assert program.finish() == 143
        finally:
            program.process.kill()
    manager.setblocking(False)
    assert manager.recv(4096) == b"STOPPING=1\nSTATUS="
    with pytest.raises(BlockingIOError):
        manager.recv(4096)
    assert "socket: none" in program.text


def test_program_without_processes_is_ready_at_once(manager: socket.socket, tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text('fn main() = println("done")')
    forking.meshc(["run", "main.mpl"], tmp_path, os.environ | {"NOTIFY_SOCKET": "notify"})
    assert manager.recv(4096) == READY


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux has abstract sockets")
def test_status_is_one_redacted_line_and_reaches_an_abstract_socket() -> None:
    address = f"@mesh-test-{os.getpid()}"
    with listening(address) as stream:
        ServiceManager(address).status("postgres://a:canary@b\nREADY=1")
        assert stream.recv(4096) == b"STATUS=postgres://***@b READY=1"


def test_missing_manager_causes_one_warning(capfd: pytest.CaptureFixture[str]) -> None:
    manager = ServiceManager("/nonexistent/notify")
    manager.ready()
    manager.stopping()
    assert capfd.readouterr().err.count("cannot notify the service manager") == 1
