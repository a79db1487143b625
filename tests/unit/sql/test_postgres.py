"""Tests for PostgreSQL connections, against a real server."""

import signal
import subprocess
import sys
from collections.abc import Callable, Generator
from pathlib import Path
from typing import Any

import pytest

pytest.importorskip("psycopg")

from meshrt.process.api import spawn
from meshrt.process.core.quiescence import await_quiescence
from meshrt.process.core.reason import KILLED
from meshrt.sql import ddl
from meshrt.sql.handle import Handle
from meshrt.sql.postgres import session as sessions
from meshrt.sql.postgres.session import PostgresSession
from meshrt.values import Err, Ok, Panic, display
from tests.support import forking
from tests.support.postgres.databases import connect, run
from tests.unit.sql.postgres_calls import InProcess, opened, outcome

pytestmark = pytest.mark.external


def running(me: Any, db: Handle) -> Generator[Any, Any]:
    """Wait until a statement is in flight on `db`."""
    session = db.session
    assert isinstance(session, PostgresSession)
    while not session._in_flight:
        yield from me.sleep(1)


@pytest.fixture
def results(in_process: InProcess, postgres: str) -> Callable[..., list[str]]:
    """Return a function that runs statements on one connection and returns the displayed results.

    A statement that starts with `!` is run with `execute`, and any other with `query`.
    """

    def ask(*statements: str | tuple[str, ...]) -> list[str]:
        def main(me: Any) -> Any:
            db = yield from opened(me, postgres)
            found = []
            for statement in statements:
                sql, *parameters = (statement,) if isinstance(statement, str) else statement
                if sql.startswith("!"):
                    found.append((yield from db.execute(me, sql[1:], parameters)))
                else:
                    found.append((yield from db.query(me, sql, parameters)))
            return [display(answer) for answer in found]

        result: list[str] = in_process(main)
        return result

    return ask


def test_values_are_returned_in_the_server_text_format(results: Any) -> None:
    sql = "SELECT true AS a, 2 AS b, 1.50 AS c, NULL AS d, '{1,2}'::int[] AS e, 'é' AS f, 3 AS a"
    assert results(sql, ("SELECT $1 || $1 AS a, $2::int + 1 AS b", "x", "4"), "") == [
        "Ok([%{a:1 => t, b => 2, c => 1.50, d => , e => {1,2}, f => é, a => 3}])",
        "Ok([%{a => xx, b => 5}])",
        "Ok([])",
    ]


def test_session_settings_cannot_make_results_inexact(results: Any) -> None:
    query = "SELECT 0.1::float8 + 0.2 AS x, '2024-03-10 06:00Z'::timestamptz AS t, $1::text AS s"
    changes = ["SET DateStyle = German", "SET extra_float_digits = 0", "SET NAMES 'LATIN1'"]
    found = results(
        "!SET TimeZone = 'Asia/Kathmandu'",
        *(step for change in changes for step in (f"!{change}", (query, "é€"))),
    )
    assert found[2::2] == [
        "Ok([%{x => 0.30000000000000004, t => 2024-03-10 11:45:00+05:45, s => é€}])"
    ] * len(changes)


def test_special_floats_round_trip_and_invalid_unicode_is_rejected(results: Any) -> None:
    sql = "SELECT $1::float8 AS a, $2::float8 AS b, $3::float8 AS c, $4::float4 AS d"
    assert results((sql, "-0", "NaN", "-inf", "0.1"), ("SELECT $1", "\udcff")) == [
        "Ok([%{a => -0, b => NaN, c => -Infinity, d => 0.1}])",
        "Err(send query: the statement or a parameter is not valid Unicode)",
    ]


def test_the_commit_of_an_aborted_transaction_is_an_error(
    in_process: InProcess, postgres: str
) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        yield from db.run(me, "BEGIN")
        yield from db.execute(me, "SELECT 1 / 0", [])
        return (yield from db.run(me, "COMMIT")), db.session.in_transaction

    assert in_process(main) == (
        Err("current transaction is aborted, and has been rolled back"),
        False,
    )


