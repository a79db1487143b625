"""Batch runners that return the output of each program in Python, Ray, Elixir, Go or Gleam."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from scripts.benchmarks.remote.sides import SIDES, ray_python
from tests.support.conda_forge import INSTALL_DIR, Missing, programs

_GLEAM = Path(__file__).parent / "gleam"

# The line that separates the output of two programs.
_SEPARATOR = "-- the next program --"

# In seconds. It is long because Go compiles its standard library on first use.
_TIMEOUT = 300


def _run(command: list[str | Path], directory: Path, tools: Path | None = None) -> str:
    path = os.environ["PATH"] if tools is None else f"{tools}:{os.environ['PATH']}"
    done = subprocess.run(
        command,
        cwd=directory,
        env=os.environ
        | {"PATH": path, "GOCACHE": str(INSTALL_DIR / "go-cache"), "CGO_ENABLED": "0"},
        capture_output=True,
        text=True,
        timeout=_TIMEOUT,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def _tools(command: str, *packages: str) -> Path | None:
    """Install `packages` and return their `bin` directory, or None if `command` is on `PATH`.

    Raises:
        Missing: The packages cannot be installed.
    """
    return None if shutil.which(command) else programs([*packages], INSTALL_DIR / command)


def python(sources: list[str], directory: Path) -> list[str]:
    return [_run([sys.executable, "-c", text], directory) for text in sources]


def ray(sources: list[str], directory: Path) -> list[str]:
    """Run each program on a new local Ray cluster. Ray is too large to install on demand."""
    if SIDES["ray"].found() is None:
        raise Missing("Ray is not installed")
    command = ["env", "RAY_ADDRESS=local", "RAY_USAGE_STATS_ENABLED=0", ray_python(), "-c"]
    return [_run([*command, text], directory) for text in sources]


def elixir(sources: list[str], directory: Path) -> list[str]:
    command: list[str | Path] = ["elixir"]
    for at, text in enumerate(sources):
        (directory / f"{at}.exs").write_text(f'{text}\nIO.puts("{_SEPARATOR}")\n')
        command += ["-r", f"{at}.exs"]
    return _run(command, directory, _tools("elixir", "elixir")).split(f"{_SEPARATOR}\n")[:-1]


def go(sources: list[str], directory: Path) -> list[str]:
    (directory / "go.mod").write_text("module guide\n\ngo 1.22\n")
    names = [f"program{at}" for at in range(len(sources))]
    for name, text in zip(names, sources, strict=True):
        (directory / name).mkdir()
        (directory / name / "main.go").write_text(text)
    # Disable optimization, which would take longer than the single run of each program.
    command: list[str | Path] = ["go", "build", "-gcflags=all=-N -l", "-ldflags=-w -s"]
    _run([*command, "-o", "built/", "./..."], directory, _tools("go", "go-nocgo"))
    return [_run([directory / "built" / name], directory) for name in names]


def gleam(sources: list[str], directory: Path) -> list[str]:
    shutil.copytree(_GLEAM, directory, dirs_exist_ok=True)
    imports, calls = "import gleam/io\n", ""
    for at, text in enumerate(sources):
        (directory / "src" / f"program{at}.gleam").write_text(text)
        imports += f"import program{at}\n"
        calls += f'  program{at}.main()\n  io.println("{_SEPARATOR}")\n'
    (directory / "src" / "guide.gleam").write_text(f"{imports}\npub fn main() {{\n{calls}}}\n")
    command: list[str | Path] = ["gleam", "run", "--no-print-progress"]
    output = _run(command, directory, _tools("gleam", "gleam", "erlang"))
    return output.split(f"{_SEPARATOR}\n")[:-1]


LANGUAGES = {"python": python, "ray": ray, "elixir": elixir, "go": go, "gleam": gleam}
"""The runner of each language. Each needs an empty directory and may raise `Missing`."""
