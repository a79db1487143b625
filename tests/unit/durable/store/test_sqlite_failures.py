"""Configuration errors, damaged files and the child process of the SQLite store."""

import os
import resource
import signal
import socket
import sqlite3
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import pytest
import trio
import trio.testing

from meshrt.durable.entities import runtime
from meshrt.durable.store.interface import (
    Commit,
    Member,
    StateRow,
    StoreFailure,
    StoreUnavailable,
)
from meshrt.durable.store.opening import configured_store
from meshrt.durable.store.schema import SCHEMA_VERSION
from meshrt.durable.store.sqlite import database as sqlite_database
from meshrt.durable.store.sqlite import store as sqlite
from meshrt.durable.store.sqlite.database import frame
from meshrt.durable.store.sqlite.store import SqliteProcessStore, SqliteStore
from meshrt.durable.store.tables import SqlStore
from meshrt.system import log

MEMBER = Member(1, "a@host:1", ("Cart",))
NOBODY = 65534


@pytest.fixture(autouse=True)
def directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("MESH_STORE", raising=False)
    monkeypatch.delenv("MESH_DISCOVERY_SEED", raising=False)


def write(store: SqlStore, seq: int) -> bool:
    return trio.run(store.commit, commit(seq)) is not None


def commit(seq: int) -> Commit:
    row = StateRow("Cart", bytes([seq]), "shard", "Int", bytes(20_000), b"")
    return Commit(MEMBER._replace(seq=seq), states=[row])


def written(store: SqlStore) -> list[int]:
    return [key[0] for key in trio.run(store.keys, "Cart", None, 1000)]


@contextmanager
def joined(store: SqlStore) -> Iterator[None]:
    """Join the store and write the first row."""
    try:
        trio.run(store.join, MEMBER)
        assert write(store, 1)
        yield
    finally:
        trio.run(store.aclose)


def failure(store: SqlStore) -> str:
    """Return the message with which the store refuses to open."""
    try:
        with pytest.raises(StoreFailure) as caught:
            trio.run(store.open)
    finally:
        trio.run(store.aclose)
    return str(caught.value).replace(os.getcwd() + "/", "")


def edit(sql: str) -> None:
    with closing(sqlite3.connect("store.db")) as connection:
        connection.executescript(sql)


@pytest.fixture
def stored() -> Path:
    with joined(SqliteStore("store.db")):
        return Path("store.db")


