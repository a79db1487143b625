"""The target of a client: the cluster's addresses and cookie, and dialling one of its nodes."""

import os
import re
import secrets
import socket
import sys
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final

import trio

from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.wire import names
from meshrt.cluster.wire.ca_certificates import BadCertificate, configured_authority
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.connection import CLIENT, TOOL
from meshrt.cluster.wire.cookie_watcher import CookieWatcher
from meshrt.cluster.wire.cookies import (
    CookieFiles,
    NoCookie,
    configured_cookie,
    configured_token,
    launcher_cookie_file,
    launcher_ports,
    read_cookie,
)
from meshrt.cluster.wire.dialling import DialFailed, TransportConfig, dial
from meshrt.cluster.wire.handshake import Identity, Rejection
from meshrt.cluster.wire.messages import MAX_MESSAGE, MAX_TOKEN_MESSAGE
from meshrt.cluster.wire.peer_log import Reporter, printable
from meshrt.cluster.wire.statuses import INCOMPATIBLE, UNAUTHENTICATED, UNAVAILABLE
from meshrt.cluster.wire.tokens import PREFIX, is_token
from meshrt.cluster.wire.transport import TlsConnection
from meshrt.system.redaction import redact
from meshrt.system.settings import (
    CLUSTER_COOKIE,
    CLUSTER_COOKIE_FILE,
    CLUSTER_NAME,
    CLUSTER_PORT,
    CONNECT,
    TLS_CA,
    TLS_CERT,
    TLS_KEY,
    TOKEN,
    TOKEN_FILE,
)

_DIAL_TIMEOUT: Final = 3.0
"""The time for one attempt of a client to connect to a node.

Limit (clients, seconds): The client tries its next address. It never stops trying, but each request
fails at its own timeout.

A load balancer may pick a node that hangs, and a call's default timeout must leave time for the
next one.
"""

_RANDOM: Final = secrets.SystemRandom()


class InvalidTarget(ValueError):
    """The address, the cookie or the TLS files of a client are missing or invalid."""


class ConnectFailed(Exception):
    """A failed connection attempt. The message says what to do, and `status` classifies it.

    `is_final` means that the node has refused the token, so that waiting does not help.
    """

    def __init__(self, status: int, text: str, *, is_final: bool = False) -> None:
        super().__init__(text)
        self.status = status
        self.is_final = is_final


@dataclass(frozen=True, slots=True)
class Target:
    """A cluster. A `cookie` of None is read from the environment or its file for each attempt.

    A token can take the place of the cookie, and the environment's token has precedence.
    If `cookie` was read from `cookie_file`, the client follows the changes of that file.
    """

    addresses: tuple[names.NodeName, ...]
    cookie: str | None = field(repr=False)
    cookie_file: str = ""

    def __str__(self) -> str:
        return ", ".join(map(str, self.addresses))


def parse_target(addresses: str | None, cookie: str | None, cookie_file: str = "") -> Target:
    """Return the target for `HOST[:PORT]` entries that are separated by commas.

    None selects the environment's value. Raises `InvalidTarget`.
    """
    if addresses is None and not (addresses := CONNECT.get()):
        raise InvalidTarget(f"the client has no address. Pass HOST:PORT, or set {CONNECT}")
    target = Target(parse_addresses(addresses), cookie, cookie_file)
    for address in target.addresses:
        # A local cluster may start later than its client.
        with suppress(ConnectFailed):
            _transport(target, address)
    return target


def parse_addresses(text: str) -> tuple[names.NodeName, ...]:
    """Return the `HOST[:PORT]` entries that are separated by commas. Raises `InvalidTarget`."""
    return tuple(_parse_address(entry.strip()) for entry in text.split(","))


def _parse_address(text: str) -> names.NodeName:
    if "://" in text:
        # The message omits the text, because a URL may have a password.
        raise InvalidTarget(
            "the address of a node is not a URL. Use HOST:PORT with the cluster port, such as "
            f"shop.internal:{CLUSTER_PORT.default}, and pass the cookie separately"
        )
    if is_token(text):
        raise InvalidTarget("the address of a node is a token. Pass HOST:PORT, and then the token")
    default = names.NodeName(text, "", "", CLUSTER_PORT.default)
    try:
        # The name of a node has an address too.
        return names.parse(text) if "@" in text else names.bound_to(default, text)
    except names.InvalidName:
        raise InvalidTarget(
            f"`{printable(text)}` is not the address of a node. Use HOST:PORT with the cluster "
            f"port, such as shop.internal:{CLUSTER_PORT.default}{names.port_advice(text)}"
        ) from None


