"""The scripts that create and update the virtual environment, tested with a fake Python.

For `-m venv`, the fake creates a directory with a copy of itself. For `-m pip`, it installs
nothing. It logs both calls. A test therefore takes milliseconds and needs no network.
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

SCRIPTS = Path(__file__).parents[3] / "scripts"

FAKE_PYTHON = """#!/bin/sh
log="{log}"
case "$1 $2" in
    "-c import"*) exit 0 ;;
    "-m venv")
        echo "venv" >> "$log"
        mkdir -p "$3/bin" && cp "$0" "$3/bin/python" ;;
    "-m pip")
        echo "pip $* [$PIP_BUILD_CONSTRAINT] $(xargs < .venv/requirements.txt)" \\
            >> "$log"
        if [ -f "{root}/fail" ]; then echo "no network" >&2; exit 1; fi ;;
    "scripts/dependencies.py groups") shift; shift; echo "$@" ;;
    *) shift; shift; echo "ran $*" ;;
esac
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    root = tmp_path / "a project"
    (root / "scripts").mkdir(parents=True)
    for name in ("meshc", "bench", "check", "environment.sh"):
        shutil.copy(SCRIPTS / name, root / "scripts" / name)
    (root / "pyproject.toml").write_text("one")
    (root / "scripts" / "constraints.txt").write_text("trio==1")
    python = tmp_path / "python3"
    python.write_text(FAKE_PYTHON.format(log=tmp_path / "log", root=root))
    python.chmod(0o755)
    return root


def start(project: Path, *arguments: str, script: str = "meshc") -> subprocess.Popen[str]:
    return subprocess.Popen(
        [str(project / "scripts" / script), *arguments],
        env={"PATH": "/usr/bin:/bin", "MESH_PYTHON": str(project.parent / "python3")},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )


def run(project: Path, *arguments: str, script: str = "meshc") -> tuple[str, str, int]:
    running = start(project, *arguments, script=script)
    output, errors = running.communicate(timeout=60)
    return output, errors, running.returncode


def take_calls(project: Path) -> list[str]:
    log = project.parent / "log"
    words = [line.split()[0] for line in log.read_text().splitlines()] if log.exists() else []
    log.unlink(missing_ok=True)
    return words


def test_only_the_first_run_creates_the_environment(project: Path) -> None:
    output, errors, status = run(project, "run", "x y")
    assert (output, status) == ("ran run x y\n", 0)
    assert errors.count("\n") == 1
    assert errors.startswith("meshc: first run, ")
    assert take_calls(project) == ["venv", "pip"]
    assert run(project, "again") == ("ran again\n", "", 0)
    assert take_calls(project) == []


@pytest.mark.slow
@pytest.mark.parametrize("file", ["pyproject.toml", "scripts/constraints.txt"])
def test_changed_dependencies_update_the_environment_in_place(project: Path, file: str) -> None:
    run(project)
    take_calls(project)
    (project / file).write_text("two")
    assert "pyproject.toml or constraints.txt has changed" in run(project)[1]
    assert take_calls(project) == ["pip"]
    assert run(project)[1] == ""


def last_installation(project: Path) -> str:
    return (project.parent / "log").read_text().splitlines()[-1]


@pytest.mark.slow
def test_pip_installs_and_builds_with_the_constraints(project: Path) -> None:
    run(project, "stress", script="check")
    command = last_installation(project)
    assert "--constraint scripts/constraints.txt" in command
    assert command.endswith("--editable .[websocket] [scripts/constraints.txt] test")


@pytest.mark.slow
def test_uv_installs_and_builds_with_the_constraints(project: Path) -> None:
    run(project)
    (project / "pyproject.toml").write_text("two")
    uv = project.parent / "uv"
    uv.write_text(f'#!/bin/sh\necho "uv $*" >> "{project.parent / "log"}"\n')
    uv.chmod(0o755)
    path = f"{project.parent}:/usr/bin:/bin"
    subprocess.run([project / "scripts" / "meshc"], env={"PATH": path}, check=True)
    command = last_installation(project)
    assert command.startswith("uv pip install ")
    assert " --constraint scripts/constraints.txt" in command
    assert " --build-constraint scripts/constraints.txt" in command


