"""Nodes of the program `depot`, for which earlier releases have written stores."""

import re
import subprocess
import sys
from pathlib import Path

from tests.cluster.mesh_programs import Program
from tests.store.stores import Store
from tests.support import forking

DEPOT = Path(__file__).parent / "depot"
CRATE = 'Aged(3) 1.50 2.5 2026-01-02T03:04:05.000Z 3 2 (4, north) {"duty":7} None unknown'
STORED_TOKEN = 1
"""The fencing token of the lease in each stored file."""

PYTHON_PROGRAM = """
import sys
import meshc.importer

meshc.importer.install(sys.argv[1])
from depot import Ledger

Ledger.add("ann", "from Python")
"""

# The report of the depot once all of its stored work has finished.
FINISHED = """\
state: true
casts: [first, second], timers: [due]
approved: Ok(7)
cancelled: Err(Cancelled)
parent: Ok(8)
refunds: [cancelled]
shipped: [a, b]
stream: [Emitted(quoted)]
view: [3]
"""


class Depot(Program):
    """A node that runs `DEPOT`."""

    def __init__(self, store: Store) -> None:
        super().__init__(DEPOT, MESH_STORE=store.setting)

    def ask(self, command: str) -> str:
        self.write(command)
        return self.match(rf"{re.escape(command)}: (.*)")[1]

    def ticks(self, at_least: int) -> list[str]:
        """Wait for runs of the schedule, and return their ids."""
        return self.ask(f"entries ticks {at_least}").strip("[]").split(", ")

    def take_lease(self) -> int:
        """Hold the lease for as long as the node runs, and return the fencing token."""
        self.ask("lease")
        return int(self.match(r"token (\d+)")[1])


def meshc(store: Store, *command: object) -> subprocess.CompletedProcess[str]:
    """Run a command of this release in `DEPOT`."""
    return forking.meshc(list(map(str, command)), DEPOT, store.environment)


def python_error(store: Store) -> str:
    """Run `PYTHON_PROGRAM`, and return the last line of its traceback."""
    command = [sys.executable, "-Pc", PYTHON_PROGRAM, str(DEPOT)]
    done = subprocess.run(
        command, env=store.environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 1, done.stderr
    return done.stderr.splitlines()[-1]
