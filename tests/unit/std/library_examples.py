"""The documented entries of the standard library, and evaluation of their examples."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

from meshrt.library.functions import LIBRARY, LibraryFunction
from tests.support import forking

# The other examples run in `main`.
IN_HANDLER = ["Entity.cancel", "Entity.delete", "Entity.key"]
IN_TEST = [
    "Entity.advance",
    "Entity.database",
    "Entity.restart",
    "Group.subscribe",
    "Node.monitor/2",
    "Node.subscribe",
    "Process.monitor/2",
]
IN_WORKFLOW = [
    f"Workflow.{name}"
    for name in ("attempt", "commit", "id", "now", "on_failure", "patched", "receive", "sleep")
] + [
    "Workflow.accept_arguments",
    "Workflow.accept_duration",
    "Workflow.deprecate_patch",
    "Workflow.emit",
]
IN_STEP = ["Workflow.idempotency_key", "Workflow.idempotency_key/1", "Workflow.retry"]
IN_STEP += ["Workflow.transaction"]
WITH_WORKFLOWS = [
    *(f"Workflow.{name}" for name in ("await", "cancel", "handle", "signal", "start", "status")),
    *(f"Workflow.{name}" for name in ("count", "resume", "runs")),
    *(f"Workflow.{name}" for name in ("schedule", "schedules", "unschedule")),
    "Workflow.try_cancel",
    "Workflow.read",
    "Workflow.try_signal",
    "Test.stub",
]


def outcomes(text: str, directory: Path) -> tuple[list[str], str]:
    """Run the program, and return its result lines (without the examples' own output) and
    stderr.
    """
    path = directory / "examples.mpl"
    path.write_text(text)
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", "--no-color", str(path)],
        env={
            **os.environ,
            "XDG_CACHE_HOME": str(directory / "cache"),
            "MESH_STORE": f"sqlite:{directory / 'store.db'}",
            # A stall of the machine must not end a lease.
            "MESH_LEASE_MS": "600000",
        },
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
        stdin=subprocess.DEVNULL,
    )
    assert done.returncode == 0, done.stderr
    lines = [line.removeprefix("hi") for line in done.stdout.splitlines()]
    return [line for line in lines if " Ok(" in line or " Err(" in line], done.stderr


def library() -> list[LibraryFunction]:
    """Return the standard library's entries, excluding any that a benchmark has registered."""
    return [e for e in LIBRARY.values() if e.python_module.startswith("meshrt.")]


def entries(*, process: bool) -> list[LibraryFunction]:
    elsewhere = IN_HANDLER + IN_TEST + IN_WORKFLOW + IN_STEP + WITH_WORKFLOWS
    elsewhere += [e.name for e in simulated()]
    return [e for e in library() if e.process is process and e.name not in elsewhere]


def simulated() -> list[LibraryFunction]:
    return [e for e in library() if "Sim.run(" in e.example]
