"""The `path` and `django` keys of a manifest's `[python]` section."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.python.pytest_runs import run
from tests.support import forking
from tests.support.postgres.psql import psql
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc, output_of

MANIFEST = '[package]\nname = "flows"\nversion = "0.1.0"\n[python]\npath = [".."]\n'

SETTINGS = """
import os

NAME = os.path.join(os.path.dirname(__file__), "site.db")
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": NAME}}
INSTALLED_APPS = ["tasks"]
"""

POSTGRES_SETTINGS = """
from psycopg.conninfo import conninfo_to_dict

OPTIONS = conninfo_to_dict({url!r})
NAMES = {{"NAME": "dbname", "HOST": "host", "PORT": "port", "USER": "user", "PASSWORD": "password"}}
ADDRESS = {{key: OPTIONS.pop(name, "") for key, name in NAMES.items()}}
DATABASES = {{"default": {{"ENGINE": "django.db.backends.postgresql", **ADDRESS}}}}
"""

TASKS = """
from django.db import connection, models


def query():
    class Row(models.Model):  # This needs `django.setup()`.
        pass

    return select()


def select():
    with connection.cursor() as cursor:
        return cursor.execute("SELECT 1").fetchone()[0]


def drop_connection():
    connection.connection.close()
"""

WORKERS = """
from django.db import models

from meshrt.process.multicore.fork_server import ForkServer


class Row(models.Model):
    pass


async def start_workers():
    server = ForkServer()
    try:
        await server.load()
    finally:
        server.end()
    return 1
"""

WRITE = """
from django.db import connection


def write():
    connection.cursor().execute("CREATE TABLE written (n int)")
"""

FIXTURE_TESTS = """
import meshc.importer
import pytest
from django.db import connection

flows = meshc.importer.install("flows")


def test_own_process_is_refused(mesh):
    with pytest.raises(mesh.MeshPanic, match="not a test database"):
        flows.write()


def test_node_is_refused(mesh_client):
    with pytest.raises(RuntimeError, match="not a test database"):
        mesh_client.start("flows", setup="write")


def test_node_uses_the_test_database(mesh_client):
    connection.settings_dict["TEST"]["NAME"] = "test.db"
    connection.creation.create_test_db(verbosity=0)
    mesh_client.start("flows", setup="write")
    assert "written" in connection.introspection.table_names()
"""

STEPS = """
@python("tasks.query") pub fn query() -> Int
@python("tasks.select") pub fn select() -> Int
@python("(tasks.select(), tasks.drop_connection())") pub fn drop_connection()
@python("django.db.transaction.atomic()", :with) pub fn atomic<T>(body :: Fun(Python) -> T) -> T
@python("django.db.connection.in_atomic_block") pub fn is_atomic -> Bool
"""


@pytest.fixture
def site(tmp_path: Path) -> Path:
    """Return a directory with a Python module, and a Mesh project that calls it."""
    files = {
        "flows/mesh.toml": MANIFEST,
        "flows/steps.mpl": '@python("tasks.select") pub fn select() -> Int\n',
        "flows/main.mpl": 'import Steps\nfn main() = println("${Steps.select()}")\n',
        "tasks.py": "def select():\n    return 1\n",
    }
    return write_files(tmp_path / "site", files)


@pytest.fixture
def django_site(site: Path) -> Path:
    pytest.importorskip("django")
    (site / "tasks.py").unlink()
    files = {
        "flows/mesh.toml": f'{MANIFEST}django = "settings"\n',
        "flows/steps.mpl": STEPS,
        "settings.py": SETTINGS,
        "tasks/__init__.py": TASKS,
    }
    return write_files(site, files)


@pytest.mark.slow
def test_path_is_relative_to_the_manifest(site: Path) -> None:
    done = meshc("run", "site/flows", cwd=site.parent)
    assert (done.stdout, done.stderr) == ("1\n", "")


@pytest.mark.slow
def test_path_applies_to_each_way_of_loading_the_project(site: Path) -> None:
    assert meshc("run", "site/flows/main.mpl", cwd=site.parent).stdout == "1\n"
    done = meshc("check", "--python", "site/flows", cwd=site.parent)
    assert (done.returncode, done.stderr) == (0, "")
    assert "fn select" in meshc("python", "tasks.select", cwd=site / "flows").stdout
    done = forking.run(
        [sys.executable, "-m", "meshc", "repl", site / "flows"],
        input="import Steps\nSteps.select() + 41\n",
        capture_output=True,
        text=True,
        check=False,
    )
    assert "42" in done.stdout, done.stderr
    host = "import meshc.importer as i; print(i.install('site/flows').steps.select())"
    assert subprocess.check_output([sys.executable, "-c", host], cwd=site.parent) == b"1\n"
    assert meshc("build", "flows", cwd=site).returncode == 0
    moved = site.rename(site.parent / "deployed")
    assert subprocess.check_output([moved / "flows/flows"]) == b"1\n"
    assert subprocess.check_output([sys.executable, moved / "flows/target/flows"]) == b"1\n"


@pytest.mark.slow
def test_crash_report_names_the_line_in_the_python_file(site: Path) -> None:
    (site / "tasks.py").write_text("import json\ndef select():\n    return json.loads('')\n")
    lines = meshc("run", "flows", cwd=site, env={"MESH_CRASH": "stack"}).stderr.splitlines()
    assert lines[1] == f"  in select at {site / 'tasks.py'}:3"


@pytest.mark.slow
def test_import_of_compiled_modules_adds_no_working_directory_to_the_path(
    site: Path, tmp_path: Path
) -> None:
    assert meshc("build", ".", "-o", "flows", cwd=site / "flows").returncode == 0
    write_files(tmp_path / "other", {"tasks.py": "raise SystemExit(3)\n", "work/notes.txt": ""})
    host = f"import sys; sys.path += {[str(site), str(site / 'flows/flows')]}; import mesh.steps"
    subprocess.run([sys.executable, "-c", host], cwd=tmp_path / "other/work", check=True)


@pytest.mark.slow
def test_missing_module_in_the_current_directory_names_the_key(site: Path) -> None:
    (site / "flows/mesh.toml").write_text(MANIFEST.partition("[python]")[0])
    assert "add that to `[python] path`" in meshc("run", "flows", cwd=site).stderr


@pytest.mark.external
def test_call_gets_a_new_connection_except_inside_a_transaction(django_site: Path) -> None:
    (django_site / "flows/main.mpl").write_text(
        """
