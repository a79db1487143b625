"""The safeguards of the store on distributed SQL. test_conformance.py has its operations."""

import hashlib
import json
import re
import sqlite3
import time
from collections.abc import Awaitable, Callable, Iterable
from contextlib import aclosing, closing
from functools import partial
from itertools import groupby
from types import SimpleNamespace
from typing import Any
from urllib.parse import urlsplit

import pytest
import trio
import trio.testing

from meshc.cli.output.reports import message_row
from meshrt.durable.store import schema as shared_schema
from meshrt.durable.store import tables
from meshrt.durable.store.conformance.nodes import Node, Nodes
from meshrt.durable.store.conformance.rows import (
    CASTS,
    SHARD,
    TIMERS,
    arguments,
    message,
    run_row,
    state,
)
from meshrt.durable.store.distributed import commits, schema
from meshrt.durable.store.distributed import store as distributed_store
from meshrt.durable.store.distributed.expiry import Purge
from meshrt.durable.store.distributed.store import DistributedStore
from meshrt.durable.store.distributed.views import PLAIN
from meshrt.durable.store.interface import (
    Column,
    Commit,
    Member,
    RequestRow,
    RunRow,
    StoreFailure,
    StoreUnavailable,
    Version,
    ViewDefinition,
)
from meshrt.durable.store.opening import configured_store, postgres_url, server_store
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.queries import queue_pages, run_index
from meshrt.durable.store.queries.message_table import Pending
from meshrt.durable.store.shards import shard_of
from meshrt.durable.store.statements import Statement
from meshrt.durable.store.view_tables import own_layout
from meshrt.system.settings import InvalidSetting
from tests.support.proxy import Proxy

ENGINES = ["postgres", "cockroach"]
STATEMENTS = schema.creation(is_cockroach=False)


def on(url: str, test: Callable[[Nodes], Awaitable[None]]) -> None:
    async def run() -> None:
        async with aclosing(Nodes(partial(DistributedStore, str(postgres_url(url))))) as nodes:
            await test(nodes)

    trio.run(run)


def connect(url: str) -> Any:
    import psycopg

    return psycopg.connect(str(postgres_url(url)), autocommit=True, prepare_threshold=None)


@pytest.fixture(params=ENGINES)
def url(request: pytest.FixtureRequest) -> str:
    return str(request.getfixturevalue(request.param))


# The schema and the statements.


def test_scheme_selects_the_store() -> None:
    store = server_store("cockroachdb://ann:secret@a:1,b:2/shop?sslmode=require")
    assert isinstance(store, DistributedStore)
    assert store.url == "postgres://ann:secret@a:1,b:2/shop?sslmode=require"
    assert store.name == "the distributed store at a:1,b:2/shop"


