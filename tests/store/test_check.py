"""`meshc store check`: its report, its scratch space and its errors."""

import ast
import os
import re
import signal
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
import trio

from meshc.cli import main
from meshc.cli.store import check as command
from meshrt.durable.store import conformance
from meshrt.durable.store.conformance import suite
from meshrt.durable.store.conformance.checking import (
    expect,
    expect_between,
    expect_failure,
    expect_one_of,
)
from meshrt.durable.store.conformance.nodes import Nodes, together
from meshrt.durable.store.conformance.rows import CENTS, published_view, state
from meshrt.durable.store.conformance.suite import CHECKS, Check
from meshrt.durable.store.opening import command_store
from tests.support.cockroach import distributed
from tests.support.free_ports import free_ports
from tests.support.postgres import databases
from tests.support.postgres.pooler import pgbouncer

Run = Callable[..., tuple[int, str]]


async def fill(nodes: Nodes) -> None:
    """Fill a store, which must be empty."""
    node = await nodes.join(1)
    expect(await node.states(b"k"), [])
    await node.apply(states=[state(b"k")])
    await published_view(node.store, "Cart", CENTS)


async def interrupt(nodes: Nodes) -> None:
    await fill(nodes)
    os.kill(os.getpid(), signal.SIGINT)
    await trio.sleep_forever()


