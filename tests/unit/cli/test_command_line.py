"""End-to-end tests of `meshc check`, `run` and `build`: output, exit statuses and messages."""

import io
import json
import os
import re
import signal
import subprocess
import sys
from pathlib import Path
from pkgutil import iter_modules

import pytest

from meshc import __version__
from meshc.cli import main, options
from meshc.cli.arguments import execute
from meshc.cli.parser import Parser
from meshc.reporting.reporter import wants_colour
from meshrt.system.decoding import ENCODING_ADVICE
from tests.support import forking
from tests.support.environment import only_variables
from tests.unit.cli.commands import meshc

HELLO = 'fn main() do\n  println("hello")\nend\n'


@pytest.fixture
def project(tmp_path: Path) -> Path:
    (tmp_path / "main.mpl").write_text(HELLO)
    return tmp_path


# Usage


def test_version_is_printed() -> None:
    done = meshc("--version")
    assert (done.stdout, done.stderr, done.returncode) == (f"meshc {__version__}\n", "", 0)


@pytest.mark.slow
@pytest.mark.parametrize("arguments", [["--help"], ["-h"], ["help"]])
def test_help_lists_the_commands(arguments: list[str]) -> None:
    done = meshc(*arguments)
    assert done.returncode == 0
    assert done.stderr == ""
    for command in ("build", "check", "run"):
        assert command in done.stdout


def test_help_lists_every_command_in_one_group(capsys: pytest.CaptureFixture[str]) -> None:
    assert execute(["--help"]) == 0
    text = capsys.readouterr().out
    groups = text[text.index("get started:") : text.index("options:")]
    listed = re.findall(r"^  (\w+)", groups, re.MULTILINE)
    assert sorted(listed) == sorted(module.name for module in iter_modules(options.__path__))
    assert listed[:3] == ["init", "run", "test"]
    assert max(map(len, text.splitlines())) <= 80


def test_help_keeps_the_paragraphs_of_an_epilog() -> None:
    assert Parser(epilog="One\nline.\n\nAnother.").format_help().endswith("One line.\n\nAnother.\n")


@pytest.mark.slow
@pytest.mark.parametrize("command", ["build", "check", "run"])
def test_every_command_has_help(command: str) -> None:
    first, second = meshc(command, "--help"), meshc("help", command)
    assert first.stdout == second.stdout
    assert first.stdout.startswith(f"usage: meshc {command}")
    assert first.returncode == second.returncode == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("arguments", "mention"),
    [
        ([], "COMMAND"),
        (["nope"], "'nope'"),
        (["help", "nope"], "'nope'"),
        (["run"], "PATH"),
        (["call", "Tally.add", "--timeout", "5"], "Did you mean `--timeout-ms`?"),
        (["workflows", "list", "--js"], "unrecognized arguments: --js"),
        (["cluster", "status", "a@b:1", "--json", "key"], "status does not take a KEY"),
        (["run", "--what", "x"], "--what"),
        (["run", "x", "y"], "y"),
        (["check"], "PATH"),
        (["build"], "DIR"),
        (["build", "x", "--opt-level", "high"], "invalid value 'high' for '--opt-level <N>'"),
        (["build", "x", "--emit", "java"], "'java'"),
    ],
)
def test_invalid_arguments_are_a_usage_error(arguments: list[str], mention: str) -> None:
    done = meshc(*arguments)
    assert done.returncode == 2
    assert done.stdout == ""
    assert done.stderr.startswith("error: ")
    assert mention in done.stderr
    assert "usage: " in done.stderr


# Invalid paths and projects