@pytest.mark.parametrize("scheme", ["mysql", "yugabytedb"])
def test_unknown_scheme_is_rejected(scheme: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_STORE", f"{scheme}://ann:secret@a:1/shop")
    with pytest.raises(InvalidSetting, match=r"MESH_STORE is invalid.*cockroachdb://") as raised:
        configured_store()
    assert "secret" not in str(raised.value)


def in_sqlite(statements: Iterable[str]) -> sqlite3.Connection:
    """Return a database with the tables of `statements`. Primary keys become unique indexes."""
    database = sqlite3.connect(":memory:")
    functions: dict[str, Callable[..., object]] = {
        "md5": lambda v: hashlib.md5(v if isinstance(v, bytes) else v.encode()).hexdigest(),
        "strpos": lambda text, part: text.find(part) + 1,
        "suffix": lambda text, length: text[-length:],
    }
    for name, function in functions.items():
        database.create_function(name, -1, function, deterministic=True)
    # SQLite reserves this word, and allows no generated column in a primary key.
    sql = ";".join(statements).replace("right(", "suffix(").replace("PRIMARY KEY", "UNIQUE")
    database.executescript(sql)
    return database


def test_tables_start_with_the_columns_of_the_other_stores() -> None:
    appended = "schema_7", "sender"

    def columns(statements: Iterable[str]) -> dict[str, list[str]]:
        with closing(in_sqlite(statements)) as database:
            sql = """SELECT tables.name, columns.name FROM sqlite_master AS tables,
                pragma_table_info(tables.name) AS columns WHERE tables.type = 'table'"""
            found: dict[str, list[str]] = {}
            # A migration appends these, and every statement names them.
            for table, column in database.execute(f"{sql} AND columns.name NOT IN {appended}"):
                found.setdefault(table, []).append(column)
            return found

    distributed = columns(STATEMENTS)
    shared = columns([shared_schema.creation("blob", "integer PRIMARY KEY")])
    del shared["_mesh_store_stamps"]
    assert {name: distributed[name][: len(shared[name])] for name in shared} == shared


@pytest.mark.parametrize(
    "name", ["claims", "states", "messages", "requests", "journal", "trims", "runs", "view_1"]
)
def test_ascending_keys_and_times_are_inserted_at_several_ends_of_each_index(name: str) -> None:
    def values(number: int) -> dict[str, object]:
        key = b"order-%06d" % number
        ascending = ("id", "due", "expiry", "since", "stamp", "ticket", "position", "c1_placed")
        return dict.fromkeys(ascending, number) | {
            "key": key,
            "address": key,
            "name": f"lease:{key.decode()}",
            "shard": shard_of("Order", key),
            "changed_by": number % 8,
        }

    table = f"_mesh_store_{name}"
    placed = Column("placed", "Int", False, "")
    definition = ViewDefinition("orders", "String", (placed,), (("placed", "key"),), "")
    view = PLAIN.creation(own_layout(1, definition))
    with closing(in_sqlite([*STATEMENTS, *view])) as database:
        columns = [row[1] for row in database.execute(f"PRAGMA table_info({table})")]
        database.executemany(
            f"INSERT INTO {table} ({', '.join(columns)}) VALUES ({', '.join('?' * len(columns))})",
            [[values(number).get(column, 0) for column in columns] for number in range(2000)],
        )
        indexes = [row[1] for row in database.execute(f"PRAGMA index_list({table})")]
        assert indexes
        for index in indexes:
            order = ", ".join(row[2] for row in database.execute(f"PRAGMA index_info({index})"))
            are_new = database.execute(f"SELECT rowid > 1800 FROM {table} ORDER BY {order}, rowid")
            # Each group of adjacent new entries is a place that receives insertions.
            sizes = [len([*group]) for (is_new,), group in groupby(are_new) if is_new]
            assert len(sizes) >= 8 and max(sizes) <= 40, order


@pytest.mark.parametrize(
    "engine", ["sqlite", *(pytest.param(each, marks=pytest.mark.external) for each in ENGINES)]
)
def test_database_computes_the_bucket_that_a_query_names(
    engine: str, request: pytest.FixtureRequest
) -> None:
    keys = [b"", b"\xff\0\\", "lease:é\\x00", *(b"%d" % number for number in range(64))]
    if engine == "sqlite":
        database = in_sqlite([])
        sql = schema.BUCKET_OF.format("?").replace("right(", "suffix(")
    else:
        database = connect(request.getfixturevalue(engine))
        sql = schema.BUCKET_OF.replace("%", "%%").format("%b::TYPE")
    with closing(database):
        for key in keys:
            query = f"SELECT {sql.replace('TYPE', 'text' if isinstance(key, str) else 'bytea')}"
            assert database.execute(query, [key]).fetchone() == (schema.bucket_of(key),)


def test_lists_of_rows_become_joins_except_on_cockroachdb() -> None:
    sql = "DELETE FROM t WHERE (a, b) IN ((1, $1), (2, $2)) AND c IN ((SELECT 1))"
    assert schema.adapted(sql, is_cockroach=True) == sql
    assert schema.adapted(sql, is_cockroach=False) == sql.replace("((1,", "(VALUES (1,")


def test_commit_locks_the_fence_first_and_writes_no_shared_row() -> None:
    commit = Commit(
        Member(7, "n", (), seq=1),
        states=[state(b"k")],
        messages=[message(b"")],
        claim={SHARD: 1, "lease:a": 1},
        release=["lease:b"],
    )
    pattern = r"(?:INSERT INTO|UPDATE|DELETE FROM) _mesh_store(\w*)"
    written = [re.findall(pattern, sql) for sql, _ in commits.statements(commit, [1], Purge())]
    assert [name for names in written for name in names] == [
        *("_fences", "_states", "_states", "_messages", *["_claims"] * 4),
        *("_members", "_members"),
    ]


def test_shared_queries_name_existing_indexes_and_flags() -> None:
    lanes = schema.adapted(queue_pages._NEXT_LANE, is_cockroach=True)
    assert "_mesh_store_runs@_mesh_store_runs_by_lane\nWHERE in_lane AND" in lanes
    assert "/*@" in schema.adapted(queue_pages._NEXT_LANE, is_cockroach=False)


# Opening.


def test_postgres_url_of_cockroachdb_names_the_scheme(cockroach: str) -> None:
    with pytest.raises(
        StoreFailure, match=r"is CockroachDB.* start MESH_STORE with cockroachdb://"
    ):
        trio.run(PostgresStore(str(postgres_url(cockroach))).open)


@pytest.mark.parametrize(
    "kinds", [(PostgresStore, DistributedStore), (DistributedStore, PostgresStore)]
)
def test_store_is_refused_in_the_other_dialect(postgres: str, kinds: Any) -> None:
    async def run() -> None:
        async with aclosing(kinds[0](postgres)) as first, aclosing(kinds[1](postgres)) as second:
            await first.open()
            with pytest.raises(StoreFailure, match=r"was created .* MESH_STORE"):
                await second.open()

    trio.run(run)


@pytest.mark.parametrize("done", [1, 6, len(STATEMENTS)])
def test_interrupted_creation_is_finished(postgres: str, done: int) -> None:
    with connect(postgres) as database:
        database.execute(";".join(STATEMENTS[:done]))

    async def test(nodes: Nodes) -> None:
        await (await nodes.join(1)).apply(states=[state(b"k")], runs=[run_row()])

    on(postgres, test)


def test_store_that_has_lost_its_header_is_not_created_again(postgres: str) -> None:
    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        await node.apply(states=[state(b"k")])
        await node.store.write("DELETE FROM _mesh_store WHERE {guard}")
        with pytest.raises(StoreFailure, match="is corrupt"):
            await nodes.connect().open()

    on(postgres, test)


def test_ddl_runs_without_the_defaults_of_the_engine(
    postgres: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    # A setting of PostgreSQL represents that of a newer CockroachDB.
    plain = schema.PLAIN_DDL.replace("autocommit_before_ddl", "array_nulls")
    monkeypatch.setattr(schema, "PLAIN_DDL", plain)
    monkeypatch.setattr("meshrt.durable.store.distributed.schema_changes.PLAIN_DDL", plain)
    with connect(postgres) as database:
        database.execute("""
            CREATE FUNCTION refuse() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN
                IF current_setting('array_nulls') = 'on' THEN RAISE 'default'; END IF;
            END$$;
            CREATE EVENT TRIGGER refuse ON ddl_command_start WHEN TAG IN
                ('CREATE TABLE', 'CREATE INDEX') EXECUTE FUNCTION refuse()""")

    async def test(nodes: Nodes) -> None:
        store = (await nodes.join(1)).store
        store.schema_wait = 60
        write = "UPDATE _mesh_store SET package = ''"
        await store.change_schema_if(write, ["CREATE TABLE added (id int)"])
        assert await store.select("SELECT current_setting('array_nulls')") == [("on",)]

    on(postgres, test)


def test_cockroachdb_keeps_a_short_history(cockroach: str) -> None:
    async def test(nodes: Nodes) -> None:
        await nodes.connect().open()

    on(cockroach, test)
    with connect(cockroach) as database:
        zone = database.execute("SHOW ZONE CONFIGURATION FOR TABLE _mesh_store_messages").fetchone()
    assert f"gc.ttlseconds = {schema.HISTORY}," in zone[-1]


def test_member_is_evicted_with_safe_updates(cockroach: str) -> None:
    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        await node.store._connection.run("SET sql_safe_updates = true", None)
        await node.apply(claim={SHARD: 1}, states=[state(b"k")], purge=0)
        await node.store.evict(1, 1)
        assert not await node.store.is_current(1, 1)

    on(cockroach, test)


# Values.


@pytest.mark.external
def test_values_cannot_change_a_statement(url: str) -> None:
    texts = ["'; DROP TABLE _mesh_store; --", "\\", "\\'", "$1 {rows} %s", "due <= 0 /*@a*/", "é\n"]
    states = [state(text.encode(), text.encode())._replace(state_type=text) for text in texts]

    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        await node.apply(states=states)
        assert await node.states(*[row.key for row in states]) == sorted(states)
        for text in ("a\0b", "\udc80"):
            with pytest.raises(StoreFailure, match="not valid UTF-8"):
                await node.commit(states=[state(b"k")._replace(state_type=text)])

    on(url, test)


def test_commit_that_is_too_large_for_cockroachdb_names_the_limit(cockroach: str) -> None:
    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        with pytest.raises(StoreUnavailable, match=r"16 MiB.*max_read_buffer_message_size"):
            await node.commit(messages=[message(bytes(1 << 20))] * 8)
        assert await node.store.resolve(1, 1) == 2

    on(cockroach, test)


def test_commit_may_have_more_receivers_than_a_query_has_parameters(postgres: str) -> None:
    messages = [message(b"", key=b"%05d" % number) for number in range(22_000)]

    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        node.store.timeout = 60
        # The greatest id is in the first query, and a smaller one is in the last.
        future = 2 * time.time_ns()
        ends = [messages[0], messages[-1]]
        await node.store.transact(*commits.insertion(ends, [future + 10**9, future]))
        assert (await node.store._new_ids(messages)).start > future + 10**9
        wanted = [(future - number, 7) for number in range(len(messages))]
        assert await node.store.missing_messages(wanted) == [id for id, _ in wanted[1:]]

    on(postgres, test)


def test_purge_of_many_rows_is_divided_among_commits(postgres: str) -> None:
    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        node.store.timeout = 60
        await node.store.write(
            """INSERT INTO _mesh_store_requests SELECT 'Cart', '', int8send(n), '', '', 1, n
            FROM generate_series(1, 1500) AS n WHERE {guard}"""
        )
        await node.apply(purge=0)
        assert await node.store.select("SELECT count(*) FROM _mesh_store_requests") == [(500,)]
        assert node.store.PURGE_ROWS == 1000

    on(postgres, test)


def test_read_of_large_rows_buffers_only_its_result(cockroach: str) -> None:
    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        node.store.timeout = 60
        # These casts exceed the server's 100 MiB of temporary storage.
        for start in range(0, 120, 30):
            await node.store.write(
                f"""INSERT INTO _mesh_store_messages ({tables.OPERATOR_COLUMNS}, id)
                SELECT 'Cart', 'k', '{SHARD}', 0, NULL, '', '', repeat('x', 1000000)::bytea,
                    0, 0, 0, 0, '', n FROM generate_series($1, $1 + 29) AS numbers (n)""",
                start,
            )
        assert [each.id for each in await node.due()] == [0, 1, 2]

    on(cockroach, test)


# Message ids.


@pytest.mark.external
def test_casts_keep_their_order_when_the_next_clock_is_behind(
    url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def test(nodes: Nodes) -> None:
        senders = await nodes.join_two()
        now = time.time_ns()
        for number in range(6):
            monkeypatch.setattr(time, "time_ns", partial(int, now - number * 10**12))
            text = b"%d" % number
            await senders[number % 2].apply(messages=[message(text), message(text, 5)])
        assert arguments(await senders[0].due()) == b"0 1 2 3 4 5".split() * 2

    on(url, test)


@pytest.mark.external
def test_commit_draws_new_ids_after_a_collision(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    async def test(nodes: Nodes) -> None:
        first, second = await nodes.join_two()
        monkeypatch.setattr(time, "time_ns", partial(int, time.time_ns()))
        offsets = [0, 0, 9]
        monkeypatch.setattr(distributed_store.secrets, "randbelow", lambda _: offsets.pop(0))
        await first.apply(messages=[message(b"", key=b"a")])
        await second.apply(messages=[message(b"", key=b"b")])
        assert len(await first.due(b"a", b"b")) == 2 and not offsets

    on(url, test)


def test_id_survives_a_json_reader_with_doubles() -> None:
    id = 1_798_801_406_569_584_281
    row = message_row(Pending(id, "Cart", b"k", 0, None, "add", b"", 1, "", None, "retrying"))
    assert int(json.loads(json.dumps(row), parse_int=float)["id"]) == id


# Conflicts and ambiguous results.

# A sequence counts the attempts, because it ignores their rollbacks.
_FAIL_FIRST = """
CREATE SEQUENCE attempts;
CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
    IF nextval('attempts') <= {count} THEN RAISE 'injected' USING ERRCODE = '{code}'; END IF;
    RETURN NULL;
END$$;
CREATE CONSTRAINT TRIGGER fail AFTER INSERT ON _mesh_store_states {when}
FOR EACH ROW EXECUTE FUNCTION fail()"""


def fail_commits(url: str, code: str, count: int, when: str = "") -> None:
    with connect(url) as database:
        database.execute(_FAIL_FIRST.format(code=code, count=count, when=when))


@pytest.mark.parametrize(("code", "when"), [("40001", "INITIALLY DEFERRED"), ("40P01", "")])
def test_conflicts_are_repeated_with_growing_delays(
    postgres: str, code: str, when: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    limits = []
    monkeypatch.setattr("random.SystemRandom.uniform", lambda _, a, b: limits.append(b) or a)

    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        fail_commits(postgres, code, 9, when)
        await node.apply(states=[state(b"k")], messages=[message(b"once")])
        assert arguments(await node.due()) == [b"once"]

    on(postgres, test)
    assert limits == [0.002 * 2**n for n in range(7)] + [0.25] * 2


def test_quick_commits_do_not_reset_the_deadline_of_a_slow_deletion(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def transact(statements: list[Statement]) -> None:
        if any(b"long" in values for _, values in statements):
            await trio.sleep(20)

    async def test() -> None:
        node = Node(DistributedStore("postgres://"), Member(1, "n", ()))
        node.store._connection = SimpleNamespace(
            connect=trio.lowlevel.checkpoint, transact=transact, server=""
        )
        monkeypatch.setattr(node.store, "_verify", trio.lowlevel.checkpoint)
        for seconds in (4, 8, 16):
            with pytest.raises(StoreUnavailable, match=f"within {seconds} s"):
                await node.commit(cleared=[("Cart", b"long")])
            await node.apply()
            await node.apply(cleared=[("Cart", b"short")])
        await node.apply(cleared=[("Cart", b"long")])

    trio.run(test, clock=trio.testing.MockClock(autojump_threshold=0))


def test_endless_conflicts_miss_the_deadline(postgres: str) -> None:
    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        fail_commits(postgres, "40001", 10**9)
        node.store.timeout = 0.2
        with pytest.raises(StoreUnavailable, match="no answer"):
            await node.commit(states=[state(b"k")])

    on(postgres, test)


@pytest.mark.parametrize("code", ["40003", "XX000", "58C01"])
def test_ambiguous_result_is_resolved_and_not_repeated(postgres: str, code: str) -> None:
    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        fail_commits(postgres, code, 1, "INITIALLY DEFERRED")
        with pytest.raises(StoreUnavailable, match="injected"):
            await node.commit(states=[state(b"k")])
        assert await node.store.resolve(1, 1) == 2 and await node.states(b"k") == []

    on(postgres, test)


def test_commit_without_an_answer_is_resolved_through_the_next_server(postgres: str) -> None:
    address = urlsplit(postgres)
    proxies = [Proxy(int(address.port or 5432)) for _ in range(2)]
    hosts = ",".join(f"127.0.0.1:{proxy.port}" for proxy in proxies)

    async def test(nodes: Nodes) -> None:
        node = await nodes.join(1)
        for proxy in proxies:
            proxy.drop_answer(b"_mesh_store_fences")
        with pytest.raises(StoreUnavailable):
            await node.commit(states=[state(b"k")])
        (used,) = [proxy for proxy in proxies if proxy.dropped_answer.is_set()]
        used.cut()
        assert await node.store.resolve(1, 1) == 3 and await node.states(b"k") == [state(b"k")]

    with closing(proxies[0]), closing(proxies[1]):
        netloc = f"{address.netloc.rpartition('@')[0]}@{hosts}"
        on(address._replace(netloc=netloc, query="sslmode=disable").geturl(), test)


def test_deadline_grows_for_each_server_separately(postgres: str) -> None:
    address = urlsplit(postgres)
    proxies = [Proxy(int(address.port or 5432)) for _ in range(2)]
    hosts = ",".join(f"127.0.0.1:{proxy.port}" for proxy in proxies)

    async def test(nodes: Nodes) -> None:
        store = nodes.connect()
        store.timeout = 0.05
        for _ in range(4):
            with pytest.raises(StoreUnavailable, match="no answer"):
                await store._query("SELECT pg_sleep(5)")
        assert [*store._timeout_factors.values()] == [4, 4]

    with closing(proxies[0]), closing(proxies[1]):
        netloc = f"{address.netloc.rpartition('@')[0]}@{hosts}"
        on(address._replace(netloc=netloc, query="sslmode=disable").geturl(), test)


def test_open_commit_delays_its_eviction_but_no_view(cockroach: str) -> None:
    async def test(nodes: Nodes) -> None:
        node, other = await nodes.join_two()
        *work, last = commits.statements(node.next_commit(states=[state(b"k")]), [], Purge())
        with connect(cockroach) as database:
            import psycopg

            cursor = psycopg.RawCursor(database)
            with database.transaction():
                for sql, values in work:
                    cursor.execute(re.sub(r"\$\d+", _literals(values), sql))
                assert len((await other.store.view(Version())).members) == 2
                other.store.timeout = 0.2
                with pytest.raises(StoreUnavailable):
                    await other.store.evict(1, 0)
                cursor.execute(re.sub(r"\$\d+", _literals(last[1]), last[0]))
        other.store.timeout = 60
        await other.store.evict(1, 0)
        assert await other.store.is_current(1, 1)

    on(cockroach, test)


def _literals(values: Any) -> Callable[[re.Match[str]], str]:
    from psycopg import sql

    return lambda match: sql.quote(values[int(match[0][1:]) - 1])


# Plans.


def test_commit_scans_no_table_that_the_statistics_show_as_small(cockroach: str) -> None:
    on(cockroach, lambda nodes: nodes.connect().open())
    keys = b"a", b"b"
    commit = Commit(
        Member(7, "n", (), seq=1),
        states=[state(key) for key in keys],
        runs=[RunRow("Cart", key, SHARD, "ready", 0, 0, "") for key in keys],
        requests=[RequestRow("Cart", key, b"id", b"", b"") for key in keys],
        claim={SHARD: 1, "lease:a": 1},
    )
    columns = dict.fromkeys(("states", "runs", "requests"), "type")
    columns |= {"fences": "id", "members": "id", "claims": "name"}
    with connect(cockroach) as database:
        for table, column in columns.items():
            small = {"columns": [column], "created_at": "2020-01-01", "row_count": 3}
            text = json.dumps([small | {"distinct_count": 3}])
            database.execute(f"ALTER TABLE _mesh_store_{table} INJECT STATISTICS '{text}'")
        for sql, values in commits.statements(commit, [], Purge()):
            bound = re.sub(r"\$\d+", _literals(values), schema.adapted(sql, is_cockroach=True))
            plan = database.execute(f"EXPLAIN {bound}").fetchall()
            assert ("", "spans", "ALL") not in plan, bound
            assert all(not text.endswith("_by_owner") for _, _, text in plan if "epoch" in sql), sql


def test_frequent_statements_use_their_indexes_when_the_statistics_are_empty(
    cockroach: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    statements: list[Statement] = []

    async def work(node: Node, other: Node) -> None:
        store = node.store
        version = (await store.view(Version())).version
        await other.apply(claim={"other": 1})
        await node.apply(
            claim={SHARD: 1},
            messages=[message(b""), message(b"", 5, b"name")],
            cancelled=[("Cart", b"k", b"name")],
        )
        assert len((await store.view(version)).claims) == 2
        await node.due(b"k", b"other")
        for queue in (CASTS, TIMERS):
            await node.scan(queue, [SHARD])
        await run_index.waiting_runs(store, 1, ("Cart", "blocked"), (0, b""))
        await run_index.runs_without_member(store, "running")
        await run_index.children(store, "uid", ("", b""))
        await queue_pages.in_lane(store, 1, ("Cart", "ready", ""), (0, 0, 0, b""), 9)
        await queue_pages.at_limiter(store, "step", (0, 0, 0, b""), 9)

    async def test(nodes: Nodes) -> None:
        node, other = await nodes.join_two()
        query, transact = node.store._query, node.store._transact
        monkeypatch.setattr(
            node.store, "_query", lambda s, *v: statements.append((s, v)) or query(s, *v)
        )
        monkeypatch.setattr(
            node.store, "_transact", lambda s, *a: statements.extend(s) or transact(s, *a)
        )
        await work(node, other)

    on(cockroach, test)
    empty = (
        '[{"columns": ["type"], "created_at": "2020-01-01", "row_count": 0, "distinct_count": 0}]'
    )
    scanned = set()
    with connect(cockroach) as database:
        for table in ("messages", "runs"):
            database.execute(f"ALTER TABLE _mesh_store_{table} INJECT STATISTICS '{empty}'")
        for sql, values in statements:
            bound = re.sub(r"\$\d+", _literals(values), schema.adapted(sql, is_cockroach=True))
            plan = str(database.execute(f"EXPLAIN {bound}").fetchall())
            assert "apply-join" not in plan, sql
            scanned |= set(
                re.findall(
                    r"_mesh_store_(?:messages|runs)@(?:_mesh_store_)?(\w+)'\), \('', 'spans'", plan
                )
            )
    assert scanned == {
        *("casts", "due_by_key", "due_by_shard", "stalled", "timers"),
        *("runs_by_state", "runs_by_parent", "runs_by_lane", "runs_by_limiter"),
    }