@pytest.fixture
def check(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Return a function that runs the command with some checks, and returns status and output."""
    monkeypatch.delenv("MESH_STORE", raising=False)

    def run(url: str | None, *checks: Check) -> tuple[int, str]:
        named = {f"{each.__name__}_{n}": each for n, each in enumerate(checks or [fill, fill])}
        monkeypatch.setattr(command, "CHECKS", named)
        try:
            status = main(["store", "check", *[url] * (url is not None)])
        except SystemExit as exit:
            status = int(exit.code or 0)
        output = capsys.readouterr()
        return status, output.out + re.sub(r"ran \d+ of \d+ checks…\n", "", output.err)

    return run


def test_file_is_checked_in_a_directory_beside_it(
    check: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "store.db").write_text("data")
    monkeypatch.setenv("MESH_STORE", f"sqlite:{tmp_path}/store.db")
    status, output = check(None)
    first = rf"checking SQLite 3\.[\d.]+ in the directory {tmp_path}/mesh_check_\w+"
    assert status == 0 and re.fullmatch(f"{first}\n2 checks passed, 0 failed\n", output)
    assert [path.read_text() for path in tmp_path.iterdir()] == ["data"]


def test_each_failure_has_one_line(
    check: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def no_error() -> None:
        with expect_failure():
            pass

    def failing(action: Callable[[], Any]) -> Check:
        async def act() -> None:
            action()

        async def case(_nodes: Nodes) -> None:
            await together(act)

        return case

    async def hang(_nodes: Nodes) -> None:
        await trio.sleep_forever()

    cases = {
        "expected 2, found 1": lambda: expect(1, 2),
        "expected 0 at [500], found 1": lambda: expect([0] * 500 + [1], [0] * 501),
        "expected 501 items, found 500": lambda: expect([0] * 500, [0] * 501),
        "expected 2 or 3, found 1": lambda: expect_one_of(1, 2, 3),
        "expected a number from 2 to 3, found 1": lambda: expect_between(1, 2, 3),
        "expected an error, found None": no_error,
        "expected a result of another form, found KeyError: 1": lambda: {}[1],
    }
    status, output = check(f"sqlite:{tmp_path}/store.db", *map(failing, cases.values()))
    _, *lines, summary = re.sub(r" \(test_check\.py:\d+\)\n", "\n", output).splitlines()
    assert lines == [f"failed: case {n}: {text}" for n, text in enumerate(cases)]
    assert (status, summary, [*tmp_path.iterdir()]) == (1, "0 checks passed, 7 failed", [])
    monkeypatch.setattr(suite, "TIMEOUT", 0)
    assert "hang 0: expected a result within 0 s" in check(f"sqlite:{tmp_path}/db", hang)[1]


def test_checks_have_no_assert_statement() -> None:
    """`python -O` would remove it."""
    for path in Path(conformance.__file__).parent.glob("*.py"):
        nodes = ast.walk(ast.parse(path.read_text()))
        assert not any(isinstance(node, ast.Assert) for node in nodes), path


def test_interruption_removes_the_directory(check: Run, tmp_path: Path) -> None:
    status, output = check(f"sqlite:{tmp_path}/store.db", interrupt)
    assert output.endswith("meshc store: interrupted: ran 0 of 1 checks\n")
    assert (status, [*tmp_path.iterdir()]) == (130, [])


@pytest.mark.parametrize(
    ("url", "status", "text"),
    [
        (None, 2, "pass a URL, or set MESH_STORE"),
        ("mysql://ann:secret@host/db", 2, "URL must be sqlite:PATH"),
        ("sqlite:/missing/store.db", 1, "cannot create a directory in /missing: No such file"),
    ],
)
def test_invalid_url_is_reported(check: Run, url: str | None, status: int, text: str) -> None:
    result, output = check(url)
    assert result == status and text in output and "secret" not in output


@pytest.mark.external
@pytest.mark.parametrize(
    ("url", "text"),
    [
        ("cockroachdb://ann:secret@127.0.0.1:PORT/db", "cannot connect: Connection refused"),
        ("postgres://ann:x@secret@127.0.0.1:PORT/db", "the reason is hidden"),
        ("postgres://ann:secret%zz@127.0.0.1:PORT/db", "invalid connection string"),
    ],
)
def test_connection_error_has_no_password(check: Run, url: str, text: str) -> None:
    status, output = check(url.replace("PORT", str(*free_ports(1))))
    assert status == 1 and text in output and "secret" not in output


def query(url: str, sql: str) -> list[str]:
    connection = databases.connect(url)
    try:
        result = connection.exec_(sql.encode())
        assert not result.error_message
        return [result.get_value(row, 0).decode() for row in range(result.ntuples)]
    finally:
        connection.finish()


@pytest.fixture
def used(postgres: str) -> Iterator[str]:
    """Yield the URL of a database with a store, and check that it is unchanged afterwards."""

    async def create() -> None:
        store = command_store(postgres, read_only=False)
        store.may_create = True
        await fill(Nodes(lambda: store))
        await store.aclose()

    trio.run(create)
    contents = """
        SELECT nspname::text FROM pg_namespace UNION ALL SELECT relname FROM pg_class
        UNION ALL SELECT xmin::text FROM _mesh_store_states ORDER BY 1"""
    before = query(postgres, contents)
    yield postgres
    assert query(postgres, contents) == before


@pytest.mark.external
@pytest.mark.parametrize(
    "options", ["", "?", "?options=-csearch_path%3Dpublic%20-clock_timeout%3D7s"]
)
def test_server_is_checked_in_a_schema_of_its_own(check: Run, used: str, options: str) -> None:
    async def keeps_other_options(nodes: Nodes) -> None:
        found = await nodes.connect().select(
            "SELECT reset_val FROM pg_settings WHERE name = 'lock_timeout'"
        )
        expect(found, [("7000" if "7s" in options else "0",)])

    status, output = check(used.partition("?")[0] + options, fill, fill, keeps_other_options)
    first = r"checking PostgreSQL [\d.]+ in the schema mesh_check_\w+"
    assert status == 0 and re.fullmatch(f"{first}\n3 checks passed, 0 failed\n", output)


@pytest.mark.external
def test_interruption_removes_the_schema(check: Run, used: str) -> None:
    assert check(used, interrupt)[0] == 130


@pytest.mark.external
@pytest.mark.parametrize(
    ("settings", "text"),
    [
        ("", "unsupported startup parameter"),
        ("ignore_startup_parameters=options", "would write into the schema public"),
    ],
)
def test_pooler_without_the_search_path_is_refused(
    check: Run, used: str, settings: str, text: str
) -> None:
    with pgbouncer(used, "transaction", settings) as url:
        status, output = check(url)
    assert status == 1 and text in output and output.endswith("without a pooler\n")


@pytest.mark.external
def test_missing_privilege_is_reported(check: Run, used: str) -> None:
    role = f"checker_{os.getpid()}"
    query(used, f"CREATE ROLE {role} LOGIN")
    status, output = check(re.sub("//[^@]*@", f"//{role}:secret@", used))
    query(used, f"DROP ROLE {role}")
    assert status == 1 and re.fullmatch(
        r"meshc store: cannot create a scratch schema: permission denied for database \w+\. "
        r"Connect as a user who may create a schema\n",
        output,
    )


@pytest.mark.external
def test_failed_removal_names_the_schema(
    check: Run, postgres: str, postgres_server: tuple[Any, str]
) -> None:
    async def lock_out(_nodes: Nodes) -> None:
        name = urlsplit(postgres).path[1:]
        databases.run(postgres_server[0], f"ALTER DATABASE {name} ALLOW_CONNECTIONS false")

    status, output = check(postgres, lock_out)
    assert status == 1
    assert re.search(r"Remove it with `DROP SCHEMA IF EXISTS mesh_check_\w+ CASCADE`\n$", output)


@pytest.mark.external
def test_engine_without_schemas_is_checked_in_a_database(
    check: Run, cockroach_server: tuple[Any, str]
) -> None:
    async def locate(nodes: Nodes) -> None:
        store = nodes.connect()
        ((name,),) = await store._query("SELECT current_database()")
        expect(name[:11], "mesh_check_")

    url = cockroach_server[1]
    before = query(url, "SHOW DATABASES")
    status, output = check(distributed(url), locate)
    assert status == 0 and re.match("checking CockroachDB .* in the database mesh_check_", output)
    assert query(url, "SHOW DATABASES") == before


@pytest.mark.external
@pytest.mark.parametrize("level", ["READ COMMITTED", "REPEATABLE READ"])
@pytest.mark.parametrize(
    "name",
    ["concurrent_joins_with_one_name_have_one_winner", "deletion_never_follows_a_concurrent_claim"],
)
def test_weak_isolation_fails_a_check(
    check: Run, postgres: str, monkeypatch: pytest.MonkeyPatch, level: str, name: str
) -> None:
    from meshrt.durable.store.distributed.connection import DistributedConnection

    run = DistributedConnection.run

    def run_weakly(self: DistributedConnection, sql: str, *arguments: Any) -> Any:
        return run(self, sql.replace("LEVEL SERIALIZABLE", f"LEVEL {level}"), *arguments)

    monkeypatch.setattr(DistributedConnection, "run", run_weakly)
    # On a busy machine, the race of a deletion misses two times out of three.
    outputs = (check(distributed(postgres), CHECKS[name])[1] for _ in range(200))
    failure = next(output for output in outputs if "0 failed" not in output)
    assert re.search(r"found (\[\d+, \d+|\(True, \[StateRow)", failure)