def test_default_store_is_private(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_DISCOVERY_SEED", "127.0.0.1")
    with joined(configured_store()):
        modes = {str(path): path.stat().st_mode & 0o777 for path in Path().rglob("*")}
    assert modes == {".mesh": 0o700} | {
        f".mesh/store.db{end}": 0o600 for end in ("", "-wal", "-shm")
    }


def test_missing_directory_is_rejected_and_not_created(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_STORE", "sqlite:missing/store.db")
    message = failure(configured_store())
    assert "No such file or directory. Check that the file and its" in message
    assert os.listdir() == []


def test_seed_on_another_machine_needs_an_explicit_store(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_DISCOVERY_SEED", "192.0.2.1")
    assert "Set MESH_STORE to the same postgres:// URL" in failure(configured_store())
    assert os.listdir() == []
    monkeypatch.setenv("MESH_STORE", "sqlite:store.db")
    with joined(configured_store()):
        assert os.path.exists("store.db")


def test_peer_on_another_machine_needs_an_explicit_store(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_PEERS", "a@127.0.0.1:4370, b@192.0.2.1:4370")
    assert failure(runtime.configured_store()).startswith("MESH_PEERS resolves to 192.0.2.1")
    assert os.listdir() == []


def test_default_store_keeps_its_checks_in_another_directory(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    os.mkdir("volume")
    monkeypatch.setenv("MESH_STORE_DIR", "volume")
    with joined(configured_store()):
        assert os.listdir() == ["volume"]
        assert os.path.exists("volume/store.db")
    monkeypatch.setenv("MESH_DISCOVERY_SEED", "192.0.2.1")
    assert "Set MESH_STORE to the same postgres:// URL" in failure(configured_store())


@pytest.mark.parametrize("link", [".mesh", ".mesh/store.db"])
def test_default_path_is_not_followed_through_a_link(link: str) -> None:
    os.mkdir("outside")
    Path(link).parent.mkdir(exist_ok=True)
    os.symlink(os.path.abspath(link.replace(".mesh", "outside")), link)
    assert failure(configured_store()).startswith(f"{link} is a symbolic link")
    assert os.listdir("outside") == []


@pytest.mark.parametrize("setting", [None, "sqlite:store.db"])
def test_creation_is_logged_only_under_an_explicit_setting(
    setting: str | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    lines: list[str] = []
    monkeypatch.setattr(log, "write", lambda _level, text, **_: lines.append(text))
    if setting:
        monkeypatch.setenv("MESH_STORE", setting)
    with joined(store := configured_store()):
        trio.run(store.open)
    text = f"created the store {os.getcwd()}/store.db. If it should have data, check MESH_STORE"
    assert lines == ([f"entities: {text}"] if setting else [])


def test_commits_are_flushed_to_disk() -> None:
    store = SqliteStore("store.db")
    with joined(store):
        assert trio.run(store.select, "PRAGMA synchronous") == [(2,)]


def test_store_shares_a_file_with_application_tables() -> None:
    edit("CREATE TABLE messages (text); CREATE TABLE states (text); PRAGMA user_version = 9")
    with joined(store := SqliteStore("store.db")):
        assert written(store) == [1]


def test_store_from_a_newer_version_is_rejected_and_unchanged(stored: Path) -> None:
    edit("UPDATE _mesh_store SET schema_version = 99; DROP TABLE _mesh_store_claims")
    before = stored.read_bytes()
    assert failure(SqliteStore("store.db")) == (
        "the store store.db was written by a newer version of Mesh (schema 99; this version "
        f"supports {SCHEMA_VERSION}). Upgrade Mesh"
    )
    assert stored.read_bytes() == before


@pytest.mark.parametrize("kept", [0, 100, 4096])
def test_corrupt_file_is_rejected_and_unchanged(stored: Path, kept: int) -> None:
    damaged = stored.read_bytes()[:kept].ljust(stored.stat().st_size, b"x")
    stored.write_bytes(damaged)
    message = failure(SqliteStore("store.db"))
    assert message.startswith("the store store.db is corrupt (")
    assert message.endswith("). Restore it from a backup") and stored.read_bytes() == damaged


@pytest.mark.parametrize(
    "sql",
    [
        "DELETE FROM _mesh_store",
        "DROP TABLE _mesh_store",
        "DROP TABLE _mesh_store_states",
        "UPDATE _mesh_store SET schema_version = 'one'",
        "UPDATE _mesh_store_members SET types = '[1]'",
        "UPDATE _mesh_store_members SET pins = '{'",
        "UPDATE _mesh_store_members SET unreachable = '[null]'",
        "UPDATE _mesh_store_members SET life = 'x'",
        "UPDATE _mesh_store_members SET node = CAST(x'ff' AS text)",
    ],
)
def test_damaged_tables_are_reported(stored: Path, sql: str) -> None:
    edit(sql)
    store = SqliteStore("store.db")
    with pytest.raises(StoreFailure, match="from a backup"):
        trio.run(store.join, MEMBER)
        trio.run(store.view, None)
        trio.run(store.load, [("Cart", b"\1")], [])
    trio.run(store.aclose)


def test_commit_to_a_deleted_or_replaced_file_is_not_acknowledged() -> None:
    with joined(store := SqliteStore("store.db")):
        for name in os.listdir():
            os.remove(name)
        for _ in range(2):
            with pytest.raises(StoreFailure, match="No such file"):
                write(store, 2)
        assert os.listdir() == []
        with joined(SqliteStore("store.db")), pytest.raises(StoreFailure, match="was replaced"):
            write(store, 2)


def test_read_only_directory_is_reported() -> None:
    # Permissions do not apply to root, and only its owner can enter `tmp_path`.
    user = os.geteuid()
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:
        with joined(SqliteStore(f"{folder}/old.db")):
            os.chmod(f"{folder}/old.db", 0o666)
        os.chmod(folder, 0o555)
        os.seteuid(user or NOBODY)
        try:
            messages = [failure(SqliteStore(f"{folder}/{name}.db")) for name in ("new", "old")]
        finally:
            os.seteuid(user)
            os.chmod(folder, 0o700)
    assert all("its directory exist and are writable" in message for message in messages)


def test_full_database_loses_nothing_and_recovers() -> None:
    with joined(store := SqliteStore("store.db")):
        # SQLite reports this limit like ENOSPC. It lasts until the connection closes.
        trio.run(store.select, "PRAGMA max_page_count = 1")
        with pytest.raises(StoreFailure, match=r"disk is full\. Free some disk space"):
            write(store, 2)
        assert written(store) == [1]
        assert write(store, 2) and written(store) == [1, 2]


@pytest.mark.skipif(not hasattr(resource, "prlimit"), reason="needs prlimit(2)")
def test_failed_write_loses_nothing_that_was_acknowledged() -> None:
    with joined(store := SqliteProcessStore("store.db")):
        assert store.child is not None
        _, hard = resource.getrlimit(resource.RLIMIT_FSIZE)
        limit = Path("store.db-wal").stat().st_size + 100_000
        resource.prlimit(store.child.pid, resource.RLIMIT_FSIZE, (limit, hard))
        with pytest.raises(StoreFailure, match="its free space and the limit on file sizes"):
            for seq in range(2, 100):
                assert write(store, seq)
        store.child.kill()
        store.child.wait()
    reader = SqliteStore("store.db")
    assert seq > 2 and written(reader) == list(range(1, seq))
    assert write(reader, seq)
    trio.run(reader.aclose)


def test_locked_store_is_unavailable(monkeypatch: pytest.MonkeyPatch) -> None:
    with joined(store := SqliteStore("store.db")):
        monkeypatch.setattr(sqlite_database, "_LOCK_TIMEOUT", 0.01)
        with closing(sqlite3.connect("store.db")) as other:
            other.execute("BEGIN IMMEDIATE")
            with pytest.raises(StoreUnavailable, match="database is locked"):
                write(store, 2)
        assert write(store, 2)


def test_child_has_its_own_group_ignores_sigterm_and_is_restarted() -> None:
    with joined(store := SqliteProcessStore("store.db")):
        child = store.child
        assert child is not None and os.getpgid(child.pid) == child.pid
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            child.send_signal(number)
        assert write(store, 2) and store.child is child
        child.kill()
        child.wait()
        with pytest.raises(StoreUnavailable, match="the SQLite process exited"):
            write(store, 3)
        assert write(store, 3) and written(store) == [1, 2, 3]


def test_child_holds_no_lock_for_a_partial_request_and_exits_when_its_input_closes() -> None:
    with joined(store := SqliteProcessStore("store.db")):
        assert store._socket is not None and store.child is not None
        request = frame((True, [("DELETE FROM _mesh_store_states", [()])], 0))
        store._socket.sendall(request[:-1])
        other = SqliteStore("store.db")
        assert write(other, 2)
        store._socket.shutdown(socket.SHUT_RDWR)
        assert store.child.wait() == 0 and written(other) == [1, 2]
        trio.run(other.aclose)


def test_request_and_reply_may_exceed_the_socket_buffer() -> None:
    row = StateRow("Cart", b"large", "shard", "Int", bytes(range(256)) * 4096, b"")
    with joined(store := SqliteProcessStore("store.db")):
        assert trio.run(store.commit, Commit(MEMBER._replace(seq=2), states=[row]))
        assert trio.run(store.load, [row[:2]], []) == ([row], [], [])


def test_reply_to_a_cancelled_operation_is_discarded() -> None:
    async def cancel_commit() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(store.commit, commit(2))
            await trio.testing.wait_all_tasks_blocked()
            nursery.cancel_scope.cancel()

    with joined(store := SqliteProcessStore("store.db")):
        assert store.child is not None
        store.child.send_signal(signal.SIGSTOP)
        os.waitpid(store.child.pid, os.WUNTRACED)
        trio.run(cancel_commit)
        store.child.send_signal(signal.SIGCONT)
        assert trio.run(store.resolve, 1, 2) == 4 and written(store) == [1, 2]


def test_stopped_child_misses_the_deadline_and_is_replaced(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sqlite, "_EXIT_TIMEOUT", 0.0)
    with joined(store := SqliteProcessStore("store.db")):
        child = store.child
        assert child is not None
        child.send_signal(signal.SIGSTOP)
        os.waitpid(child.pid, os.WUNTRACED)
        store.timeout = 0.01
        with pytest.raises(StoreUnavailable, match="no answer within"):
            write(store, 2)
        store.timeout = 60
        assert trio.run(store.resolve, 1, 2) == 3 and written(store) == [1]
        assert child.returncode == -signal.SIGKILL


class SlowStore(SqliteProcessStore):
    """A store whose transactions take `seconds` on Trio's clock, and run in this process."""

    seconds = 0.0

    async def _exchange(self, request: Any) -> Any:
        # The queries that verify a new connection are fast.
        if "schema_version" not in request[1][0][0] and "sqlite_master" not in request[1][0][0]:
            await trio.sleep(self.seconds)
        return self._database.run(*request)

    async def aclose(self) -> None:
        await super().aclose()
        self._database.close()

    def deadline(self, operation: Any, *arguments: Any) -> int | None:
        """Return the seconds after which an operation fails, or None if it succeeds."""
        try:
            trio.run(operation, *arguments, clock=trio.testing.MockClock(autojump_threshold=0))
        except StoreUnavailable as error:
            return int(str(error).split()[-2])
        return None


def test_deadline_of_a_slow_statement_grows_up_to_a_limit() -> None:
    with joined(store := SlowStore("store.db")):
        store.seconds = 100
        assert [store.deadline(store.due_queues, 0) for _ in range(5)] == [4, 8, 16, 32, 32]
        store.seconds = 30
        assert [store.deadline(store.due_queues, 0) for _ in range(2)] == [None, 4]


def test_deadlines_of_alternating_slow_statements_grow() -> None:
    with joined(store := SlowStore("store.db")):
        store.seconds = 10
        operations = [(store.due_queues, 0), (store.is_current, 1, 1)] * 3
        assert [store.deadline(*each) for each in operations] == [4, 4, 8, 8, None, None]


def test_large_commit_has_a_later_deadline() -> None:
    large = commit(2)._replace(states=[StateRow("Cart", b"k", "s", "Int", bytes(3 << 20), b"")])
    with joined(store := SlowStore("store.db")):
        store.seconds = 100
        assert store.deadline(store.commit, large) == 7
