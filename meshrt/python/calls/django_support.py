"""Use of a Django project by Mesh code: its set-up, and the lifetime of its database connections.

Django is not a dependency. Only a program whose manifest or Python code names it imports it.
"""

import json
import os
import sys
from contextlib import suppress
from importlib import import_module
from threading import RLock, local
from typing import Any, Final

from meshrt.python.calls.guest_code import is_guest_code
from meshrt.system.connect_policy import CONNECT_POLICY
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import DJANGO_DATABASES

_ADDRESS_KEYS: Final = ("ENGINE", "NAME", "HOST", "PORT", "USER", "PASSWORD")
_BACKEND_BASE: Final = "django.db.backends.base.base"

_setting_up: Final = RLock()
_thread: Final = local()
# The aliases that this OS process has pointed at the databases of the test that started it.
_redirected: Final[set[str]] = set()


def set_up(settings: str) -> None:
    """Call `django.setup()`, unless the program has. `settings` is the default settings module."""
    with _setting_up:
        guard_databases()
        apps = import_module("django.apps").apps
        if not (apps.ready or apps.loading):
            os.environ.setdefault("DJANGO_SETTINGS_MODULE", settings)
            if DJANGO_DATABASES.is_set():
                _use_test_databases()
            import_module("django").setup()


class _BackendWatcher:
    """A finder that finds nothing, but sees Django load its first database backend."""

    @staticmethod
    def find_spec(name: str, *_arguments: object) -> None:
        if name == _BACKEND_BASE:
            _connect_guard()


def guard_databases() -> None:
    """Keep Mesh code that runs for a test from Django's real databases. Django is not imported."""
    if _BACKEND_BASE in sys.modules:
        _connect_guard()
    elif _BackendWatcher not in sys.meta_path:
        sys.meta_path.insert(0, _BackendWatcher)


def _connect_guard() -> None:
    created = import_module("django.db.backends.signals").connection_created
    created.connect(_reject_real_database, dispatch_uid=__name__)


def shared_test_databases() -> str:
    """Return `MESH_DJANGO_DATABASES` with the test databases that other OS processes can reach."""
    databases = {}
    if "django.db" in sys.modules and import_module("django.conf").settings.configured:
        for alias, database in sys.modules["django.db"].connections.settings.items():
            if _is_test_database(database) and not _is_in_memory(database):
                databases[alias] = {key: database[key] for key in _ADDRESS_KEYS}
    return json.dumps(databases, default=str)


def guard_variables() -> dict[str, str]:
    """Return the environment variables that keep a worker of a test from the real databases."""
    if CONNECT_POLICY.mode != "ignore" or DJANGO_DATABASES.is_set():
        return {}
    return {DJANGO_DATABASES.name: shared_test_databases()}


def _is_in_memory(database: dict[str, Any]) -> bool:
    return database["NAME"] == ":memory:" or "mode=memory" in str(database["NAME"])


def _is_test_database(database: dict[str, Any]) -> bool:
    """Return whether an entry of `DATABASES` has a name that Django's test runners assign."""
    if "sqlite" in database["ENGINE"]:
        return _is_declared(database) or _is_in_memory(database)
    return _is_declared(database) or str(database["NAME"]).startswith("test_")


def _use_test_databases() -> None:
    databases = import_module("django.db").connections.settings
    for alias, address in json.loads(DJANGO_DATABASES.get()).items():
        database = databases.get(alias)
        # A real database can be called `test_…` too. No test runner has replaced that name.
        if database and (address["NAME"] != str(database["NAME"]) or _is_declared(database)):
            database.update(address)
            _redirected.add(alias)


def _is_declared(database: dict[str, Any]) -> bool:
    """Return whether an entry of `DATABASES` has the name that its `TEST` section declares."""
    return bool(database["NAME"]) and database["NAME"] == database["TEST"]["NAME"]


def _reject_real_database(connection: Any, **_details: object) -> None:
    if DJANGO_DATABASES.is_set():
        is_allowed = connection.alias in _redirected
    else:
        is_in_fixture = CONNECT_POLICY.mode == "ignore" and is_guest_code()
        is_allowed = not is_in_fixture or _is_test_database(connection.settings_dict)
    if not is_allowed:
        connection.close()
        raise RuntimeError(
            f"a Mesh test cannot use Django's database `{connection.alias}`, which is not a test "
            "database. Replace the step with `Test.stub`, or test it with pytest-django and "
            "`@pytest.mark.django_db(transaction=True)`. The nodes of `mesh_client` and "
            "`mesh_cluster` also need `[python] django` in mesh.toml and, for SQLite, a file in "
            f'`DATABASES["{connection.alias}"]["TEST"]["NAME"]`'
        )


class _ThreadConnections(list[Any]):
    """The connections of a thread, whose exit closes them. Reference cycles would keep them."""

    def __init__(self) -> None:
        self._pid = os.getpid()

    def __del__(self) -> None:
        # A forked child shares the sockets of its parent.
        for connection in self if self._pid == os.getpid() else ():
            with suppress(Exception):
                connection.close()


def release_connections() -> None:
    """Close this thread's broken and expired connections, as Django does after each request.

    A thread would otherwise keep a broken connection, and all its later calls would fail. The other
    connections close when the thread exits.
    """
    if (db := sys.modules.get("django.db")) is not None:
        # Django may not be configured, and no caller is left to receive an error.
        with suppress(Exception):
            db.close_old_connections()
            kept = vars(_thread).setdefault("connections", _ThreadConnections())
            kept[:] = db.connections.all(initialized_only=True)


def release_async_connections() -> None:
    """Queue `release_connections` in the one thread in which Django runs all async queries."""
    if not RUN_MODE.is_simulated:
        import_module("asgiref.sync").SyncToAsync.single_thread_executor.submit(release_connections)