import Steps

fn main() do
  Timer.sleep(0)
  Steps.query()
  Steps.drop_connection()
  println("${Steps.select()}")
  println("${Steps.atomic(fn _ -> (Steps.select(), Steps.select(), Steps.is_atomic()) end)}")
end
"""
    )
    done = meshc("run", "flows", cwd=django_site)
    assert (done.stdout, done.stderr) == ("1\n(1, 1, true)\n", "")


@pytest.mark.external
def test_workers_of_parallel_jobs_can_load_a_program_that_imports_models(django_site: Path) -> None:
    files = {
        "tasks/__init__.py": "",
        "tasks/models.py": WORKERS,
        "flows/main.mpl": '@python("tasks.models.start_workers", :trio) fn start_workers() -> Int\n'
        'fn main() = println("${start_workers()}")\n',
    }
    done = meshc("run", "flows", cwd=write_files(django_site, files))
    assert (done.stdout, done.stderr) == ("1\n", "")


@pytest.mark.external
def test_mesh_test_cannot_use_the_real_database(django_site: Path) -> None:
    test = 'test("a") do\n  Steps.select()\nend\n'
    out = output_of(django_site / "flows", f"import Steps\n{test}{test}")
    assert out.count("a Mesh test cannot use Django's database `default`") == 2


@pytest.mark.external
def test_pytest_fixtures_use_only_test_databases(django_site: Path) -> None:
    files = {
        "flows/main.mpl": '@python("tasks.write") pub fn write()\n',
        "flows/steps.mpl": "",
        "tasks/__init__.py": WRITE,
        "test_site.py": FIXTURE_TESTS,
    }
    output = run(write_files(django_site, files), "--tb=short")
    assert "3 passed" in output, output
    assert (django_site / "site.db").read_bytes() == b""


def test_pytest_fixtures_use_only_test_databases_on_postgres(
    django_site: Path, postgres: str
) -> None:
    tests = FIXTURE_TESTS.replace('    connection.settings_dict["TEST"]["NAME"] = "test.db"\n', "")
    files = {
        "flows/main.mpl": '@python("tasks.write") pub fn write()\n',
        "flows/steps.mpl": "",
        "settings.py": POSTGRES_SETTINGS.format(url=postgres),
        "tasks/__init__.py": WRITE,
        "test_site.py": tests,
    }
    output = run(write_files(django_site, files), "--tb=short")
    assert "3 passed" in output, output
    assert psql(postgres, "SELECT count(*) FROM pg_tables WHERE tablename = 'written'") == [["0"]]


@pytest.mark.external
@pytest.mark.parametrize(
    "tasks", ["import django.contrib.auth.models\n", TASKS], ids=["import", "call"]
)
def test_unconfigured_django_names_the_key(django_site: Path, tasks: str) -> None:
    write_files(django_site, {"flows/mesh.toml": MANIFEST, "tasks/__init__.py": tasks})
    assert "`[python] django`" in meshc("run", "flows", cwd=django_site).stderr


@pytest.mark.external
def test_worker_of_a_fixture_uses_only_test_databases(django_site: Path) -> None:
    tests = FIXTURE_TESTS.partition("def test_node_is_refused")[0]
    files = {
        "flows/main.mpl": '@python("tasks.write", :process) pub fn write()\n',
        "flows/steps.mpl": "",
        "tasks/__init__.py": WRITE,
        "test_site.py": f"import os\nos.environ['MESH_WORKERS'] = 'always'\n{tests}",
    }
    output = run(write_files(django_site, files), "--tb=short")
    assert "1 passed" in output, output


@pytest.mark.external
def test_worker_replaces_the_broken_connection_of_async_queries(django_site: Path) -> None:
    (django_site / "flows/main.mpl").write_text(
        """
