"""`transaction=` and transaction steps on PostgreSQL. `postings/checks.py` has most assertions."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from meshrt.durable.store.opening import postgres_url
from tests.python import pytest_runs
from tests.support.cockroach import distributed
from tests.workflows.transactions import PROJECT, TABLES, Postings, out_of_order

pytestmark = pytest.mark.external

_LEASE = 1.5


@pytest.fixture(autouse=True)
def _libraries() -> None:
    for name in "django", "sqlalchemy":
        pytest.importorskip(name)


def check(environment: dict[str, str], *names: str, script: Path = PROJECT / "checks.py") -> None:
    command = [sys.executable, str(script), *names]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, done.stderr


def test_client_starts_a_run_exactly_if_its_transaction_commits(
    tmp_path: Path, postgres: str
) -> None:
    other = shutil.copytree(PROJECT, tmp_path / "other/postings")
    source = (other / "main.mpl").read_text()
    (other / "main.mpl").write_text(source.replace("String = post(library)", "Int = 1"))
    with Postings.running(tmp_path, postgres, 60) as cluster:
        (node,) = cluster.grow(1)
        environment = cluster.client_environment()
        check(environment, "commits", "in_worker", "options", "refusals")
        node.drain()
        check(environment, "without_nodes")
        check(environment, "incompatible", script=other / "checks.py")
        cluster.grow(1)
        cluster.wait_for_orders()
        assert cluster.ids("postings")["early"] == 1


def test_host_needs_its_store_in_the_same_database(tmp_path: Path, postgres: str) -> None:
    with pytest.importorskip("psycopg").connect(postgres) as database:
        database.execute(TABLES)
    environment = os.environ | {"DATABASE_URL": postgres}
    check(environment | {"MESH_STORE": postgres}, "hosted")
    check(environment | {"MESH_STORE": f"sqlite:{tmp_path}/store.db"}, "on_sqlite")


def check_distributed(store: str, name: str) -> None:
    url = postgres_url(store) or ""
    with pytest.importorskip("psycopg").connect(url) as database:
        database.execute(TABLES)
    check(os.environ | {"DATABASE_URL": url, "MESH_STORE": distributed(url)}, name)


@pytest.mark.parametrize("engine", ["dedicated_cockroach", "postgres"])
def test_starts_and_steps_on_distributed_sql(request: pytest.FixtureRequest, engine: str) -> None:
    check_distributed(request.getfixturevalue(engine), "distributed")


def test_start_can_be_repeated_after_a_serialization_failure(dedicated_cockroach: str) -> None:
    check_distributed(dedicated_cockroach, "serialization_failures")


@pytest.mark.parametrize("database", ["sqlite", "postgres"])
def test_attempts_commit_once_with_each_library(
    tmp_path: Path, request: pytest.FixtureRequest, database: str
) -> None:
    url = f"sqlite:{tmp_path}/app.db" if database == "sqlite" else request.getfixturevalue(database)
    check(os.environ | {"DATABASE_URL": url}, script=PROJECT / "attempts.py")


def test_fixture_uses_the_database_of_the_test(tmp_path: Path, postgres: str) -> None:
    (tmp_path / "test_start.py").write_text(
        f"""
import psycopg, meshc.importer

meshc.importer.install({str(PROJECT)!r})
from postings import fulfil

def test_start(mesh_client):
    mesh_client.start({str(PROJECT)!r}, store={postgres!r})
    with psycopg.connect({postgres!r}) as db:
        run = fulfil.start("a", "mesh", delay=3_600_000, transaction=db)
    run.status()
"""
    )
    assert "1 passed" in (output := pytest_runs.run(tmp_path)), output


def test_runs_are_exactly_the_committed_rows(tmp_path: Path, postgres: str) -> None:
    with Postings.running(tmp_path, postgres, _LEASE) as cluster:
        out_of_order(cluster, 48, rounds=2)