def test_execute_returns_the_number_of_affected_rows(results: Any) -> None:
    assert results(
        "!CREATE TABLE t (id int PRIMARY KEY, name text UNIQUE NOT NULL)",
        "!INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c')",
        "!UPDATE t SET name = name || '!' WHERE id > 1",
        "!DELETE FROM t WHERE id = 9",
        "INSERT INTO t VALUES (4, 'd') RETURNING id",
    ) == ["Ok(0)", "Ok(3)", "Ok(2)", "Ok(0)", "Ok([%{id => 4}])"]


def test_server_errors_have_five_fields(results: Any) -> None:
    assert results(
        "!CREATE TABLE t (id int PRIMARY KEY, name text UNIQUE NOT NULL)",
        "!INSERT INTO t VALUES (1, 'a')",
        "!INSERT INTO t VALUES (2, 'a')",
        "!INSERT INTO t VALUES (2, NULL)",
        "SELEC",
        "SELECT 1; SELECT 2",
        ("SELECT $1::text", "a\0b"),
        ("SELECT 1", "a"),
    )[2:] == [
        "Err(23505\tt_name_key\tt\tname\t"
        'duplicate key value violates unique constraint "t_name_key")',
        "Err(23502\t\tt\tname\tnull value in column "
        '"name" of relation "t" violates not-null constraint)',
        'Err(42601\t\t\t\tsyntax error at or near "SELEC")',
        "Err(42601\t\t\t\tcannot insert multiple commands into a prepared statement)",
        'Err(22021\t\t\t\tinvalid byte sequence for encoding "UTF8": 0x00)',
        "Err(08P01\t\t\t\tbind message supplies 1 parameters, but prepared statement "
        '"" requires 0)',
    ]


def test_client_rejects_nul_bytes_and_copy(results: Any) -> None:
    refusal = "Err(read query: COPY from and to the client is not supported)"
    assert results(
        "SELECT 1 \0",
        "!COPY (SELECT generate_series(1, 10000)) TO STDOUT",
        "!CREATE TABLE t (id int)",
        "!COPY t FROM STDIN",
        "SELECT 1 AS n",
    ) == [
        "Err(send query: SQL contains null byte)",
        refusal,
        "Ok(0)",
        refusal,
        "Ok([%{n => 1}])",
    ]


def test_large_parameter_and_large_result_are_transferred(results: Any) -> None:
    text = "x" * 5_000_000
    (answer,) = results(("SELECT $1 || $1 AS a", text))
    assert len(answer) == 10_000_000 + len("Ok([%{a => }])")


# ---------------------------------------------------------------- prepared statements


def test_stale_prepared_statement_is_prepared_again(results: Any) -> None:
    query = "SELECT * FROM t"
    found = results(
        "!CREATE TABLE t (a int)",
        "!INSERT INTO t VALUES (1)",
        *[query] * 6,
        # The DO block hides the schema change from the client's statement cache.
        "!DO $$ BEGIN ALTER TABLE t ADD COLUMN b int; END $$",
        *[query] * 6,
        "!ALTER TABLE t DROP COLUMN a",
        *[query] * 6,
        "!BEGIN",
        "!DO $$ BEGIN ALTER TABLE t ADD COLUMN c int; END $$",
        query,
        "!COMMIT",
        query,
        "!DEALLOCATE ALL",
        query,
    )
    rows = [text for text in found if text.startswith("Ok([")]
    assert rows == [
        *["Ok([%{a => 1}])"] * 6,
        *["Ok([%{a => 1, b => }])"] * 6,
        *["Ok([%{b => }])"] * 6,
        *["Ok([%{b => , c => }])"] * 3,
    ]
    assert not any(text.startswith("Err") for text in found)


def test_no_more_than_a_hundred_statements_are_prepared(results: Any) -> None:
    texts = [f"SELECT {n} AS n" for n in range(150) for _ in range(6)]
    *rows, prepared = results(*texts, "SELECT count(*) AS n FROM pg_prepared_statements")
    assert rows == [f"Ok([%{{n => {n}}}])" for n in range(150) for _ in range(6)]
    assert prepared == "Ok([%{n => 50}])"


