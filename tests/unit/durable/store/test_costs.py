"""The work of the stores' operations, as counts that do not depend on the machine's speed."""

import random
from collections.abc import Awaitable, Callable, Iterable, Iterator
from contextlib import aclosing
from functools import partial
from hashlib import sha256
from typing import Any

import pytest
import trio

from meshrt.durable.store.conformance.nodes import Node
from meshrt.durable.store.conformance.rows import (
    OTHER_SHARD,
    SHARD,
    entry,
    message,
    page,
    published_view,
    references,
    request,
    run_row,
    state,
)
from meshrt.durable.store.interface import (
    HELD,
    NEVER,
    PAGES,
    Channel,
    Column,
    JournalRange,
    JournalRow,
    Member,
    Queue,
    Retry,
    Version,
    ViewDefinition,
    encode_key,
)
from meshrt.durable.store.opening import MemoryStore
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.queries import (
    message_counts,
    queue_pages,
    run_counts,
    run_expiry,
    run_index,
    view_catalogue,
)
from meshrt.durable.store.queries.view_catalogue import Cursor
from meshrt.durable.store.shards import shards_of
from meshrt.durable.store.sqlite.store import SqliteStore
from meshrt.durable.store.tables import CLEARED_TABLES, SqlStore
from tests.support.postgres.pooler import pgbouncer
from tests.support.postgres.server import temporary_server
from tests.support.tiers import slow
from tests.unit.durable.store.costs import MEMBER, assert_constant, counting, without_autovacuum
lazy from tests.support.postgres.databases import connect

# The key, shard, due time and timer name of message number `n`. `{n}` is `n` as bytes.
BACKLOGS = {
    "casts of one entity": ("$3", SHARD, "0", "NULL"),
    "casts of many entities": ("{n}", SHARD, "0", "NULL"),
    "casts of another member": ("{n}", OTHER_SHARD, "0", "NULL"),
    "timers of one entity": ("$3", SHARD, "1 + n % 900", "{n}"),
    "timers of many entities": ("{n}", SHARD, "5", "$3"),
    "timers of another member": ("{n}", OTHER_SHARD, "5", "$3"),
    "distant timers": ("{n}", SHARD, "2000 + n", "$3"),
    "held casts of one entity": ("$3", SHARD, str(HELD), "NULL"),
}


@pytest.fixture(
    params=[
        "sqlite",
        pytest.param("postgres", marks=pytest.mark.external),
        pytest.param("pgbouncer", marks=pytest.mark.external),
    ]
)
def store(request: pytest.FixtureRequest) -> Iterator[SqlStore]:
    if request.param == "sqlite":
        yield (store := MemoryStore())
    elif request.param == "postgres":
        yield (store := PostgresStore(request.getfixturevalue("postgres")))
    else:
        with pgbouncer(request.getfixturevalue("postgres"), "transaction") as url:
            yield (store := PostgresStore(url))
    trio.run(store.aclose)


async def add_backlog(store: SqlStore, kind: str, first: int, last: int) -> None:
    """Add messages, and as many states and requests."""
    as_bytes = "CAST(n AS blob)" if isinstance(store, SqliteStore) else "n::text::bytea"
    key, shard, due, timer = (each.format(n=as_bytes) for each in BACKLOGS[kind])
    numbers = """
        WITH RECURSIVE numbers (n) AS (SELECT $1 UNION ALL SELECT n + 1 FROM numbers WHERE n < $2)
        SELECT {} FROM numbers WHERE {{guard}}"""
    columns = "handler, signature, arguments, attempts, checksum, sender"
    sender = "$3" if kind.startswith("held") else "NULL"
    for table, values in {
        f"messages (type, key, shard, due, timer, {columns})": (
            f"'Cart', {key}, '{shard}', {due}, {timer}, '', '', $3, 0, 0, {sender}"
        ),
        "states": f"'Cart', {as_bytes}, '{shard}', '', $3, $3, 0, 1, 0, 0, 0",
        "requests": f"'Cart', $3, {as_bytes}, $3, $3, {NEVER}, 0, ''",
    }.items():
        await store.write(
            f"INSERT INTO _mesh_store_{table} {numbers.format(values)}", first, last, b"k"
        )


