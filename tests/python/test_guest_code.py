"""Python modules that Mesh code imports, and that set up a client as Django's settings do."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import forking
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc

pytestmark = pytest.mark.slow

SETTINGS = """
from pathlib import Path

import meshc.importer
from meshrt.python import connect

meshc.importer.install(Path(__file__).parent, "orders")
connect("down.invalid")

from orders.flow import Refused, one as wrapper


def one() -> int | Refused:
    return 1


def call_back():
    try:
        wrapper()
    except Refused:
        pass
"""

FILES = {
    "mesh.toml": '[package]\nname = "shop"\nversion = "0.1.0"\n',
    "settings.py": SETTINGS,
    "flow.mpl": '@python("settings.one") pub fn one() -> Int\n'
    '@python("settings.call_back") pub fn call_back() -> () ! String\n',
    "main.mpl": 'import Flow\nfn main() = println("${Flow.one()} ${Flow.call_back()}")\n',
}

OUTPUT = "1 Err(RuntimeError: this Python code cannot call `orders.flow.one`, because only"


@pytest.fixture
def project(tmp_path: Path) -> Path:
    return write_files(tmp_path / "shop", FILES)


def test_install_does_not_replace_the_running_program(project: Path) -> None:
    done = meshc("run", ".", cwd=project)
    assert done.stdout.startswith(OUTPUT), done.stderr


def test_check_of_signatures_does_not_connect(project: Path) -> None:
    done = meshc("check", "--python", ".", cwd=project)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize(
    "check",
    [
        "assert_eq(Flow.one(), 2)",
        pytest.param("Sim.run(fn -> assert_eq(Flow.one(), 2) end)", marks=pytest.mark.slow),
    ],
)
def test_install_does_not_replace_the_tests(project: Path, check: str) -> None:
    (project / "a.test.mpl").write_text(f'import Flow\ntest("runs") do\n  {check}\nend\n')
    done = meshc("test", "--sim-seeds", "1", cwd=project)
    assert "✗ runs" in done.stdout, done.stdout + done.stderr
    assert "left: 1" in " ".join(done.stdout.split())


def test_install_does_not_replace_a_built_program_or_the_repl(project: Path) -> None:
    assert meshc("build", "shop", cwd=project.parent).returncode == 0
    assert subprocess.check_output([project / "shop"], text=True).startswith(OUTPUT)
    done = forking.run(
        [sys.executable, "-m", "meshc", "repl", project],
        input='import Flow\nprintln("${Flow.one()} ${Flow.call_back()}")\n',
        capture_output=True,
        text=True,
        check=False,
    )
    assert OUTPUT in done.stdout, done.stderr


def test_install_does_not_replace_the_program_of_a_host(project: Path) -> None:
    (project.parent / "host.py").write_text(
        "import meshc.importer\n"
        "shop = meshc.importer.install('shop')\n"
        "assert shop.flow.one() == 1\n"
        f"assert meshc.importer.install({str(project)!r}) is shop\n"
    )
    subprocess.run([sys.executable, "host.py"], cwd=project.parent, check=True)
