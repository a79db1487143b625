"""Fixtures that run clusters of the bank and of the warehouse."""

from collections.abc import Generator, Iterator
from contextlib import ExitStack

import pytest

from tests.cluster.store_cluster import Store, StoreCluster
from tests.entities.cluster import Cluster
from tests.entities.large_state import Archive
from tests.entities.view_upgrade import Warehouse
from tests.support.conda_forge import Missing
from tests.support.postgres.replication import replicated_pair
from tests.support.postgres.server import temporary_server

LEASE = 1.5
"""The lease in seconds. It outlasts a stall of one second, so that evictions stay rare."""

# A stall must not make a call time out, and the load must leave CPU time for other tests.
_ENVIRONMENT = {"CALL_TIMEOUT_MS": "40000", "CLIENTS": "4", "CLIENT_PAUSE_MS": "100"}

_STORES = [
    pytest.param("sqlite", marks=pytest.mark.slow),
    pytest.param("postgres", marks=pytest.mark.external),
]


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Function) -> Generator[None]:
    """Keep the files of a failed test's cluster, because a fixture does not see the failure."""
    try:
        return (yield)
    except Exception as error:
        for value in item.funcargs.values():
            if isinstance(value, StoreCluster):
                error.add_note(value.keep_files())
        raise


def _start[C: StoreCluster](
    kind: type[C],
    resources: ExitStack,
    folders: pytest.TempPathFactory,
    store: str,
    **environment: str,
) -> C:
    server: Store = None
    if store != "sqlite":
        pytest.importorskip("psycopg")
        try:
            servers = replicated_pair() if store == "replicated" else temporary_server()
            server = resources.enter_context(servers)
        except Missing as reason:
            pytest.skip(f"no PostgreSQL: {reason}")
    folder = folders.mktemp("cluster")
    return resources.enter_context(
        kind.running(folder, server, LEASE, **_ENVIRONMENT | environment)
    )


@pytest.fixture
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """Provide a cluster on SQLite, without nodes."""
    with ExitStack() as resources:
        yield _start(Cluster, resources, tmp_path_factory, "sqlite")


@pytest.fixture
def replicated_cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """Provide a cluster on PostgreSQL with a synchronous replica, without nodes."""
    with ExitStack() as resources:
        # The commit that waits for the replica must have calls, and not be a mere heartbeat.
        yield _start(Cluster, resources, tmp_path_factory, "replicated", CLIENT_PAUSE_MS="20")


@pytest.fixture(scope="package", params=_STORES)
def shared_cluster(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Cluster]:
    """Provide one cluster on each store for all tests of this package.

    Each test starts the nodes that it needs. PostgreSQL runs in a server that tests may crash.
    """
    with ExitStack() as resources:
        yield _start(Cluster, resources, tmp_path_factory, request.param, MESH_ENTITIES_MAX="100")


@pytest.fixture(params=_STORES)
def warehouse(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Warehouse]:
    """Provide a warehouse on each store, without nodes. PostgreSQL has a synchronous replica."""
    store = "sqlite" if request.param == "sqlite" else "replicated"
    with ExitStack() as resources:
        yield _start(Warehouse, resources, tmp_path_factory, store, CLIENT_PAUSE_MS="40")


@pytest.fixture(params=_STORES)
def archive(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Archive]:
    """Provide an archive of 2 MB on each store, without nodes."""
    with ExitStack() as resources:
        yield _start(Archive, resources, tmp_path_factory, request.param, ITEMS="20000")