def test_a_statement_with_an_error_is_not_prepared(results: Any) -> None:
    error = 'Err(42P01\t\t\t\trelation "nowhere" does not exist)'
    *errors, prepared = results(
        *["SELECT * FROM nowhere"] * 7, "SELECT count(*) AS n FROM pg_prepared_statements"
    )
    assert errors == [error] * 7
    assert prepared == "Ok([%{n => 0}])"


def test_indexes_with_long_names_do_not_collide(results: Any) -> None:
    table, first = "organization_membership_invitations", "inviting_organization_ïd"
    found = results(
        f"!CREATE TABLE {table} ({first} int, a int, b int)",
        "!" + ddl.create_index(table, [first, "a"], ""),
        "!" + ddl.create_index(table, [first, "b"], "unique:true"),
        "!" + ddl.drop_index(table, [first, "a"]),
        ("SELECT indexname AS name FROM pg_indexes WHERE tablename = $1", table),
    )
    assert found[-1] == f"Ok([%{{name => {ddl.index_name(table, [first, 'b'])}}}])"
    assert ddl.index_name("t", ["a" * 57]) == "idx_t_" + "a" * 57
    assert len(ddl.index_name("tt", ["ä" * 40]).encode()) <= 63


# ---------------------------------------------------------------- concurrency


def test_processes_share_a_connection(in_process: InProcess, postgres: str) -> None:
    def reader(me: Any, boss: Any, db: Handle, n: int) -> Any:
        for _ in range(10):
            rows = yield from db.query(me, "SELECT $1 AS n", [str(n)])
            assert display(rows) == f"Ok([%{{n => {n}}}])"
        boss.send(n)

    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        for n in range(20):
            spawn(reader, me, db, n)
        heard = set()
        while len(heard) < 20:
            if me.mailbox:
                heard.add(me.mailbox.popleft())
            else:
                me.waiting = True
                heard.add((yield))
        return heard

    assert in_process(main) == set(range(20))


def test_query_of_a_killed_process_is_cancelled(in_process: InProcess, postgres: str) -> None:
    def sleeper(me: Any, db: Handle) -> Any:
        yield from db.query(me, "SELECT pg_sleep(1000)", [])

    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        first = spawn(sleeper, db)
        yield from running(me, db)
        second = spawn(sleeper, db)
        session = db.session
        assert isinstance(session, PostgresSession)
        while not session._waiters:
            yield from me.sleep(1)
        second.interrupt(KILLED)
        first.interrupt(KILLED)
        return (yield from db.query(me, "SELECT 1 AS n", []))

    assert display(in_process(main)) == "Ok([%{n => 1}])"


@pytest.mark.parametrize("is_closed", [False, True])
def test_killed_process_is_quiescent_when_its_statement_has_finished(
    in_process: InProcess, postgres: str, is_closed: bool
) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        session: Any = db.session
        sleeper = spawn(lambda me: db.query(me, "SELECT pg_sleep(1000)", []))
        yield from running(me, db)
        if is_closed:
            sleeper.at_exit(lambda _process: session.close())
        sleeper.interrupt(KILLED)
        yield from await_quiescence(me, sleeper)
        return session._in_flight

    assert in_process(main) is False


def test_query_times_out_and_the_connection_stays_usable(
    in_process: InProcess, postgres: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sessions, "_READ_TIMEOUT", 0.01)

    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        late = yield from db.query(me, "SELECT pg_sleep(1000)", [])
        db.session.read_timeout = 30.0  # type: ignore[attr-defined]
        return [late, (yield from db.query(me, "SELECT 1 AS n", []))]

    late, after = in_process(main)
    assert late == Err("read query: timed out")
    assert display(after) == "Ok([%{n => 1}])"


