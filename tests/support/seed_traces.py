"""The traces of a project's simulation test, for a model that checks them afterwards."""

import json
import os
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path
from typing import NamedTuple

from tests.support import forking


class Run(NamedTuple):
    """One seed. `failure` is the report if it has failed by itself, as with a panic, or ""."""

    seed: int
    trace: str
    failure: str


def runs(project: Path, seeds: range, limit: int, cores: int) -> Iterator[Run]:
    """Run the project's only test with each seed, for at most `limit` seconds of CPU time each."""
    # `meshc test` stops at the first seed that fails.
    while seeds:
        failure = _simulate(project, seeds, limit, cores)
        files = [*takewhile(Path.exists, (project / "traces" / f"{seed}.txt" for seed in seeds))]
        assert files, failure
        for seed, file in zip(seeds, files, strict=False):
            yield Run(seed, file.read_text(), failure if file == files[-1] else "")
        seeds = seeds[len(files) :]


def _simulate(project: Path, seeds: range, limit: int, cores: int) -> str:
    """Run the seeds until one fails, and return the report of that failure, or ""."""
    options = ["--json", "--sim-no-shrink", "--sim-limit", str(limit), "-j", str(cores)]
    done = forking.run(
        [*forking.MESHC, "test", *options, "--sim-seeds", f"{seeds.start}..{seeds.stop}"],
        cwd=project,
        env={**os.environ, "MESH_SIM_TRACES": str(project / "traces")},
        capture_output=True,
        text=True,
        finalize=False,
    )
    if done.returncode == 0:
        return ""
    events = [json.loads(line) for line in done.stdout.splitlines()]
    messages = [each["message"] for event in events for each in event.get("failures", ())]
    return "\n".join(messages) or done.stdout + done.stderr
