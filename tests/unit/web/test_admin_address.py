"""The conditions under which `MESH_ADMIN` opens a port."""

import shlex
import sys

import pytest

from meshrt.program.startup import run
from tests.support.log_lines import without_times


def test_missing_package_stops_the_start_with_one_line(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_ADMIN", "0")
    monkeypatch.delitem(sys.modules, "meshrt.process.observe.prometheus", raising=False)
    monkeypatch.setitem(sys.modules, "prometheus_client", None)
    assert run(lambda _me: print("started"), admin=True) == 1
    install = f"{shlex.quote(sys.executable)} -m pip install 'mesh-lang-py[observe]'"
    error = f"[error] MESH_ADMIN needs prometheus_client: {install}\n"
    assert [*map(without_times, capfd.readouterr())] == ["", error]


def test_empty_value_and_other_runs_open_no_port(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_ADMIN", "")
    assert run(lambda _me: None, admin=True) == 0
    # Migrations, the REPL and Python hosts start the runtime like this.
    monkeypatch.setenv("MESH_ADMIN", "0")
    assert run(lambda _me: None) == 0
    assert capfd.readouterr() == ("", "")