def test_lost_connection_fails_the_query_and_is_closed(
    in_process: InProcess, postgres: str
) -> None:
    def main(me: Any) -> Any:
        db, other = (yield from opened(me, postgres)), (yield from opened(me, postgres))
        rows: Any = yield from db.query(me, "SELECT pg_backend_pid() AS pid", [])
        pid = rows._0[0].get("pid")

        def kill(me: Any) -> Any:
            yield from running(me, db)
            yield from other.query(me, "SELECT pg_terminate_backend($1)", [pid])

        spawn(kill)
        lost = yield from db.query(me, "SELECT pg_sleep(1000)", [])
        return [lost, (yield from db.query(me, "SELECT 1", []))]

    lost, after = in_process(main)
    message = "terminating connection due to administrator command"
    assert display(lost) in (f"Err(57P01\t\t\t\t{message})", f"Err(read query: {message})")
    assert after == Err("connection is closed")


def test_query_on_a_closed_connection_is_an_error(in_process: InProcess, postgres: str) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        db.close()
        db.close()
        return (yield from db.query(me, "SELECT 1", []))

    assert in_process(main) == Err("connection is closed")


def test_unreferenced_connection_is_closed(in_process: InProcess, postgres: str) -> None:
    others = (
        "SELECT count(*) AS n FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND datname = "
    )

    def forgets(me: Any) -> Any:
        db = yield from opened(me, postgres)
        yield from db.execute(me, "SELECT 1", [])

    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        yield from forgets(me)
        while True:
            rows = yield from db.query(me, f"{others} current_database()", [])
            if display(rows) == "Ok([%{n => 0}])":
                return True

    assert in_process(main)


# ---------------------------------------------------------------- transactions


def panics(_connection: Handle) -> Any:
    raise Panic("boiled over")


def test_transaction_commits_on_ok_and_otherwise_rolls_back(
    in_process: InProcess, postgres: str, capfd: pytest.CaptureFixture[str]
) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)

        def put(n: int, result: Any, sql: str = "INSERT INTO t VALUES ($1)") -> Any:
            def body(me: Any, connection: Handle) -> Any:
                yield from connection.execute(me, sql, [str(n)])
                return result

            from meshrt.process.api import Suspending

            return Suspending(body)

        yield from db.execute(me, "CREATE TABLE t (n int CHECK (n < 9))", [])
        yield from db.execute(me, "CREATE TABLE u (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)", [])
        yield from db.execute(me, "INSERT INTO u VALUES (1)", [])
        found = [
            (yield from db.transact(me, put(1, Ok("kept")))),
            (yield from db.transact(me, put(2, Err("not kept")))),
            (yield from db.transact(me, panics)),
            (yield from db.transact(me, put(9, Ok("never looked at the result")))),
            (yield from db.transact(me, put(1, Ok(1), "INSERT INTO u VALUES ($1)"))),
            (yield from db.query(me, "SELECT n FROM t", [])),
        ]
        db.close()
        return [*found, (yield from db.transact(me, panics))]

    assert in_process(main) == [
        Ok("kept"),
        Err("not kept"),
        Err("transaction aborted: panic in callback"),
        Err("COMMIT: current transaction is aborted"),
        Err('COMMIT: duplicate key value violates unique constraint "u_n_key"'),
        in_process(lambda me: one_row(me, postgres)),
        Err("BEGIN: connection is closed"),
    ]
    assert "boiled over" in capfd.readouterr().err


def one_row(me: Any, url: str) -> Any:
    db = yield from opened(me, url)
    return (yield from db.query(me, "SELECT '1' AS n", []))


def test_the_transaction_of_a_killed_process_is_rolled_back(
    in_process: InProcess, postgres: str
) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        yield from db.execute(me, "CREATE TABLE t (n int)", [])

        def body(connection: Handle) -> Any:
            from meshrt.process.api import Suspending, current

            def steps(me: Any) -> Any:
                yield from connection.execute(me, "INSERT INTO t VALUES (1)", [])
                boss.send("written")
                yield from current().sleep(1_000_000)

            return Suspending(steps)()

        boss = me
        writer = spawn(lambda me: db.transact(me, body))
        me.waiting = True
        assert (yield) == "written"
        writer.interrupt(KILLED)
        while writer.alive:
            yield from me.sleep(1)
        return (yield from db.query(me, "SELECT count(*) AS n FROM t", []))

    assert display(in_process(main)) == "Ok([%{n => 0}])"


