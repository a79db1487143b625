"""The pytest hooks and fixtures, registered through the entry point `mesh`.

Every pytest session in an environment with Mesh loads this module, also with an old pytest. It must
not affect a session that does not use Mesh, whatever options, fixtures and variables that has.

pytest reads every attribute of a plugin and the signature of each hook. That would resolve lazy
imports and evaluate annotations, so this module imports in functions and keeps its annotations as
strings.
"""

from __future__ import annotations  # noqa: TID251

import sys
from argparse import Namespace
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

import pytest

from meshc.pytest_plugin import windows
from meshc.sim_options import SimOptions, add_sim_options, sim_options
from meshrt.system import settings
from meshrt.system.connect_policy import CONNECT_POLICY

if TYPE_CHECKING:
    from pathlib import Path

    from meshc.pytest_plugin.cluster import ClientCluster, Cluster


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add `--mesh-connect` and the options of `Sim.run`."""
    group = parser.getgroup("mesh", "Mesh tests and simulations")
    group.addoption(
        "--mesh-connect",
        action="store_true",
        help="let tests without a Mesh fixture reach the cluster in connect() or MESH_CONNECT",
    )
    add_sim_options(group.addoption, "mesh-")
    group.addoption(
        "--mesh-sim-shuffle", type=int, metavar="SEED", help="simulate other seeds, chosen by SEED"
    )


@pytest.hookimpl(hookwrapper=True)
def pytest_load_initial_conftests(early_config: pytest.Config) -> Iterator[None]:
    """Forbid connections before a `conftest.py` or pytest-django imports the application."""
    _forbid_connections(early_config, early_config.known_args_namespace.mesh_connect)
    yield


def _forbid_connections(config: pytest.Config, is_allowed: bool) -> None:
    if not is_allowed:
        patch = pytest.MonkeyPatch()
        patch.setattr(CONNECT_POLICY, "mode", "refuse")
        config.add_cleanup(patch.undo)


def pytest_configure(config: pytest.Config) -> None:
    """Forbid connections, and reject conflicting options."""
    # The earlier hook is not called if a `conftest.py` loads this plugin.
    _forbid_connections(config, config.option.mesh_connect)
    _sim_options(config)


def _sim_options(config: pytest.Config) -> SimOptions:
    options = vars(config.option).items()
    ours = {name.removeprefix("mesh_"): value for name, value in options if "mesh_sim_" in name}
    try:
        return sim_options(Namespace(**ours), ours["sim_shuffle"])
    except ValueError as error:
        raise pytest.UsageError(str(error).replace("--sim", "--mesh-sim")) from None


@pytest.hookimpl(hookwrapper=True)
def pytest_runtestloop() -> Iterator[None]:
    """Let tests and fixtures connect to their own nodes, now that the application is imported."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(CONNECT_POLICY, "allows_local_nodes", True)
        yield


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.Collector | None:
    """Collect the tests of a `*.test.mpl` file."""
    if not file_path.name.endswith(".test.mpl"):
        return None
    if sys.platform == "win32":
        return windows.UnsupportedFile.from_parent(parent, path=file_path)
    from meshc.pytest_plugin.collection import TestFile

    return TestFile.from_parent(parent, path=file_path, sim=_sim_options(parent.config))


@pytest.fixture
def mesh(request: pytest.FixtureRequest) -> Iterator[Any]:
    """Run the Mesh runtime for one test, and provide the names of `meshrt.python`.

    For example, the test can call `mesh.Inbox()` and `mesh.send(pid, 1)`. Entities start with an
    empty store in memory, and their clock moves only with `mesh.advance(ms)`.

    `connect`, `disconnect` and `MESH_CONNECT` have no effect. A top-level
    `let` is evaluated, and a Python package imported, only when a call needs it.
    """
    from meshc.pytest_plugin.isolation import check_settings, isolated

    check_settings()
    import meshrt.python
    from meshc.pytest_plugin.runtime import Runtime
    from meshrt.cluster.clients.client.current import PROGRAM_CLIENT
    from meshrt.process.core.entity_runtime import is_node_or_host
    from meshrt.process.core.test_mode import TEST_MODE

    if is_node_or_host() or PROGRAM_CLIENT.value is not None:
        # Earlier code has left a run that uses a real store or cluster.
        meshrt.python.stop()
    with isolated("ignore"), pytest.MonkeyPatch.context() as patch:
        patch.setattr(TEST_MODE, "is_active", True)
        with meshrt.python.running():
            yield Runtime()
            if {"mesh_cluster", "mesh_client"}.isdisjoint(request.fixturenames):
                _check_stored_messages()


def _check_stored_messages() -> None:
    """Raise `MeshPanic` if a cast between the test's entities, or a timer, has failed."""
    runtime = sys.modules.get("meshrt.durable.entities.runtime")
    if runtime is not None and runtime.running_driver():
        from meshrt.durable.entities.testing import finish_test
        from meshrt.process.api import Suspending
        from meshrt.python.hosting.inbound_calls import in_process

        in_process(lambda result: result, Suspending(finish_test))


@pytest.fixture
def mesh_cluster(mesh: Any, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """Provide a `Cluster` for one test. The pytest process becomes one of its nodes.

    The nodes share an empty temporary store for their entities.
    """
    windows.fail_without_posix("the fixture `mesh_cluster`")
    from meshc.pytest_plugin.cluster import Cluster
    from meshrt.process.core.test_mode import TEST_MODE

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(TEST_MODE, "is_active", False)
        store = _temporary_store(tmp_path_factory)
        patch.setenv(settings.STORE.name, store)
        cluster = Cluster(store)
        try:
            yield cluster
        finally:
            cluster.stop()


@pytest.fixture
def mesh_client(mesh: Any, tmp_path_factory: pytest.TempPathFactory) -> Iterator[ClientCluster]:
    """Provide a `ClientCluster` for one test. The pytest process becomes its client.

    The nodes share an empty temporary store for their entities. Unlike `mesh`, they need all Python
    packages and settings of the project, so set its environment variables before `start`.
    """
    windows.fail_without_posix("the fixture `mesh_client`")
    from meshc.pytest_plugin.cluster import ClientCluster
    from meshrt.process.core.test_mode import TEST_MODE

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(TEST_MODE, "is_active", False)
        cluster = ClientCluster(_temporary_store(tmp_path_factory), patch)
        try:
            yield cluster
        finally:
            cluster.stop()


def _temporary_store(directories: pytest.TempPathFactory) -> str:
    return f"sqlite:{directories.mktemp('mesh-store') / 'store.db'}"
