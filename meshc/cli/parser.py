"""What the parsers of all commands have in common."""

from __future__ import annotations

import argparse
from collections.abc import Callable
from typing import NoReturn

from meshrt.system.terminal import safe_line

USAGE_ERROR = 2


class Parser(argparse.ArgumentParser):
    """Reports mistakes in the way of the other commands: `error: …`, then the usage."""

    def error(self, message: str, advice: str = "") -> NoReturn:
        lines = "".join(f"{safe_line(line)}\n" for line in (message, advice) if line)
        self.exit(USAGE_ERROR, f"error: {lines}\n{self.format_usage()}")


class UsageError(Exception):
    """Arguments that do not go together; its text says why."""


def add_diagnostics(parser: Parser) -> None:
    """The options of a command that compiles."""
    parser.add_argument(
        "--json", action="store_true", help="diagnostics as JSON, one object a line"
    )
    parser.add_argument("--no-color", action="store_true", help="diagnostics without colours")


def add_cookie(parser: Parser) -> None:
    """The options of a command that asks a running node; `meshc.cli.node_client.cookie_of` reads
    them."""
    cookie = parser.add_mutually_exclusive_group()
    cookie.add_argument(
        "--cookie", metavar="TEXT", help="the cluster's cookie (default: $MESH_CLUSTER_COOKIE)"
    )
    cookie.add_argument(
        "--cookie-file",
        metavar="PATH",
        help="a file with the cookie (default: $MESH_CLUSTER_COOKIE_FILE)",
    )


def add_timeout(parser: Parser) -> None:
    """How long such a command waits for an answer."""
    parser.add_argument(
        "--timeout-ms", type=int, default=5000, metavar="N", help="how long to wait (5000)"
    )


def whole_number(wanted: str, most: int = 10**9 - 1) -> Callable[[str], int]:
    """The type of an option that takes a number from 1 to `most`; `wanted` says what it is in
    errors."""

    def convert(text: str) -> int:
        if not text.isascii() or not text.isdigit() or not 0 < int(text) <= most:
            raise argparse.ArgumentTypeError(f"not {wanted}: '{text}'")
        return int(text)

    return convert


def add_jobs(parser: Parser) -> None:
    """How many test files are run at a time."""
    parser.add_argument(
        "-j",
        dest="jobs",
        type=whole_number("a number of files", 1000),
        default=1,
        metavar="N",
        help="how many test files are run at a time (1)",
    )
