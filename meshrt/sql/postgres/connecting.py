"""Connection set-up through libpq, without blocking other processes.

libpq reads the connection string, the `PG*` environment variables and the service file. Its
non-blocking interface leaves two things to the caller: name resolution, which would block, and
`connect_timeout` (PostgreSQL manual, "Database Connection Control Functions"). The blocking
interface cannot be used, because psycopg holds the GIL while it runs.
"""

import errno
import os
import re
import socket
import ssl
from collections.abc import Awaitable, Callable
from functools import partial
from math import inf
from typing import Final

import trio
from psycopg import OperationalError, capabilities, pq
from trio.lowlevel import wait_readable, wait_writable

from meshrt.sql.postgres.failover import Address, avoid, by_health
from meshrt.system.descriptors import real_cause
from meshrt.system.forking import closing_on_fork

Options = dict[str, str]

_DEFAULT_TIMEOUT: Final = 10
"""The time to connect to each address of a PostgreSQL server.

Limit (databases, seconds): The attempt fails. The option `connect_timeout` of the connection string
changes the limit.
"""

_SYSTEM_ERRORS: Final = {os.strerror(number): number for number in errno.errorcode}
_TIMED_OUT: Final = os.strerror(errno.ETIMEDOUT)

# Common CA bundle paths, for Python builds that cannot locate the system's bundle.
_CA_BUNDLES: Final = (
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
)

_OPTION_NAME: Final = re.compile(r' for connection option "\w+"\Z')

_ESCAPE_HINT: Final = "percent-encode special characters in a URL, such as %40 for @ and %2F for /"


class ConnectionFailed(Exception):
    """A failure to connect. The message is for the program, and never contains a password."""


async def connect(
    conninfo: str,
    seconds: float,
    defaults: Options | None = None,
    rotation: int = 0,
    *,
    fails_over: bool = False,
) -> pq.abc.PGconn:
    """Open a non-blocking connection, in at most `seconds` for all hosts together.

    `conninfo` is a URL or a list of `key=value` pairs, and overrides the libpq options in
    `defaults`. The first `rotation` addresses are tried last. With `fails_over`, those that have
    failed come after all others. Raises `ConnectionFailed`.
    """
    explicit_options = (defaults or {}) | _parse(conninfo)
    try:
        with trio.move_on_after(max(0.0, seconds)):
            return await _connect(explicit_options, rotation, fails_over)
    except ConnectionFailed:
        if not _may_have_misplaced_password(explicit_options):
            raise
        raise ConnectionFailed(
            "connection failed: the reason is hidden, because a part of the password may have "
            f"been read as the host, user or database; {_ESCAPE_HINT}"
        ) from None
    raise ConnectionFailed(explain(_TIMED_OUT))


def _parse(conninfo: str) -> Options:
    """Return the options that the connection string itself contains."""
    if "\0" in conninfo:
        raise ConnectionFailed("URL contains null byte")
    try:
        return _options(pq.Conninfo.parse(os.fsencode(conninfo)))
    except UnicodeError:
        raise ConnectionFailed("URL is not valid Unicode") from None
    except OperationalError as error:
        reason = _without_input(str(error))
        raise ConnectionFailed(f"invalid connection string: {reason}; {_ESCAPE_HINT}") from None


def _options(libpq_options: list[pq.ConninfoOption]) -> Options:
    return {
        option.keyword.decode(): os.fsdecode(option.val)
        for option in libpq_options
        if option.val is not None
    }


def _may_have_misplaced_password(explicit_options: Options) -> bool:
    """Detect typing errors that move a password into an option that error messages show.

    In `postgres://ann:p@ss@db`, libpq reads `ss@db` as the host.
    """
    return (
        any("@" in explicit_options.get(name, "") for name in ("host", "port", "dbname"))
        or ":" in explicit_options.get("user", "")
        or any(
            "password=" in value for name, value in explicit_options.items() if name != "password"
        )
    )


async def _connect(explicit_options: Options, rotation: int, fails_over: bool) -> pq.abc.PGconn:
    effective = _with_defaults(explicit_options)
    options = explicit_options | {"client_encoding": "UTF8"}
    if effective.get("sslrootcert") == "system" and effective.get("sslmode") == "verify-full":
        options |= {"sslrootcert": _ca_bundle(), "sslmode": "verify-full"}
    timeout = _timeout(effective)
    addresses = await _addresses(effective)
    first = rotation % len(addresses)
    addresses = addresses[first:] + addresses[:first]
    if fails_over:
        addresses = by_health(addresses)
    while addresses:
        lists = map(",".join, zip(*addresses, strict=True))
        connection = _start(options | dict(zip(Address._fields, lists, strict=True)))
        try:
            if await _establish(connection, timeout):
                return connection
            # libpq moves on after other failures, but has no way to skip an unresponsive server.
            silent = address_of(connection)
        except BaseException:
            connection.finish()
            raise
        connection.finish()
        avoid(silent)
        others = [address for address in addresses if not address.matches(silent)]
        addresses = others if len(others) < len(addresses) else addresses[1:]
    raise ConnectionFailed(explain(_TIMED_OUT))


def _start(options: Options) -> pq.abc.PGconn:
    pairs = (f"{name}={_quote_value(value)}" for name, value in options.items())
    return pq.PGconn.connect_start(os.fsencode(" ".join(pairs)))


def _quote_value(value: str) -> str:
    value = value.replace("\\", "\\\\").replace("'", "\\'")
    return f"'{value}'"