# ---------------------------------------------------------------- authentication


def test_scram_md5_and_cleartext_password_authentication(
    in_process: InProcess, postgres: str, control: Any
) -> None:
    methods = ("scram", "md5", "password")
    for method in methods:
        encryption = "md5" if method == "md5" else "scram-sha-256"
        run(control, f"SET password_encryption = '{encryption}'; CREATE ROLE with_{method}")
        run(control, f"CREATE ROLE {method} LOGIN PASSWORD 'a b/ü' IN ROLE with_{method}")

    def main(me: Any) -> Any:
        found = []
        for method in methods:
            for password in ("a%20b%2F%C3%BC", "wrong"):
                url = postgres.replace("mesh@", f"{method}:{password}@")
                found.append((yield from outcome(me, url)))
        return found

    assert in_process(main) == [
        text
        for method in methods
        for text in (
            "Ok([%{ssl => f}])",
            f'Err(password authentication failed for user "{method}")',
        )
    ]


# ---------------------------------------------------------------- programs

PROGRAM = """
struct Item do
  id :: Int
  price :: Float
  note :: Option<String>
end deriving(Row)

fn work(url :: String) -> Int!String do
  let db = Pg.connect(url)?
  let _ = Pg.execute(db, "CREATE TABLE item (id int, price float8, note text)", [])?
  let added = Pg.transaction(db, fn conn ->
    Pg.execute(conn, "INSERT INTO item VALUES ($1, $2, NULL), (2, 4, 'x')", ["1", "2.5"])
  end)?
  for item in Pg.query_as(db, "SELECT * FROM item ORDER BY id", [], Item.from_row)? do
    case item do
      Ok(item) -> println("${item.id} ${item.price * 2.0} ${item.note}")
      Err(reason) -> println(reason)
    end
  end
  Pg.close(db)
  Ok(added)
end

fn main() do
  println("${work(List.head(Env.args()))}")
end
"""


def test_mesh_program_queries_postgresql(postgres: str, tmp_path: Path) -> None:
    (tmp_path / "p.mpl").write_text(PROGRAM)
    command = [sys.executable, "-m", "meshc", "run", str(tmp_path / "p.mpl"), "--", postgres]
    done = forking.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert (done.stdout, done.stderr) == ("1 5.0 None\n2 8.0 Some(x)\nOk(2)\n", "")


INTERRUPTED = """
fn main() do
  let db = Pg.connect(List.head(Env.args()))?
  println("begun")
  let _ = Pg.query(db, "SELECT pg_sleep(1000)", [])?
  Ok(())
end
"""


def test_sigint_stops_a_program_during_a_statement(postgres: str, tmp_path: Path) -> None:
    """The statement must also be cancelled on the server."""
    (tmp_path / "p.mpl").write_text(INTERRUPTED)
    running = (
        b"SELECT 1 FROM pg_stat_activity WHERE query LIKE 'SELECT pg_sleep(%' AND state = 'active'"
    )
    control = connect(postgres)
    with forking.Popen(
        [sys.executable, "-m", "meshc", "run", str(tmp_path / "p.mpl"), "--", postgres],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as program:
        while not control.exec_(running).ntuples:
            assert program.poll() is None
        program.send_signal(signal.SIGINT)
        assert program.communicate(timeout=60) == ("begun\n", "")
        assert program.returncode == 130
    while control.exec_(running).ntuples:
        pass


def test_missing_psycopg_error_suggests_installing_it(tmp_path: Path) -> None:
    (tmp_path / "p.mpl").write_text(PROGRAM)
    (tmp_path / "psycopg.py").write_text("raise ImportError")
    command = [sys.executable, "-m", "meshc", "run", str(tmp_path / "p.mpl"), "--"]
    done = forking.run(
        [*command, "postgres://ann@localhost"],
        env={"PYTHONPATH": str(tmp_path), "PATH": "", "HOME": str(tmp_path)},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert "-m pip install 'psycopg[binary]'" in done.stdout, done.stderr
