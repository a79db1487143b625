"""What pytest finds by the entry point `mesh`."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from pathlib import Path

    from meshc.pytest_plugin.cluster import Cluster


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.Collector | None:
    """Collect the tests of a `*.test.mpl` file."""
    if not file_path.name.endswith(".test.mpl"):
        return None
    from meshc.pytest_plugin.collection import TestFile

    return TestFile.from_parent(parent, path=file_path)


@pytest.fixture
def mesh() -> Iterator[Any]:
    """Mesh processes for one test, and the names of `meshrt.python`: `mesh.Inbox()`,
    `mesh.send(pid, 1)`."""
    import meshrt.python

    with meshrt.python.running():
        yield meshrt.python


@pytest.fixture
def mesh_cluster(mesh: Any) -> Iterator[Cluster]:
    """A cluster for one test, with the node that this process is then."""
    from meshc.pytest_plugin.cluster import Cluster

    cluster = Cluster()
    try:
        yield cluster
    finally:
        cluster.stop()