def checked_token(text: str) -> str:
    """Return `text`. Raises `InvalidTarget` unless it is meant as a token."""
    if not is_token(text):
        raise InvalidTarget(f"the token must start with `{PREFIX}`. Create one with `meshc token`")
    return text


def _cookie(target: Target, address: names.NodeName) -> str:
    """Return the token or the cookie for `address`.

    Raises `NoCookie`, `InvalidTarget`, or `ConnectFailed` if a cookie may appear.
    """
    cookie = target.cookie
    if cookie is None and (token := configured_token()) is not None:
        return checked_token(token)
    if cookie is None:
        cookie = configured_cookie()
    elif target.cookie_file and is_token(cookie):
        cookie = read_cookie(target.cookie_file, "token")
    if cookie is not None:
        return cookie
    if path := launcher_cookie_file(address):
        # The launcher creates the file before it writes it, and deletes it when it stops.
        with suppress(NoCookie):
            return read_cookie(path)
    advice = f"a token, or set {TOKEN} or {TOKEN_FILE}, or set {CLUSTER_COOKIE}"
    # The launcher does not run on Windows, and a client cannot read its cookie in WSL.
    if sys.platform == "win32" or not names.is_loopback(address.host):
        raise NoCookie(f"the client has no token and no cookie. Pass {advice}")
    ports = ", ".join([str(port) for port in launcher_ports() if port != address.port][:16])
    remedy = f"Local nodes have these ports: {ports}" if ports else "Start one"
    raise ConnectFailed(
        UNAVAILABLE,
        f"no node of `meshc run --nodes` is running at {address}. {remedy}. For a node that was "
        f"started in another way, pass {advice}",
    )


def _transport(target: Target, address: names.NodeName) -> TransportConfig:
    """Return the configuration for one attempt, with the secrets that are now on disk."""
    try:
        cookie = _cookie(target, address)
        # A node from before clients would take a peer without `TOOL` for a member.
        flags = TOOL | CLIENT
        identity = Identity(
            _client_name(), secrets.randbits(32) or 1, cookie, flags, cluster=CLUSTER_NAME.get()
        )
        authority = configured_authority()
        context = None if authority is None else authority.client_context()
    except (NoCookie, BadCertificate, ValueError) as error:
        # A token may have been put into the variable for its file.
        raise InvalidTarget(redact(str(error))) from None
    terms = TermCodec(lambda _value: None, lambda triple: triple)
    codec = MessageCodec(terms, max_sent=MAX_TOKEN_MESSAGE if is_token(cookie) else MAX_MESSAGE)
    # The driver logs the reason for each lost connection, which covers the transport's reports.
    reporter = Reporter(lambda _line: None)
    path = CLUSTER_COOKIE_FILE.get() if target.cookie is None else target.cookie_file
    watcher = None
    # A connection keeps its token. The client reads a new one when the node has closed it.
    if path and not is_token(cookie):
        watcher = CookieWatcher(CookieFiles(path, cookie, reporter), reporter)
    return TransportConfig(
        identity,
        None,
        codec,
        reporter,
        _DIAL_TIMEOUT,
        client_context=context,
        cookie_watcher=watcher,
    )


def _client_name() -> str:
    """Return `PROGRAM.PID@HOST`, by which an operator can find this OS process."""
    program, host = (
        re.sub(r"[^\w.-]", "_", text, flags=re.ASCII)[:64]
        for text in (_program_name(), socket.gethostname())
    )
    return f"{program or 'python'}.{os.getpid()}@{host or 'localhost'}"


def _program_name() -> str:
    path = sys.argv[0] if sys.argv else ""
    return os.path.basename(path.removesuffix(f"{os.sep}__main__.py"))


