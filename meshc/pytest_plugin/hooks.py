"""The pytest hooks and fixtures, registered through the entry point `mesh`."""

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
    """Run the Mesh runtime for one test, and provide the `meshrt.python` module.

    For example, the test can call `mesh.Inbox()` and `mesh.send(pid, 1)`.
    """
    import meshrt.python

    with meshrt.python.running():
        yield meshrt.python


@pytest.fixture
def mesh_cluster(mesh: Any) -> Iterator[Cluster]:
    """Provide a `Cluster` for one test. The pytest process becomes one of its nodes."""
    from meshc.pytest_plugin.cluster import Cluster

    cluster = Cluster()
    try:
        yield cluster
    finally:
        cluster.stop()
