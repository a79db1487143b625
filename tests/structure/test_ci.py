"""The stages of `.ci/run`, and the pytest options that it passes."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from scripts.dependencies import read_pyproject

ROOT = Path(__file__).parents[2]
SCRIPT = ROOT / ".ci" / "run"


def test_hosted_workflow_runs_every_stage_once() -> None:
    jobs = yaml.safe_load((ROOT / ".github" / "workflows" / "ci.yml").read_text())["jobs"]
    stages = [stage for job in jobs.values() for stage in job["strategy"]["matrix"]["stage"]]
    assert stages == re.findall(r"(?m)^  (\w+)  ", run(SCRIPT, "--help").stdout)


def test_the_required_python_is_the_one_that_is_tested_and_deployed() -> None:
    version = (ROOT / ".python-version").read_text().strip()
    assert read_pyproject()["project"]["requires-python"] == f">={version}"
    dockerfile = (ROOT / "meshc" / "cli" / "templates" / "container" / "Dockerfile").read_text()
    assert set(re.findall(r"(?m)^FROM python:([\d.]+)", dockerfile)) == {version}


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """Return a checkout whose commands only print their arguments. `check mutations` fails."""
    for directory in (".ci", "scripts", "tests/lsp", "tests/new", "tests/unit/durable"):
        (tmp_path / directory).mkdir(parents=True)
    shutil.copy(SCRIPT, tmp_path / ".ci")
    functions = "say() { echo $* >&2; }\nensure_environment() { :; }\ninstall_programs() { :; }\n"
    (tmp_path / "scripts" / "environment.sh").write_text(functions)
    for name in ("test", "check"):
        (tmp_path / "scripts" / name).write_text('#!/bin/sh\necho "$@"\n[ "$1" != mutations ]\n')
        (tmp_path / "scripts" / name).chmod(0o755)
    return tmp_path


def run(*command: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


@pytest.mark.parametrize(
    ("stage", "directory"), [("compiler", "lsp"), ("runtime", "new"), ("durable", "unit/durable")]
)
def test_each_directory_belongs_to_one_stage(checkout: Path, stage: str, directory: str) -> None:
    done = run(checkout / ".ci" / "run", stage)
    assert (done.returncode, re.findall(r"tests/(\S*)/", done.stdout)) == (0, [directory])


def test_each_slow_test_is_in_either_the_quick_stage_or_that_of_its_area(checkout: Path) -> None:
    assert re.findall(
        r"-m (.*release\)?)", run(checkout / ".ci/run", "quick", "runtime").stdout
    ) == [
        "(slow or external) and not (costly or release)",
        "(slow or external) and costly and not release",
    ]


@pytest.mark.parametrize("name", ["simulator", "entities", "workflows", "clients", "store"])
def test_acceptance_check_is_a_stage_of_the_release(checkout: Path, name: str) -> None:
    assert f"\npassed  check {name} (" in run(checkout / ".ci" / "run", name).stdout
    assert f"\n  {name} " in run(SCRIPT, "--help").stdout.partition("`release`")[2]


def test_failed_stage_fails_the_run_after_the_other_stages(checkout: Path) -> None:
    done = run(checkout / ".ci" / "run", "mutations", "package")
    assert done.returncode == 1
    assert re.search(r"\nFAILED  check mutations .*\npassed  check release", done.stdout)


def test_unknown_stage_runs_nothing(checkout: Path) -> None:
    done = run(checkout / ".ci" / "run", "default", "lnit")
    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr.startswith("error: there is no stage named `lnit`")


@pytest.mark.slow
def test_unexpected_skips_fail_and_workers_report_their_costs(tmp_path: Path) -> None:
    area = tmp_path / "tests" / "unit" / "area"
    area.mkdir(parents=True)
    (area / "test_module.py").write_text("import pytest\npytest.importorskip('no_such_package')")
    (area / "test_functions.py").write_text(
        "import pytest\n"
        "def test_expected(): pytest.skip('root bypasses file permissions')\n"
        "def test_called(): pytest.skip('no browser')\n"
        "@pytest.mark.skipif(True, reason='no openssl')\n"
        "def test_marked(): pass\n"
    )
    options = "-p tests.conftest -n 1 --all --strict-skips --costs --continue-on-collection-errors"
    done = run(sys.executable, "-m", "pytest", *options.split(), f"--rootdir={tmp_path}", area)
    assert done.returncode == 1
    for reason in ("no browser", "no openssl", "could not import 'no_such_package'"):
        assert f"unexpected skip: {reason}" in done.stdout
    assert "1 failed, 1 skipped, 2 errors" in done.stdout
    assert re.search(r"\d\.\d +3  unit/area\n", done.stdout)