def _with_defaults(explicit_options: Options) -> Options:
    """Return the options after libpq has added the service file and the environment.

    libpq has no function for this. An invalid `gssencmode` makes it stop after it has merged the
    options, and before it uses the network.
    """
    connection = _start(explicit_options | {"gssencmode": "stop"})
    try:
        message = connection.get_error_message()
        if "gssencmode" not in message:
            raise ConnectionFailed(explain(message))
        return _options(connection.info)
    finally:
        connection.finish()


def _ca_bundle() -> str:
    """Return the value for `sslrootcert=system`.

    The OpenSSL in `psycopg[binary]` looks for the system's certificates in its build directory.
    """
    if pq.__impl__ == "binary":
        for path in (ssl.get_default_verify_paths().cafile, *_CA_BUNDLES):
            if path is not None and os.path.isfile(path):
                return path
    return "system"


def _timeout(options: Options) -> float:
    """Return the timeout for each address, in seconds."""
    try:
        seconds = int(options.get("connect_timeout", _DEFAULT_TIMEOUT))
        return float(seconds) if seconds > 0 else inf
    except ValueError, OverflowError:
        raise ConnectionFailed("connection failed: connect_timeout must be an integer") from None


async def _addresses(options: Options) -> list[Address]:
    """Resolve the host names. Like libpq, skip a name that is unknown if there are others."""
    hosts, numbers, ports = (options.get(name, "").split(",") for name in Address._fields)
    count = max(len(hosts), len(numbers))
    hosts, numbers = (
        option_values * count if option_values == [""] else option_values
        for option_values in (hosts, numbers)
    )
    ports = ports * count if len(ports) == 1 else ports
    addresses: list[Address] = []
    reason = "no address"
    for host, number, port in zip(hosts, numbers, ports, strict=True):
        if not re.fullmatch(r"\s*\+?[0-9]*\s*", port):
            raise ConnectionFailed("invalid port: it must be a number")
        if number or not host or host.startswith(("/", "@")):
            addresses.append(Address(host, number, port))
            continue
        try:
            address_infos = await trio.socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)
        except OSError as error:
            reason = str(real_cause(error).strerror)
        except UnicodeError:
            reason = "invalid host name"
        else:
            addresses += (Address(host, str(place[0]), port) for *_, place in address_infos)
    if not addresses:
        raise ConnectionFailed(f"DNS resolution failed: {reason}")
    return addresses


async def _establish(connection: pq.abc.PGconn, timeout: float) -> bool:
    """Drive libpq until it is connected. Return False if an address exceeds `timeout`."""
    address = None
    step: int = pq.PollingStatus.WRITING
    with trio.CancelScope() as scope:
        while step != pq.PollingStatus.OK:
            if connection.status == pq.ConnStatus.BAD:
                raise ConnectionFailed(explain(connection.get_error_message()))
            if address != (address := address_of(connection)):
                scope.deadline = trio.current_time() + timeout
            wait = wait_readable if step == pq.PollingStatus.READING else wait_writable
            with closing_on_fork(connection.socket):
                await wait(connection.socket)
            step = connection.connect_poll()
        connection.nonblocking = 1
        return True
    return False


def cancel_request(connection: pq.abc.PGconn) -> Callable[[], Awaitable[None]]:
    """Return a function that cancels the running statement, and can raise `OperationalError`.

    The request needs a connection of its own. Before version 17, libpq can only block for it, and
    an unreachable server then stalls the OS process, because psycopg holds the GIL.
    """
    if not capabilities.has_cancel_safe():
        cancel = connection.get_cancel().cancel
        return partial(trio.to_thread.run_sync, cancel, abandon_on_cancel=True)
    return partial(_send_cancel, connection.cancel_conn())


async def _send_cancel(request: pq.abc.PGcancelConn) -> None:
    step: int = pq.PollingStatus.WRITING
    try:
        request.start()
        while step in (pq.PollingStatus.READING, pq.PollingStatus.WRITING):
            wait = wait_readable if step == pq.PollingStatus.READING else wait_writable
            with closing_on_fork(request.socket):
                await wait(request.socket)
            step = request.poll()
    finally:
        request.finish()


def address_of(connection: pq.abc.PGconn) -> Address:
    """Return the address that libpq is trying or has reached."""
    return Address(*map(os.fsdecode, (connection.host, connection.hostaddr, connection.port)))


def explain(message: str) -> str:
    """Convert libpq's report of a failed connection into the error that the program gets."""
    # The report has a line for each attempt, and indented lines with hints.
    lines = [line for line in message.strip().splitlines() if not line.startswith("\t")]
    attempts = [line.partition(" failed: ")[2] for line in lines if line.startswith("connection ")]
    # An error from a server is more informative than a system error such as ECONNREFUSED.
    reasons = sorted(filter(None, attempts), key=lambda reason: reason in _SYSTEM_ERRORS)
    reason = reasons[0] if reasons else message.strip()
    if reason.startswith("FATAL:"):
        return reason.removeprefix("FATAL:").strip()
    if reason.startswith("invalid "):
        reason = _without_input(reason)
    if "SSL" in reason or "certificate" in reason:
        return f"TLS: {reason}"
    number = _SYSTEM_ERRORS.get(reason)
    return f"connection failed: {reason}" + (f" (os error {number})" if number else "")


def _without_input(message: str) -> str:
    """Remove the parts of the connection string that a message of libpq quotes.

    libpq does not escape quotes in them, so this removes everything from the first quote on.
    """
    message = message.strip()
    if message.startswith('missing "="'):
        return 'missing "=" after a word'
    option = _OPTION_NAME.search(message)
    return message.partition('"')[0].rstrip(": ") + (option[0] if option else "")