async def costs(node: Node) -> dict[str, list[int]]:
    """Return the work of each operation. The entity `k` may have a backlog, and `z` has none."""
    store, found = node.store, {}

    async def measure(name: str, operation: Callable[..., Awaitable[Any]], **fields: Any) -> None:
        async with counting(store) as found[name]:
            assert await operation(**fields) is not None

    for key in b"k", b"z":
        sent = [message(b"", key=key), message(b"", 950, b"t", key), message(b"", 950, None, key)]
        receipt = await node.commit(messages=sent)
        assert receipt is not None
        rows = await store.select("SELECT max(id) FROM _mesh_store_messages")
        cast, _, timer = [each._replace(id=rows[0][0] - 2 + n) for n, each in enumerate(sent)]
        for name, operation in {
            "fetch": partial(node.due, key, limit=1),
            "stalled": partial(
                store.stalled_casts, [Channel("Cart", SHARD, key, s) for s in (b"k", b"z")], 2
            ),
            "load": partial(store.load, [("Cart", key)], [("Cart", key, b"id")]),
            "request ids": partial(store.request_ids, ("Cart", key), None, 2),
            "missing": partial(store.missing_messages, references([cast])),
            "write": partial(node.commit, states=[state(key)], requests=[request(key)]),
            "crashes": partial(node.commit, crashes=[(cast.id, 1)]),
            "retries": partial(node.commit, retries=[Retry(timer.id, 951, 1, "")]),
            "cancelled": partial(node.commit, cancelled=[("Cart", key, b"t")]),
            "ids": partial(node.commit, messages=sent[:1], wants_ids=True),
            "chain": partial(
                node.commit, consumed=references([cast, timer]), messages=sent[:1], wants_ids=True
            ),
        }.items():
            await measure(f"{name} {key.decode()}", operation)
    await measure("cleared", node.commit, cleared=[("Cart", b"z")])
    await measure("purge", node.commit, purge=5)
    for after in None, Channel("Cart", SHARD, b"k", b"k"):
        await measure(f"scan stalled after {after}", partial(store.scan_stalled, after))
    await measure("due_queues", partial(store.due_queues, 1000))
    await measure("scan casts", partial(store.scan, 1, [SHARD], Queue("Cart", False), None, 1000))
    for cursor in None, {SHARD: (5, b"1")}, {SHARD: (5, b"9999")}, 5, 900:
        scan = partial(store.scan, 1, [SHARD], Queue("Cart", True), cursor, 1000)
        await measure(f"scan timers after {cursor}", scan)
    return found


@pytest.mark.slow
@pytest.mark.parametrize("statistics", ["none", *slow("of empty tables", "current")])
@pytest.mark.parametrize("backlog", BACKLOGS)
def test_work_does_not_grow_with_the_backlog(
    store: SqlStore, backlog: str, statistics: str
) -> None:
    # Even the smaller backlog fills a page of a scan.
    sizes = (1100, 3300) if isinstance(store, SqliteStore) else (2000, 12_000)

    async def main() -> list[dict[str, list[int]]]:
        node, other = Node(store, MEMBER), Node(store, Member(2, "b", ("Cart",)))
        store.timeout = 60
        for each, shard in (node, SHARD), (other, OTHER_SHARD):
            await store.join(each.member)
            await each.commit(claim={shard: 1})
        if isinstance(store, PostgresStore):
            for table in "messages", "states", "requests":
                await store.select(
                    f"ALTER TABLE _mesh_store_{table} SET (autovacuum_enabled = off)"
                )
        analyze = (
            "ANALYZE _mesh_store_messages",
            "ANALYZE _mesh_store_states",
            "ANALYZE _mesh_store_requests",
        )
        found = []
        for first, last in zip((0, 0, sizes[0]), (0, *sizes), strict=True):
            if last:
                await add_backlog(store, backlog, first + 1, last)
            if statistics == ("current" if last else "of empty tables"):
                for statement in analyze:
                    await store.select(statement)
            found.append(await costs(node))
        return found

    _, small, large = trio.run(main)
    assert_constant(small, large)


