"""Tests that connection strings work as in `psql`, and that errors never show a password."""

import socket
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

pytest.importorskip("psycopg")

from psycopg.conninfo import conninfo_to_dict

from meshrt.process.api import spawn
from meshrt.sql.pool import open_pool
from meshrt.sql.postgres import connecting
from meshrt.values import Ok
from tests.support.postgres.databases import run
from tests.unit.sql.postgres_calls import InProcess, outcome

pytestmark = pytest.mark.external

PLAIN, ENCRYPTED = "Ok([%{ssl => f}])", "Ok([%{ssl => t}])"

Connect = Callable[[str], str]


@pytest.fixture
def connect(in_process: InProcess, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Connect:
    monkeypatch.setenv("HOME", str(tmp_path))
    return lambda url: str(in_process(lambda me: outcome(me, url)))


@pytest.fixture
def place(postgres: str, control: Any) -> str:
    """Return the connection options for the test's database, without the host."""
    return "port={port} user={user} dbname={dbname}".format(**conninfo_to_dict(postgres))


def setting(connection: Any, name: str) -> str:
    return str(connection.exec_(f"SHOW {name}".encode()).get_value(0, 0).decode())


def test_every_sslmode(
    connect: Connect,
    place: str,
    control: Any,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    authority = Path(setting(control, "ssl_cert_file")).with_name("ca.pem")
    named, numeric = f"host=localhost {place}", f"host=127.0.0.1 {place}"
    assert connect(f"{named} sslmode=disable") == connect(f"{named} sslmode=allow") == PLAIN
    assert connect(named) == connect(f"{named} sslmode=require") == ENCRYPTED
    assert connect(f"{named} sslmode=verify-full").startswith("Err(TLS: root certificate file")
    assert connect(f"{named} sslrootcert=system").endswith("certificate verify failed)")
    assert connect(f"{named} sslmode=verify-full sslrootcert={authority}") == ENCRYPTED
    monkeypatch.setenv("PGSSLROOTCERT", str(authority))
    assert connect(f"{numeric} sslmode=verify-ca") == ENCRYPTED
    monkeypatch.setenv("PGSSLMODE", "verify-full")
    assert connect(numeric).startswith("Err(TLS: server certificate for")
    monkeypatch.setenv("SSL_CERT_FILE", str(authority))
    assert connect(f"{named} sslrootcert=system") == ENCRYPTED


@pytest.mark.parametrize("mode", ["require", "verify-ca", "verify-full"])
def test_a_server_that_declines_tls_receives_nothing_more(connect: Connect, mode: str) -> None:
    received = []

    def decline(listener: socket.socket) -> None:
        with listener.accept()[0] as client:
            client.recv(8, socket.MSG_WAITALL)
            client.sendall(b"N")
            received.append(client.recv(1000))

    with socket.create_server(("127.0.0.1", 0)) as listener:
        thread = threading.Thread(target=decline, args=(listener,))
        thread.start()
        port = listener.getsockname()[1]
        answer = connect(f"postgres://ann:pw@127.0.0.1:{port}/db?sslmode={mode}&gssencmode=disable")
        thread.join()
    assert answer == "Err(TLS: server does not support SSL, but SSL was required)"
    assert received == [b""]


def test_unix_socket_service_file_password_file_and_environment(
    connect: Connect,
    place: str,
    control: Any,
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
) -> None:
    assert connect(f"host={setting(control, 'unix_socket_directories')} {place}") == PLAIN
    lines = ["[shop]", "host=localhost", "sslmode=disable", *place.split()]
    (tmp_path / ".pg_service.conf").write_text("\n".join(lines))
    assert connect("postgres://?service=shop") == PLAIN
    assert connect("service=other") == (
        'Err(connection failed: definition of service "other" not found)'
    )
    run(control, "CREATE ROLE from_file LOGIN PASSWORD 'tea'")
    assert "no password supplied" in connect("service=shop user=from_file")
    (tmp_path / ".pgpass").write_text("localhost:*:*:from_file:tea\n")
    (tmp_path / ".pgpass").chmod(0o600)
    assert connect("service=shop user=from_file") == PLAIN
    monkeypatch.setenv("PGHOST", "localhost")
    assert connect(place) == ENCRYPTED


def test_unknown_down_and_unresponsive_hosts_are_skipped(
    connect: Connect, postgres: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def establish(connection: Any, timeout: float) -> bool:
        timeouts.append(timeout)
        # Only the first attempt, which reaches the unresponsive server, gets a short timeout.
        return await real(connection, 0.2 if len(timeouts) == 1 else 60)

    real = connecting._establish
    timeouts: list[float] = []
    monkeypatch.setattr(connecting, "_establish", establish)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        others = f"127.0.0.1:{silent.getsockname()[1]},{'x' * 70}.invalid,127.0.0.1:1,"
        assert connect(postgres.replace("@", f"@{others}") + "&connect_timeout=7") == PLAIN
    assert timeouts == [7, 7]
    assert "not in hot standby" in connect(f"{postgres}&target_session_attrs=standby")


def test_name_resolution_does_not_block_other_processes(
    in_process: InProcess, postgres: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked, other_ran = threading.Event(), threading.Event()
    real = socket.getaddrinfo

    def slow(host: bytes, *arguments: Any) -> Any:
        if not arguments[-1] & socket.AI_NUMERICHOST:
            asked.set()
            other_ran.wait()
            host = b"127.0.0.1"
        return real(host, *arguments)

    def other(me: Any) -> Any:
        while not asked.is_set():
            yield from me.sleep(1)
        other_ran.set()

    def main(me: Any) -> Any:
        spawn(other)
        return (yield from outcome(me, postgres.replace("127.0.0.1", "slow.invalid")))

    monkeypatch.setattr(socket, "getaddrinfo", slow)
    assert in_process(main) == PLAIN


def test_a_pool_accepts_key_value_pairs(in_process: InProcess, place: str) -> None:
    def main(me: Any) -> Any:
        return type((yield from open_pool(me, f"host=127.0.0.1 {place}", 1, 1, 60_000)))

    assert in_process(main) is Ok


@pytest.mark.parametrize(
    ("url", "error"),
    [
        ("mysql://ann@db", "URL must start with postgres:// or postgresql://"),
        ("postgres://127.0.0.1:1", "connection failed: Connection refused (os error"),
        ("postgres://db:x/shop", "invalid port: it must be a number"),
        ("postgres://127.0.0.1:70000", "connection failed: invalid port number"),
        ("postgres://db?sslmode=required", "connection failed: invalid sslmode value"),
        ("postgres://db?sslmod=require", "invalid connection string: invalid URI query parameter"),
        ("postgres://db?connect_timeout=x", "connection failed: connect_timeout must be"),
        ("host=a,b port=1,2,3", "connection failed: could not match 3 port numbers"),
        ("host=a\0b", "URL contains null byte"),
        ("host=\ud800", "URL is not valid Unicode"),
    ],
)
def test_an_invalid_connection_string_is_an_error(connect: Connect, url: str, error: str) -> None:
    assert connect(url).startswith(f"Err({error}")


def test_errors_never_contain_the_password(connect: Connect, postgres: str, place: str) -> None:
    server = postgres.partition("@")[2].partition("/")[0]
    urls = [
        f"postgress://ann:SECRET@{server}",
        f"postgres:/ann:SECRET@{server}/db?sslmode=disable",
        f"postgres://ann:SECRET%zz@{server}",
        f"postgres://ann:SECRET%00@{server}",
        f'postgres://ann:a"SECRET b"SECRET@{server}',
        f"postgres://ann:SECRET/x@{server}",
        f"postgres://ann:x/?SECRET@{server}",
        f"postgres://ann:x@%2FSECRET@{server}",
        f"postgres://{server}/SECRET@db",
        f"postgres://ann%3ASECRET@{server}",
        f"postgres://mesh@{server}/db&password=SECRET",
        f"postgres://mesh@{server}/db?password=a&SECRET=b",
        f"postgres://mesh@{server}/db?password=a=SECRET",
        "postgres://ann:SECRET",
        "postgres://ann:SECRET@[::1",
        "postgres://ann:SECRET@[::1]x",
        "postgres://ann:SECRET@[]",
        "password=a SECRET",
        "password=a SECRET=b",
        "password='SECRET",
        f"host=127.0.0.1 {place} user= password=SECRET",
    ]
    answers = {url: connect(url) for url in urls}
    assert all(answer.startswith("Err(") for answer in answers.values())
    assert {url: answer for url, answer in answers.items() if "SECRET" in answer} == {}
