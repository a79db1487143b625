"""Every entry point rejects an invalid setting, and warns once of a misspelt variable."""

import json
import os
import sys
from collections.abc import Callable
from pathlib import Path
from subprocess import CompletedProcess

import pytest

import meshc.importer
import meshrt.python
from meshc.cli import main
from meshc.pytest_plugin import isolation
from meshrt.python.hosting.embedding import ensure
from meshrt.system import unknown_variables
from meshrt.system.settings import InvalidSetting
from tests.support import forking
from tests.support.free_ports import consecutive_ports
from tests.support.log_lines import without_times

ERROR = (
    "MESH_NET_TICKTIME_MS must be an integer number of milliseconds from 50 to 999999999999, "
    "not `5s`"
)
WARNING = "unknown environment variable MESH_CORS; did you mean MESH_CORES?"


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "main.mpl").write_text('fn main() = println("started")\n')
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(unknown_variables, "_reported", set())


@pytest.fixture
def invalid(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_NET_TICKTIME_MS", "5s")


def meshc_process(*arguments: str, **variables: str) -> CompletedProcess[str]:
    return forking.meshc([*arguments], Path.cwd(), os.environ | variables)


@pytest.mark.usefixtures("invalid")
def test_program_does_not_start() -> None:
    done = meshc_process("run", "main.mpl")
    assert (done.returncode, done.stdout, done.stderr) == (1, "", f"{ERROR}\n")


@pytest.mark.slow
@pytest.mark.usefixtures("invalid")
def test_built_program_reports_the_error_in_the_log_format() -> None:
    assert meshc_process("build", "main.mpl", "-o", "app", MESH_NET_TICKTIME_MS="").returncode == 0
    variables = os.environ | {"MESH_LOG_FORMAT": "json"}
    done = forking.run([sys.executable, "app"], env=variables, capture_output=True, text=True)
    record = json.loads(done.stderr)
    assert (done.returncode, done.stdout) == (1, "")
    assert (record["level"], record["message"]) == ("error", ERROR)


@pytest.mark.usefixtures("invalid")
@pytest.mark.parametrize("command", ["test", "repl", "check .", "migrate up", "entities list"])
def test_command_does_not_start(command: str, capfd: pytest.CaptureFixture[str]) -> None:
    assert main(command.split()) == 1
    assert capfd.readouterr() == ("", f"error: {ERROR}\n")


@pytest.mark.usefixtures("invalid")
def test_command_reports_the_error_as_json(capfd: pytest.CaptureFixture[str]) -> None:
    assert main(["check", "--json", "."]) == 1
    assert json.loads(capfd.readouterr().err)["message"] == ERROR


def test_compilation_for_run_rejects_an_invalid_colour(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_COLOR", "yes")
    assert main(["run", "missing.mpl"]) == 1
    error = "error: MESH_COLOR must be `auto`, `always` or `never`, not `yes`\n"
    assert capfd.readouterr() == ("", error)


@pytest.mark.usefixtures("invalid")
@pytest.mark.parametrize(
    "start",
    [ensure, lambda: meshrt.python.run(int), lambda: meshc.importer.install("main.mpl", "shop")],
    ids=["background", "run", "install"],
)
def test_python_host_gets_an_exception(start: Callable[[], object]) -> None:
    with pytest.raises(InvalidSetting, match=ERROR):
        start()


@pytest.mark.usefixtures("invalid")
def test_pytest_fails_a_test_that_uses_mesh() -> None:
    with pytest.raises(pytest.fail.Exception, match=ERROR):
        isolation.check_settings()


def test_pytest_warns_in_a_test_that_uses_mesh(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_CORS", "2")
    with pytest.warns(pytest.PytestWarning, match=WARNING):
        isolation.check_settings()


def test_python_host_is_warned_once(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_CORS", "2")
    for _ in range(2):
        with meshrt.python.running():
            pass
    assert without_times(capfd.readouterr().err) == f"[warning] {WARNING}\n"


@pytest.mark.slow
def test_launcher_warns_once_for_all_nodes() -> None:
    variables = {"MESH_CLUSTER_PORT": str(consecutive_ports(2)[0]), "MESH_LOG_FORMAT": "json"}
    done = meshc_process("run", "--nodes", "2", "main.mpl", MESH_CORS="2", **variables)
    records = [json.loads(line) for line in done.stderr.splitlines()]
    assert (done.returncode, done.stdout.count("started")) == (0, 2)
    assert [record["message"] for record in records if record["level"] == "warning"] == [WARNING]


@pytest.mark.slow
def test_meshc_test_warns_once_for_all_files() -> None:
    for name in "a", "b":
        Path(f"{name}.test.mpl").write_text('test("passes") do\n  assert(true)\nend\n')
    done = meshc_process("test", MESH_CORS="2")
    assert (done.returncode, (done.stdout + done.stderr).count(WARNING)) == (0, 1)