@pytest.mark.slow
@pytest.mark.parametrize("command", ["run", "check", "build"])
@pytest.mark.parametrize(
    ("path", "message"),
    [
        ("gone", "Project directory 'gone' does not exist"),
        ("gone.mpl", "File 'gone.mpl' does not exist"),
        ("notes.txt", "'notes.txt' is not a directory or a .mpl file"),
        ("empty", "Entrypoint 'main.mpl' was not found in project 'empty'"),
        ("latin.mpl", "'latin.mpl' is not valid UTF-8 (line 2, byte 8); " + ENCODING_ADVICE),
        ("headless.mpl", "Entry file 'headless.mpl' does not define a function `main`"),
        ("greedy.mpl", "greedy.mpl:1:4: `main` must not take parameters"),
        ("config", "Failed to parse config/mesh.toml: missing section [package]"),
    ],
)
def test_invalid_target_is_reported_in_one_line(
    command: str, path: str, message: str, tmp_path: Path
) -> None:
    for directory in ("empty", "config"):
        (tmp_path / directory).mkdir()
    (tmp_path / "notes.txt").write_text("")
    (tmp_path / "latin.mpl").write_bytes(b"# one\n# \xfc\n")
    (tmp_path / "headless.mpl").write_text("fn other() = 1\n")
    (tmp_path / "greedy.mpl").write_text("fn main(x) = x\n")
    (tmp_path / "config" / "mesh.toml").write_text("")
    (tmp_path / "config" / "main.mpl").write_text(HELLO)
    done = meshc(command, path, cwd=tmp_path)
    assert done.stderr == f"error: {message}\n"
    assert done.stdout == ""
    assert done.returncode == 1


# meshc check


@pytest.mark.slow
def test_check_prints_nothing_on_success(project: Path) -> None:
    done = meshc("check", str(project))
    assert (done.stdout, done.stderr, done.returncode) == ("", "", 0)


@pytest.mark.slow
def test_check_accepts_a_package_without_an_entry_file(tmp_path: Path) -> None:
    (tmp_path / "mesh.toml").write_text('[package]\nname = "prices"\nversion = "1"\n')
    (tmp_path / "prices.mpl").write_text("pub fn price() = 3\n")
    done = meshc("check", ".", cwd=tmp_path)
    assert (done.stdout, done.stderr, done.returncode) == ("", "", 0)
    (tmp_path / "prices.mpl").write_text("pub fn price() = nonsense\n")
    assert "[E0004]" in meshc("check", ".", cwd=tmp_path).stderr


