"""End-to-end cluster guarantees when a node is killed."""

import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Programs, programs_of

pytestmark = pytest.mark.slow


@pytest.fixture
def programs(tmp_path: Path) -> Iterator[Programs]:
    with programs_of(Path(__file__).parent / "nodes", tmp_path) as found:
        yield found


def test_killed_node_triggers_monitors_breaks_links_and_loses_its_names(programs: Programs) -> None:
    """The global names disappear on every node, including one that is only a bystander."""
    worker = programs.start("worker")
    assert worker.line() == "ready"
    watcher = programs.start("watcher")
    assert watcher.line() == "the job has an owner: true"
    bystander = programs.start("bystander")
    assert bystander.line() == "the mesh is complete"
    worker.kill()
    name = f"worker@localhost:{programs.ports[1]}"
    assert watcher.line() == f"down: {name}"
    nodes = watcher.line()
    assert nodes is not None
    assert nodes.startswith("nodes: [bystander@localhost:")
    assert nodes.endswith("], job: <0.0>")
    assert watcher.line() == "the linked actor ended: noconnection"
    assert bystander.line() == f"down: {name}"
    assert bystander.line() == f"nodes: [watcher@localhost:{programs.ports[0]}], job: <0.0>"
    for node in (watcher, bystander):
        status, rest, errors = node.end(signal.SIGTERM)
        assert (status, rest) == (128 + signal.SIGTERM, [])
        assert "Traceback" not in errors