@pytest.mark.slow
def test_adding_a_group_does_not_reinstall_the_package(project: Path) -> None:
    run(project)
    run(project, "stress", script="check")
    assert last_installation(project).endswith("] test")
    assert "--editable" not in last_installation(project)


@pytest.mark.slow
def test_an_update_invalidates_the_groups_that_it_leaves_out(project: Path) -> None:
    run(project, "stress", script="check")
    (project / "pyproject.toml").write_text("two")
    run(project)
    assert not (project / ".venv" / ".mesh-test").exists()


@pytest.mark.slow
def test_an_incomplete_environment_is_recreated(project: Path) -> None:
    run(project)
    take_calls(project)
    (project / ".venv" / ".mesh-package").unlink()
    (project / ".venv" / "rubbish").write_text("")
    run(project)
    assert take_calls(project) == ["venv", "pip"]
    assert not (project / ".venv" / "rubbish").exists()


@pytest.mark.slow
def test_a_moved_project_gets_a_new_environment(project: Path) -> None:
    run(project)
    take_calls(project)
    moved = project.parent / "moved"
    project.rename(moved)
    assert run(moved, "here")[0] == "ran here\n"
    assert take_calls(moved) == ["venv", "pip"]


@pytest.mark.slow
def test_a_failed_installation_is_reported_and_cleaned_up(project: Path) -> None:
    (project / "fail").write_text("")
    output, errors, status = run(project)
    assert (output, status) == ("", 1)
    assert "no network" in errors
    assert sorted(os.listdir(project)) == ["fail", "pyproject.toml", "scripts"]
    (project / "fail").unlink()
    assert run(project, "now")[0] == "ran now\n"


@pytest.mark.slow
def test_a_benchmark_runs_even_if_its_optional_packages_fail_to_install(project: Path) -> None:
    run(project)
    take_calls(project)
    (project / "fail").write_text("")
    output, errors, status = run(project, "local", "--quick", script="bench")
    assert (output, status) == ("ran --quick\n", 0)
    assert "the installation failed; see .venv.log for details" in errors
    assert (project / ".venv.log").read_text() == "no network\n"
    # Each run retries the installation until it succeeds.
    (project / "fail").unlink()
    assert "meshc: installing dependencies for bench" in run(project, "local", script="bench")[1]
    assert run(project, "local", script="bench") == ("ran \n", "", 0)
    assert take_calls(project) == ["pip", "pip"]
    # The other benchmarks need no additional packages.
    (project / ".venv" / ".mesh-bench").unlink()
    assert run(project, "check", script="bench")[1] == ""


def test_unknown_check_lists_the_checks_and_installs_nothing(project: Path) -> None:
    output, errors, status = run(project, "stres", script="check")
    assert (output, status) == ("", 2)
    assert errors.startswith("error: there is no check named `stres`\nusage: ")
    assert take_calls(project) == []


def test_check_script_installs_the_test_group(project: Path) -> None:
    assert run(project, "stress", "fire", script="check")[0] == "ran fire\n"
    assert (project / ".venv" / ".mesh-test").exists()


@pytest.mark.slow
def test_concurrent_first_runs_create_one_environment(project: Path) -> None:
    runs = [start(project, str(n)) for n in range(4)]
    for n, running in enumerate(runs):
        output, errors = running.communicate(timeout=60)
        assert output == f"ran {n}\n", errors
    assert take_calls(project) == ["venv", "pip"]
    assert not list(project.glob(".venv.lock*"))


@pytest.mark.slow
@pytest.mark.parametrize("release", ["drop_lock", "kill -9 $$"])
def test_the_lock_has_one_owner_at_a_time(project: Path, release: str) -> None:
    # `sleep` returns at once, so that the waiters compete at every change of owner.
    owner = f"""
        set -eu; root=$PWD; . scripts/environment.sh
        sleep() {{ :; }}
        take_lock
        mkdir critical; rmdir critical; echo entered
        {release}
    """
    repeat = 'for n in 1 2 3 4 5 6; do sh -c "$1"; done'
    contend = f"for n in 1 2 3 4; do ({repeat}) & done; wait"
    done = subprocess.run(
        ["sh", "-c", contend, "sh", owner],
        cwd=project,
        capture_output=True,
        text=True,
        timeout=60,
        check=True,
    )
    assert done.stdout.count("entered") == 6 * 4, done.stderr