class Dialler:
    """The choice of the next node. It tries all addresses of a target in a random order."""

    def __init__(self, target: Target) -> None:
        self._target = target
        self._untried: list[names.NodeName] = []
        # The entries of the target at which a node has answered.
        self._proven: set[str] = set()
        # The watcher of the last connection, if its cookie is from a file.
        self.cookie_watcher: CookieWatcher | None = None

    @property
    def has_untried(self) -> bool:
        """Whether the present round has further addresses."""
        return bool(self._untried)

    async def dial(self) -> TlsConnection:
        """Make one attempt. Raises `ConnectFailed`."""
        if not self._untried:
            for address in self._target.addresses:
                self._untried += await _resolve(address)
            _RANDOM.shuffle(self._untried)
        address = self._untried.pop()
        try:
            wire = _transport(self._target, address)
            connection = await dial(wire, address, check_name=False)
        except InvalidTarget as error:
            raise ConnectFailed(UNAUTHENTICATED, str(error)) from None
        except DialFailed as failure:
            if is_token(wire.identity.cookie) and (refusal := _token_error(failure, address)):
                raise refusal from None
            raise _explain(failure, address, has_worked=address.text in self._proven) from None
        self._proven.add(address.text)
        self.cookie_watcher = wire.cookie_watcher
        return connection


async def _resolve(address: names.NodeName) -> list[names.NodeName]:
    """Return an entry for each IP address, because the first may accept connections and hang."""
    with trio.move_on_after(_DIAL_TIMEOUT), suppress(OSError, UnicodeError):
        if ips := await _look_up(*address.address):
            return [names.NodeName(address.text, "", ip, address.port) for ip in ips]
    # Dialling looks the name up again, and reports a failure.
    return [address]


async def _look_up(host: str, port: int) -> list[str]:
    """Return the IP addresses of `host` if they belong to several nodes, or else no address."""
    entries = await trio.socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
    # The addresses of one family are likely to be different nodes, unlike those of `localhost`.
    hosts = {str(entry[4][0]) for entry in entries if entry[0] == entries[0][0]}
    return sorted(hosts) if len(hosts) > 1 else []


def _token_error(failure: DialFailed, address: names.NodeName) -> ConnectFailed | None:
    advice = "Create a token with `meshc token`"
    if failure.rejection == Rejection.BAD_TOKEN:
        text = f"the node at {address} {printable(failure.reason)}. {advice}"
        return ConnectFailed(UNAUTHENTICATED, text, is_final=True)
    if failure.is_cookie_rejected:
        text = f"the node at {address} has rejected the token. {advice} and the nodes' cookie"
        return ConnectFailed(UNAUTHENTICATED, text)
    return None


def _explain(failure: DialFailed, address: names.NodeName, *, has_worked: bool) -> ConnectFailed:
    reason = printable(failure.reason)
    if failure.rejection == Rejection.OTHER_CLUSTER:
        return ConnectFailed(UNAUTHENTICATED, f"the node at {address} {reason}")
    if failure.is_cookie_rejected:
        return ConnectFailed(
            UNAUTHENTICATED,
            f"the node at {address} has rejected the cookie. Pass the cookie of its cluster, or "
            f"set {CLUSTER_COOKIE} or {CLUSTER_COOKIE_FILE} to the same value as on the nodes",
        )
    if failure.may_be_certificate:
        return ConnectFailed(
            UNAUTHENTICATED,
            f"{reason}. If the cluster uses mutual TLS, set {TLS_CA}, {TLS_CERT} and {TLS_KEY} to "
            "files from its certificate authority",
        )
    if failure.rejection == Rejection.BAD_VERSION:
        return ConnectFailed(INCOMPATIBLE, f"the node at {address} {reason}")
    if failure.rejection is not None:
        return ConnectFailed(UNAVAILABLE, f"the node at {address} {reason}")
    if has_worked:
        return ConnectFailed(UNAVAILABLE, f"cannot reach the node at {address} any more: {reason}")
    return ConnectFailed(
        UNAVAILABLE,
        f"cannot reach a node at {address}: {reason}. Check that a node is running, and that the "
        f"address has its cluster port ({CLUSTER_PORT}, {CLUSTER_PORT.default} by default), not "
        "its HTTP port. A proxy must forward TCP without terminating TLS",
    )
