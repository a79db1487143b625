"""The argument parser and the options that several commands share."""

import argparse
import re
from collections.abc import Callable, Iterable
from copy import copy
from typing import Any, NoReturn

lazy from meshrt.system.terminal import safe_line

USAGE_ERROR = 2

_UNITS = {"s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}


class _ParagraphFormatter(argparse.HelpFormatter):
    """A formatter that wraps each paragraph of a description or an epilog separately."""

    def _fill_text(self, text: str, width: int, indent: str) -> str:
        fill = super()._fill_text
        return "\n\n".join(fill(paragraph, width, indent) for paragraph in text.split("\n\n"))


class Parser(argparse.ArgumentParser):
    """An argument parser that prints `error: …`, like the commands do, followed by the usage."""

    def __init__(self, **settings: Any) -> None:
        settings.setdefault("formatter_class", _ParagraphFormatter)
        # An abbreviation could drop the unit of an option, as `--timeout` for `--timeout-ms`.
        super().__init__(allow_abbrev=False, **settings)

    def parse_known_args(
        self, args: Iterable[str] | None = None, namespace: Any = None
    ) -> tuple[Any, list[str]]:
        """Parse the arguments, and allow options between the positional ones."""
        arguments = None if args is None else list(args)
        options, unknown = super().parse_known_args(arguments, copy(namespace))
        # Plain parsing leaves an optional argument after an option unparsed: `TYPE --json KEY`.
        # Intermixed parsing is only a fallback, because it loses a `--` before the first argument.
        if not unknown or self._subparsers is not None:
            return options, unknown
        return self.parse_known_intermixed_args(arguments, namespace)

    def error(self, message: str, advice: str = "") -> NoReturn:
        lines = "".join(f"{safe_line(line)}\n" for line in (message, advice) if line)
        self.exit(USAGE_ERROR, f"error: {lines}\n{self.format_usage()}")


class UsageError(Exception):
    """An invalid combination of arguments. The message explains the problem."""


def add_diagnostics(parser: Parser) -> None:
    """Add `--json` and `--no-color` to a command that reports diagnostics."""
    parser.add_argument(
        "--json", action="store_true", help="print diagnostics as JSON, one object per line"
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def add_cookie(parser: Parser) -> None:
    """Add `--cookie` and `--cookie-file`, which `meshc.cli.node_client.cookie_source` reads."""
    cookie = parser.add_mutually_exclusive_group()
    cookie.add_argument(
        "--cookie",
        metavar="TEXT",
        help="the cluster's cookie (default: $MESH_CLUSTER_COOKIE); other users of the machine can "
        "read your command line, so prefer --cookie-file",
    )
    cookie.add_argument(
        "--cookie-file",
        metavar="PATH",
        help="read the cookie from this file (default: $MESH_CLUSTER_COOKIE_FILE)",
    )


def add_timeout(parser: Parser) -> None:
    """Add `--timeout-ms` to a command that queries a node."""
    parser.add_argument(
        "--timeout-ms",
        type=int,
        default=5000,
        metavar="N",
        help="request timeout in milliseconds (default: 5000)",
    )


def whole_number(description: str, maximum: int = 10**9 - 1) -> Callable[[str], int]:
    """Return an argparse type for integers from 1 to `maximum`.

    `description` describes the expected value in error messages.
    """

    def convert(text: str) -> int:
        if not text.isascii() or not text.isdigit() or not 0 < int(text) <= maximum:
            raise argparse.ArgumentTypeError(f"not {description}: '{text}'")
        return int(text)

    return convert


def add_number(parser: Parser, option: str, default: int, text: str) -> None:
    """Add an option whose value is a positive integer N. The help `text` ends with the default."""
    convert, text = whole_number("a positive integer"), f"{text} (default: {default})"
    parser.add_argument(option, type=convert, default=default, metavar="N", help=text)


def duration(text: str) -> int:
    """Convert a duration such as `15m` to milliseconds. This is an argparse type."""
    if not re.fullmatch(r"[0-9]{1,9}[smhd]", text):
        raise argparse.ArgumentTypeError(f"not a duration such as 90s, 15m, 2h or 7d: '{text}'")
    return int(text[:-1]) * _UNITS[text[-1]]


def unicode_text(text: str) -> str:
    """Reject an argument that has invalid bytes. This is an argparse type."""
    if any("\ud800" <= character <= "\udfff" for character in text):
        raise argparse.ArgumentTypeError("the value is not valid Unicode")
    return text


def non_empty_text(text: str) -> str:
    """Like `unicode_text`, but also reject an empty argument."""
    # An empty filter, as from an unset shell variable, would select everything.
    if not text:
        raise argparse.ArgumentTypeError("the value is empty")
    return unicode_text(text)


def add_jobs(parser: Parser) -> None:
    """Add `-j`, the number of test files and seeds to run in parallel. It defaults to 0."""
    parser.add_argument(
        "-j",
        dest="jobs",
        type=whole_number("a number of files", 1000),
        default=0,
        metavar="N",
        help="run N test files or simulation seeds in parallel; files that run in parallel get "
        "equal shares of the N seeds (default: 1 file, 1 seed per core)",
    )