@pytest.mark.parametrize("statistics", ["none", "current"])
@pytest.mark.parametrize(
    "backlog", ["casts of another member", "timers of another member", "distant timers"]
)
def test_member_reads_only_its_own_due_messages(
    store: SqlStore, backlog: str, statistics: str
) -> None:
    shards = [shard for shard in shards_of("Cart") if shard != OTHER_SHARD][:8]

    async def count() -> None:
        count = message_counts.Count(1000, shards.__contains__)
        while not await count.read_page(store):
            pass
        assert [each.size for each in count.due + count.failed] == [1, 1, 1]

    async def main() -> list[dict[str, list[int]]]:
        node = await without_autovacuum(store)
        await node.commit(messages=[message(b""), message(b"", 5)._replace(attempts=1)])
        counts: list[dict[str, list[int]]] = []
        for first, last in (1, 300), (301, 3000):
            await add_backlog(store, backlog, first, last)
            if statistics == "current":
                await store.select("ANALYZE _mesh_store_messages")
            counts.append({})
            async with counting(store) as counts[-1]["count"]:
                await count()
            async with counting(store) as counts[-1]["scan"]:
                assert (await store.scan(1, shards, Queue("Cart", True), None, 1000)).rows == 1
        return counts

    assert_constant(*trio.run(main))


UID = "a" * 32


async def add_runs(store: SqlStore, first: int, last: int) -> None:
    """Add runs with journals, rows and pages to the journal of `k`, and retained requests."""
    as_bytes = "CAST(n AS blob)" if isinstance(store, SqliteStore) else "n::text::bytea"
    numbers = """
        WITH RECURSIVE numbers (n) AS (SELECT $1 UNION ALL SELECT n + 1 FROM numbers WHERE n < $2)
        SELECT {} FROM numbers WHERE length($3) > 0 AND {{guard}}"""
    run_columns = "type, key, shard, state, since, member, parent"
    for table, values in [
        ("journal", "'Cart', $3, 'steps', n, $3, 0"),
        ("journal", f"'Cart', {as_bytes}, 'steps', 0, $3, 0"),
        ("journal", f"'Cart', $3, '{PAGES}', n, $3, 0"),
        ("trims", f"'Cart', {as_bytes}, 'steps', 0"),
        (f"runs ({run_columns})", f"'Cart', {as_bytes}, '', 'running', n, 0, 'parent'"),
        ("requests", f"'Cart', $3, {as_bytes}, $3, $3, {NEVER}, 0, ''"),
        ("journal", f"'Run', $3, '{UID}', n, $3, 0"),
        ("journal", f"'Run', $3, substr(n || '{UID}', 1, 32), 0, $3, 0"),
    ]:
        sql = f"INSERT INTO _mesh_store_{table} {numbers.format(values)}"
        await store.write(sql, first, last, b"k")


