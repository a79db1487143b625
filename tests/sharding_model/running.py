"""Execution of scripts on the real runtime, with `meshc test`."""

from __future__ import annotations

import json
import os
import shutil
import tempfile
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from tests.sharding_model.history import History
from tests.sharding_model.model import coverage, violations
from tests.sharding_model.scripts import Script
from tests.support import forking

_PROGRAM = Path(__file__).parent / "program"
_MANIFEST = '[package]\nname = "simulated"\nversion = "0.1.0"\n'

_SECOND_BUILD = {
    "# The second build adds an optional field here.": "extra :: Int = 0",
    '(new_state("desk", key), 0)': '(new_state("desk", key), "")',
    "service Yard do": "service Annex do\n  fn init(key :: Int) = key\nend\n\n"
    '@sharded(role: "host") service Yard do',
}


@dataclass(frozen=True)
class Outcome:
    """The result of one script. It has passed if there are no `problems`."""

    problems: list[str]
    coverage: Counter[str]
    trace: str


def run(
    scripts: Mapping[int, Script], *, cores: int = 1, has_full_traces: bool = False
) -> dict[int, Outcome]:
    """Run each script with its key as the seed of the simulator. The seeds must be consecutive."""
    outcomes: dict[int, Outcome] = {}
    with tempfile.TemporaryDirectory(prefix="mesh-sharding-") as name:
        directory = Path(name)
        _write_project(directory, scripts)
        if has_full_traces:
            (directory / "full-traces").touch()
        # `meshc test` stops at the first seed that fails by itself, for example with a panic.
        while remaining := sorted(scripts.keys() - outcomes.keys()):
            failure = _simulate(directory, range(remaining[0], remaining[-1] + 1), cores)
            files = {seed: directory / "traces" / f"{seed}.txt" for seed in remaining}
            traces = {seed: file.read_text() for seed, file in files.items() if file.exists()}
            assert traces, failure
            for seed, trace in traces.items():
                history = History(trace)
                has_failed = failure and seed == max(traces)
                problems = [failure] if has_failed else violations(history)
                outcomes[seed] = Outcome(problems, coverage(history), trace)
    return outcomes


def _write_project(directory: Path, scripts: Mapping[int, Script]) -> None:
    shutil.copytree(_PROGRAM, directory, dirs_exist_ok=True)
    second = directory / ".second"
    second.mkdir()
    shutil.copy(_PROGRAM / "main.mpl", second)
    source = (_PROGRAM / "keys.mpl").read_text()
    for old, new in _SECOND_BUILD.items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    (second / "keys.mpl").write_text(source)
    for project in directory, second:
        (project / "mesh.toml").write_text(_MANIFEST)
    (directory / "scripts").mkdir()
    for seed, script in scripts.items():
        (directory / "scripts" / f"{seed}.json").write_text(script.to_json())


def _simulate(directory: Path, seeds: range, cores: int) -> str:
    """Run the seeds until one fails, and return the report of that failure, or ""."""
    options = ["--json", "--sim-no-shrink", "--sim-limit", "600", "-j", str(cores)]
    done = forking.run(
        [*forking.MESHC, "test", *options, "--sim-seeds", f"{seeds.start}..{seeds.stop}"],
        cwd=directory,
        env={**os.environ, "MESH_SIM_TRACES": str(directory / "traces")},
        capture_output=True,
        text=True,
        finalize=False,
    )
    if done.returncode == 0:
        return ""
    events = [json.loads(line) for line in done.stdout.splitlines()]
    messages = [each["message"] for event in events for each in event.get("failures", ())]
    return "\n".join(messages) or done.stdout + done.stderr
