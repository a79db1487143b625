"""Measurements of the loop of editing and testing, for `bench check` and `bench start`.

Each function takes the command line of a compiler, and returns wall-clock seconds.
"""

import os
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path
from uuid import uuid4

TIMEOUT_SECONDS = 300

_TEST = 'import Part\n\ntest "runs" do\n  Part.run()\nend\n'
_MAIN = "import Part\n\nfn main() = Part.run()\n"


def elapsed(command: list[str], directory: Path, text: str = "") -> float:
    """Time a command that reads `text`, with the cache in `directory`. Raises if it fails."""
    started = time.perf_counter()
    subprocess.run(
        command,
        cwd=directory,
        env=_environment(directory),
        input=text.encode(),
        capture_output=True,
        timeout=TIMEOUT_SECONDS,
        check=True,
    )
    return time.perf_counter() - started


def run_after_edit(meshc: list[str], directory: Path, source: str) -> float:
    """Time `meshc run` on a new version of a single file."""
    _edit(directory / "main.mpl", source)
    return elapsed([*meshc, "run", "main.mpl"], directory)


def repl_start(meshc: list[str], directory: Path) -> float:
    """Time a REPL session that evaluates one expression."""
    return elapsed([*meshc, "repl"], directory, "1 + 1\n")


def rebuilds(
    meshc: list[str], command: str, directory: Path, source: str, count: int
) -> list[float]:
    """Time `count` rebuilds under `--watch`, from the saving of a file to the last line of output.

    Args:
        meshc: The command line of the compiler.
        command: `run`, `check` or `test`.
        directory: An empty directory for the project.
        source: A program, whose `main` becomes a function of the edited module.
        count: The number of edits.
    """
    source = source.replace("fn main()", "pub fn run()").removesuffix("end\n")
    source += '  println("Finished.")\nend\n'
    last_line = "Finished." if command == "run" else "Waiting for changes"
    (directory / "main.mpl").write_text(_MAIN)
    (directory / "part.test.mpl").write_text(_TEST)
    _edit(directory / "part.mpl", source)
    times = []
    with subprocess.Popen(
        [*meshc, command, "--watch", "."],
        cwd=directory,
        env=_environment(directory),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as watcher:
        deadline = threading.Timer(TIMEOUT_SECONDS, watcher.kill)
        deadline.start()
        try:
            _read_until(watcher, "Waiting for changes")
            for number in range(count):
                # The edits are spread over the longest polling interval.
                time.sleep(0.1 + 0.3 * number / count)
                _edit(directory / "part.mpl", source)
                started = time.perf_counter()
                _read_until(watcher, last_line)
                times.append(time.perf_counter() - started)
                if command == "run":
                    _read_until(watcher, "Waiting for changes")
        finally:
            deadline.cancel()
            watcher.send_signal(signal.SIGTERM)
    return times


def _read_until(watcher: subprocess.Popen[str], text: str) -> None:
    if not any(text in line for line in watcher.stdout or ()):
        sys.exit(f"the watcher exited before it printed `{text}`")


def _edit(file: Path, source: str) -> None:
    temporary = file.with_suffix(".new")
    temporary.write_text(source.replace('"nothing"', f'"{uuid4()}"', 1))
    temporary.replace(file)


def _environment(directory: Path) -> dict[str, str]:
    return {**os.environ, "XDG_CACHE_HOME": str(directory / ".cache")}
