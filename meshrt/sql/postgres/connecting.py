"""From an address to an open connection of libpq, while other processes go on."""

from __future__ import annotations

import errno
import os
import socket
import ssl
from typing import Final

import trio
from psycopg import OperationalError, pq
from trio.lowlevel import wait_readable, wait_writable

from meshrt.sql.postgres.url import Address

# For how long one may take.
_SECONDS: Final = 10.0

_SYSTEM_ERRORS: Final = {os.strerror(number): number for number in errno.errorcode}

# Where systems keep the certificates of public authorities, if Python's own place has none.
_AUTHORITIES: Final = (
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
)


class ConnectionFailed(Exception):
    """The text says why, as programs get it."""


async def connect(address: Address, seconds: float) -> pq.abc.PGconn:
    """A connection that does not block. Raises `ConnectionFailed`."""
    with trio.move_on_after(max(0.0, min(seconds, _SECONDS))):
        return await _connect(address, await _resolve(address))
    raise ConnectionFailed(f"connection failed: {_system_text(os.strerror(errno.ETIMEDOUT))}")


async def _resolve(address: Address) -> list[str]:
    try:
        found = await trio.socket.getaddrinfo(address.host, address.port, type=socket.SOCK_STREAM)
    except (OSError, UnicodeError) as error:
        reason = error.strerror if isinstance(error, OSError) else str(error)
        raise ConnectionFailed(f"DNS resolution failed: {reason}") from None
    if not found:
        raise ConnectionFailed("could not resolve host")
    return [str(sockaddr[0]) for *_, sockaddr in found]


async def _connect(address: Address, numbers: list[str]) -> pq.abc.PGconn:
    connection = pq.PGconn.connect_start(_settings(address, numbers))
    try:
        while True:
            if connection.status == pq.ConnStatus.BAD:
                raise ConnectionFailed(explain(connection.get_error_message()))
            step = connection.connect_poll()
            if step == pq.PollingStatus.OK:
                connection.nonblocking = 1
                return connection
            if step == pq.PollingStatus.READING:
                await wait_readable(connection.socket)
            elif step == pq.PollingStatus.WRITING:
                await wait_writable(connection.socket)
    except OperationalError as error:
        connection.finish()
        raise ConnectionFailed(explain(str(error))) from None
    except BaseException:
        connection.finish()
        raise


def _settings(address: Address, numbers: list[str]) -> bytes:
    """What libpq wants to know."""
    settings = {
        "host": ",".join([address.host] * len(numbers)),
        "hostaddr": ",".join(numbers),
        "port": str(address.port),
        "user": address.user,
        "dbname": address.database,
        "client_encoding": "UTF8",
        "gssencmode": "disable",
        "sslmode": address.mode,
    }
    if address.password is not None:
        settings["password"] = address.password
    if address.mode == "require":
        # libpq's own `require` would take any certificate.
        settings["sslmode"] = "verify-full"
        if "PGSSLROOTCERT" not in os.environ:
            settings["sslrootcert"] = _authorities()
    return " ".join(f"{name}={_quoted(value)}" for name, value in settings.items()).encode()


def _quoted(value: str) -> str:
    value = value.replace("\\", "\\\\").replace("'", "\\'")
    return f"'{value}'"


def _authorities() -> str:
    """The file with the certificates of public authorities."""
    for path in (ssl.get_default_verify_paths().cafile, *_AUTHORITIES):
        if path is not None and os.path.isfile(path):
            return path
    return "system"


def explain(message: str) -> str:
    """What a program gets for a message of libpq about a failure to connect."""
    # One line for each address that was tried, with advice behind it.
    line = message.strip().partition("\n")[0]
    _, failed, reason = line.partition(" failed: ")
    reason = reason if failed else line
    if reason.startswith("FATAL:"):
        return reason.removeprefix("FATAL:").strip()
    if "SSL" in reason or "certificate" in reason:
        return f"TLS: {reason}"
    return f"connection failed: {_system_text(reason)}"


def _system_text(reason: str) -> str:
    number = _SYSTEM_ERRORS.get(reason)
    return reason if number is None else f"{reason} (os error {number})"
