"""The two versions of a program, each in an OS process that stays alive between measurements.

A process reads one size per line. For each, it prints the CPU seconds that all its threads spent in
`run(size)`, and the result. Startup and compilation are therefore not counted.
"""

import os
import re
import select
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from scripts.benchmarks.local import Failed
from scripts.benchmarks.pairs import ROOT, source_of

FOLDER = Path(__file__).parent / "programs"
TIMEOUT = 120
"""The limit for one measurement, in seconds."""

_MESHC_RUN = [sys.executable, "-P", str(ROOT / "meshc" / "__main__.py"), "run"]
_PYTHON_SIDE = [sys.executable, "-P", "-m", "scripts.benchmarks.features.python_side"]

_TIMING_LOOP = """
@python("time.process_time") fn cpu_seconds() -> Float

fn main() do
  for line in IO.lines() do
    let start = cpu_seconds()
    let result = run(line.to_int().unwrap())UNWRAP
    println("${cpu_seconds() - start} ${result}")
  end
end
"""
"""The replacement for the `main` of a Mesh program. It matches `python_side.py`."""


@dataclass(slots=True)
class Side:
    """A running program.

    Attributes:
        errors: The file that has its standard error.
        results: The distinct results that it has returned for each size.
    """

    process: subprocess.Popen[str]
    errors: Path
    results: dict[int, set[str]] = field(default_factory=dict)

    def seconds(self, size: int) -> float:
        """Return the CPU seconds of `run(size)`. Raises `Failed` after an exit or a timeout."""
        assert self.process.stdin and self.process.stdout
        with suppress(BrokenPipeError):
            os.write(self.process.stdin.fileno(), b"%d\n" % size)
        if not select.select([self.process.stdout], [], [], TIMEOUT)[0]:
            raise Failed(f"no result within {TIMEOUT} seconds")
        line = self.process.stdout.readline()
        if not line:
            raise Failed(f"the program exited: {self.errors.read_text()[-1000:]}")
        taken, _, result = line.rstrip("\n").partition(" ")
        self.results.setdefault(size, set()).add(result)
        return float(taken)


@contextmanager
def mesh_side(name: str, variables: Mapping[str, str]) -> Iterator[Side]:
    """Start the Mesh version with `meshc run`, or through `NAME_host.py` if that file exists."""
    with tempfile.TemporaryDirectory() as folder:
        source, entry = source_of(FOLDER, name), Path(folder, "main.mpl")
        if source.is_dir():
            shutil.copytree(source, folder, dirs_exist_ok=True)
        else:
            shutil.copy(source, entry)
        if (FOLDER / f"{name}_host.py").exists():
            command = [*_PYTHON_SIDE, f"{name}_host"]
        else:
            command = [*_MESHC_RUN, folder]
            entry.write_text(_timed(entry.read_text()))
        with _started(command, Path(folder), variables) as side:
            yield side


@contextmanager
def python_side(name: str, variables: Mapping[str, str]) -> Iterator[Side]:
    """Start the Python version."""
    with (
        tempfile.TemporaryDirectory() as folder,
        _started([*_PYTHON_SIDE, name], Path(folder), variables) as side,
    ):
        yield side


def _timed(source: str) -> str:
    """Replace `main`, which is the last definition of `source`, with the timing loop."""
    can_fail = re.search(r"^fn run\(.* ! ", source, re.MULTILINE)
    loop = _TIMING_LOOP.replace("UNWRAP", ".unwrap()" if can_fail else "")
    return source.rpartition("\nfn main()")[0] + loop


@contextmanager
def _started(command: list[str], folder: Path, variables: Mapping[str, str]) -> Iterator[Side]:
    errors = folder / "errors.txt"
    with (
        errors.open("w") as file,
        subprocess.Popen(
            command,
            cwd=folder,
            env={**os.environ, **variables, "PYTHONPATH": str(ROOT)},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=file,
            text=True,
        ) as process,
    ):
        try:
            yield Side(process, errors)
        finally:
            process.kill()
