"""Location transparency and signal ordering.

Covers timers, links, spawned functions, pids created before `Node.start`, and the order of messages
when a process exits or a node is lost.
"""

import re
from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Program

pytestmark = pytest.mark.slow

Run = Callable[..., Program]


def test_remote_and_local_processes_behave_the_same(run: Run) -> None:
    far = run("corners")
    name = far.first_line()
    near = run("corners", name)
    near.expect("unknown yet: ")
    near.match(rf"the hub: <{re.escape(name)}\.\d+\.\d+>")
    near.expect("a pid from before the start")
    near.expect("later")
    near.expect(f"far, says a function at {name}")
    near.match(r"near, says a function at near@127\.0\.0\.1:\d+")
    near.expect("2000 numbers before normal")
    near.expect("linked with the dead: noproc true")
    near.expect("watched the dead: noproc true")
    near.expect(f"the child of {name}: it fails")
    near.match(r"the child of near@127\.0\.0\.1:\d+: it fails")
    near.expect("watching 0 0")
    # A delayed message is validated when it is scheduled, while the sender can still panic.
    near.error("corners.mpl:117: cannot send a value of type Regex to another node")
    far.kill()
    # Monitoring a node twice yields one nodedown. Monitoring a lost node yields one immediately.
    for line in (f"down {name}", "watching again 0", f"down {name}", "up the end of the mailbox"):
        near.expect(line)
    assert near.unseen() == []
    assert "Traceback" not in "\n".join(far.errors + near.errors)
