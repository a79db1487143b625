"""The pytest plugin leaves a session alone that does not use Mesh."""

from pathlib import Path

import pytest

from tests.support.project_files import write_files

# A project that simulates finite elements.
FILES = {
    "conftest.py": """\
def pytest_addoption(parser):
    parser.addoption("--sim-seed", default="7")
    parser.addoption("--seeds", dest="sim_seeds", default=3)
""",
    "test_finite_elements.py": """\
import pytest

@pytest.fixture
def mesh():
    return "triangles"

def test_seed(request, mesh):
    assert (request.config.option.sim_seed, mesh) == ("x", "triangles")
""",
}


def test_project_keeps_its_own_options_fixtures_and_variables(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(write_files(tmp_path, FILES))
    monkeypatch.setenv("MESH_NODES", "5000")
    monkeypatch.setenv("MESH_SIZE", "0.1")
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    options = ["-p", "meshc.pytest_plugin.hooks", "-p", "no:faulthandler", "--capture=sys"]
    status = pytest.main([*options, "--import-mode=importlib", "--assert=plain", "--sim-seed=x"])
    output = "".join(capsys.readouterr())
    assert (status, "MESH_" in output) == (0, False), output
