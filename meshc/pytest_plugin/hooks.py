"""The pytest hooks and fixtures, registered through the entry point `mesh`."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

import pytest

from meshc.sim_options import add_sim_options, sim_options
from meshrt.system import settings

if TYPE_CHECKING:
    from pathlib import Path

    from meshc.pytest_plugin.cluster import Cluster


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options of `Sim.run`."""
    group = parser.getgroup("mesh", "simulations in Mesh tests")
    add_sim_options(group.addoption)
    # Other plugins define `--shuffle`.
    group.addoption(
        "--sim-shuffle", type=int, metavar="SEED", help="simulate other seeds, chosen by SEED"
    )


def pytest_configure(config: pytest.Config) -> None:
    """Reject conflicting options and invalid settings, and warn of unknown settings."""
    try:
        sim_options(config.option, None)
        warnings = settings.check()
    except ValueError as error:
        raise pytest.UsageError(str(error)) from None
    # The controller of pytest-xdist has the same environment as its workers.
    if not hasattr(config, "workerinput"):
        for warning in warnings:
            print(f"Mesh warning: {warning}", file=sys.stderr)


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.Collector | None:
    """Collect the tests of a `*.test.mpl` file."""
    if not file_path.name.endswith(".test.mpl"):
        return None
    from meshc.pytest_plugin.collection import TestFile

    return TestFile.from_parent(parent, path=file_path)


@pytest.fixture
def mesh() -> Iterator[Any]:
    """Run the Mesh runtime for one test, and provide the `meshrt.python` module.

    For example, the test can call `mesh.Inbox()` and `mesh.send(pid, 1)`. Entities start with an
    empty store in memory.
    """
    import meshrt.python
    from meshrt.process.core.entity_hooks import entity_hooks

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(entity_hooks, "is_testing", True)
        with meshrt.python.running():
            yield meshrt.python


@pytest.fixture
def mesh_cluster(mesh: Any, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """Provide a `Cluster` for one test. The pytest process becomes one of its nodes.

    The nodes share an empty temporary store for their entities.
    """
    from meshc.pytest_plugin.cluster import Cluster
    from meshrt.process.core.entity_hooks import entity_hooks

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(entity_hooks, "is_testing", False)
        store = tmp_path_factory.mktemp("mesh-store") / "store.db"
        patch.setenv(settings.STORE.name, f"sqlite:{store}")
        cluster = Cluster()
        try:
            yield cluster
        finally:
            cluster.stop()
