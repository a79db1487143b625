"""URLs of PostgreSQL databases, and what becomes of messages about them."""

from __future__ import annotations

import pytest

from meshrt.sql.postgres.url import Address, InvalidAddress

VALID = [
    ("postgres://ann@db", ("ann", None, "db", 5432, "ann", "prefer")),
    ("postgresql://ann:x@db:6543/shop", ("ann", "x", "db", 6543, "shop", "prefer")),
    ("postgres://a%40b:p%2Fw%3A@db/my%20shop", ("a@b", "p/w:", "db", 5432, "my shop", "prefer")),
    ("postgres://ann:@[::1]:99/shop", ("ann", "", "::1", 99, "shop", "prefer")),
    ("postgres://ann@[::1]/", ("ann", None, "::1", 5432, "ann", "prefer")),
    ("postgres://ann@/shop", ("ann", None, "localhost", 5432, "shop", "prefer")),
    ("postgres://ann@db/s?sslmode=require", ("ann", None, "db", 5432, "s", "require")),
    ("postgres://ann@db/s?x=1&sslmode=disable", ("ann", None, "db", 5432, "s", "disable")),
    ("postgres://ann@db/s?sslmode=whatever", ("ann", None, "db", 5432, "s", "prefer")),
]


@pytest.mark.parametrize(("url", "parts"), VALID)
def test_a_url(url: str, parts: tuple[object, ...]) -> None:
    address = Address(url)
    found = (address.user, address.password, address.host, address.port, address.database)
    assert (*found, address.mode) == parts


INVALID = [
    ("mysql://ann@db", "URL must start with postgres:// or postgresql://"),
    ("", "URL must start with postgres:// or postgresql://"),
    ("postgres://db/shop", "URL missing '@' separator"),
    ("postgres://ann@db:x/shop", "invalid port: x"),
    ("postgres://ann@db:", "invalid port: "),
    ("postgres://ann@db:70000", "invalid port: 70000"),
    ("postgres://ann@db:²", "invalid port: ²"),
    ("postgres://ann@db/a%00b", "URL contains null byte"),
]


@pytest.mark.parametrize(("url", "message"), INVALID)
def test_an_invalid_url(url: str, message: str) -> None:
    with pytest.raises(InvalidAddress) as invalid:
        Address(url)
    assert str(invalid.value) == message


MESSAGES = [
    (
        'connection to server at "::1", '
        "port 1 failed: Connection refused\n\tIs the server running?",
        "connection failed: Connection refused (os error 111)",
    ),
    (
        'connection to server at "db", '
        'port 1 failed: FATAL:  password authentication failed for user "x"',
        'password authentication failed for user "x"',
    ),
    (
        'connection to server at "db", port 1 failed: SSL error: certificate verify failed',
        "TLS: SSL error: certificate verify failed",
    ),
    (
        'connection to server at "db", '
        "port 1 failed: server does not support SSL, but SSL was required",
        "TLS: server does not support SSL, but SSL was required",
    ),
    ("out of memory", "connection failed: out of memory"),
]


@pytest.mark.external
@pytest.mark.parametrize(("message", "text"), MESSAGES)
def test_why_a_connection_failed(message: str, text: str) -> None:
    pytest.importorskip("psycopg")
    from meshrt.sql.postgres.connecting import explain

    assert explain(message) == text
