"""Selection of the store by the environment variable `MESH_STORE`."""

import os
import socket
import sqlite3
from collections.abc import Callable, Iterable
from contextlib import suppress
from ipaddress import ip_address
from stat import S_ISLNK
from typing import Final

import trio

from meshrt.durable.store.distributed.store import DistributedStore
from meshrt.durable.store.interface import HELD, Commit, Receipt, StoreFailure
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.sqlite.database import MEMORY
from meshrt.durable.store.sqlite.store import SqliteProcessStore, SqliteStore
from meshrt.durable.store.tables import SqlStore
from meshrt.system import log
from meshrt.system.loading.loader import package_name
from meshrt.system.ownership import is_planted
from meshrt.system.platforms import require_posix
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import (
    CONNECT,
    DISCOVERY_SEED,
    DISTRIBUTED_SCHEME,
    PEERS,
    STORE,
    STORE_DIR,
    Setting,
)

_SQLITE: Final = "sqlite:"

_COMMAND_TIMEOUT: Final = 60.0
"""The duration of a statement of `meshc entities` or `meshc workflows` on a database server.

Limit (store, seconds): The command fails.
"""

_COMMAND_LOCK_TIMEOUT: Final = 5000
"""The wait of `meshc entities` or `meshc workflows` for a lock on PostgreSQL.

Limit (store, milliseconds): The command fails.
"""


def configured_store(peer_hosts: Iterable[str] = ()) -> SqlStore:
    """Return the store that the environment selects. Raises `InvalidSetting`.

    `peer_hosts` are the hosts in `MESH_PEERS`. The default store fails to open if one is remote.
    """
    setting = STORE.get()
    store = server_store(setting) or _LocalStore(setting, DISCOVERY_SEED.get(), peer_hosts)
    store.package = package_name()
    # Each simulated run starts without a store.
    if setting is not None and not RUN_MODE.is_simulated:
        text = f"entities: created {store.name}. If it should have data, check {STORE}"
        store.on_created = lambda: log.write("warning", text, logger="mesh.entities")
    return store


def postgres_url(setting: str | None) -> str | None:
    """Return the URL for libpq if a value of `MESH_STORE` selects a server, and otherwise None."""
    if setting is None or setting.startswith(_SQLITE):
        return None
    return f"postgres:{setting.partition(':')[2]}" if is_distributed(setting) else setting


def is_distributed(setting: str | None) -> bool:
    """Return whether a value of `MESH_STORE` selects the store for distributed SQL."""
    return setting is not None and setting.startswith(DISTRIBUTED_SCHEME)


def server_store(setting: str | None, *, read_only: bool = False) -> SqlStore | None:
    """Return the unopened store on the server that `setting` selects, or None for SQLite.

    With `read_only`, it also accepts a standby of PostgreSQL.
    """
    # Every way to open a store, except that of a test, comes through here.
    require_posix("the store of entities and workflows")
    if (url := postgres_url(setting)) is None:
        return None
    if is_distributed(setting):
        return DistributedStore(url)
    return PostgresStore(url, read_only=read_only)


def existing_file(setting: str | None) -> str:
    """Return the absolute path of the SQLite store that `setting` selects. Raises `StoreError`."""
    if setting is None:
        _check_default_path()
    path = os.path.abspath(_sqlite_path(setting))
    if not os.path.exists(path):
        raise StoreFailure(
            f"there is no store at {path}. Run the command in the program's working "
            f"directory, or set {STORE}"
        )
    return path


def may_exist() -> bool:
    """Return false if the environment selects a SQLite file that does not exist."""
    setting = STORE.get()
    return postgres_url(setting) is not None or os.path.exists(_sqlite_path(setting))


def missing_location() -> str:
    """Return the error for a built program that would have to create the default store, or "".

    Such a program is started from any directory, and an empty store would look like lost data.
    """
    if not RUN_MODE.is_built or STORE.is_set() or STORE_DIR.get():
        return ""
    path = os.path.abspath(STORE.default_path)
    with suppress(OSError):
        if os.path.getsize(path):
            return ""
    return (
        f"this program needs a store, but {STORE} is not set and there is none at {path}\n"
        "If it already has data, start it in the directory that has that data.\n"
        f"Otherwise set {STORE} to sqlite:PATH or postgres://USER@HOST/DATABASE, or set "
        f"{STORE_DIR} to a directory. The program then creates the store there."
    )


