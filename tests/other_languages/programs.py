"""All programs of a language at once: what each of them prints."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

from tests.support.conda_forge import KEPT, programs

_GLEAM = Path(__file__).parent / "gleam"

# What is printed between two programs.
_MARK = "-- the next program --"

# Seconds: Go compiles its own library when it is first used.
_PATIENCE = 300


def _run(command: list[str | Path], directory: Path, tools: Path | None = None) -> str:
    path = os.environ["PATH"] if tools is None else f"{tools}:{os.environ['PATH']}"
    done = subprocess.run(
        command,
        cwd=directory,
        env=os.environ | {"PATH": path, "GOCACHE": str(KEPT / "go-cache"), "CGO_ENABLED": "0"},
        capture_output=True,
        text=True,
        timeout=_PATIENCE,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def _tools(command: str, *packages: str) -> Path | None:
    """The folder with the programs of these packages, None if the machine has `command`. Raises
    `Missing`."""
    return None if shutil.which(command) else programs([*packages], KEPT / command)


def python(texts: list[str], directory: Path) -> list[str]:
    return [_run([sys.executable, "-c", text], directory) for text in texts]


def elixir(texts: list[str], directory: Path) -> list[str]:
    command: list[str | Path] = ["elixir"]
    for at, text in enumerate(texts):
        (directory / f"{at}.exs").write_text(f'{text}\nIO.puts("{_MARK}")\n')
        command += ["-r", f"{at}.exs"]
    return _run(command, directory, _tools("elixir", "elixir")).split(f"{_MARK}\n")[:-1]


def go(texts: list[str], directory: Path) -> list[str]:
    (directory / "go.mod").write_text("module guide\n\ngo 1.22\n")
    names = [f"program{at}" for at in range(len(texts))]
    for name, text in zip(names, texts, strict=True):
        (directory / name).mkdir()
        (directory / name / "main.go").write_text(text)
    # Optimising what runs once takes longer than running it.
    command: list[str | Path] = ["go", "build", "-gcflags=all=-N -l", "-ldflags=-w -s"]
    _run([*command, "-o", "built/", "./..."], directory, _tools("go", "go-nocgo"))
    return [_run([directory / "built" / name], directory) for name in names]


def gleam(texts: list[str], directory: Path) -> list[str]:
    shutil.copytree(_GLEAM, directory, dirs_exist_ok=True)
    imports, calls = "import gleam/io\n", ""
    for at, text in enumerate(texts):
        (directory / "src" / f"program{at}.gleam").write_text(text)
        imports += f"import program{at}\n"
        calls += f'  program{at}.main()\n  io.println("{_MARK}")\n'
    (directory / "src" / "guide.gleam").write_text(f"{imports}\npub fn main() {{\n{calls}}}\n")
    command: list[str | Path] = ["gleam", "run", "--no-print-progress"]
    said = _run(command, directory, _tools("gleam", "gleam", "erlang"))
    return said.split(f"{_MARK}\n")[:-1]


LANGUAGES = {"python": python, "elixir": elixir, "go": go, "gleam": gleam}
"""Functions that run programs of a language in an empty directory. They raise `Missing`."""
