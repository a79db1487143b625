"""Small versions of the scenarios on real nodes. `faults` has the assertions."""

from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.support.conda_forge import Missing
from tests.support.postgres.replication import replicated_pair
from tests.support.postgres.server import temporary_server
from tests.workflows import faults, large_values, queues
from tests.workflows.cluster import Shop

_LEASE = 1.5


@pytest.mark.external
def test_each_order_is_charged_once_and_then_shipped_or_refunded(tmp_path: Path) -> None:
    pytest.importorskip("psycopg")
    with ExitStack() as resources:
        try:
            server = resources.enter_context(temporary_server())
        except Missing as reason:
            pytest.skip(f"no PostgreSQL: {reason}")
        shop = resources.enter_context(Shop.running(tmp_path, server, _LEASE))
        faults.sagas(shop, 32, max_failures=1, latency=0.1)
        shop.assert_no_crashes()


@pytest.mark.external
def test_failover_to_a_synchronous_replica_loses_no_run(tmp_path: Path) -> None:
    pytest.importorskip("psycopg")
    with ExitStack() as resources:
        try:
            pair = resources.enter_context(replicated_pair())
        except Missing as reason:
            pytest.skip(f"no PostgreSQL: {reason}")
        shop = resources.enter_context(Shop.running(tmp_path, pair, _LEASE))
        faults.fail_over(shop, 4)
        shop.assert_no_crashes()


@pytest.mark.external
def test_runs_with_large_values_outlast_a_kill(tmp_path: Path) -> None:
    pytest.importorskip("psycopg")
    with ExitStack() as resources:
        try:
            server = resources.enter_context(temporary_server())
        except Missing as reason:
            pytest.skip(f"no PostgreSQL: {reason}")
        # A busy machine must not evict a live node.
        archive = resources.enter_context(large_values.Archive.running(tmp_path, server, 15))
        large_values.through_a_kill(archive, 4, 10_000_000)


@pytest.mark.slow
def test_runs_outlast_an_upgrade_without_a_patch_and_a_rollback(tmp_path: Path) -> None:
    with Shop.running(tmp_path, None, _LEASE) as shop:
        shop.grow(2)
        faults.unpatched_upgrade(shop, 4)
        shop.assert_no_crashes()


@pytest.mark.slow
def test_tenants_keep_their_limits_through_a_kill(tmp_path: Path) -> None:
    with Shop.running(tmp_path, None, _LEASE) as shop:
        queues.tenants(shop, 40, kills=1)
        shop.assert_no_crashes()
