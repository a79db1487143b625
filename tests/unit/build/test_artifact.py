"""Build artifacts, created from handwritten code objects. They need only the runtime to run."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import meshrt
from meshc.build import artifact
from meshc.build.program import Program
from meshc.discovery import ProjectError

MAIN = """
__mesh__ = "Main"
import sys
from mesh.types.user import NAME
from mesh.types import KIND
def __mesh_main__():
    print(KIND, NAME, sys.argv[1:], any(n.startswith("meshc") for n in sys.modules))
"""


@pytest.fixture
def program() -> Program:
    def code(text: str, path: str) -> object:
        return compile(text, path, "exec", dont_inherit=True)

    return Program(
        {
            "mesh.types": code("KIND = 'types'", "types.mpl"),
            "mesh.types.user": code("NAME = 'ada'", "types/user.mpl"),
            "mesh.main": code(MAIN, "main.mpl"),
        },  # type: ignore[dict-item]
        False,
        ("", ""),
    )


@pytest.fixture
def runtime_only(tmp_path: Path) -> dict[str, str]:
    """Return an environment in which Python can import meshrt, but not meshc or site packages.

    A wrapper script passes `-S` and `-s` to the interpreter.
    """
    library = tmp_path / "library"
    shutil.copytree(Path(meshrt.__path__[0]), library / "meshrt")
    python = tmp_path / "python-without-packages"
    python.write_text(f'#!/bin/sh\nexec "{sys.executable}" -S -s "$@"\n')
    python.chmod(0o755)
    return {"PYTHONPATH": str(library), "PATH": os.defpath, "MESH_PYTHON": str(python)}


def run(command: list[str], env: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, env=env, capture_output=True, text=True, check=False)


@pytest.mark.slow
def test_executable_runs_without_the_compiler(
    program: Program, tmp_path: Path, runtime_only: dict[str, str]
) -> None:
    output = str(tmp_path / "it's here")
    artifact.write_runnable(program, output)
    done = run([output, "a", "b c"], runtime_only)
    assert (done.stdout, done.stderr) == ("types ada ['a', 'b c'] False\n", "")
    assert done.returncode == 0


@pytest.mark.slow
@pytest.mark.parametrize("parameters", ["", "me"], ids=["without processes", "with processes"])
def test_executable_exits_with_the_status_of_the_program(tmp_path: Path, parameters: str) -> None:
    text = f"""
from meshrt.std.prelude import exit_program, println
def __mesh_main__({parameters}):
    println("so far")
    exit_program(3)
"""
    code = compile(text, "main.mpl", "exec", dont_inherit=True)
    output = str(tmp_path / "prog")
    artifact.write_runnable(Program({"mesh.main": code}, bool(parameters), ("", "")), output)
    done = run([output], {"PATH": os.defpath})
    assert (done.returncode, done.stdout, done.stderr) == (3, "so far\n", "")


def test_running_program_keeps_its_code_when_the_executable_is_replaced(
    program: Program, tmp_path: Path
) -> None:
    # A restarted node imports its modules late, and the first CPU-bound job reads their code.
    text = """
import os, sys
def __mesh_main__():
    os.replace(sys.argv[1], sys.argv[0])
    from mesh.types.user import NAME
    print(NAME, __spec__.loader.get_code(__name__).co_filename)