class MemoryStore(SqliteStore):
    """The in-memory store of a test, whose time is `clock()`. Its operations never suspend.

    Attributes:
        errors: The errors of the stored messages that have failed.
        rounds: The number of commits that have consumed or postponed a stored message.
        last_message: The entity type and the handler of the message that was stored last.
    """

    def __init__(self, clock: Callable[[], int] | None = None) -> None:
        super().__init__(MEMORY, clock=clock)
        self.errors: list[str] = []
        self.rounds = 0
        self.last_message: tuple[str, str] | None = None

    async def commit(self, commit: Commit) -> Receipt | None:
        receipt = await super().commit(commit)
        if receipt is not None:
            self.errors += [retry.error for retry in commit.retries if retry.due != HELD]
            if commit.consumed or commit.retries:
                self.rounds += 1
            for message in commit.messages[-1:]:
                self.last_message = message.type, message.handler
        return receipt

    def connection(self) -> sqlite3.Connection | None:
        """Return the connection that holds the data, or None before the store's first use."""
        return self._database.connection

    async def next_due(self, types: Iterable[str], after: int, limit: int) -> int:
        """Return the first time after `after` at which a timer of `types` is due, or `limit`."""
        sql = """
            SELECT due FROM _mesh_store_messages WHERE type = $1 AND due > $2 AND due > 0
            ORDER BY due LIMIT 1"""
        rows = [row for name in types for row in await self.select(sql, name, after)]
        return min([limit, *[due for (due,) in rows]])


async def existing_store(setting: str | None, *, read_only: bool) -> SqlStore:
    """Open a store in this OS process, without creating it. Raises `StoreError`.

    `setting` is a valid value of `MESH_STORE`, or None for the default.
    """
    _reject_default_for_client(setting)
    if postgres_url(setting) is None:
        existing_file(setting)
    store = command_store(setting, read_only=read_only)
    try:
        await store.open()
    except BaseException:
        await store.aclose()
        raise
    return store


def command_store(setting: str | None, *, read_only: bool) -> SqlStore:
    """Return the store for `existing_store`, without opening it. Raises `StoreFailure`."""
    _reject_default_for_client(setting)
    store = server_store(setting, read_only=read_only)
    if isinstance(store, PostgresStore):
        store.lock_timeout = _COMMAND_LOCK_TIMEOUT
    elif store is None:
        if setting is None:
            _check_default_path()
        store = SqliteStore(_sqlite_path(setting), read_only=read_only)
        store.creates_directory = setting is None
    store.may_create = False
    store.timeout = _COMMAND_TIMEOUT
    return store


def _reject_default_for_client(setting: str | None) -> None:
    if setting is None and CONNECT.is_set():
        raise StoreFailure(
            f"{CONNECT} is set, but this command opens a store and does not connect to a node. Set "
            f"{STORE} to the store of the cluster, which is sqlite:{STORE.default_path} in the "
            f"working directory of local nodes, or unset {CONNECT}"
        )


class _LocalStore(SqliteProcessStore):
    """The SQLite store of a program. It checks the settings before it creates anything."""

    def __init__(self, setting: str | None, seed: str, peer_hosts: Iterable[str]) -> None:
        super().__init__(_sqlite_path(setting))
        self.creates_directory = setting is None
        self._setting = setting
        self._seed = seed
        self._peer_hosts = list(peer_hosts)

    async def open(self) -> str:
        if self.may_create and self._setting is None:
            _check_default_path()
            if self._seed:
                await _check_host(DISCOVERY_SEED, self._seed)
            for host in self._peer_hosts:
                await _check_host(PEERS, host)
        return await super().open()


def _sqlite_path(setting: str | None) -> str:
    return STORE.default_path if setting is None else setting.removeprefix(_SQLITE)


def _check_default_path() -> None:
    """Reject a link from a cloned project, and a file that another user has put into `/tmp`."""
    for path in (os.path.dirname(STORE.default_path), STORE.default_path):
        with suppress(OSError):
            status = os.lstat(path)
            if S_ISLNK(status.st_mode) or is_planted(path, status):
                raise StoreFailure(
                    f"{path} is a symbolic link or belongs to another user. Remove it, or set "
                    f"{STORE} to sqlite:PATH"
                )


async def _check_host(setting: Setting, host: str) -> None:
    """Reject a host with another machine's address, because each machine would have its own store.

    If the host does not resolve yet, the nodes detect the mistake when they compare identifiers.
    """
    with suppress(OSError, UnicodeError):
        for *_, place in await trio.socket.getaddrinfo(host, None, type=socket.SOCK_STREAM):
            if not ip_address(place[0]).is_loopback:
                raise StoreFailure(
                    f"{setting} resolves to {place[0]}, which is not a loopback address, "
                    f"but {STORE} is not set. Set {STORE} to the same postgres:// URL on all "
                    "machines, or to sqlite:PATH if all nodes run on this machine"
                )