@pytest.mark.slow
def test_check_reports_all_errors_and_a_summary(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() do\n  println(a)\n  println(b)\nend\n")
    done = meshc("check", ".", cwd=tmp_path)
    assert done.returncode == 1
    assert done.stdout == ""
    assert "./main.mpl:2:11" in done.stderr
    assert "./main.mpl:3:11" in done.stderr
    assert "  println(a)" in done.stderr
    assert done.stderr.endswith("error: Compilation failed due to errors above.\n")


@pytest.mark.slow
def test_json_output_has_one_object_per_line(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() do\n  println(a)\n  println(b)\nend\n")
    done = meshc("check", "--json", ".", cwd=tmp_path, env={"FORCE_COLOR": "1"})
    reports = [json.loads(line) for line in done.stderr.splitlines()]
    assert [r["code"] for r in reports] == ["E0004", "E0004", "C0001"]
    assert reports[0]["file"] == "./main.mpl"
    assert reports[0]["spans"][0]["line"] == 2
    assert reports[2]["message"] == "Compilation failed due to errors above."
    done = meshc("check", "--json", "gone", cwd=tmp_path)
    assert [json.loads(line)["code"] for line in done.stderr.splitlines()] == ["C0001"]


@pytest.mark.slow
def test_piped_output_is_coloured_only_when_forced(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() do\n  println(a)\nend\n")
    assert "\x1b" not in meshc("check", ".", cwd=tmp_path).stderr
    forced = {"FORCE_COLOR": "1"}
    assert "\x1b" in meshc("check", ".", cwd=tmp_path, env=forced).stderr
    assert "\x1b" not in meshc("check", "--no-color", ".", cwd=tmp_path, env=forced).stderr


@pytest.mark.parametrize(
    ("environment", "terminal", "expected"),
    [
        ({}, True, True),
        ({}, False, False),
        ({"NO_COLOR": "1"}, True, False),
        ({"NO_COLOR": ""}, True, True),
        ({"FORCE_COLOR": "1"}, False, True),
        ({"MESH_COLOR": "never", "FORCE_COLOR": "1"}, True, False),
        ({"MESH_COLOR": "always", "NO_COLOR": "1"}, False, True),
        ({"MESH_COLOR": "auto", "NO_COLOR": "1"}, True, False),
        ({"TERM": "dumb"}, True, False),
    ],
)
def test_colour_depends_on_the_environment_and_the_terminal(
    environment: dict[str, str], terminal: bool, expected: bool
) -> None:
    with only_variables(**environment):
        assert wants_colour(terminal) is expected


# meshc run


@pytest.mark.slow
def test_run_passes_arguments_and_shows_warnings_every_time(tmp_path: Path) -> None:
    (tmp_path / "p.mpl").write_text(
        "fn main() do\n  case 1 do\n    _ -> ()\n    2 -> ()\n  end\n"
        '  println("${Env.args()}")\nend\n'
    )
    env = {"XDG_CACHE_HOME": str(tmp_path / "cache")}
    shown = set()
    for _ in range(2):
        done = meshc("run", "p.mpl", "--", "a", "--", "-x", cwd=tmp_path, env=env)
        assert (done.stdout, done.returncode) == ("[a, --, -x]\n", 0)
        shown.add(done.stderr)
    assert len(shown) == 1
    assert "[W0001] Warning" in shown.pop()
    entries = [path.name.rpartition("-")[0] for path in (tmp_path / "cache" / "mesh-py").iterdir()]
    assert sorted(entries) in ([""], ["", "grammar", "library"])


@pytest.mark.slow
def test_cached_run_repeats_the_warnings_of_a_project(tmp_path: Path) -> None:
    manifest = '[package]\nname = "app"\nversion = "1.0.0"\ncolour = "red"\n'
    (tmp_path / "mesh.toml").write_text(manifest)
    program = "fn main() do\n  case 1 do\n    _ -> ()\n    2 -> ()\n  end\nend\n"
    (tmp_path / "main.mpl").write_text(program)
    env = {"XDG_CACHE_HOME": str(tmp_path / "cache")}
    text, again = (meshc("run", str(tmp_path), env=env).stderr for _ in range(2))
    assert "[W0001] Warning" in text and "[W0008] Warning" in text
    assert text == again
    for _ in range(2):
        lines = meshc("run", "--json", str(tmp_path), env=env).stderr.splitlines()
        assert {json.loads(line)["code"] for line in lines} == {"W0001", "W0008"}


@pytest.mark.slow
def test_run_works_without_a_writable_cache(project: Path) -> None:
    for _ in range(2):
        done = meshc("run", str(project), env={"XDG_CACHE_HOME": "/proc/nothing"})
        assert (done.stdout, done.stderr, done.returncode) == ("hello\n", "", 0)


@pytest.mark.slow
def test_run_reports_no_error_for_a_broken_pipe(tmp_path: Path) -> None:
    (tmp_path / "p.mpl").write_text(
        'fn main() do\n  for n in 0..100000 do\n    println("line ${n}")\n  end\nend\n'
    )
    with forking.Popen(
        [sys.executable, "-m", "meshc", "run", str(tmp_path / "p.mpl")],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as running:
        assert running.stdout is not None
        assert running.stderr is not None
        assert running.stdout.readline() == "line 0\n"
        running.stdout.close()
        assert running.stderr.read() == ""
        assert running.wait(60) != 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "status"),
    [('  println("up")\n  spin(0)\n', 130), ('  println("up")\n  spawn(busy)\n', 130)],
)
def test_interrupt_stops_a_program_cleanly(body: str, status: int, tmp_path: Path) -> None:
    (tmp_path / "p.mpl").write_text(
        "fn spin(n) = spin(n + 1)\nactor busy() do\n  spin(0)\nend\n" + f"fn main() do\n{body}end\n"
    )
    running = forking.Popen(
        [sys.executable, "-m", "meshc", "run", str(tmp_path / "p.mpl")],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    assert running.stdout is not None
    assert running.stdout.readline() == "up\n"
    running.send_signal(signal.SIGINT)
    assert running.communicate(timeout=60) == ("", "")
    assert running.returncode == status


@pytest.mark.slow
def test_interrupt_during_compilation_exits_with_status_130(project: Path) -> None:
    script = (
        "import sys\n"
        "from meshc.cli import main\n"
        "import meshc.tools.ide.workspace as workspace\n"
        "def interrupted(*_):\n    raise KeyboardInterrupt\n"
        "workspace.parse_module = interrupted\n"
        f"sys.exit(main(['check', {str(project)!r}]))\n"
    )
    done = forking.run([sys.executable, "-c", script], capture_output=True, text=True, check=False)
    assert (done.stdout, done.stderr, done.returncode) == ("", "", 130)


@pytest.mark.slow
def test_internal_compiler_error_is_reported_in_one_line(project: Path) -> None:
    script = (
        "import sys\n"
        "from meshc.cli import main\n"
        "import meshc.tools.ide.workspace as workspace\n"
        "def broken(*_):\n    raise KeyError('x')\n"
        "workspace.parse_module = broken\n"
        f"sys.exit(main(['check', {str(project)!r}]))\n"
    )
    done = forking.run([sys.executable, "-c", script], capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert done.stderr == (
        "error: internal compiler error: KeyError: 'x' (this is a bug in Mesh, please report it; "
        "MESH_CRASH=full shows the traceback)\n"
    )


@pytest.mark.slow
@pytest.mark.parametrize("unbuffered", ["", "1"], ids=["buffered", "unbuffered"])
def test_full_disk_is_reported_in_one_line(unbuffered: str) -> None:
    with open("/dev/full", "wb") as full:
        done = forking.run(
            [*forking.MESHC, "explain", "E0004"],
            env=os.environ | {"PYTHONUNBUFFERED": unbuffered},
            stdout=full,
            stderr=subprocess.PIPE,
            text=True,
            timeout=60,
        )
    assert (done.stderr, done.returncode) == ("error: No space left on device\n", 1)


@pytest.mark.slow
def test_closed_pipe_on_windows_is_not_reported() -> None:
    script = (
        "import errno, sys\n"
        "from meshc import cli\n"
        "from meshrt.system.stdio import is_broken_pipe\n"
        "def closed(_):\n"
        "    sys.platform = 'win32'\n"
        "    raise OSError(errno.EINVAL, 'Invalid argument')\n"
        "cli.execute = closed\n"
        "status = cli.main(['explain', 'E0004'])\n"
        "print('discarded')\n"
        "sys.exit(status)\n"
    )
    done = forking.run([sys.executable, "-c", script], capture_output=True, text=True, timeout=60)
    assert (done.stdout, done.stderr, done.returncode) == ("", "", 1)


# meshc build


@pytest.mark.slow
def test_build_writes_an_executable_and_compiled_modules(project: Path) -> None:
    done = meshc("build", str(project))
    output = project / project.name
    assert (done.stdout, done.stderr) == ("", f"  Compiled: {output}\n")
    assert done.returncode == 0
    ran = subprocess.run([str(output)], capture_output=True, text=True, check=False)
    assert (ran.stdout, ran.stderr, ran.returncode) == ("hello\n", "", 0)
    assert (project / "target" / project.name / "mesh" / "main.pyc").exists()
    # The next build must not treat the build output as source.
    assert meshc("build", str(project)).returncode == 0


@pytest.mark.slow
def test_build_of_the_current_directory_is_named_output(project: Path) -> None:
    done = meshc("build", ".", cwd=project)
    assert done.stderr == "  Compiled: ./output\n"
    for name in ("output", project.name):
        ran = subprocess.run([str(project / name)], capture_output=True, text=True, check=False)
        assert ran.stdout == "hello\n"


@pytest.mark.slow
def test_build_names_its_output_after_the_file_or_the_option(project: Path) -> None:
    assert meshc("build", "main.mpl", cwd=project).stderr == "  Compiled: main\n"
    assert meshc("build", ".", "-o", "there", "--json", cwd=project).stderr == ""
    for name in ("main", "there"):
        ran = subprocess.run([str(project / name)], capture_output=True, text=True, check=False)
        assert ran.stdout == "hello\n"


@pytest.mark.slow
def test_build_warns_about_ignored_native_compiler_flags(project: Path) -> None:
    done = meshc("build", str(project), "--target", "x86_64", "--emit-llvm", "--opt-level", "3")
    assert done.returncode == 0
    assert "warning: --target is ignored" in done.stderr
    assert "warning: --emit-llvm is ignored" in done.stderr


@pytest.mark.slow
def test_build_fails_if_the_output_path_is_a_directory(project: Path) -> None:
    (project / project.name).mkdir()
    done = meshc("build", str(project))
    assert done.returncode == 1
    assert done.stderr.startswith("error: cannot write '")


@pytest.mark.slow
def test_build_with_errors_writes_nothing(project: Path) -> None:
    (project / "main.mpl").write_text("fn main() do\n  println(1)\nend\n")
    assert meshc("build", str(project)).returncode == 1
    assert [p.name for p in project.iterdir()] == ["main.mpl"]


@pytest.mark.slow
def test_emit_python_prints_the_modules(project: Path) -> None:
    (project / "lib.mpl").write_text("pub fn f(x) = x\n")
    (project / "main.mpl").write_text("import Lib\n" + HELLO)
    done = meshc("build", str(project), "--emit", "python")
    assert done.returncode == 0
    assert done.stderr == ""
    assert done.stdout.index("# mesh.lib: Mesh module Lib, ") < done.stdout.index("# mesh.main: ")
    compile(done.stdout, "<emitted>", "exec")
    assert [p.name for p in sorted(project.iterdir())] == ["lib.mpl", "main.mpl"]


@pytest.mark.slow
def test_emit_python_reports_no_error_for_a_broken_pipe(project: Path) -> None:
    # The output must exceed the capacity of a pipe.
    functions = "".join(f'fn f{n}() = "{"x" * 10_000}"\n' for n in range(50))
    (project / "main.mpl").write_text(functions + HELLO)
    line = f"'{sys.executable}' -m meshc build '{project}' --emit python | head -1"
    done = subprocess.run(["sh", "-c", line], capture_output=True, text=True, check=False)
    assert done.stdout.startswith("# mesh.main: ")
    assert done.stderr == ""


@pytest.mark.slow
def test_built_program_runs_without_the_compiler(project: Path, tmp_path: Path) -> None:
    import shutil

    import trio

    import meshrt

    (project / "main.mpl").write_text(
        "actor a(boss :: Pid) do\n  send(boss, 5)\nend\n"
        "fn main() do\n  spawn(a, self())\n  receive do\n"
        '    n -> println("${[n]}")\n  end\nend\n'
    )
    assert meshc("build", str(project), "-o", str(tmp_path / "built")).returncode == 0
    library = tmp_path / "library"
    shutil.copytree(Path(meshrt.__path__[0]), library / "meshrt")
    # Link the installed packages, which include the runtime's dependencies, but not meshc.
    site = Path(trio.__path__[0]).parent
    for entry in site.iterdir():
        if not entry.name.startswith(("mesh", "__editable", "pip", "setuptools", "distutils")):
            (library / entry.name).symlink_to(entry)
    python = tmp_path / "python"
    python.write_text(f'#!/bin/sh\nexec "{sys.executable}" -S -s "$@"\n')
    python.chmod(0o755)
    check = subprocess.run(
        [str(python), "-c", "import meshc"],
        env={"PYTHONPATH": str(library), "PATH": os.defpath},
        cwd="/",
        capture_output=True,
        check=False,
    )
    assert check.returncode != 0
    done = subprocess.run(
        [str(tmp_path / "built")],
        env={"PYTHONPATH": str(library), "PATH": os.defpath, "MESH_PYTHON": str(python)},
        cwd="/",
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.stdout, done.stderr, done.returncode) == ("[5]\n", "", 0)


def test_commands_write_utf_8_in_any_locale(monkeypatch: pytest.MonkeyPatch) -> None:
    output = io.TextIOWrapper(io.BytesIO(), "ascii", write_through=True)
    monkeypatch.setattr(sys, "stdout", output)
    assert main(["doc", "String.to_upper"]) == 0
    assert "straße".encode() in output.buffer.getvalue()
