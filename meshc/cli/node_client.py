"""Shared code of the commands that query a running node: cookies and polling."""

import argparse
import os
import signal
import sys
import time
from collections.abc import Callable

from meshc.cli.output.text import failure, json_text, try_write
from meshc.cli.parser import UsageError
from meshrt.cluster.admin.admin_client import AdminRequestError, route_of
from meshrt.cluster.wire import names
from meshrt.cluster.wire.cookies import (
    CookieFiles,
    NoCookie,
    configured_cookie,
    launcher_cookie_file,
    read_cookie,
)
from meshrt.cluster.wire.peer_log import printable
from meshrt.system.settings import CLUSTER_COOKIE, CLUSTER_COOKIE_FILE
from meshrt.system.terminal import CLEAR_SCREEN
lazy from meshrt.cluster.clients.client.target import InvalidTarget, parse_addresses


def cookie_source(options: argparse.Namespace, target: str) -> Callable[[], str]:
    """Return a function that supplies the cookie from the command line or the environment.

    Without either, it uses the private cookie of the node `target`, if a launcher has saved one.
    It reads a cookie file again for each query, so that a command survives a cookie rotation.
    Raises `NoCookie` if there is no usable cookie now.
    """
    cookie: str | None
    if options.cookie_file is not None:
        cookie, path = read_cookie(options.cookie_file), options.cookie_file
    elif options.cookie is not None:
        cookie, path = options.cookie, ""
    else:
        cookie, path = configured_cookie(), CLUSTER_COOKIE_FILE.get()
        if cookie is None and (path := _launcher_cookie_file(target)):
            cookie = read_cookie(path)
    if cookie is None or not cookie.strip():
        raise NoCookie(
            f"no cookie: set {CLUSTER_COOKIE} or {CLUSTER_COOKIE_FILE}, or pass --cookie-file PATH"
        )
    if not path:
        return lambda: cookie
    # If the previous cookie no longer works either, the failed query reports that.
    files = CookieFiles(path, cookie, lambda _line: None)
    return lambda: files.read()[0]


def client_cookie_source(options: argparse.Namespace, addresses: str) -> Callable[[], str]:
    """Return the `cookie_source` for the addresses of a client. Also raises `UsageError`."""
    try:
        host, port = parse_addresses(addresses)[0].address
    except InvalidTarget as error:
        raise UsageError(str(error)) from None
    return cookie_source(options, f"node@[{host}]:{port}" if ":" in host else f"node@{host}:{port}")


def _launcher_cookie_file(target: str) -> str:
    """Return the cookie file of `target` if `meshc run --nodes` has started it here, or "".

    Raises `NoCookie` for an invalid name, because the name and not the cookie needs correcting.
    """
    try:
        name = route_of(target).first_hop()
    except names.InvalidName as error:
        raise NoCookie(f"{error}; write the full name, such as node1@127.0.0.1:4370") from None
    return launcher_cookie_file(name)


def show_replies(
    command: str,
    options: argparse.Namespace,
    query: Callable[[str, float], str],
    every: float | None,
) -> int:
    """Print the result of `query(cookie, timeout)`, and return the exit status.

    Args:
        command: The command name, used as a prefix of error messages.
        options: The parsed command line.
        query: Queries the node. An `AdminRequestError` is fatal only on the first query.
        every: The polling interval in seconds, or None to query once. Ctrl-C stops polling.
    """
    try:
        cookie = cookie_source(options, options.target)
    except NoCookie as error:
        return failure(command, str(error))
    timeout = max(options.timeout_ms, 1) / 1000
    first = True
    if every is not None:
        exit_on_interrupt()
    while True:
        try:
            text = query(cookie(), timeout)
        except AdminRequestError as error:
            if every is None or first:
                return failure(command, str(error))
            text = f"error: {printable(str(error))}\n"
            if options.json:
                text = json_text({"error": str(error), "target": options.target})
        if every is not None and not options.json and sys.stdout.isatty():
            text = CLEAR_SCREEN + text
        if not try_write(text) or every is None:
            return 0
        first = False
        time.sleep(every)


def exit_on_interrupt() -> None:
    """Make Ctrl-C exit immediately with status 130, for a command that needs no cleanup."""
    # A KeyboardInterrupt can be lost while Trio starts or shuts down.
    signal.signal(signal.SIGINT, lambda number, _frame: os._exit(128 + number))
