"""The planted bugs in `tests/simulator/bugs`, and the simulator's search for them.

Each bug is a file `NAME.test.mpl`. Changing `let fixed = false` to `true` turns it into its fixed
twin. If its header has a line `# Symptom: TEXT`, only a failure with that text counts as the bug.

`./scripts/check simulator` requires that the default search finds each bug within 30 seconds of CPU
time on one core, and that each twin passes 100 seeds. With `--shrink`, each suggested regression
test must fail on the bug and pass on the twin. A single search can be lucky, so repeat it with
`--first-seed 1000`.

To add a bug, create a file with the same switch and header as the others. Use plain `Sim.chaos(ms)`
or `Sim.rolling_deploy`, and do not adapt the workload to the simulator.
"""

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from tests.support.cpu_time import cpu_seconds

BUGS = Path(__file__).parent / "bugs"

_SUFFIX = ".test.mpl"
_SWITCH = re.compile(r"\blet fixed = false$", re.MULTILINE)
_CHAOS = re.compile(r"^([^#\n]*?)Sim\.chaos\([^()]*\)", re.MULTILINE)
_START = re.compile(r"(Sim\.start\([^,()]+, )(%\{)?")

_POLL_INTERVAL = 0.1
_STOP_TIMEOUT = 10

# The seconds after which a command that uses too little CPU time to reach its limit is stopped.
_TIMEOUT = 3600


class CheckFailed(Exception):
    """The simulator has missed a bug, or has reported one that does not exist."""


@dataclass(frozen=True)
class Regression:
    """A suggested regression test.

    Attributes:
        scripts: The statements that replace each call of `Sim.chaos`.
        variables: The environment variables that each `Sim.start` needs.
    """

    scripts: list[str]
    variables: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Outcome:
    """The result of `meshc test`.

    Attributes:
        report: The failure messages. It is empty unless the test has failed.
        seconds: The CPU time of the command and its descendants, including the compilation.
        is_complete: False if the command was stopped at its limit.
    """

    report: str
    seconds: float
    is_complete: bool

    @property
    def seed(self) -> int | None:
        """The seed that has failed."""
        match = re.search(r"Seed (\d+) failed at", self.report)
        return int(match[1]) if match else None

    @property
    def replay_options(self) -> list[str]:
        """The arguments of the report's `Replay` command that follow the file."""
        match = re.search(r"Replay: (.*)", self.report)
        return shlex.split(match[1])[3:] if match else []

    @property
    def faults(self) -> int:
        """The number of random faults with which the failure occurs."""
        match = re.search(r"occurs with (\d+) of the seed's", " ".join(self.report.split()))
        return int(match[1]) if match else 0

    @property
    def regression(self) -> Regression | None:
        """The regression test that the report suggests."""
        pattern = r"replace\s+`Sim.chaos`\s+with:\n\s*\n(.*?)\n\s*\n"
        match = re.search(pattern, self.report, re.DOTALL)
        if match is None:
            return None
        scripts = re.split(r" *# In place of call \d+ of Sim.chaos:\n", match[1])
        summary = self.report[: match.start()]
        needs_variables = "these variables" in " ".join(summary.split())
        variables = re.findall(r"(MESH_\w+)=(\d+)", summary) if needs_variables else []
        return Regression([script.strip() for script in scripts if script], dict(variables))


def names() -> list[str]:
    """Return the names of all bugs, in alphabetical order."""
    return sorted(path.name.removesuffix(_SUFFIX) for path in BUGS.glob(f"*{_SUFFIX}"))


def shows_bug(name: str, outcome: Outcome) -> bool:
    """Return whether a seed has failed with the symptom of the bug `name`."""
    source = (BUGS / f"{name}{_SUFFIX}").read_text()
    symptom = re.search(r"^# Symptom: (.+)", source, re.MULTILINE)
    heading = outcome.report.partition("\n")[0]
    if outcome.seed is None or re.search("not reproducible|not simulated", heading):
        return False
    return symptom is None or symptom[1] in heading


