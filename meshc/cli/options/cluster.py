"""`meshc cluster`: what it takes."""

from __future__ import annotations

import argparse
import sys

from meshc.cli.parser import Parser, add_cookie, add_timeout, whole_number

HELP = "ask a running node how it is"
DESCRIPTION = "Ask a running node how it is."


def add_options(parser: Parser) -> None:
    parser.usage = "meshc cluster status|continuity|diagnostics [OPTIONS] NODE [KEY]"
    parser.add_argument(
        "action",
        metavar="status|continuity|diagnostics",
        choices=["status", "continuity", "diagnostics"],
        help="what to ask: how it is, what it knows of clustered work, what has happened to that "
        "of late",
    )
    parser.add_argument("target", metavar="NODE", help="name@host:port")
    parser.add_argument(
        "key", metavar="KEY", nargs="?", help="of continuity: only the work of this key"
    )
    parser.add_argument(
        "--limit",
        type=whole_number("a number from 1"),
        metavar="N",
        help="show at most N entries (100), the latest",
    )
    add_cookie(parser)
    add_timeout(parser)
    parser.add_argument("--json", action="store_true", help="print JSON")
    parser.add_argument(
        "--watch",
        nargs="?",
        type=_seconds,
        const=2.0,
        metavar="SECONDS",
        help="ask again and again, every 2 seconds or as often as given",
    )


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.cluster import cluster

    if options.key is not None and options.action != "continuity":
        return _misused(f"{options.action} takes no key")
    if options.limit is not None and (options.action == "status" or options.key is not None):
        return _misused("--limit goes with a list")

    return cluster(options)


def _misused(text: str) -> int:
    sys.stderr.write(f"meshc cluster: {text}\n")
    return 2


def _seconds(text: str) -> float:
    try:
        seconds = float(text)
    except ValueError:
        seconds = -1.0
    if not 0 < seconds < 1e6:
        raise argparse.ArgumentTypeError(f"not a time in seconds: '{text}'")
    return seconds
