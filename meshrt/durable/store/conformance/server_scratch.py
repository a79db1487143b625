"""The scratch space on a database server. This module needs psycopg."""

import os
import re
from typing import Any, Final
from urllib.parse import quote

import psycopg
import trio

from meshrt.durable.store.conformance.scratch import Scratch
from meshrt.durable.store.interface import StoreError, StoreFailure, StoreUnavailable
from meshrt.durable.store.opening import command_store, postgres_url
from meshrt.durable.store.statements import Row
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.store.view_tables import PREFIX
from meshrt.durable.store.view_tables import quote as quote_name
from meshrt.sql.postgres.connecting import ConnectionFailed, connect
from meshrt.sql.postgres.failover import FAST_FAILURE

_DEFAULTS: Final = FAST_FAILURE | {"target_session_attrs": "read-write"}

# The seconds that a connection and a statement may take. DDL is slow on distributed SQL.
_CONNECT_TIMEOUT: Final = 10.0
_TIMEOUT: Final = 120.0

# The SQLSTATEs with which an engine without schemas rejects `CREATE SCHEMA`.
_UNSUPPORTED: Final = ("0A000", "42601")
_NO_PRIVILEGE: Final = "42501"

_RELATIONS: Final = """
SELECT table_name, table_type = 'VIEW' FROM information_schema.tables
WHERE table_catalog = current_database() AND table_schema = current_schema()"""


class _Refused(StoreFailure):
    """The error of a statement that has had no effect."""

    def __init__(self, text: str, sqlstate: str) -> None:
        super().__init__(text)
        self.sqlstate = sqlstate


class ServerScratch(Scratch):
    """A schema in the database of the `MESH_STORE` value `setting`, or else a new database."""

    def __init__(self, setting: str) -> None:
        super().__init__()
        self._setting = self._inside = setting
        self._kind = "schema"
        self._options = ""

    def connect(self) -> SqlStore:
        store = command_store(self._inside, read_only=False)
        store.may_create = True
        return store

    async def create(self) -> None:
        ((version,),) = await self._execute(self._setting, "SELECT version()", "connect")
        self.engine = re.split(r" on | \(", version)[0]
        try:
            await self._create_as("schema")
            # The last value wins, and the other options may be needed to reach the server.
            parameter = "options", f"{self._options} -csearch_path={self.name}".lstrip()
        except _Refused as error:
            if error.sqlstate not in _UNSUPPORTED:
                raise
            await self._create_as("database")
            parameter = "dbname", self.name
        inside = _with_parameter(self._setting, *parameter)
        advice = "Connect to the server directly, without a pooler"
        try:
            sql = f"SELECT current_{self._kind}()"
            ((current,),) = await self._execute(inside, sql, f"select {self.place}")
        except StoreError as error:
            raise StoreFailure(f"{error}. {advice}") from None
        if current != self.name:
            raise StoreFailure(
                f"the connection ignores the choice of {self.place}, so the checks would write "
                f"into the {self._kind} {current}. {advice}"
            )
        self._inside = inside

    async def _create_as(self, kind: str) -> None:
        self._kind = kind
        self.place = f"the {kind} {self.name}"
        try:
            # After a cancellation, the statement could arrive later than the removal.
            with trio.CancelScope(shield=True):
                sql = f"CREATE {kind} {self.name}"
                await self._execute(self._setting, sql, f"create a scratch {kind}")
        except _Refused as error:
            self.place = ""
            if error.sqlstate == _NO_PRIVILEGE:
                raise StoreFailure(f"{error}. Connect as a user who may create a {kind}") from None
            raise

    async def empty(self) -> None:
        purpose = f"empty {self.place}"
        relations: dict[str, bool] = dict(await self._execute(self._inside, _RELATIONS, purpose))
        if "_mesh_store" not in relations:
            raise StoreFailure("the store's tables were not created, so no other check can run")
        # With qualified names, no fault of the search path can delete other data.
        writes = [f"UPDATE {self.name}._mesh_store SET package = '', schemas_version = 0"]
        for name, is_view in sorted(relations.items(), key=lambda item: not item[1]):
            relation = f"{self.name}.{quote_name(name)}"
            if is_view or re.match(f"{PREFIX}[0-9]", name):
                sql = f"DROP {'VIEW' if is_view else 'TABLE'} IF EXISTS {relation} CASCADE"
                await self._execute(self._inside, sql, purpose)
            elif name != "_mesh_store":
                writes.append(f"DELETE FROM {relation} WHERE true")
        await self._execute(self._inside, "; ".join(writes), purpose)

    async def remove(self) -> None:
        sql = f"DROP {self._kind.upper()} IF EXISTS {self.name} CASCADE"
        try:
            try:
                await self._execute(self._setting, sql, f"remove {self.place}")
            except _Refused:
                # It can deadlock with a statement of a cancelled check.
                await self._execute(self._setting, sql, f"remove {self.place}")
        except StoreError as error:
            raise StoreFailure(f"{error}. Remove it with `{sql}`") from None

    async def _execute(self, setting: str, sql: str, purpose: str) -> list[Row]:
        """Run statements on a new connection. An error starts with "cannot `purpose`".

        A store's connection would change the settings of a session that a pooler may share.
        """

        def run(session: psycopg.Connection[Any]) -> list[Row]:
            with session:
                session.autocommit = True
                cursor = session.execute(sql.encode())
                return cursor.fetchall() if cursor.description else []

        try:
            connection = await connect(postgres_url(setting) or "", _CONNECT_TIMEOUT, _DEFAULTS)
            self._options = os.fsdecode(connection.options)
            with trio.move_on_after(_TIMEOUT):
                session = psycopg.Connection(connection)
                return await trio.to_thread.run_sync(run, session, abandon_on_cancel=True)
            reason = f"no answer within {_TIMEOUT:.0f} s"
        except ConnectionFailed as error:
            reason = str(error).removeprefix("connection failed: ")
        except psycopg.Error as error:
            reason = str(error).strip().partition("\n")[0]
            if (error.sqlstate or "08").startswith(("0A", "25", "40P", "42")):
                raise _Refused(f"cannot {purpose}: {reason}", error.sqlstate or "") from None
        raise StoreUnavailable(f"cannot {purpose}: {reason}")


def _with_parameter(url: str, name: str, value: str) -> str:
    """Append a parameter, which overrides any earlier value of that option of libpq."""
    # libpq accepts a `?` in the password.
    _, mark, query = re.sub("^[^/]*//[^@/]*@", "", url).partition("?")
    separator = "?" if not mark else "&" if query and not query.endswith("&") else ""
    return f"{url}{separator}{name}={quote(os.fsencode(value), safe='')}"