@contextmanager
def project(
    name: str, *, is_fixed: bool = False, regression: Regression | None = None
) -> Iterator[Path]:
    """Copy the folder of the bugs without the other tests, and yield the copy of the test file.

    A folder with the name of the bug has further modules, which the other bugs must not load.

    Raises `CheckFailed` if the bug has no twin, or if `regression` does not fit the program.
    """
    with tempfile.TemporaryDirectory(prefix="mesh-bug-") as temporary:
        folder = Path(temporary)
        ignore = shutil.ignore_patterns(f"*{_SUFFIX}", "target", ".mesh", *names())
        for source in filter(Path.is_dir, (BUGS, BUGS / name)):
            shutil.copytree(source, folder, ignore=ignore, dirs_exist_ok=True)
        modules = sorted(folder.glob("*.mpl"))
        test = Path(shutil.copy(BUGS / f"{name}{_SUFFIX}", folder))
        if is_fixed and not _replace([*folder.rglob("*.mpl")], _SWITCH, "let fixed = true"):
            raise CheckFailed(f"{test.name} has no line `let fixed = false`")
        if regression is not None:
            _paste(regression, test, modules)
        yield test


def _replace(
    files: list[Path], pattern: re.Pattern[str], replacement: str | Callable[[re.Match[str]], str]
) -> int:
    """Replace each match in `files`, and return the number of matches."""
    total = 0
    for file in files:
        text, count = pattern.subn(replacement, file.read_text())
        file.write_text(text)
        total += count
    return total


def _paste(regression: Regression, test: Path, modules: list[Path]) -> None:
    """Follow the advice of a report, as a user would."""
    callers = [test] if _CHAOS.search(test.read_text()) else modules
    calls = sum(len(_CHAOS.findall(file.read_text())) for file in callers)
    if calls != len(regression.scripts):
        raise CheckFailed(
            f"the report replaces {len(regression.scripts)} calls of Sim.chaos, "
            f"but the program has {calls}"
        )
    scripts = iter(regression.scripts)
    _replace(callers, _CHAOS, lambda match: match[1] + next(scripts))
    if regression.variables:
        pairs = ", ".join(f'"{name}" => "{value}"' for name, value in regression.variables.items())
        _replace(
            [test, *modules],
            _START,
            lambda match: match[1] + "%{" + pairs + (", " if match[2] else "}, "),
        )


def simulate(
    test: Path,
    *options: str,
    cpu_limit: float = float("inf"),
    progress: Callable[[float], object] = lambda _seconds: None,
) -> Outcome:
    """Run `meshc test` on a file of `project`, for at most `cpu_limit` seconds of CPU time.

    `progress` is called regularly with the CPU seconds so far. Without `/proc`, the time is known
    only at the end. Raises `CheckFailed` if the command fails without the failure of a test.
    """
    command = [sys.executable, "-m", "meshc", "test", test.name, "--json", *options]
    deadline, seconds, before = time.monotonic() + _TIMEOUT, 0.0, _seconds_of_children()
    with tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("w+") as errors:
        process = subprocess.Popen(
            command,
            cwd=test.parent,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=errors,
            start_new_session=True,
        )
        try:
            while process.poll() is None:
                # A sample misses a process that exits while the tree is being read.
                seconds = max(seconds, cpu_seconds(process.pid))
                if seconds > cpu_limit or time.monotonic() > deadline:
                    return Outcome("", seconds, is_complete=False)
                progress(seconds)
                time.sleep(_POLL_INTERVAL)
        finally:
            _stop(process)
        output.seek(0)
        errors.seek(0)
        text = output.read()
        events = [json.loads(line) for line in text.splitlines()]
        failures = [failure for event in events for failure in event.get("failures", ())]
        if process.returncode and not failures:
            raise CheckFailed(f"meshc test exited with {process.returncode}\n{text}{errors.read()}")
    report = "\n".join(failure["message"] for failure in failures)
    return Outcome(report, max(seconds, _seconds_of_children() - before), is_complete=True)


def _seconds_of_children() -> float:
    times = os.times()
    return times.children_user + times.children_system


def _stop(process: subprocess.Popen[bytes]) -> None:
    """Interrupt a running command, so that it deletes its files. Kill it if it does not exit."""
    if process.poll() is not None:
        return
    os.killpg(process.pid, signal.SIGINT)
    try:
        with suppress(subprocess.TimeoutExpired):
            process.wait(_STOP_TIMEOUT)
    finally:
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