"""
    old, new = str(tmp_path / "old"), str(tmp_path / "new")
    artifact.write_runnable(program, new)
    codes = {**program.codes, "mesh.main": compile(text, "old.mpl", "exec", dont_inherit=True)}
    artifact.write_runnable(Program(codes, False, ("", "")), old)
    done = run([old, new], {"PATH": os.defpath})
    assert (done.stdout, done.stderr) == ("ada old.mpl\n", "")


@pytest.mark.slow
@pytest.mark.parametrize("variables", [{}, {"MESH_PYTHON": " \t"}], ids=["unset", "blank"])
def test_executable_defaults_to_the_interpreter_that_built_it(
    program: Program, tmp_path: Path, variables: dict[str, str]
) -> None:
    output = str(tmp_path / "prog")
    artifact.write_runnable(program, output)
    done = run([output], {"PATH": os.defpath, **variables})
    assert (done.stdout, done.stderr) == ("types ada [] False\n", "")


@pytest.mark.slow
def test_unpacked_build_runs_and_has_no_stale_files(
    program: Program, tmp_path: Path, runtime_only: dict[str, str]
) -> None:
    folder = tmp_path / "target" / "prog"
    stale = folder / "mesh" / "stale.pyc"
    stale.parent.mkdir(parents=True)
    stale.write_bytes(b"")
    artifact.write_unpacked(program, str(folder))
    files = sorted(str(p.relative_to(folder)) for p in folder.rglob("*") if p.is_file())
    assert files == [
        "__main__.py",
        "mesh/__init__.pyc",
        "mesh/main.pyc",
        "mesh/types/__init__.pyc",
        "mesh/types/user.pyc",
    ]
    done = run([runtime_only["MESH_PYTHON"], str(folder), "x"], runtime_only)
    assert done.stdout == "types ada ['x'] False\n"


@pytest.mark.slow
def test_missing_runtime_is_reported_without_a_traceback(program: Program, tmp_path: Path) -> None:
    output = str(tmp_path / "prog")
    artifact.write_runnable(program, output)
    python = tmp_path / "bare"
    python.write_text(f'#!/bin/sh\nexec "{sys.executable}" -S -s "$@"\n')
    python.chmod(0o755)
    done = run([output], {"PATH": os.defpath, "MESH_PYTHON": str(python)})
    assert done.returncode == 1
    assert "cannot load the Mesh runtime" in done.stderr
    assert "Traceback" not in done.stderr


@pytest.mark.slow
def test_other_python_version_is_rejected(
    program: Program, tmp_path: Path, runtime_only: dict[str, str]
) -> None:
    folder = tmp_path / "prog"
    artifact.write_unpacked(program, str(folder))
    main = folder / "__main__.py"
    main.write_text(main.read_text().replace(f"= {sys.version_info[:2]!r}", "= (3, 4)"))
    done = run([sys.executable, str(folder)], runtime_only)
    assert done.returncode == 1
    assert done.stderr.startswith("error: this program was built for Python 3.4, but ")


@pytest.mark.slow
def test_build_of_another_mesh_version_is_rejected(
    program: Program, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(artifact, "__version__", "9.9.9")
    output = str(tmp_path / "prog")
    artifact.write_runnable(program, output)
    executed = run([output], {"PATH": os.defpath})
    imported = run([sys.executable, "-c", "import mesh.types"], {"PYTHONPATH": output})
    for done in (executed, imported):
        assert (done.returncode, done.stdout) == (1, "")
        assert (
            f"built by Mesh 9.9.9, but the runtime has version {meshrt.__version__}" in done.stderr
        )
    assert "Traceback" not in executed.stderr


def test_builds_are_reproducible(program: Program, tmp_path: Path) -> None:
    artifact.write_runnable(program, str(tmp_path / "a"))
    artifact.write_runnable(program, str(tmp_path / "b"))
    assert (tmp_path / "a").read_bytes() == (tmp_path / "b").read_bytes()


def test_unwritable_output_path_is_reported(program: Program, tmp_path: Path) -> None:
    (tmp_path / "api").mkdir()
    with pytest.raises(ProjectError, match="a directory with that name exists"):
        artifact.write_runnable(program, str(tmp_path / "api"))
    with pytest.raises(ProjectError, match="cannot write"):
        artifact.write_runnable(program, str(tmp_path / "missing" / "api"))
    assert sorted(os.listdir(tmp_path)) == ["api"]


@pytest.mark.parametrize(
    ("given", "output"),
    [
        ("proj", "proj/proj"),
        ("a/proj/", "a/proj/proj"),
        ("proj/.", "proj/./proj"),
        (".", "./output"),
        ("..", "../output"),
    ],
)
def test_default_output_is_named_after_the_project_directory(given: str, output: str) -> None:
    assert os.path.normpath(artifact.default_output(given)) == os.path.normpath(output)


def test_output_paths_for_the_current_directory_and_single_files(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    project = tmp_path / "shop"
    project.mkdir()
    (project / "tool.mpl").write_text("")
    monkeypatch.chdir(project)
    assert artifact.real_name_output(".") == "./shop"
    assert artifact.real_name_output(str(project)) is None
    assert artifact.default_output("tool.mpl") == "tool"
    assert artifact.unpacked_directory(".", "./output") == "./target/output"
    assert artifact.unpacked_directory("tool.mpl", "tool") == "target/tool"