@pytest.mark.slow
def test_the_lock_of_a_dead_process_is_ignored(project: Path) -> None:
    dead = subprocess.Popen(["true"])
    dead.wait()
    (project / f".venv.lock.{dead.pid}").touch()
    assert run(project, "on")[0] == "ran on\n"
    assert not list(project.glob(".venv.lock*"))


@pytest.mark.slow
def test_a_run_waits_for_the_owner_of_the_lock(project: Path) -> None:
    claim = project / f".venv.lock.{os.getpid()}"
    claim.touch()
    running = start(project, "on")
    assert running.stderr is not None
    assert f"waiting for process {os.getpid()} " in running.stderr.readline()
    assert take_calls(project) == []
    claim.unlink()
    assert running.communicate(timeout=60)[0] == "ran on\n"


@pytest.mark.slow
def test_setup_does_not_start_python_in_the_current_directory(
    project: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Python would import a `venv.py` or `compileall.py` from there."""
    python = project.parent / "python3"
    record = f'[ "$1" = -P ] || pwd -P >> "{project.parent}/directories"\ncase'
    python.write_text(python.read_text().replace("case", record, 1))
    monkeypatch.chdir(project.parent)
    assert run(project, "on")[0] == "ran on\n"
    assert set((project.parent / "directories").read_text().splitlines()) == {str(project)}


@pytest.mark.slow
def test_missing_or_outdated_python_is_an_error(project: Path) -> None:
    python = project.parent / "python3"
    python.write_text("#!/bin/sh\nexit 1\n")
    done = subprocess.run(
        [str(project / "scripts" / "meshc")],
        env={"PATH": f"{project.parent}:{_tools(project)}"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 1
    assert "no Python 3.15 or newer" in done.stderr


@pytest.mark.parametrize(
    ("command", "found"),
    [
        ("find_python; echo $python", "python\n"),
        ("wanted=python3; find_python; echo $python", "python3\n"),
    ],
    ids=["search", "choice"],
)
def test_a_free_threaded_python_is_used_only_on_request(
    project: Path, command: str, found: str
) -> None:
    tools = project.parent / "tools"
    tools.mkdir()
    for name in ("python3", "python3.15", "python"):
        build = "" if name == "python" else "free-threading build"
        # The stubs keep the test independent of whether this Python has `ensurepip`.
        setup = f"import sys; sys.version = '{build}'; sys.modules.update(venv=sys, ensurepip=sys)"
        script = f'code=$2; shift 2; exec "{sys.executable}" -S -c "{setup}\n$code" "$@"'
        (tools / name).write_text(f"#!/bin/sh\n{script}\n")
        (tools / name).chmod(0o755)
    done = subprocess.run(
        ["/bin/sh", "-euc", f"root=$PWD; . scripts/environment.sh; {command}"],
        cwd=project,
        env={"PATH": str(tools), "HOME": str(project)},
        capture_output=True,
        text=True,
        check=True,
    )
    assert done.stdout == found


def _tools(project: Path) -> Path:
    """Return a directory that contains the tools that the scripts use, but no Python."""
    tools = project.parent / "tools"
    tools.mkdir()
    for name in ("cat", "cmp", "cp", "mkdir", "rm", "sleep", "tail", "readlink"):
        found = shutil.which(name)
        assert found is not None
        (tools / name).symlink_to(found)
    return tools


@pytest.mark.slow
def test_a_link_to_the_script_works(project: Path) -> None:
    link = project.parent / "mesh"
    link.symlink_to(project / "scripts" / "meshc")
    done = subprocess.run(
        [str(link), "linked"],
        env={"PATH": "/usr/bin:/bin", "MESH_PYTHON": str(project.parent / "python3")},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.stdout == "ran linked\n"