@step @python("asgiref.sync.sync_to_async(getattr(tasks, name))()") fn run(name :: String)
@step @python("tasks.query") fn query() -> Int

fn main() do
  for _ in 0..query() + 1 do run("select_and_drop") end
end
"""
    )
    tasks = f"{TASKS}\ndef select_and_drop():\n    select()\n    drop_connection()\n"
    write_files(django_site, {"tasks/__init__.py": tasks, "flows/steps.mpl": ""})
    done = meshc("run", "flows", cwd=django_site)
    assert (done.returncode, done.stderr) == (0, "")


BURSTS = """
import asyncio, gc, threading
from django.db import connection
from meshrt.process.scheduling import thread_pool
from meshrt.python.calls import event_loop
from trio._core import _thread_cache

event_loop.IDLE_TIMEOUT = thread_pool.IDLE_TIMEOUT = _thread_cache.IDLE_TIMEOUT = 1
gc.disable()
BARRIER = threading.Barrier(4)


def count():
    query = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'burst'"
    return connection.cursor().execute(query).fetchone()[0]


def burst():
    connection.cursor().execute("SET application_name = 'burst'")
    BARRIER.wait(60)
    return count()


def run(name, offloads):
    return asyncio.to_thread(globals()[name]) if offloads else globals()[name]()
"""


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["always", "never"])
def test_threads_of_a_burst_close_their_connections_under_a_trickle(
    django_site: Path, postgres: str, mode: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    main = """
@step @python("tasks.run") fn run(name :: String, offloads :: Bool) -> Int

fn trickle(offloads :: Bool, left :: Int) -> Bool do
  Timer.sleep(50)
  run("count", offloads) <= 1 || (left > 0 && trickle(offloads, left - 1))
end

fn main() do
  for offloads in [false, true] do
    let counts = Job.map(List.repeat("burst", 4), fn name -> run(name, offloads) end)
    println("${counts.any(fn count -> count.unwrap() >= 4 end)} ${trickle(offloads, 400)}")
  end
end
"""
    settings = POSTGRES_SETTINGS.format(url=postgres)
    files = {
        "flows/main.mpl": main,
        "flows/steps.mpl": "",
        "settings.py": f'{settings}DATABASES["default"]["CONN_MAX_AGE"] = None\n',
        "tasks/__init__.py": BURSTS,
    }
    monkeypatch.setenv("MESH_WORKERS", mode)
    monkeypatch.setenv("MESH_CORES", "1")
    done = meshc("run", "flows", cwd=write_files(django_site, files))
    assert done.stdout == "true true\n" * 2 and not done.stderr, done.stderr


SETS_UP_ITSELF = """
def wipe():
    import django
    from django.conf import settings

    database = {"ENGINE": "django.db.backends.sqlite3", "NAME": "db"}
    settings.configure(DATABASES={"default": database})
    django.setup()
    from django.db import connection

    connection.cursor().execute("CREATE TABLE wiped (id INTEGER)")
"""


@pytest.mark.external
@pytest.mark.parametrize("at_import", ["", "wipe()\nwipe = lambda: None"])
def test_module_that_sets_django_up_cannot_use_the_real_database(
    tmp_path: Path, at_import: str
) -> None:
    pytest.importorskip("django")
    (tmp_path / "legacy.py").write_text(SETS_UP_ITSELF + at_import)
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    out = output_of(tmp_path, '@python("legacy.wipe") fn wipe()\ntest("a") do\n  wipe()\nend\n')
    assert "a Mesh test cannot use Django's database `default`" in out
    assert b"wiped" not in (tmp_path / "db").read_bytes()