async def journal_costs(node: Node, first: int, last: int) -> dict[str, list[int]]:
    """Return the work of each operation, if `k` has the positions from `first` to `last`."""
    store, counts = node.store, {}
    await node.commit(journal=[entry(0, key=b"z")], runs=[run_row(b"z")])
    await node.commit(requests=[request(b"held")._replace(holder=f"{UID}-{last + 1}")])
    await store.write("UPDATE _mesh_store_requests SET expiry = 1 WHERE holder <> '' AND {guard}")
    for name, operation in {
        "append": partial(node.commit, journal=[entry(last + 1)], runs=[run_row()]),
        "read first": partial(store.read_journal, "Cart", b"k", "steps", first, 2),
        "read last": partial(store.read_journal, "Cart", b"k", "steps", last, 1000),
        "read many": partial(
            store.read_journals, [JournalRange("Cart", b"%d" % n, "steps", 0, 9) for n in range(50)]
        ),
        "trim": partial(node.commit, trims=[("Cart", b"k", "steps", first + 2)]),
        "write pages": partial(node.commit, pages=[page(last), page(last + 1)]),
        "drop pages": partial(
            node.commit, dropped_pages=[("Cart", b"k", PAGES, n) for n in (last - 1, 2**40)]
        ),
        "read pages": partial(store.read_journal, "Cart", b"k", PAGES, last // 2, 2),
        "find held": partial(store.load, [], [("Cart", b"k", b"held")]),
        "renew held": partial(node.commit, purge=0),
        "release": partial(node.commit, released_requests=[("Cart", b"k", b"%d" % last)]),
        "clear": partial(node.commit, cleared=[("Cart", b"z")]),
    }.items():
        async with counting(store) as counts[name]:
            assert await operation() is not None
    return counts


@pytest.mark.parametrize("statistics", ["none", "of one run", "current"])
def test_work_does_not_grow_with_journals_and_runs(store: SqlStore, statistics: str) -> None:
    if isinstance(store, SqliteStore) and statistics != "none":
        pytest.skip("SQLite collects no statistics by itself")
    sizes = (100, 1000) if isinstance(store, SqliteStore) else (2000, 10_000)

    async def main() -> list[dict[str, list[int]]]:
        node, counts, added = await without_autovacuum(store), [], 0
        for last in 2, *sizes:
            await add_runs(store, added + 2, last)
            if statistics == ("current" if added else "of one run"):
                for table in (*CLEARED_TABLES, "requests"):
                    await store.select(f"ANALYZE _mesh_store_{table}")
            counts.append(await journal_costs(node, 2 * len(counts), added := last))
        return counts

    _, small, large = trio.run(main)
    if statistics == "of one run":
        # With these statistics, any purge through a pooler scans the requests.
        del small["renew held"]
    assert_constant(small, large)


@pytest.mark.external
@pytest.mark.usefixtures("postgres_server")
def test_replaced_pages_hardly_grow_the_table_of_postgresql_even_without_a_vacuum() -> None:
    generator = random.Random(1)
    size = "SELECT pg_total_relation_size('_mesh_store_journal')"

    def pages(ids: Iterable[int]) -> list[JournalRow]:
        return [page(id, generator.randbytes(generator.randrange(700, 1900))) for id in ids]

    async def main(url: str) -> None:
        async with aclosing(PostgresStore(url)) as store:
            node = await without_autovacuum(store)
            await node.apply(pages=pages(range(300)))
            ((before,),) = await store.select(size)
            for _ in range(1000):
                await node.apply(pages=pages(generator.sample(range(300), 3)))
            assert (await store.select(size))[0][0] < 1.6 * before

    # On a shared server, another test's open transaction would keep the old rows from being pruned.
    with temporary_server() as server:
        connect(server.url).finish()
        trio.run(main, server.url)


@pytest.mark.slow
@pytest.mark.parametrize("statistics", ["none", "current"])
def test_search_for_expired_runs_reads_only_the_due_ones_of_its_shards(
    store: SqlStore, statistics: str
) -> None:
    async def main() -> list[dict[str, list[int]]]:
        node = await without_autovacuum(store)
        await node.commit(runs=[run_row()._replace(shard=SHARD, expiry=5)])
        counts: list[dict[str, list[int]]] = []
        for numbers in range(200), range(200, 2000):
            await node.commit(
                runs=[
                    run_row(b"%d %d" % (n, expiry))._replace(shard=shard, expiry=expiry)
                    for n in numbers
                    for shard, expiry in ((SHARD, 0), (SHARD, 2000), (OTHER_SHARD, 5))
                ]
            )
            if statistics == "current":
                await store.select("ANALYZE _mesh_store_runs")
            counts.append({})
            async with counting(store) as counts[-1]["due"]:
                runs, rest = await run_expiry.due_runs(store, run_expiry.start_of([SHARD]), 1000)
            async with counting(store) as counts[-1]["first"]:
                assert await run_expiry.first_runs(store, [SHARD, "none"]) == runs
            assert ([run.key for run in runs], rest) == ([b"k"], {})
        return counts

    assert_constant(*trio.run(main))


@pytest.mark.slow
@pytest.mark.parametrize("statistics", ["none", "current"])
def test_page_of_a_queue_does_not_depend_on_the_backlog(store: SqlStore, statistics: str) -> None:
    start = (5, 100, 0, b"")
    queues = [("ready", ""), ("ready", "gpu"), ("suspect", ""), ("queued", "a"), ("queued", "b")]

    async def main() -> list[dict[str, list[int]]]:
        node = await without_autovacuum(store)
        await node.commit(claim={SHARD: 1})
        counts: list[dict[str, list[int]]] = []
        for numbers in range(200), range(200, 2000):
            await node.commit(
                runs=[
                    run_row(f"{n} {state} {queue}".encode(), state=state)._replace(
                        shard=SHARD, queue=queue, since=n
                    )
                    for n in numbers
                    for state, queue in queues
                ]
            )
            if statistics == "current":
                await store.select("ANALYZE _mesh_store_runs")
            counts.append({})
            lanes = [("", "", "")]
            async with counting(store) as counts[-1]["lanes"]:
                while lane := await queue_pages.next_lane(store, lanes[-1]):
                    lanes.append(lane)
            async with counting(store) as counts[-1]["lane"]:
                ready = await queue_pages.in_lane(store, MEMBER.id, lanes[2], start, 3)
            async with counting(store) as counts[-1]["limiter"]:
                queued = await queue_pages.at_limiter(store, "b", start, 3)
            assert [lane[1:] for lane in lanes[1:]] == queues[:3]
            assert [run.since for run in (*ready, *queued)] == [100, 101, 102] * 2
        return counts

    assert_constant(*trio.run(main))


@pytest.mark.parametrize("statistics", ["none", "of one run", "current"])
def test_count_of_runs_reads_only_one_state_of_its_shards(store: SqlStore, statistics: str) -> None:
    async def main() -> list[dict[str, list[int]]]:
        node = await without_autovacuum(store)
        await node.commit(runs=[run_row(state="queued")._replace(shard=SHARD, since=3)])
        if statistics == "of one run" and isinstance(store, PostgresStore):
            await store.select("ANALYZE _mesh_store_runs")
        counts: list[dict[str, list[int]]] = []
        for numbers in range(200), range(200, 2000):
            await node.commit(
                runs=[
                    run_row(f"{n} {state}".encode(), state=state)._replace(shard=shard)
                    for n in numbers
                    for shard, state in ((SHARD, "waiting"), (OTHER_SHARD, "queued"))
                ]
            )
            if statistics == "current":
                await store.select("ANALYZE _mesh_store_runs")
            counts.append({})
            async with counting(store) as counts[-1]["groups"]:
                groups = await run_index.lanes(store, ["queued", "blocked"])
            async with counting(store) as counts[-1]["count"]:
                page = await run_counts.count_page(store, {SHARD: ("queued", b"")})
            assert groups == [("Cart", "queued")]
            assert page == ([(SHARD, "queued", b"k", "Cart", 1, 3, "")], {})
        return counts

    assert_constant(*trio.run(main))


def test_trim_and_read_skip_the_rows_of_earlier_trims(store: SqlStore) -> None:
    size = 10 if isinstance(store, SqliteStore) else 10_000

    async def main() -> list[dict[str, list[int]]]:
        node, counts = await without_autovacuum(store), []
        await add_runs(store, 0, 9)
        for start, end in (size, size + 2), (2 * size, 3 * size):
            await node.commit(trims=[("Cart", b"k", "steps", start)])
            await node.commit(journal=[entry(n) for n in range(start, end)])
            await node.commit(trims=[("Cart", b"k", "steps", end - 1)])
            async with counting(store) as reading:
                assert await node.positions() == [end - 1]
            async with counting(store) as trimming:
                await node.commit(trims=[("Cart", b"k", "steps", end)])
            counts.append({"read": reading, "trim": trimming})
        return counts

    assert_constant(*trio.run(main))


@pytest.mark.slow
def test_view_adds_no_round_trip_and_its_work_does_not_grow(
    store: SqlStore, monkeypatch: pytest.MonkeyPatch
) -> None:
    columns = Column("cents", "Int", False), Column("placed", "DateTime", False)
    definition = ViewDefinition("open_order", "Int", columns, (("placed",),), "")
    query = "SELECT key FROM open_order WHERE cents > '1' ORDER BY placed DESC LIMIT 50"
    monkeypatch.setattr(view_catalogue, "PAGE", 50)
    requests: list[object] = []
    run = store._run

    def record(*arguments: Any, **options: Any) -> Any:
        requests.append(arguments)
        return run(*arguments, **options)

    async def main() -> list[dict[str, list[int]]]:
        node, counts = await without_autovacuum(store), []
        view = await published_view(store, "Cart", definition)
        (entry,) = await view_catalogue.read(store)
        monkeypatch.setattr(store, "_run", record)

        async def write(numbers: range, deleted: int) -> None:
            rows = [(encode_key(n), (n, n * 1000) if n != deleted else None) for n in numbers]
            states = [state(key) for key, _ in rows]
            requests.clear()
            assert await node.commit(states=states, views=[view._replace(rows=rows)])
            assert len(requests) == 1

        scale = 1 if isinstance(store, SqliteStore) else 4
        for numbers in range(500 * scale), range(500 * scale, 2500 * scale):
            await write(numbers, -1)
            counts.append({})
            for name, operation in {
                "commit": partial(write, numbers[:2], numbers[0]),
                "query": partial(store.select, query),
                "newest": partial(store.select, "SELECT max(placed) FROM open_order"),
                "states": partial(view_catalogue.find_stale, store, entry, Cursor(), 1),
                "rows": partial(view_catalogue.find_stale, store, entry, Cursor(True, 5), 1),
                "count": partial(view_catalogue.count_page, store, entry, view_catalogue.Count()),
            }.items():
                async with counting(store) as counts[-1][name]:
                    await operation()
        requests.clear()
        await node.commit(states=[state(b"k")._replace(type="Plain")])
        assert len(requests) == 1 and "_mesh_store_view" not in str(requests)
        return counts

    assert_constant(*trio.run(main))


@pytest.mark.slow
@pytest.mark.parametrize("statistics", ["none", "current"])
def test_work_on_claims_does_not_grow_with_shards_and_lease_names(
    store: SqlStore, statistics: str
) -> None:
    async def main() -> list[dict[str, list[int]]]:
        node, counts = await without_autovacuum(store), []
        for size in 1000, 5000:
            names = [f"lease:{size} {n}" for n in range(size)]
            await node.commit(claim=dict.fromkeys(names, 1))
            await node.commit(release=names, claim={f"shard:{size}:{n}": 1 for n in range(size)})
            other = Node(store, Member(size, "b", ()))
            await store.join(other.member)
            await other.commit(claim={f"shard:Other:{size}": 1})
            if statistics == "current":
                await store.select("ANALYZE")
            version = (await store.view(Version())).version
            counts.append({})
            for name, operation in {
                "claim": partial(node.commit, claim={names[0]: 2}),
                "release": partial(node.commit, release=[names[0], f"shard:{size}:0"]),
                "evict": partial(store.evict, size, 1),
                "view": partial(store.view, version, 1, leases=names[:1]),
            }.items():
                async with counting(store) as counts[-1][name]:
                    view = await operation()
            assert (len(view.claims), len(view.leases)) == (2, 1)
        return counts

    assert_constant(*trio.run(main))


def test_statements_are_planned_once(postgres: str) -> None:
    async def main() -> None:
        node = Node(store := PostgresStore(postgres), MEMBER)
        await store.join(MEMBER)
        plans = "SELECT count(*), sum(custom_plans)::bigint FROM pg_prepared_statements"
        await costs(node)
        first = await store.select(plans)
        await costs(node)
        ((count, _),) = first
        assert count > 15 and await store.select(plans) == first
        custom = "SELECT statement FROM pg_prepared_statements WHERE custom_plans > 0"
        assert await store.select(custom) == []
        await store.aclose()

    trio.run(main)


def test_most_updates_of_states_are_heap_only(postgres: str) -> None:
    updates = """
        SELECT pg_stat_get_xact_tuples_updated(oid), pg_stat_get_xact_tuples_hot_updated(oid)
        FROM pg_class WHERE relname = '_mesh_store_states'"""

    async def main() -> None:
        node = Node(store := PostgresStore(postgres), MEMBER)
        await store.join(MEMBER)
        keys = [b"%d" % n for n in range(1000)]
        await node.commit(states=[state(key, bytes(100)) for key in keys])
        # In one transaction the server cannot reuse the space of old versions, and keeps counting.
        await store.select("BEGIN")
        await node.commit(states=[state(key, b"x" * 100) for key in keys[::4]])
        ((updated, heap_only),) = await store.select(updates)
        assert updated == 250 and heap_only > 0.9 * updated
        await store.aclose()

    trio.run(main)


def test_commit_does_not_write_a_long_list_of_types_again(postgres: str) -> None:
    size = "SELECT pg_relation_size(reltoastrelid) FROM pg_class WHERE relname = $1"
    member = MEMBER._replace(types=tuple(sha256(b"%d" % n).hexdigest() for n in range(200)))

    async def main() -> None:
        node = Node(store := PostgresStore(postgres), member)
        await store.join(member)
        before = await store.select(size, "_mesh_store_members")
        await node.apply()
        assert await store.select(size, "_mesh_store_members") == before != [(0,)]
        node.member = node.member._replace(types=("Cart",))
        await node.apply()
        assert await store.hosted_types() == {"Cart"}
        await store.aclose()

    trio.run(main)
