"""Helpers that run `meshc test` on the Mesh programs in `tests/simulator/programs`."""

import atexit
import functools
import json
import os
import shutil
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from tests.support.forking import meshc

PROGRAMS = Path(__file__).parent / "programs"


@dataclass(frozen=True)
class Outcome:
    """The result of one Mesh test.

    Attributes:
        failure: The failure messages, each as `FILE:LINE: message`. It is empty if the test passed.
        output: The test's output, which is the trace with `--sim-seed`.
        summary: The number of seeds and the virtual time of its passing simulations.
        warnings: The warnings of its simulations, each on its own lines.
    """

    failure: str
    output: str
    summary: str
    warnings: str = ""


@functools.cache
def project(file: str) -> Path:
    """Return a temporary project with the test file `file`, and the files that it may import.

    These are the other files in its directory except for test files, and its subdirectories.
    """
    directory = Path(tempfile.mkdtemp(prefix="mesh-sim-tests-"))
    atexit.register(shutil.rmtree, directory)
    source = PROGRAMS / file
    shutil.copy(source, directory)
    (directory / "mesh.toml").write_text('[package]\nname = "simulated"\nversion = "0.1.0"\n')
    for other in source.parent.iterdir():
        if other.is_file() and not other.name.endswith(".test.mpl"):
            shutil.copy(other, directory)
        elif other.is_dir():
            shutil.copytree(other, directory / other.name)
    return directory


def meshc_test(file: str, *options: str, **environment: str) -> subprocess.CompletedProcess[str]:
    """Run `meshc test` on a file below `PROGRAMS`, in the directory `project(file)`."""
    arguments = ["test", Path(file).name, *options]
    return meshc(arguments, project(file), {**os.environ, **environment})


@functools.cache
def outcomes(file: str, *options: str, **environment: str) -> dict[str, Outcome]:
    """Run a file like `meshc_test`, and return the outcomes by test name. The result is cached."""
    done = meshc_test(file, "--json", *options, **environment)
    events = [json.loads(line) for line in done.stdout.splitlines()]
    assert events, done.stderr
    assert "error" not in events[-1], json.dumps(events[-1], indent=2)
    return {
        event["test"]: Outcome(
            "\n".join("{file}:{line}: {message}".format(**f) for f in event.get("failures", ())),
            event.get("output", ""),
            event.get("summary", ""),
            "\n".join(event.get("warnings", ())),
        )
        for event in events
        if "test" in event and event["action"] != "run"
    }


def traces(file: str, *options: str, **environment: str) -> dict[str, str]:
    """Assert that all tests of a file pass, and return their output by test name."""
    # The limit only stops a run that hangs, also on a slow machine.
    found = outcomes(file, "-j", "1", "--sim-limit", "100", *options, **environment)
    assert found
    failures = [f"{name}: {each.failure}" for name, each in found.items() if each.failure]
    assert not failures, "\n".join(failures)
    return {name: each.output for name, each in found.items()}
