"""A Python host has no default store, and neither has a program with `MESH_CONNECT`."""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import meshc.importer
from meshrt.durable.entities import runtime
from meshrt.python import MeshCallError, NotConnected
from meshrt.python.hosting.inbound_calls import in_process
from meshrt.system.run_mode import RUN_MODE
from tests.support import forking
from tests.support.python_host import python_host

pytestmark = pytest.mark.slow

SOURCE = """\
@entity service Total do
  call Add(n :: Int) :: Int do |total|
    (total + n, total + n)
  end
end

@workflow pub fn double(n :: Int) -> Int = 2 * n

pub fn add_one() -> Int = Total.add(1)

pub fn hold() = Lease.hold("printer", fn _token -> 1 end)

pub fn query() = Pool.query(Entity.database(), "SELECT 1", [])
"""


@pytest.fixture
def bank(tmp_path: Path) -> Iterator[Any]:
    (tmp_path / "bank.mpl").write_text(SOURCE)
    with python_host(tmp_path):
        yield meshc.importer.install("bank.mpl")


def test_host_without_a_store_raises_not_connected(
    bank: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    for use in (
        lambda: bank.Total.add(1),
        bank.add_one,
        lambda: bank.double.start("run", 1),
        lambda: bank.double.handle("run").status(),
        bank.hold,
        bank.query,
    ):
        with pytest.raises(NotConnected, match=r"connect\(.*MESH_CONNECT.*MESH_STORE"):
            use()

    in_process(lambda _: None, runtime.start_hosting)
    assert runtime.running_driver() is None
    assert not caplog.records
    assert not (tmp_path / ".mesh").exists()

    monkeypatch.setenv("MESH_STORE", "sqlite:store.db")
    with pytest.raises(MeshCallError, match="timed out after 0 ms"):
        bank.Total.add(0, timeout=0)
    assert bank.Total.add(2) == 2


def test_mesh_connect_rules_out_the_default_store(
    bank: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_CONNECT", "bank.invalid")
    with monkeypatch.context() as patch, pytest.raises(NotConnected, match="start_client_from_env"):
        patch.setattr(RUN_MODE, "is_standalone", True)
        bank.add_one()
    for command in (["workflows", "list"], ["store", "import", "bank.mpl"]):
        done = forking.meshc(command, tmp_path, dict(os.environ))
        assert done.returncode == 1 and "MESH_CONNECT is set, but" in done.stderr
        assert "or unset MESH_CONNECT" in done.stderr
    assert not (tmp_path / ".mesh").exists()
